package neweststate

import (
	"slices"
	"time"
)

// The conditions of a repair are checked before its attempt, and may end during it. A lane can't prevent that: the
// customer's new subscription has another key, and an app may go on with a request after its timeout.

// lingering is how long an app is assumed to go on with a request that it hasn't answered.
const lingering = 5 * time.Minute

// Attempt is a repair that the handler has accepted, or hasn't answered.
type Attempt struct {
	Message            int64
	CreatedAt, EndedAt time.Time
	IsUnanswered       bool
}

// storedBy returns the time by which the app has stored the repair.
func (a Attempt) storedBy() time.Time {
	if a.IsUnanswered {
		return a.EndedAt.Add(lingering)
	}
	return a.EndedAt
}

// Harm is the result of Review.
type Harm struct {
	// Overwritten has the events that the repair may have overwritten, and that nothing has restored since.
	Overwritten []Event
	// Decisions are about the customer's newest states, which only an operator sends.
	Decisions []Decision
	// MayGrow is true if an event that the handler accepts later can still be overwritten.
	MayGrow bool
}

// Review returns the harm that a repair may have done. The facts must be from ReadAttempt. again is as in Request.
func Review(f Facts, a Attempt, again ...int64) (h Harm) {
	repeated, isKnown := f.event(a.Message)
	if !isKnown {
		return h
	}

	// The key's own events have waited for the answer.
	all := slices.Concat(f.Events, f.OfCustomer)
	concurrent := f.OfCustomer
	if a.IsUnanswered {
		concurrent = all
	}

	for _, e := range concurrent {
		isNewer := e.hasObjectOf(repeated) && f.isOlder(repeated, e)
		if !isNewer && !isOtherSubscription(e, repeated) && !repeated.isLongBefore(e) {
			continue
		}

		hasMet := e.FirstAcceptedAt.After(a.CreatedAt) && e.FirstClaimedAt.Before(a.storedBy())
		isRestored := slices.ContainsFunc(all, func(later Event) bool { return f.restoresAfter(a, later, e) })
		if hasMet && !isRestored {
			h.Overwritten = append(h.Overwritten, e)
		}

		mayBeInFlight := e.IsQueued && !e.isAccepted() && f.Now.Sub(a.storedBy()) < lingering
		h.MayGrow = h.MayGrow || mayBeInFlight
	}
	h.MayGrow = h.MayGrow || f.Now.Before(a.storedBy())

	if len(h.Overwritten) > 0 {
		f.Events = all
		f.OfCustomer = nil
		h.Decisions = f.decideAfter(repeated, h.Overwritten, Request{ByOperator: true, Again: again})
	}
	return h
}

// restoresAfter reports whether the handler has got an event after a repair that makes up for an overwritten one. A
// repeat counts even while an unanswered repair may linger, so that the operator's command ends the finding.
func (f Facts) restoresAfter(a Attempt, later, overwritten Event) bool {
	isRepeatedSince := later.IsRepeat && later.AcceptedAt.After(a.EndedAt)
	isSentSince := later.isAccepted() && !later.FirstClaimedAt.Before(a.storedBy())

	switch {
	case !isRepeatedSince && !isSentSince, !later.AcceptedAt.After(overwritten.FirstAcceptedAt):
		return false
	case later.Message == overwritten.Message:
		return true
	case !later.IsState, later.Message == a.Message, isOtherSubscription(overwritten, later):
		return false
	case later.hasObjectOf(overwritten):
		return !f.isOlder(later, overwritten)
	}
	return !later.isLongBefore(overwritten)
}

// decideAfter judges the states of the customer's newest change. The repeated subscription is no obstacle to a newer
// one, because the handler would have ended with that without the repair.
func (f Facts) decideAfter(repeated Event, overwritten []Event, r Request) (all []Decision) {
	states := f.acceptedStates()
	for _, state := range states {
		isOverwritten := !state.hasObjectOf(repeated) && slices.ContainsFunc(overwritten, state.hasObjectOf)
		isNewest := state.hasObjectOf(states[0]) && f.isOlder(repeated, state)
		if !isNewest && !isOverwritten {
			continue
		}

		late := []Event{repeated}
		for _, e := range overwritten {
			if r.sendsAgain(e) && f.compare(e, state) < 0 {
				late = append(late, e)
			}
		}

		isReplaced := func(e Event) bool {
			return isNewest && isOtherSubscription(e, state) && !isOtherSubscription(e, repeated) && !state.isLongBefore(e)
		}
		rest := f
		rest.Events = slices.DeleteFunc(slices.Clone(f.Events), isReplaced)
		all = append(all, Decision{Reason: rest.judge(state, late, r), State: state, Late: late})
	}
	return all
}
