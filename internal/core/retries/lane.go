package retries

import (
	"cmp"
	"slices"
	"time"

	"github.com/inboxd/inboxd/internal/lib/instant"
)

// This file chooses a lane's next attempt among its candidates. Plan begins a series, AfterFailure continues it with
// the next check or probe, and an acceptance ends it.

const (
	// probeWithin is how soon after a check the probe must be sent. Otherwise the series starts over. With a longer
	// time, the handler is more likely to recover in between, which breaks the order. With a shorter one, probes would
	// expire while they wait for a slot, and each would cost another check.
	probeWithin = time.Minute

	// probeWithinDown replaces probeWithin while the handler is down. With a longer time, the end of the outage would
	// break the order of more keys. A shorter one would leave too little time to record the check and claim the probe.
	probeWithinDown = time.Second
)

// Lane is a lane of a handler with pass_rejected, while none of its deliveries is in flight. Deliveries that have been
// passed stay in it.
type Lane struct {
	// Deliveries is sorted by number. A long lane needn't be complete, but must have these: the deliveries that serve
	// as checks, the one that is due first, the first that blocks the lane, the one whose attempt has just ended, and
	// the next failed one after that.
	Deliveries []Delivery
	PassedBy   int64 // the highest number that was accepted out of order; 0 if none was

	SpacedUntil time.Time // the lane sends nothing before this time; see Spacing
}

// wasPassed reports whether a later delivery has been accepted before d. It is false for a replay, because a replay has
// an old number although it has only just joined the lane.
func (l *Lane) wasPassed(d *Delivery) bool { return d.ID < l.PassedBy && !d.IsReplay }

// Plan is what a lane does next.
type Plan struct {
	Head       int64     // the delivery to send
	At         time.Time // when to send it; this is an extra attempt unless its regular one is due by then
	ProbeUntil time.Time // unless zero, Head must be sent by then, or not at all
	ReviewAt   time.Time // when to plan again; zero if only a change of the lane calls for that

	PastBreaker bool // Head is a check that an open breaker lets through, like the first attempt that waits for it
}

// IsProbe reports whether the head is sent out of order.
func (p *Plan) IsProbe() bool { return !p.ProbeUntil.IsZero() }

func (p *Plan) reviewBy(t time.Time) { p.ReviewAt = instant.Earliest(cmp.Or(p.ReviewAt, t), t) }

// Plan schedules the lane's next series. The lane must not be empty.
//
// By default, the oldest delivery is sent when it is due. A later candidate can change that in two ways. If it needs a
// check of the oldest, the oldest is sent earlier. If the oldest pauses and can be skipped, the series begins behind
// it.
//
// During its spacing, the lane makes the plan that it would make at the end of that. So the spacing holds up all its
// deliveries alike, and gives none a chance to pass.
func (l *Lane) Plan(h *Handler, now time.Time) Plan {
	now = instant.Latest(now, l.SpacedUntil)
	candidates := l.candidates(h, 0, now)
	oldest, later := candidates[0], candidates[1:]
	if last := candidates[len(candidates)-1]; !last.HasFailed() && last.isDue(now) {
		later = []candidate{last} // a first attempt goes before the retries
	}
	p := Plan{Head: oldest.ID, At: instant.Latest(oldest.notBefore, now)}
	for _, c := range later {
		beginsWithOldest := c.firstToSend() == oldest.Delivery
		// A few bad messages that get 502 may have opened the breaker. A first attempt behind one of them can show that
		// the handler works, so the breaker must let its check through.
		testsBreaker := !c.HasFailed() && oldest.Failure == Unanswered
		switch {
		case c.awaitsAcceptance: // an acceptance in another lane causes no review, so this lane has to poll
			p.reviewBy(instant.Latest(c.notBefore, now.Add(pause(Rejected, now.Sub(c.LastFailed)))))
		case beginsWithOldest && !testsBreaker: // the oldest is sent as a check, as soon as c may follow it
			p.At = instant.Earliest(p.At, instant.Latest(c.notBefore, now))
		case c.isDue(now):
			return seriesNow(h, c.firstToSend(), oldest.Delivery, now)
		default: // c waits for a pause or for its retry, and its checks are decided then
			p.reviewBy(c.notBefore)
		}
	}
	return p
}

// seriesNow begins a series immediately: with a check of the oldest that an open breaker lets through, or else with a
// probe, because the oldest pauses.
func seriesNow(h *Handler, first, oldest *Delivery, now time.Time) Plan {
	if first == oldest {
		return Plan{Head: first.ID, At: now, PastBreaker: true}
	}
	return Plan{Head: first.ID, At: now, ProbeUntil: now.Add(probeWithin + h.RateWait)}
}

// AfterFailure plans the next step of the series that a failed attempt belongs to, or else the next series. Any failed
// attempt of the oldest delivery counts as its check, even a regular retry.
func (l *Lane) AfterFailure(h *Handler, a *Attempt, now time.Time) Plan {
	p := l.continueSeries(h, a, now)
	check := slices.IndexFunc(l.Deliveries, func(d Delivery) bool { return d.ID == a.ID })
	if p.IsProbe() && check >= 0 && a.Began.Before(h.ChangedAt) { // it may have gone to a former URL, so it is repeated
		l.Deliveries[check].Woken = true
		return l.Plan(h, now)
	}
	return p
}

func (l *Lane) continueSeries(h *Handler, a *Attempt, now time.Time) Plan {
	candidates := l.candidates(h, a.ID, now)
	failed := slices.IndexFunc(candidates, func(c candidate) bool { return c.ID == a.ID })
	if inSeries := failed == 0 || (failed > 0 && a.Probe); !inSeries { // the earlier deliveries weren't checked
		return l.Plan(h, now)
	}
	deadline := a.Ended.Add(probeWithin + h.RateWait)
	if check := l.lastCheck(failed); l.waitsForOutage(check) {
		deadline = check.LastFailed.Add(probeWithinDown + h.RateWait)
	}
	next, ok := leastRecentlyTried(candidates[failed+1:], now)
	if !ok || now.After(deadline) {
		return l.Plan(h, now)
	}
	return Plan{Head: next.firstToSend().ID, At: now, ProbeUntil: deadline}
}

// leastRecentlyTried chooses among the candidates that may be sent now. One that was never tried comes first.
func leastRecentlyTried(candidates []candidate, now time.Time) (chosen candidate, ok bool) {
	for _, c := range candidates {
		if !c.awaitsAcceptance && c.isDue(now) && (!ok || c.LastFailed.Before(chosen.LastFailed)) {
			chosen, ok = c, true
		}
	}
	return chosen, ok
}

// Accepted updates the lane after an acceptance, and reports whether the message has passed another. If the accepted
// delivery had failed before, the next failed one is woken. So a key's failed deliveries recover one after the other.
func (l *Lane) Accepted(a *Attempt) (passed bool) {
	passed = slices.ContainsFunc(l.Deliveries, func(d Delivery) bool { return d.ID < a.ID && d.HasFailed() })
	if passed {
		l.PassedBy = max(l.PassedBy, a.ID)
	}
	next := slices.IndexFunc(l.Deliveries, func(d Delivery) bool {
		return d.ID > a.ID && d.HasFailed() && d.GetsExtraAttempts()
	})
	if a.HasFailed() && next >= 0 {
		l.Deliveries[next].Woken = true
	}
	return passed
}
