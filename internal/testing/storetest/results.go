package storetest

import (
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// Done returns the result of a successful attempt.
func Done(c inbox.Claim) inbox.Result {
	return inbox.Result{Claim: c, Verdict: inbox.VerdictDone, ResponseStatus: 200, Duration: time.Millisecond}
}

// DoneAll returns a successful result for each claim.
func DoneAll(claims []inbox.Claim) []inbox.Result {
	results := make([]inbox.Result, len(claims))
	for i, c := range claims {
		results[i] = Done(c)
		results[i].Duration = time.Millisecond
	}
	return results
}

// Failed returns the result of an attempt that was answered with 500. The retry is due in a minute.
func Failed(c inbox.Claim) inbox.Result {
	return inbox.Result{
		Claim: c, Verdict: inbox.VerdictRetry, Class: inbox.ClassStatus, Delay: time.Minute, ResponseStatus: 500,
		ResponseBody: []byte("oops\x00"), Error: "answered 500", Duration: time.Millisecond,
	}
}

// Permanent returns the result of a failure that parks the delivery.
func Permanent(c inbox.Claim) inbox.Result {
	r := Failed(c)
	r.Verdict = inbox.VerdictPermanent
	return r
}

// Release returns the result that gives a claim back without an attempt.
func Release(c inbox.Claim) inbox.Result {
	return inbox.Result{Claim: c, Verdict: inbox.VerdictRelease}
}
