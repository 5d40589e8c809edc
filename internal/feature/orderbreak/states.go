package orderbreak

import (
	"slices"
	"time"
)

// This file finds the states that an older event has overwritten at a handler.

// checkout is the time after an object's creation in which the provider is still sending its first events.
const checkout = time.Minute

// overwrite is a state, and the older events that the handler has accepted after it.
type overwrite struct {
	state event
	late  []event
}

// isByProvider reports whether the provider has itself sent all late events after the state.
func (o overwrite) isByProvider() bool {
	return !slices.ContainsFunc(o.late, func(e event) bool { return !e.wasSentAfter(o.state) })
}

// isCausedBy reports whether a message is late although the provider hasn't sent it after the state.
func (o overwrite) isCausedBy(message int64) bool {
	return slices.ContainsFunc(o.late, func(e event) bool { return e.Message == message && !e.wasSentAfter(o.state) })
}

// overwrites returns the current states that are overwritten, in the order of currentStates. again has the facts that
// an operator is about to send again, which overwrite each newer state too.
func (h history) overwrites(again []int64) (all []overwrite) {
	for _, state := range h.currentStates() {
		if late := h.lateAfter(state, again); len(late) > 0 {
			all = append(all, overwrite{state, late})
		}
	}
	return all
}

// currentStates returns the accepted states on which an app's record of each object rests. A customer's key can have
// several objects. The newest object comes first, and within an object the oldest state.
func (h history) currentStates() (current []event) {
	accepted := slices.DeleteFunc(slices.Clone(h.events), func(e event) bool { return !e.IsState || !e.isAccepted() })
	slices.SortFunc(accepted, h.compare)

	for _, newest := range slices.Backward(accepted) {
		if !slices.ContainsFunc(current, newest.hasObjectOf) {
			current = append(current, h.statesWith(newest, accepted)...)
		}
	}
	return current
}

// statesWith returns an object's newest state, and the latest state of each other type that an app may act on instead.
// That is a twin, or the ending type if the newest status says that the object is still ended: an app may revoke access
// on customer.subscription.deleted, and ignore the updates that follow it. accepted must be sorted by age.
func (h history) statesWith(newest event, accepted []event) []event {
	states := []event{newest}
	for _, e := range slices.Backward(accepted) {
		isStillEnded := h.endsObject(e) && e.hasStatusOf(newest)
		hasType := slices.ContainsFunc(states, func(other event) bool { return other.Type == e.Type })
		if (e.isTwinOf(newest) || isStillEnded) && !hasType {
			states = append(states, e)
		}
	}
	slices.Reverse(states)
	return states
}

// lateAfter returns the older events that have overwritten a state, or that will if they are sent again.
func (h history) lateAfter(state event, again []int64) (late []event) {
	storedAt := h.storedAt(state)
	for _, e := range h.events {
		if slices.Contains(again, e.Message) {
			if h.compare(e, state) < 0 {
				late = append(late, e)
			}
			continue
		}

		if e.AcceptedAt.After(storedAt) && h.isOlder(e, state) && !h.isExcused(e, state) {
			late = append(late, e)
		}
	}
	return late
}

// storedAt returns when the handler last accepted a state, or a copy of it under another id. No other type stands in
// for it, because an app may ignore that type.
func (h history) storedAt(state event) time.Time {
	at := state.AcceptedAt
	for _, e := range h.events {
		isCopy := e.hasStatusOf(state) && e.Type == state.Type && e.Time.Equal(state.Time)
		if isCopy && e.AcceptedAt.After(at) {
			at = e.AcceptedAt
		}
	}
	return at
}

// isExcused reports whether a late event is about another object of the state's action, such as its checkout, and came
// only briefly after it. An app must take those in any order. The state's first acceptance counts, because an event
// that follows its replay closely is late all the same.
func (h history) isExcused(late, state event) bool {
	areSiblings := late.OwnKey != "" && state.OwnKey != "" && late.OwnKey != state.OwnKey
	isProvidersOrder := !late.hasObjectOf(state) && late.wasSentAfter(state)
	isOfOneAction := state.Time.Sub(late.Time) <= together || h.areOfOneCheckout(late, state)
	isBrief := late.AcceptedAt.Sub(state.FirstAcceptedAt) <= briefSwap
	return (areSiblings || isProvidersOrder) && isOfOneAction && isBrief
}

// areOfOneCheckout reports whether the provider has sent an event of a checkout, such as its payment, after a state
// that still has the status with which the object began.
func (h history) areOfOneCheckout(late, state event) bool {
	isJustCreated := false
	for _, e := range h.events {
		if !e.hasObjectOf(state) {
			continue
		}
		if !e.hasStatusOf(state) {
			return false
		}
		if h.createsObject(e) && state.Time.Sub(e.Time) <= checkout {
			isJustCreated = true
		}
	}
	return isJustCreated && late.wasSentAfter(state)
}
