package retries

import (
	"time"

	"github.com/inboxd/inboxd/internal/lib/instant"
)

// This file has the grace period, in which nothing passes a failed delivery.

const (
	// Grace is how long a lane must have been failing before a later delivery may pass. After an answer of the
	// handler's own code that isn't Widespread, Handler.PassAfter applies instead. With a shorter time, a restart of the
	// app or a few random failures would break the order. With a longer one, good messages would wait longer behind a
	// bad one.
	//
	// Whatever PassAfter is, Grace also separates a brief failure from a lasting one: in mayBeShortOutage,
	// failedWithOldest, hasYoungRetry and hadFailedLong.
	Grace = 45 * time.Second

	// retryAfterRecovery is how often a lane's oldest delivery is sent in the grace period after a recovery, if it
	// still fails. With a longer time, it would get too few chances before later messages pass it. With a shorter one,
	// a bad message would be sent more often after each recovery.
	retryAfterRecovery = 10 * time.Second

	// askAgainAfter is the wait after an attempt that said nothing about its message, because the connection was
	// refused or an extra attempt got 429. With a shorter time, each failing lane would send more checks to such a
	// handler. With a longer one, the lane would stand still for longer after the handler is back.
	askAgainAfter = 30 * time.Second
)

// firstFailed returns when the lane began to fail, which is the first failure of its oldest delivery.
func (l *Lane) firstFailed() time.Time { return l.Deliveries[0].FirstFailed }

// addGrace makes the later deliveries wait for the end of d's grace period.
func (l *Lane) addGrace(h *Handler, d *Delivery, b *barrier) {
	until := l.graceEnds(h, d)
	if d.Failure == Unreachable {
		until = instant.Latest(until, d.LastFailed.Add(askAgainAfter))
	}
	b.waitUntil(until)
}

// graceEnds returns when later deliveries may pass a failed one. The time counts from the lane's first failure, and not
// from d's. So ten bad messages in one key delay it only once.
func (l *Lane) graceEnds(h *Handler, d *Delivery) time.Time {
	if l.wasPassed(d) {
		return time.Time{}
	}
	grace := Grace + l.spacedSince(l.firstFailed())
	if d.Failure.IsAnswer() && d.Failure != Widespread {
		grace = h.PassAfter
	}
	afterRecovery := h.RecoveredAt.Add(Grace + l.spacedSince(h.RecoveredAt))
	return instant.Latest(l.firstFailed().Add(grace), afterRecovery)
}

// stillFailsAfterRecovery reports whether d holds up its lane, and has failed both before and since the handler's
// latest recovery.
func (l *Lane) stillFailsAfterRecovery(h *Handler, d *Delivery) bool {
	holdsUpLane := len(l.Deliveries) > 1 && d.ID == l.Deliveries[0].ID
	return holdsUpLane && d.AskedUntil.IsZero() &&
		d.FirstFailed.Before(h.RecoveredAt) && !d.LastFailed.Before(h.RecoveredAt)
}
