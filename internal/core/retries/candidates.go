package retries

import (
	"cmp"
	"net/http"
	"time"

	"github.com/inboxd/inboxd/internal/lib/instant"
)

// This file works out when each delivery of a lane may be sent. It walks the lane from the oldest delivery on. Each
// failed delivery adds conditions for those behind it: its grace period (grace.go), and its check (checks.go).

// ThrottledRetries is for how many retries a delivery that gets 429 holds up its lane. With the default backoff, that
// is 27 hours. A lower number would break the order at a quota per day.
const ThrottledRetries = 36

// candidate is a delivery that its lane could send, with the conditions for that.
type candidate struct {
	*Delivery
	conditions
	awaitsAcceptance bool // it may not pass the earlier deliveries until the handler has accepted something
}

// firstToSend returns the delivery with which the series for the candidate begins: its first check, or else itself.
func (c *candidate) firstToSend() *Delivery { return cmp.Or(c.firstCheck, c.Delivery) }

// conditions must be met before a delivery passes the earlier ones.
type conditions struct {
	notBefore  time.Time
	firstCheck *Delivery // the oldest delivery that must fail once more just before; nil if none must
}

func (c *conditions) isDue(now time.Time) bool { return !c.notBefore.After(now) }

func (c *conditions) waitUntil(t time.Time) { c.notBefore = instant.Latest(c.notBefore, t) }

// requireCheck requires a check of d, which is possible from the given time on.
func (c *conditions) requireCheck(d *Delivery, from time.Time) {
	c.waitUntil(from)
	c.firstCheck = cmp.Or(c.firstCheck, d)
}

// barrier has what the deliveries up to some point of a lane require of those behind it.
type barrier struct {
	// A first attempt has milder conditions than a retry, because a new message is probably a good one.
	firstAttempt, retry conditions

	// These keep the order among the deliveries that have been passed. See keepPassedInOrder.
	passedNotBefore, failedTogetherNotBefore time.Time
}

// waitUntil makes all later deliveries wait.
func (b *barrier) waitUntil(t time.Time) {
	b.firstAttempt.waitUntil(t)
	b.retry.waitUntil(t)
}

// candidates returns the lane's deliveries up to the first that can't be passed. Those up to the number checkedUpTo
// have just been checked, and need no further check.
func (l *Lane) candidates(h *Handler, checkedUpTo int64, now time.Time) (candidates []candidate) {
	var b barrier
	for i := range l.Deliveries {
		d := &l.Deliveries[i]
		candidates = append(candidates, l.candidateAt(h, i, &b))
		if l.IsBlockedBy(d) {
			break
		}
		if d.Outdated { // it gets no extra attempts, so nothing can wait for its check
			continue
		}
		l.addGrace(h, d, &b)
		if l.servesAsCheck(i) && d.ID > checkedUpTo {
			l.addCheck(h, d, &b, now)
			l.keepPassedInOrder(h, d, &b)
		}
	}
	return candidates
}

// candidateAt combines the due time of the delivery at an index with what the earlier deliveries require of it.
func (l *Lane) candidateAt(h *Handler, i int, b *barrier) candidate {
	d := &l.Deliveries[i]
	c := candidate{Delivery: d, conditions: b.firstAttempt}
	if !l.countsAsFirstAttempt(h, d) {
		c.conditions = b.retry
		c.awaitsAcceptance = i > 0 && d.waitsForAcceptance(h)
	}
	c.waitUntil(l.due(h, d))
	if l.wasPassed(d) {
		c.waitUntil(b.passedNotBefore)
		if l.failedWithOldest(d) {
			c.waitUntil(b.failedTogetherNotBefore)
		}
	}
	return c
}

// IsBlockedBy reports whether nothing may pass the delivery. That is so if it hasn't failed yet, or if the handler has
// answered 429. A rate limiter accepts whichever message comes at the right moment, so passing would break the order.
func (l *Lane) IsBlockedBy(d *Delivery) bool {
	throttled := d.LastStatus == http.StatusTooManyRequests && d.Failure.IsAnswer() && d.RetryCount <= ThrottledRetries
	return !d.HasFailed() || (throttled && !l.wasPassed(d))
}

// countsAsFirstAttempt reports whether d gets the milder conditions. A young retry gets them too, if the handler has
// accepted anything since the lane began to fail. Otherwise a message that failed once by chance could wait for an
// hour, which is how long an old bad message ahead of it may pause.
func (l *Lane) countsAsFirstAttempt(h *Handler, d *Delivery) bool {
	return !d.HasFailed() || (d.hasYoungRetry() && h.AcceptedAt.After(l.firstFailed()))
}

// waitsForAcceptance reports whether a retry must stay in order, because the handler has accepted nothing since the
// delivery last failed. Such a retry would probably fail again, or else break the order at the end of an outage. Young
// retries don't wait, because a handler that works but has no other traffic accepts nothing either.
func (d *Delivery) waitsForAcceptance(h *Handler) bool {
	return !d.Woken && !h.AcceptedAt.After(d.LastFailed) && !d.hasYoungRetry()
}

// due returns when a delivery should be sent, if nothing were ahead of it.
func (l *Lane) due(h *Handler, d *Delivery) time.Time {
	switch again := d.LastFailed.Add(retryAfterRecovery); {
	case !d.HasFailed(), !d.GetsExtraAttempts():
		return d.Due
	case d.Woken:
		return d.AskedUntil // zero means now
	case l.stillFailsAfterRecovery(h, d) && again.Before(l.graceEnds(h, d)):
		return instant.Earliest(again, d.Due)
	}
	return d.Due
}
