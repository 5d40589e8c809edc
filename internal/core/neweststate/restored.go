package neweststate

import "slices"

// IsRestored reports whether a late acceptance needs nothing further. overwritten are the messages that the handler
// had accepted before it, and that came later.
//
// That is so if the handler has accepted the newest state since, whoever has sent it. A state doesn't restore a fact of
// the late event's own object, such as an invoice's payment.
func (f Facts) IsRestored(message int64, overwritten []int64) bool {
	late, isKnown := f.event(message)
	if !isKnown {
		return false
	}

	mayBeNewer := func(message int64) bool {
		e, isKnown := f.event(message)
		return !isKnown || f.compare(e, late) > 0
	}
	isOverwrittenFact := func(e Event) bool {
		wasOverwritten := e.isAccepted() && e.AcceptedAt.Before(late.AcceptedAt) && f.compare(e, late) > 0
		return wasOverwritten && !e.IsState && e.hasObjectOf(late)
	}
	restores := func(state Event) bool { return f.compare(state, late) > 0 && state.AcceptedAt.After(late.AcceptedAt) }

	switch {
	case !slices.ContainsFunc(overwritten, mayBeNewer): // such as the creation, sent after an update of its second
		return true
	case slices.ContainsFunc(f.Events, isOverwrittenFact):
		return false
	}
	return slices.ContainsFunc(f.acceptedStates(), restores)
}

func (f Facts) event(message int64) (Event, bool) {
	at := slices.IndexFunc(f.Events, func(e Event) bool { return e.Message == message })
	if at < 0 {
		return Event{}, false
	}
	return f.Events[at], true
}
