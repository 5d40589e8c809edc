package retries

import (
	"slices"
	"time"
)

// No status tells a rejected message from an outage, so a lane finds out with a series of attempts. It first sends its
// oldest failed deliveries again, as checks. Only if these still fail, it sends a later delivery. Each step after the
// first is a probe: it must follow the preceding failure at once, or the series starts over. Passed deliveries stay in
// the lane, so a recovery always meets the oldest first.

// Alone is the Type of a delivery that still fails although a later one of its lane and type was accepted.
const Alone int64 = 0

// Delivery is an unfinished delivery.
type Delivery struct {
	ID      int64
	Type    int64     // a hash of its message's type, or Alone
	Due     time.Time // of its next regular attempt
	Woken   bool      // it is to get an attempt before that
	IsState bool      // with latest_only: after each attempt of an older state, the handler gets the newest again

	IsReplay bool

	// These are zero until it fails.
	FirstFailed, LastFailed time.Time
	Failure                 Failure
	AskedUntil              time.Time // zero unless the handler has asked for time
}

func (d *Delivery) failed() bool { return !d.FirstFailed.IsZero() }

// holdsLane reports whether nothing may pass the delivery.
func (d *Delivery) holdsLane() bool { return !d.failed() || !d.AskedUntil.IsZero() }

// isOutdated reports whether each attempt of the delivery would cause a repeat of a newer state.
func (d *Delivery) isOutdated() bool { return d.Type == Alone && d.IsState }

// isSkipped reports whether the delivery costs too much as a check. A timeout would delay each later delivery.
func (d *Delivery) isSkipped() bool {
	return !d.holdsLane() && (d.Type == Alone && d.Failure == TimedOut || d.isOutdated())
}

// Lane is a lane of a handler with pass_rejected, while none of its deliveries is in flight.
type Lane struct {
	// Deliveries is sorted by number. It may lack failed deliveries, but has the two oldest of each type, the one that
	// is due first, the first that holds the lane, and the one whose attempt has just ended.
	Deliveries []Delivery
	PassedBy   int64 // the highest number that was accepted out of turn; 0 if none was
}

// Attempt is an attempt that has just ended.
type Attempt struct {
	Delivery     // as it was before
	Began, Ended time.Time
	Probe        bool
	Turn         Turn
}

// Turn is a lane's permission to pass where that is a risk. One lane of a handler has it at a time, so a recovery
// breaks the order of one key at most.
type Turn struct {
	Held   bool
	Passes int // how many more deliveries may be sent out of turn
}

// Plan is what a lane does next.
type Plan struct {
	Head       int64
	At         time.Time // when Head is due; the attempt is an early one unless its regular one is due by then
	ProbeUntil time.Time // unless zero, Head must be sent by then, or not at all
	Turn       Turn

	ReviewAt time.Time // when to plan again; zero if only a change of the lane calls for that
	Place    Place
}

func (p Plan) inSeries() bool { return p.Turn.Held || !p.ProbeUntil.IsZero() }

// Place is a lane's place among those that wait for the turn. It is zero if the lane doesn't wait.
type Place struct {
	Urgent bool // it has a delivery that was never tried, and comes first
	Order  time.Time
}

// IsRecovery reports whether the acceptance of this attempt shows that an outage has ended.
func (a *Attempt) IsRecovery() bool {
	return a.failed() && (a.Woken || a.Ended.Sub(a.FirstFailed) >= Hold)
}

// Accepted updates the lane and the handler after an acceptance. The failed deliveries may have needed that message, or
// the handler may have recovered, so the oldest is woken. It reports whether the message has passed another.
func (l *Lane) Accepted(h *Handler, a *Attempt, now time.Time) (passed bool) {
	for i := range l.Deliveries {
		if d := &l.Deliveries[i]; d.ID < a.ID && d.failed() {
			passed = true
			if d.Type == a.Type {
				d.Type = Alone
			}
		}
	}
	if passed {
		l.PassedBy = max(l.PassedBy, a.ID)
	}
	l.wakeFirst(0)
	if a.failed() {
		l.wakeFirst(a.ID)
	}
	if a.failed() && a.Ended.Sub(a.FirstFailed) >= Hold {
		h.noteRecovery(now)
	}
	return passed
}

