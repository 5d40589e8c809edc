package retries

import "time"

// recoveryEvery is the least time between two recoveries of a handler. With a shorter time, a handler that fails at
// random would keep restarting the grace period, and no lane could pass. With a longer one, more outages would end
// without a recovery, so that new messages overtake failed ones that still pause.
const recoveryEvery = 5 * time.Minute

// Handler has the facts that the deliveries of one handler share.
type Handler struct {
	AcceptedAt  time.Time     // when it last accepted any message; known a few seconds late
	RecoveredAt time.Time     // when it began to accept deliveries that had been failing for Grace
	ChangedAt   time.Time     // when it was last changed, paused or resumed; earlier checks no longer count
	PassAfter   time.Duration // the grace period after an answer of its own code
	RateWait    time.Duration // how long an attempt may have to wait for its rate limits
}

// Accepted notes an accepted attempt, and reports whether it is a new recovery. A recovery ends the pauses of all
// deliveries. It also restarts the grace period, because a handler often fails a few more times while it comes back.
func (h *Handler) Accepted(a *Attempt, now time.Time) (recovered bool) {
	if !a.hadFailedLong() || now.Sub(h.RecoveredAt) < recoveryEvery {
		return false
	}
	h.RecoveredAt = now
	return true
}
