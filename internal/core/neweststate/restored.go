package neweststate

import "slices"

// IsRestored reports whether a late acceptance needs nothing further. overwritten are the messages that the handler
// had accepted before it, and that came later.
//
// It is true if the handler has accepted their subscription's newest state afterwards, from a repair or an operator's
// replay. A state doesn't restore a fact of the late event's own object, such as an invoice's payment.
func (f Facts) IsRestored(message int64, overwritten []int64) bool {
	late, isKnown := f.event(message)
	if !isKnown {
		return false
	}

	isOlder := func(message int64) bool {
		e, isKnown := f.event(message)
		return isKnown && !f.isOlder(late, e)
	}
	newer := slices.DeleteFunc(slices.Clone(overwritten), isOlder)
	if len(newer) == 0 { // such as the creation, sent after an update of its second
		return true
	}

	isOverwritten := func(e Event) bool {
		return e.isAccepted() && e.AcceptedAt.Before(late.AcceptedAt) && f.isOlder(late, e)
	}
	isOverwrittenFact := func(e Event) bool { return isOverwritten(e) && !e.IsState && e.hasObjectOf(late) }
	if slices.ContainsFunc(f.Events, isOverwrittenFact) {
		return false
	}

	// A customer's key can have several subscriptions, and the state of one says nothing about another.
	states := f.acceptedStates()
	isLeft := func(message int64) bool {
		e, _ := f.event(message)
		restores := func(state Event) bool {
			isOfEither := !isOtherSubscription(e, state) || (late.BelongsTo != "" && late.BelongsTo == state.BelongsTo)
			hasOverwrittenTwin := slices.ContainsFunc(states, func(twin Event) bool {
				return areTwins(twin, state) && isOverwritten(twin)
			})
			return isOfEither && !hasOverwrittenTwin && f.isOlder(late, state) && state.AcceptedAt.After(late.AcceptedAt)
		}
		return !slices.ContainsFunc(states, restores)
	}
	return !slices.ContainsFunc(newer, isLeft)
}

func (f Facts) event(message int64) (Event, bool) {
	at := slices.IndexFunc(f.Events, func(e Event) bool { return e.Message == message })
	if at < 0 {
		return Event{}, false
	}
	return f.Events[at], true
}