// wakeFirst wakes the first failed delivery after the given number.
func (l *Lane) wakeFirst(after int64) {
	for i := range l.Deliveries {
		if d := &l.Deliveries[i]; d.ID > after && d.failed() && !d.isSkipped() {
			d.Woken = true
			return
		}
	}
}

// AfterFailure plans the next step of the series that a failed attempt belongs to, or else the next series.
func (l *Lane) AfterFailure(h *Handler, a *Attempt, now time.Time) Plan {
	l.noteOutdated(a)
	goals := l.goals(h, a.Began)
	failed := slices.IndexFunc(goals, func(g goal) bool { return g.ID == a.ID })
	if failed < 0 || len(goals[failed].checks) > 0 && !a.Probe { // the earlier deliveries weren't checked
		return l.Plan(h, now)
	}
	g, ok := choose(goals[failed+1:], now, a.Turn.Passes > 0)
	if !ok {
		return l.Plan(h, now)
	}
	// After a slow failure, waiting as long for a slot adds little risk.
	within := h.probeWithin(now) + a.Ended.Sub(a.Began)
	p := Plan{Head: g.ID, At: now, ProbeUntil: a.Ended.Add(within), Turn: a.Turn}
	unchecked := slices.IndexFunc(g.checks, func(c *Delivery) bool { return c.ID > a.ID })
	switch {
	case !a.Probe && !l.wasPassed(&a.Delivery) && goals[failed].Failure != TimedOut:
		p.Head = a.ID // a handler that has just recovered may fail once, on an old connection
	case unchecked >= 0:
		p.Head = g.checks[unchecked].ID
	case !g.free:
		p.Turn.Passes--
	}
	return p
}

// noteOutdated marks a failed state that has an untried delivery before it: its attempt has caused the replay of a
// newer state, which had arrived earlier. Each check would do so again, and the replay would end each series.
func (l *Lane) noteOutdated(a *Attempt) {
	at := slices.IndexFunc(l.Deliveries, func(d Delivery) bool { return d.ID == a.ID })
	if a.IsState && at > 0 && slices.ContainsFunc(l.Deliveries[:at], func(d Delivery) bool { return !d.failed() }) {
		l.Deliveries[at].Type = Alone
	}
}

// choose returns the goal to send now: one that was never tried, or else the one that was tried longest ago.
func choose(goals []goal, now time.Time, hasTurn bool) (chosen goal, ok bool) {
	for _, g := range goals {
		possible := !g.at.After(now) && (g.free || hasTurn)
		if possible && (!ok || g.LastFailed.Before(chosen.LastFailed)) {
			chosen, ok = g, true
		}
	}
	return chosen, ok
}

// Plan schedules the lane's next series, and says whether the lane waits for the turn. The lane must not be empty.
func (l *Lane) Plan(h *Handler, now time.Time) Plan {
	goals := l.goals(h, now)
	oldest := goals[0]
	p := Plan{Head: oldest.ID, At: latest(oldest.at, now)}
	for _, g := range goals[1:] {
		due := !g.at.After(now)
		switch {
		case g.free && g.start() == oldest.Delivery:
			if g.at.Before(p.At) {
				p.At = latest(g.at, now)
			}
		case g.free && due: // the oldest needs no check
			return Plan{Head: g.start().ID, At: now, ProbeUntil: now.Add(h.probeWithin(now))}
		case due:
			p.Place = Place{Urgent: !g.failed(), Order: g.start().LastFailed}
		case p.ReviewAt.IsZero() || g.at.Before(p.ReviewAt):
			p.ReviewAt = g.at
		}
	}
	return p
}

// WithTurn starts a series in a lane that has been given the turn. Its Plan must have a Place.
func (l *Lane) WithTurn(h *Handler, now time.Time) Plan {
	goals := slices.DeleteFunc(l.goals(h, now), func(g goal) bool { return g.free })
	g, _ := choose(goals, now, true)
	p := Plan{Head: g.start().ID, At: now, Turn: Turn{Held: true, Passes: passesPerTurn}}
	if p.Head != l.Deliveries[0].ID {
		p.ProbeUntil = now.Add(h.probeWithin(now))
	}
	return p
}
