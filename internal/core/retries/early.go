package retries

import (
	"slices"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/instant"
)

// This file decides when a failed delivery gets an extra attempt. Such an attempt comes before the next regular retry,
// and uses up no retry. To wake a delivery is to give it one.

const (
	// SampleEvery is how often up to two failed deliveries of a handler with pass_rejected are woken as samples. With a
	// longer time, a recovery is noticed later. With a shorter one, a failing app gets more requests.
	SampleEvery = 30 * time.Second

	// Rest is the least time from a delivery's failure, or from the time that the handler has asked for, until it is
	// woken as a sample or by a recovery. With a shorter time, each recovered delivery would wake the same bad messages
	// again. With a longer one, a good message that failed just before a recovery would be left behind for longer.
	Rest = 15 * time.Second

	// WakeEach is how many failed deliveries each recovered delivery wakes. Those that are accepted wake further ones,
	// so 30 become 900 in the next step. With a lower number, a large backlog recovers more slowly. With a higher one,
	// each recovered delivery causes more attempts of bad messages.
	WakeEach = 30

	// pauseDivisor makes the pause a third of the time that a delivery has been failing. With a higher number, a bad
	// message is sent more often. With a lower one, more new messages pass unchecked at the end of an outage.
	pauseDivisor = 3

	// shortestPause applies in the first 15 s of failing. With a shorter time, each new message of a busy key would
	// cause a check. With a longer one, new messages would wait longer behind a message that has just failed.
	shortestPause = 5 * time.Second

	// afterFirstExcuse is the delay after a delivery's first excused failure. With a longer time, the key of a bad
	// message would wait longer until its failures count. With a shorter one, the app's limit is more likely to be met
	// again.
	afterFirstExcuse = time.Second

	// retriesAsAsked is how many retries come at the time that the handler has named, even if the backoff is longer.
	// Otherwise a delay of 3 s would use up 100 retries in five minutes.
	retriesAsAsked = 10
)

// pause returns how long a delivery gets no extra attempt after a failure. If it has been failing for 6 minutes, it
// pauses for 2. So the number of its extra attempts grows only with the logarithm of its age.
func pause(f Failure, failingFor time.Duration) time.Duration {
	if f == Unreachable { // such an attempt costs the handler nothing
		return 0
	}
	return max(failingFor/pauseDivisor, shortestPause)
}

// pausedUntil returns when a failed delivery's pause ends. A recovery of the handler ends it immediately.
func (d *Delivery) pausedUntil(h *Handler) time.Time {
	if d.LastFailed.Before(h.RecoveredAt) {
		return time.Time{}
	}
	return d.LastFailed.Add(pause(d.Failure, d.failingFor()))
}

// MayWake reports whether a failed delivery may be sent now, before its retry is due.
func (d *Delivery) MayWake(h *Handler, now time.Time) bool {
	return !d.Outdated && !instant.Latest(d.pausedUntil(h), d.AskedUntil).After(now)
}

// Delay returns the time from a failure to the next regular attempt. That is usually r.Delay, which comes from the
// backoff or from the handler's answer. h is nil if the handler was deleted.
func Delay(h *inbox.Handler, r *inbox.Result) time.Duration {
	failure := Classify(r)
	passes := h != nil && h.PassRejected
	switch asked, hasAsked := AskedFor(r, true); {
	case r.Excused && r.WasExcused:
		return max(asked, shortestPause)
	case r.Excused:
		return max(asked, afterFirstExcuse)
	case passes && r.Uncounted && failure.BlamesHandler(true):
		// A failure at an open breaker uses up no retry, so the backoff doesn't grow. The pause grows in its place.
		return max(r.Delay, min(pause(failure, r.FailingFor+r.Duration), h.Backoff.Cap))
	case passes && hasAsked && r.RetryCount >= retriesAsAsked:
		return max(r.Delay, h.Backoff.Delay(r.RetryCount))
	}
	return r.Delay
}

// Samples chooses up to two of the deliveries that may be woken, which the caller has sorted by their latest failure:
//   - The one that was tried longest ago, so that each delivery gets its turn.
//   - The one that began to fail last, because it shows a recovery even if thousands of older messages always fail.
func Samples(wakeable []Delivery) []int64 {
	if len(wakeable) == 0 {
		return nil
	}
	newest := slices.MaxFunc(wakeable, func(a, b Delivery) int { return a.FirstFailed.Compare(b.FirstFailed) })
	return slices.Compact([]int64{wakeable[0].ID, newest.ID})
}

// WaitsForHandler reports whether a failed delivery is retried as soon as its handler's breaker closes. One that has
// used half of its retries isn't, because it may be the message that keeps opening the breaker.
func WaitsForHandler(d *Delivery, maxRetryCount int, now time.Time) bool {
	return d.Failure.BlamesHandler(false) && !d.AskedUntil.After(now) && 2*(d.RetryCount-1) < maxRetryCount
}
