package delivery

import (
	"cmp"
	"slices"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/instant"
)

// These are the rules of latest_only, without SQL: which states are superseded, rescheduled or repeated.

// ObjectID identifies an object at a handler with latest_only.
type ObjectID struct {
	handler, source int64
	key             string
}

// ObjectOf returns the id of an object. key is a result of sourcekeys.Reader.StateKey.
func ObjectOf(handler, source int64, key string) ObjectID { return ObjectID{handler, source, key} }

// state is a message that carries the whole state of an object. Either all states of an object have an event time, or
// none has.
type state struct {
	id                  int64
	receivedAt, eventAt time.Time
	isAhead             bool // it has only receivedAt, and that is in the future, because the clock was ahead
}

// compare orders states by age. Equal event times compare as equal. The zero state is older than all others.
func (s state) compare(o state) int {
	switch {
	case !s.eventAt.IsZero() || !o.eventAt.IsZero():
		return s.eventAt.Compare(o.eventAt)
	case s.isAhead || o.isAhead: // it would otherwise supersede each new state until its time has come
		return cmp.Compare(s.id, o.id)
	}
	return cmp.Or(s.receivedAt.Compare(o.receivedAt), cmp.Compare(s.id, o.id))
}

func (s state) before(o state) bool { return s.compare(o) < 0 }

// newer prefers the later arrival if the event times are equal.
func newer(a, b state) state {
	if cmp.Or(a.compare(b), cmp.Compare(a.id, b.id)) < 0 {
		return b
	}
	return a
}

// stateDelivery is the delivery of a state that will still be sent: it is neither finished nor parked.
type stateDelivery struct {
	state
	status            inbox.Status
	lane              string
	claimSeq          int64
	replay, requested bool
	notBefore, due    time.Time // due is zero unless the delivery is PENDING
}

// isFresh reports whether the delivery was never claimed, and no operator has asked for it.
func (d *stateDelivery) isFresh() bool { return d.claimSeq == 0 && !d.requested }

// stateAttempt is an attempt that has just ended. The handler may have applied the state even if the attempt failed.
type stateAttempt struct {
	state
	claimSeq int64
	accepted bool
	// overlapSeq is set if the delivery had no state key. Others without one may be in flight, up to this claim.
	overlapSeq int64
}

// object is what is stored about an object at a handler.
type object struct {
	ObjectID
	accepted    state // the newest state that the handler has accepted; zero if there is none
	overlapSeq  int64 // claims up to this one were in flight together with an older state
	detectsLate bool
	deliveries  []*stateDelivery
	latestNow   time.Time // as of the reading
}

// checkClock sets isAhead.
func (o *object) checkClock(s *state) {
	s.isAhead = s.eventAt.IsZero() && s.receivedAt.After(o.latestNow)
}

// forgetStateAhead forgets an accepted state that is ahead, once a later one has arrived. When its time has come, it
// would look like the newer one. forgetStateAhead reports whether it has changed the object.
func (o *object) forgetStateAhead() bool {
	follows := func(d *stateDelivery) bool { return !d.isAhead && d.id > o.accepted.id }
	if !o.accepted.isAhead || !slices.ContainsFunc(o.deliveries, follows) {
		return false
	}

	o.accepted = state{}
	return true
}

// noteAttempts updates the object. It reports whether the accepted state must be sent again, because an older one may
// have replaced it at the handler, and no other delivery will correct that.
func (o *object) noteAttempts(ended []stateAttempt) (repeat bool) {
	for _, a := range ended {
		if a.accepted {
			o.accepted = newer(o.accepted, a.state)
			repeat = repeat || a.claimSeq <= o.overlapSeq
		}
	}

	for _, a := range ended {
		o.overlapSeq = max(o.overlapSeq, a.overlapSeq)
		repeat = repeat || a.before(o.accepted)
		for _, d := range o.deliveries {
			if d.status == inbox.Processing && a.before(d.state) {
				o.overlapSeq = max(o.overlapSeq, d.claimSeq)
			}
		}
	}

	return repeat && !slices.ContainsFunc(o.deliveries, func(d *stateDelivery) bool { return !d.before(o.accepted) })
}

// superseded returns the deliveries that needn't be sent, each with the message that replaces it.
//
// A PROCESSING delivery never gives way. One that was claimed earlier gives way only to an accepted state, because the
// handler may refuse the newer one. If the handler detects late arrivals, a state that may turn out to be late is left
// to that setting. A state that is ahead gives way to any later one, for the reason in forgetStateAhead.
func (o *object) superseded() map[*stateDelivery]int64 {
	var newest, newestFresh state
	for _, d := range o.deliveries {
		newest = newer(newest, d.state)
		if d.isFresh() {
			newestFresh = newer(newestFresh, d.state)
		}
	}

	replaced := make(map[*stateDelivery]int64)
	for _, d := range o.deliveries {
		var by state
		switch mayBeLate := o.detectsLate && !d.replay && !d.eventAt.IsZero(); {
		case d.requested, d.status == inbox.Processing:
		case d.isFresh() && mayBeLate:
			by = newestFresh
		case d.isFresh(), d.isAhead:
			by = newer(newest, o.accepted)
		case !mayBeLate:
			by = o.accepted
		}

		if d.before(by) {
			replaced[d] = by.id
		}
	}

	return replaced
}

// stateWait limits how long the newest state waits for the attempt of an older one. The end of that attempt ends the
// wait. If they overlap after all, noteAttempts has the newest repeated.
const (
	stateWait    = time.Minute
	stateWaitSQL = `interval '1 min'`
)

// reschedule sets the times of the deliveries that aren't superseded, and returns those that have changed. Fresh ones
// inherit the earliest times of all fresh ones, so that an object that never goes quiet is still delivered.
func (o *object) reschedule(superseded map[*stateDelivery]int64, now time.Time) (changed []*stateDelivery) {
	var (
		notBefore, place time.Time
		newest           state
	)
	for _, d := range o.deliveries {
		newest = newer(newest, d.state)
		if d.isFresh() {
			notBefore = instant.EarliestSet(notBefore, d.notBefore)
			place = instant.EarliestSet(place, d.due)
		}
	}

	isActive := func(d *stateDelivery) bool {
		return d.status == inbox.Processing || (d.status == inbox.Pending && !d.notBefore.After(now))
	}
	olderIsActive := slices.ContainsFunc(o.deliveries, func(d *stateDelivery) bool {
		return superseded[d] == 0 && d.before(newest) && isActive(d)
	})

	for _, d := range o.deliveries {
		if superseded[d] != 0 || (d.status != inbox.Pending && d.status != inbox.Waiting) {
			continue
		}

		was := *d
		if d.isFresh() {
			d.due = place
			if !d.notBefore.IsZero() {
				d.notBefore = notBefore
			}
		}

		if olderIsActive && d.lane == "" && !d.before(newest) { // a lane already sends one at a time
			d.due = instant.Latest(now.Add(stateWait), d.notBefore)
		} else if !d.due.IsZero() {
			d.due = instant.EarliestSet(d.due, instant.Latest(now, d.notBefore))
		}

		if !d.due.Equal(was.due) || !d.notBefore.Equal(was.notBefore) {
			changed = append(changed, d)
		}
	}

	return changed
}
