package retries

import (
	"slices"
	"time"
)

const (
	// SampleEvery is how often the failed deliveries of a handler with pass_rejected are sampled.
	SampleEvery = 30 * time.Second

	// Rest is how long a delivery is neither sampled nor woken after its failure, or after the time that was asked for.
	Rest = 15 * time.Second

	// WakeEach is how many failed deliveries of its type each recovered delivery wakes. Those that are accepted wake
	// further ones, so a recovery spreads within seconds, while bad messages get few attempts.
	WakeEach = 30
)

// Samples chooses up to two of each type among the rested deliveries, which are sorted by their latest failure. The one
// that has waited longest gives each its turn. The newest finds a recovery even among many messages that always fail.
//
// A sample that times out takes a slot from other messages. So those count as one type, and at a handler that accepts
// other messages, they rest for a twentieth of the time that they have been failing.
func Samples(h *Handler, rested []Delivery, now time.Time) (chosen []int64) {
	type group struct {
		messageType int64
		timedOut    bool
	}
	longest, newest := make(map[group]Delivery), make(map[group]Delivery)
	for _, d := range rested {
		g := group{messageType: d.Type}
		if d.Failure == TimedOut {
			g = group{timedOut: true}
		}
		restsLonger := g.timedOut && h.AcceptedAt.After(d.FirstFailed) && now.Sub(d.LastFailed) < now.Sub(d.FirstFailed)/20
		if restsLonger || d.isOutdated() || d.AskedUntil.After(now) {
			continue
		}
		if _, ok := longest[g]; !ok {
			longest[g] = d
		}
		if d.FirstFailed.After(newest[g].FirstFailed) {
			newest[g] = d
		}
	}
	for g, d := range longest {
		chosen = append(chosen, d.ID, newest[g].ID)
	}
	slices.Sort(chosen)
	return slices.Compact(chosen)
}

// WaitsForHandler reports whether a failed delivery is retried as soon as its handler's breaker closes. One that has
// used half of its retries isn't, because it may be what keeps opening the breaker.
func WaitsForHandler(d *Delivery, retryCount, maxRetryCount int, now time.Time) bool {
	return d.Failure.BlamesHandler(false) && !d.AskedUntil.After(now) && 2*(retryCount-1) < maxRetryCount
}
