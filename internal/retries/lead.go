package retries

import (
	"net/http"
	"time"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/lib/instant"
)

// A rise finds an app's limit by exceeding it, and the message that meets the limit isn't to blame. So that failure is
// excused: the delivery goes back to the queue as if it were untried. It keeps its retries, and nothing passes it.

const (
	quotaPeriod = time.Minute // how long after a rise a failure may be its effect

	// longestLead is below the minute without an acceptance that opens a critical incident.
	longestLead = 45 * time.Second

	quotaFailures   = 10 // this many messages that fail in a row look like a quota
	failuresPerWork = 3  // an acceptance that takes the usual time makes up for this many

	// A slot pauses only after a quick failure. Slow ones are no flood, and a run of them is long enough without pauses.
	quotaPause, quickFailure = 3 * time.Second, 250 * time.Millisecond
)

// lead is the time that added slots have gained. If they use up a quota that is enough for the concurrency, that is
// renewed within the lead. No status tells a quota from bad messages, but waiting that long costs only what was gained.
type lead struct {
	since, until time.Time // the concurrency alone would be busy during this time
	risenAt      time.Time // when an added slot was last used
	failures     float64   // of different messages, less what acceptances have made up for
	failingSince time.Time // when failures was last 0
}

// left returns what remains of the lead.
func (l *lead) left(now time.Time) time.Duration {
	return max(instant.Earliest(l.until, l.risenAt.Add(quotaPeriod)).Sub(now), 0)
}

// count takes a result. usual has the answers that the concurrency alone has got.
func (l *lead) count(h *inbox.Handler, request Request, result *inbox.Result, usual *round, now time.Time) {
	if l.left(now) == 0 {
		l.since, l.until, l.failures = now, now, 0
	}
	if l.failures == 0 {
		l.failingSince = now
	}
	hasJustFailed := result.WasExcused || result.FailingFor > 0 && result.FailingFor < now.Sub(l.since)
	switch {
	case result.Verdict == inbox.VerdictDone:
		l.until = instant.Earliest(l.until.Add(result.Duration/time.Duration(h.Concurrency)), now.Add(longestLead))
		l.failures = max(l.failures-failuresPerWork*l.weight(request, result, usual), 0)
	case mayBeALimit(result) && Classify(result) != Unreachable && !hasJustFailed:
		l.failures = min(l.failures+1, 2*quotaFailures)
	}
}

// weight returns how much an acceptance speaks against a used-up quota.
func (l *lead) weight(request Request, accepted *inbox.Result, usual *round) float64 {
	if request.at.Before(l.failingSince) { // it may have got the last of the quota
		return usual.failures()
	}
	work := min(float64(accepted.Duration)/float64(max(usual.mean(), 1)), 1)
	return work * work // a type that the app ignores needs no quota
}

func (l *lead) overQuota(now time.Time) bool { return l.failures >= quotaFailures && l.left(now) > 0 }

// excuses reports whether a rise may have caused a result. A message is excused again only for a quota. That is a
// setback, so the excuses end within quotaPeriod.
func (l *lead) excuses(request Request, result *inbox.Result, now time.Time) bool {
	untried := result.RetryCount == 0 && result.FailingFor == 0 && result.ProbeUntil.IsZero()
	asked, _ := AskedFor(result, true)
	switch {
	case !untried, result.Verdict != inbox.VerdictRetry, !mayBeALimit(result), asked > quotaPeriod:
		return false
	case result.ResponseStatus == http.StatusTooManyRequests:
		return now.Sub(l.risenAt) < quotaPeriod
	case result.WasExcused:
		return l.overQuota(now)
	}
	return request.added || l.left(now) > 0
}

// mayBeALimit reports whether a result is a failure that a limit of the app would explain. Any status is, because some
// apps answer each exception with 400. A timeout isn't, because the app may still be working on the message.
func mayBeALimit(result *inbox.Result) bool {
	if result.Verdict == inbox.VerdictDone || result.Verdict == inbox.VerdictRelease {
		return false
	}
	failure := Classify(result)
	return failure != NotSent && failure != TimedOut
}
