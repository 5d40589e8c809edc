package retries

import (
	"slices"
	"time"
)

const (
	// Hold is how long a delivery must have been failing before a later one may pass it.
	Hold = 45 * time.Second

	// settledAfter is how long a passed delivery must have been failing before an outage is an unlikely cause.
	settledAfter = time.Hour

	// checksPerType is two, because the oldest delivery of a type may be a bad message that fails for another reason.
	checksPerType = 2
)

// goal is a delivery that its lane could send, with the conditions for that.
type goal struct {
	*Delivery
	checks []*Delivery // the earlier deliveries that must fail once more just before
	at     time.Time   // the earliest time
	free   bool        // it doesn't need the handler's turn
}

// start returns the delivery with which the series for the goal begins.
func (g *goal) start() *Delivery {
	if len(g.checks) > 0 {
		return g.checks[0]
	}
	return g.Delivery
}

// goals returns the lane's deliveries up to the first that can't be passed. checkedAt is when the latest check began.
func (l *Lane) goals(h *Handler, checkedAt time.Time) (goals []goal) {
	var (
		checks       []*Delivery
		opens        time.Time // when all earlier deliveries may be passed
		failingSince time.Time // since when all of them have been failing
	)
	for i := range l.Deliveries {
		d := &l.Deliveries[i]
		goals = append(goals, goal{
			Delivery: d, checks: checks, at: latest(opens, l.due(d)),
			free: len(checks) == 0 || l.passesFreely(h, d, failingSince, checkedAt),
		})
		if d.holdsLane() {
			break
		}
		if d.isSkipped() {
			continue
		}
		ofType := slices.DeleteFunc(slices.Clone(checks), func(c *Delivery) bool { return c.Type != d.Type })
		since := d.FirstFailed
		if len(ofType) > 0 && d.Type != Alone && ofType[0].FirstFailed.Before(since) {
			since = ofType[0].FirstFailed // so only the first of a rejected type holds the lane
		}
		failingSince, opens = latest(failingSince, since), latest(opens, l.passableAt(h, d, since))
		if len(ofType) < checksPerType {
			checks = append(checks, d)
		}
	}
	return goals
}

// due returns when a delivery should be sent, if nothing were ahead of it.
func (l *Lane) due(d *Delivery) time.Time {
	if d.failed() && d.Woken {
		return d.AskedUntil
	}
	if d.failed() && d.holdsLane() && l.wasPassed(d) { // its backoff may be long, and the lane has been moving
		if rested := latest(d.AskedUntil, d.LastFailed.Add(Rest)); rested.Before(d.Due) {
			return rested
		}
	}
	return d.Due
}

// passableAt returns when later deliveries may pass one that has been failing since the given time.
func (l *Lane) passableAt(h *Handler, d *Delivery, since time.Time) (at time.Time) {
	if !l.wasPassed(d) {
		at = latest(since, h.RecoveredAt).Add(Hold)
	}
	if d.Failure == Unreachable { // that was no check, and the next one can wait
		at = latest(at, d.LastFailed.Add(SampleEvery))
	}
	return at
}

// passesFreely reports whether d can be sent out of turn with little risk, so that many lanes may do that at a time.
// The risk is that the handler is down, and recovers between a check and d. That is unlikely if it had accepted d's
// type before the check, and well after the earlier deliveries began to fail. While it accepts nothing, none is free.
func (l *Lane) passesFreely(h *Handler, d *Delivery, failingSince, checkedAt time.Time) bool {
	span := h.Types[d.Type]
	typeWorks := span.Last.Sub(failingSince) > worksFor && !span.First.After(checkedAt)
	settled := l.PassedBy != 0 && checkedAt.Sub(failingSince) >= settledAfter
	return (typeWorks || settled) && h.Works(checkedAt)
}

// wasPassed is false for a replay, because its old number says nothing about that.
func (l *Lane) wasPassed(d *Delivery) bool { return d.ID < l.PassedBy && !d.IsReplay }

func latest(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}
