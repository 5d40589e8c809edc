package retries

import (
	"time"

	"github.com/inboxd/inboxd/internal/lib/instant"
)

// This file decides which failed deliveries are checked before a later one passes them, and what waits if they pause.

const (
	// oldestChecked is how many of a lane's oldest deliveries serve as checks. With one, a bad message at the front
	// would hide the end of an outage, and the others would be passed needlessly. With more, each pass would cost more
	// failed requests.
	oldestChecked = 2

	// longestWaitForCheck is how long after a delivery's failure a first attempt waits for its pause, at most. With a
	// longer time, new messages would wait longer after an outage has ended. With a shorter one, a handler that is down
	// would get more checks than the present 30 an hour for each delivery.
	longestWaitForCheck = 2 * time.Minute

	// failedTogetherFor is how long passed deliveries that began to fail together keep their order. With a shorter
	// time, children would lose their order if their parent comes after some minutes. With a longer one, a good message
	// could wait for an hour behind a bad one, because the pauses keep growing.
	failedTogetherFor = 10 * time.Minute
)

// servesAsCheck reports whether the failed delivery at an index is sent again before a pass. The two oldest are, and so
// is the oldest that hasn't been passed. Otherwise a lane with two passed deliveries could pass with no check
// at all, because a new message doesn't wait for their pauses.
func (l *Lane) servesAsCheck(i int) bool {
	if i < oldestChecked {
		return true
	}
	previousWasPassed, wasPassed := l.Deliveries[i-1].ID <= l.PassedBy, l.Deliveries[i].ID <= l.PassedBy
	return previousWasPassed && !wasPassed
}

// lastCheck returns the newest delivery up to an index that serves as a check.
func (l *Lane) lastCheck(i int) *Delivery {
	for !l.servesAsCheck(i) {
		i--
	}
	return &l.Deliveries[i]
}

// checkableAt returns when a failed delivery may be sent as a check: at the end of its pause, or with its next retry if
// that comes first. The first check after the grace period, or after a change of the handler, ignores the pause.
func (l *Lane) checkableAt(h *Handler, d *Delivery) time.Time {
	if d.Woken || d.LastFailed.Before(instant.Latest(l.graceEnds(h, d), h.ChangedAt)) {
		return time.Time{}
	}
	return instant.Earliest(d.Due, d.pausedUntil(h))
}

// addCheck decides what d requires of the deliveries behind it. d's pause lasts at least until its earliest attempt,
// and in the last two rows even a first attempt waits for that time. The rows follow the cases of the switch:
//
//	d                                       a first attempt behind it         a retry behind it
//	can be checked now                      follows the check                 follows the check
//	pauses, and has been passed before      passes unchecked                  passes unchecked
//	is put off                              passes unchecked                  passes unchecked
//	pauses, and an outage is the likely     waits for the pause, up to two    waits for the pause, and
//	cause of its failure                    minutes, and follows the check    follows the check
//	pauses otherwise                        passes unchecked                  waits for the pause, and
//	                                                                          follows the check
//
// A retry that waits gets its check when the lane is planned again, because the first row applies then.
// keepPassedInOrder makes an exception to the second row.
func (l *Lane) addCheck(h *Handler, d *Delivery, b *barrier, now time.Time) {
	switch checkAt := instant.Latest(l.checkableAt(h, d), d.earliestAttempt()); {
	case !checkAt.After(now):
		b.firstAttempt.requireCheck(d, checkAt)
		b.retry.requireCheck(d, checkAt)
	case l.wasPassed(d): // it may always fail, and its pause may last for hours
	case l.isPutOff(h, d, now):
		if !d.Failure.IsAnswer() { // the Retry-After of a 503 is for all messages
			b.waitUntil(d.AskedUntil)
		}
	case l.waitsForOutage(d), l.mayBeShortOutage(d):
		earlyCheckAt := instant.Earliest(checkAt, d.LastFailed.Add(longestWaitForCheck))
		b.firstAttempt.requireCheck(d, instant.Latest(earlyCheckAt, d.earliestAttempt()))
		b.retry.waitUntil(checkAt)
	default:
		b.firstAttempt.waitUntil(d.earliestAttempt())
		b.retry.waitUntil(checkAt)
	}
}

// isPutOff reports whether d can't be checked soon, for a reason that concerns only itself: the handler has named a
// time for it, or it has few retries. An attempt that is due just after the grace period still serves as its check.
func (l *Lane) isPutOff(h *Handler, d *Delivery, now time.Time) bool {
	concernsOnlyItself := d.Failure.IsAnswer() || (d.limitsCalls() && !l.waitsForOutage(d))
	soon := l.graceEnds(h, d).Add(shortestPause)
	return concernsOnlyItself && d.earliestAttempt().After(instant.Latest(now, soon))
}

// waitsForOutage reports whether d has failed only because the handler is down, as far as inboxd knows. It is never
// passed without a check. Otherwise the end of the outage would break the order of each key that has a new message.
func (l *Lane) waitsForOutage(d *Delivery) bool { return d.Failure == Down && !l.wasPassed(d) }

// mayBeShortOutage reports whether d last failed within Grace of the lane's first failure. An app whose database
// restarts answers 500 to everything for about that long.
//
// Suppose that a payment fails at 0:00 and 0:05, the app is back at 0:08, and the refund arrives at 0:09. A pass_after
// of 5 s has ended, and the refund would be accepted first. So it waits until the payment is checked at 0:10.
func (l *Lane) mayBeShortOutage(d *Delivery) bool {
	return d.LastFailed.Before(l.firstFailed().Add(Grace))
}

// keepPassedInOrder makes passed deliveries wait for d's pause, as an exception to the second row of addCheck.
//
// Suppose that an app rejects four events of an invoice until it has the checkout. The checkout passes them after
// checks of the first two, which therefore pause. The app would now accept the retries of the other two, ahead of the
// first two. So these retries wait in two cases:
//   - While d's failure may be a short outage, all passed deliveries wait.
//   - Until d has been failing for ten minutes, those wait that began to fail together with the lane's oldest.
func (l *Lane) keepPassedInOrder(h *Handler, d *Delivery, b *barrier) {
	checkAt := l.checkableAt(h, d)
	if l.mayBeShortOutage(d) {
		b.passedNotBefore = instant.Latest(b.passedNotBefore, checkAt)
	}
	if d.failingFor() < failedTogetherFor {
		b.failedTogetherNotBefore = instant.Latest(b.failedTogetherNotBefore, checkAt)
	}
}

// failedWithOldest reports whether d began to fail within Grace of the lane's first failure. Such deliveries may all
// need the same parent.
func (l *Lane) failedWithOldest(d *Delivery) bool {
	return d.HasFailed() && d.FirstFailed.Before(l.firstFailed().Add(Grace))
}
