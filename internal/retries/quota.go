package retries

import (
	"time"

	"github.com/inboxd/inboxd/inbox"
)

const (
	quotaPeriod   = time.Minute // how long after a rise a quota is suspected
	quotaFailures = 10          // this many failed first attempts in a row look like a quota

	// A slot pauses after each failure. A run of bad messages looks like a quota too, so the pauses end before they could
	// stretch it to the minute after which a failing handler alerts.
	quotaPause, quotaPausesFor = 3 * time.Second, 45 * time.Second
)

// quota notices that a rise may have used up a quota of the app. If that answers 500, no breaker opens. Quick failures
// would then run through the whole backlog, and later messages would pass the failed ones when the quota is renewed.
type quota struct {
	failures float64   // it grows while over a third of the first attempts fail
	since    time.Time // when it reached quotaFailures
}

// count leaves out retries, which fail again if their messages are bad. It also leaves out the failures in added slots,
// which a limit on connections explains.
func (q *quota) count(request Request, result *inbox.Result, now time.Time) {
	if q.failures < quotaFailures {
		q.since = now
	}
	switch {
	case result.Verdict == inbox.VerdictDone:
		q.failures = max(q.failures-0.5, 0)
	case result.Verdict == inbox.VerdictRelease, Classify(result) == Unreachable:
	case result.FailingFor == 0 && !request.added:
		q.failures = min(q.failures+1, 2*quotaFailures)
	}
}

func (r *Rise) overQuota(now time.Time) bool {
	return r.quota.failures >= quotaFailures && now.Sub(r.risenAt) < quotaPeriod
}

// Pause returns how long a slot stays unused after a failure.
func (r *Rise) Pause(now time.Time) time.Duration {
	if r.overQuota(now) && now.Sub(r.quota.since) < quotaPausesFor {
		return quotaPause
	}
	return 0
}

// keepOrder makes a rejection ask for time, as a 429 does, so that nothing passes its message before the next attempt.
// It doesn't if a long backoff would stop the key.
func keepOrder(result *inbox.Result) {
	if result.Verdict == inbox.VerdictRetry && Classify(result).IsAnswer() && result.Delay <= quotaPeriod {
		result.AskedFor = max(result.AskedFor, min(result.Delay, quotaPause))
	}
}
