package retries

import (
	"net/http"
	"slices"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// Failure is the kind of a failed attempt. It is stored with the delivery.
type Failure string

// The kinds of failure.
const (
	NotSent     Failure = "not_sent"    // inboxd parked the delivery instead of sending it
	BadMessage  Failure = "bad_message" // the handler's answer blames the message, as with 422
	Rejected    Failure = "rejected"    // the handler's own code has failed, as with 500, on this message or on all
	Busy        Failure = "busy"        // the handler has answered that it can't take the message now, as with 429
	Widespread  Failure = "widespread"  // like Rejected, while other keys fail too; only Stored returns it
	Unanswered  Failure = "unanswered"  // a broken connection, or a proxy's answer: a redirect, a challenge, 502 or higher
	Down        Failure = "down"        // like Unanswered, while the handler is known to be down, as at an open breaker
	TimedOut    Failure = "timed_out"   // no answer came within the timeout; the handler may still run the message
	Unreachable Failure = "unreachable" // the message didn't reach the handler, so it can't be the cause
)

// MessageStatuses are the HTTP statuses that blame the message.
var MessageStatuses = []int{400, 409, 413, 415, 422}

// handlerStatus returns the status with which the handler has answered, or 0. A firewall's challenge has a status too,
// but that says nothing about the message or the handler's limits.
func handlerStatus(r *inbox.Result) int {
	if r.Class == inbox.ClassConnection {
		return 0
	}
	return r.ResponseStatus
}

// Classify returns the kind of a result that is a failure.
func Classify(r *inbox.Result) Failure {
	switch {
	case r.Verdict == inbox.VerdictPermanent && (r.Class == inbox.ClassLate || r.Class == inbox.ClassRequest):
		return NotSent
	case r.Unreached, r.Class == inbox.ClassTLS, r.Class == inbox.ClassRefused, r.Class == inbox.ClassToken:
		return Unreachable
	case r.Class == inbox.ClassResult, slices.Contains(MessageStatuses, handlerStatus(r)):
		return BadMessage
	case r.Rejected():
		return Rejected
	case r.Class == inbox.ClassUnroutable, r.Class == inbox.ClassStatus && r.ResponseStatus < http.StatusBadGateway:
		return Busy
	case r.Class == inbox.ClassTimeout:
		return TimedOut
	case r.HandlerDown():
		return Down
	}
	return Unanswered
}

// Stored returns the kind that is stored with the delivery.
func Stored(r *inbox.Result) Failure {
	failure := Classify(r)
	if r.OthersFail && failure == Rejected {
		return Widespread
	}
	return failure
}

// Answers are the failures that come from the handler's own code.
var Answers = []Failure{BadMessage, Rejected, Busy, Widespread}

// IsAnswer reports whether the failure is the answer of the handler's own code.
func (f Failure) IsAnswer() bool { return slices.Contains(Answers, f) }

// BlamesHandler reports whether the failure counts for the breaker. With pass_rejected, a rejection doesn't count.
// Otherwise one type of message that the handler always rejects would keep the breaker open.
func (f Failure) BlamesHandler(passRejected bool) bool {
	if f == Rejected || f == Widespread {
		return !passRejected
	}
	return f != BadMessage && f != NotSent
}

// IsRepeat reports whether a closed breaker should ignore a failure, because it has counted that message before. It
// ignores extra attempts, and the retries of a message if the handler has accepted a later one. newestAccepted is the
// highest number among the accepted messages, or 0 without pass_rejected.
func IsRepeat(r *inbox.Result, newestAccepted int64) bool {
	failsAlone := r.RetryCount > 0 && r.Message < newestAccepted && Classify(r) != Unreachable
	return r.Early || failsAlone
}

// UntriedEvery is how often an open breaker lets a message through that was never tried, with pass_rejected. With a
// longer time, a few bad messages could keep the breaker open for longer. With a shorter one, a handler that is down
// would get more requests.
const UntriedEvery = time.Second

// AskedFor returns how long the handler has asked inboxd to wait after a failed attempt, and whether it has asked. A
// handler can ask without naming a time: with inbox-result, or with a plain 429 if it has pass_rejected. The backoff's
// delay then applies.
func AskedFor(r *inbox.Result, passRejected bool) (time.Duration, bool) {
	limited := passRejected && handlerStatus(r) == http.StatusTooManyRequests
	switch {
	case r.AskedFor > 0:
		return r.AskedFor, true
	case r.Class != inbox.ClassResult && !limited:
		return 0, false
	case r.Early: // the backoff may have grown to an hour for another reason, and the whole lane would wait that long
		return min(r.Delay, askAgainAfter), true
	}
	return r.Delay, true
}

// Concerns reports whether the rules must see a result of a handler with pass_rejected. They needn't see a message
// that was accepted in order at its first attempt, so the usual case costs nothing.
func Concerns(r *inbox.Result) bool {
	failedBefore := r.RetryCount > 0 || r.Early || r.FailingFor > 0
	if r.OrderingKey == "" {
		return r.Verdict == inbox.VerdictDone && failedBefore
	}
	return r.Verdict == inbox.VerdictRetry || failedBefore || !r.ProbeUntil.IsZero()
}
