package retries

import (
	"net/http"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/instant"
)

// This file handles the failures that a ramp-up itself causes. A ramp-up finds an app's limit by exceeding it, and the
// message that meets the limit isn't to blame. So its failure is excused: the delivery goes back to the queue as if it
// had never been tried. It keeps its retries, and nothing passes it.

const (
	// quotaPeriod is the period of the quotas that the rules allow for. A failure may be the effect of an added slot
	// for this long. With a shorter time, the failures at a quota per minute would break the order. With a longer one,
	// failures with other causes would be excused for longer, and be reported later.
	quotaPeriod = time.Minute

	// longestLead limits the wait for a quota. It must stay below the minute without an acceptance that opens a
	// critical incident. With a shorter time, more waits would end before the quota is renewed.
	longestLead = 45 * time.Second

	// quotaFailures is how many different messages must fail in a row to look like a quota. With a lower number, a few
	// bad messages would pause the slots and cause a setback. With a higher one, a quota that stops only a few busy
	// keys would go unnoticed, and their order would break.
	quotaFailures = 10

	// failuresPerAcceptance is how many failures one acceptance cancels. With a lower number, an app that rejects many
	// messages would look like a quota. With a higher one, a few acceptances would hide a real quota.
	failuresPerAcceptance = 3

	// quotaPause is how long a slot stays unused after a failure while a quota is suspected. With a shorter time, more
	// requests would fail. With a longer one, the renewed quota would be noticed later.
	quotaPause = 3 * time.Second

	// A slot pauses only after a failure within quickFailure. With a longer time, the pauses could stretch a run of
	// slow bad messages into a critical incident. With a shorter one, more quotas would get requests at full speed.
	quickFailure = 250 * time.Millisecond
)

// lead is how far the added slots have put a handler ahead of its concurrency. If they exhaust the app's quota, inboxd
// can wait that long, and still finish no later than without them.
//
// Suppose that an app takes 200 ms, and accepts 3,000 messages a minute. Ten slots would use that quota in 60 s. If 30
// slots use it in 20 s, the lead is 40 s, and the quota is renewed just as the lead ends. No status tells a quota from
// a run of bad messages, but a wrong guess costs only the time that was gained.
type lead struct {
	since           time.Time // when the lead began
	until           time.Time // when the concurrency alone would have finished what the app has accepted
	addedSlotUsedAt time.Time

	failures     float64   // the number of different messages that have failed, less what acceptances have cancelled
	failingSince time.Time // when the present run of failures began
}

// left returns what remains of the lead. It ends at the latest a quotaPeriod after an added slot was last used.
func (l *lead) left(now time.Time) time.Duration {
	return max(instant.Earliest(l.until, l.addedSlotUsedAt.Add(quotaPeriod)).Sub(now), 0)
}

// suspectsQuota reports whether the added slots seem to have used up a quota of the app.
func (l *lead) suspectsQuota(now time.Time) bool {
	return l.failures >= quotaFailures && l.left(now) > 0
}

// observe updates the lead and the count of failures with a result.
func (l *lead) observe(h *inbox.Handler, request Request, result *inbox.Result, baseline *round, now time.Time) {
	if l.left(now) == 0 {
		l.since = now
		l.until = now
		l.failures = 0
	}
	if l.failures == 0 {
		l.failingSince = now
	}
	switch {
	case result.Verdict == inbox.VerdictDone:
		// Ten slots would have needed 20 ms more for an answer of 200 ms.
		l.until = instant.Earliest(l.until.Add(result.Duration/time.Duration(h.Concurrency)), now.Add(longestLead))
		l.failures = max(l.failures-failuresPerAcceptance*l.weight(request, result, baseline), 0)
	case l.pointsToQuota(result, now):
		l.failures = min(l.failures+1, 2*quotaFailures) // with this cap, four acceptances end the suspicion
	}
}

// pointsToQuota reports whether a failure counts as a sign of a quota. Each message counts only once in a lead, because
// the repeated failures of a few bad messages are no such sign.
func (l *lead) pointsToQuota(result *inbox.Result, now time.Time) bool {
	alreadyCounted := result.WasExcused || (result.FailingFor > 0 && result.FailingFor < now.Sub(l.since))
	return mayBeALimit(result) && Classify(result) != Unreachable && !alreadyCounted
}

// weight returns how strongly an acceptance shows that quota is left. It is 1 for a normal acceptance, and less in two
// cases:
//   - A request that was sent before the failures began may have got the last of the quota. It only makes up for the
//     failures that the baseline had too.
//   - A very quick answer may be for a type that the app ignores, which needs no quota. An answer in a tenth of the
//     baseline's time has a weight of 0.01.
func (l *lead) weight(request Request, accepted *inbox.Result, baseline *round) float64 {
	if request.sentAt.Before(l.failingSince) {
		return baseline.failureRatio()
	}
	share := min(float64(accepted.Duration)/float64(max(baseline.mean(), 1)), 1)
	return share * share
}

// excuses reports whether a result is a failure that the added slots may have caused. A message is excused a second
// time only for a quota. A quota causes a setback, after which no added slot is used, so the excuses end within
// quotaPeriod.
func (l *lead) excuses(request Request, result *inbox.Result, now time.Time) bool {
	untried := result.RetryCount == 0 && result.FailingFor == 0 && result.ProbeUntil.IsZero()
	asked, _ := AskedFor(result, true)
	switch {
	case !untried, result.Verdict != inbox.VerdictRetry, !mayBeALimit(result), asked > quotaPeriod:
		return false
	case result.MaxRetryCount < FewestForExtra:
		return false
	case handlerStatus(result) == http.StatusTooManyRequests:
		return now.Sub(l.addedSlotUsedAt) < quotaPeriod
	case result.WasExcused:
		return l.suspectsQuota(now)
	}
	return request.inAddedSlot || l.left(now) > 0
}

// slotPause returns how long a slot stays unused after a failure. A quota that answers 500 opens no breaker, so without
// a pause its quick failures would run through the whole backlog.
func (l *lead) slotPause(failure *inbox.Result, now time.Time) time.Duration {
	if l.suspectsQuota(now) && failure.Duration < quickFailure {
		return min(quotaPause, l.left(now))
	}
	return 0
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
