package orderbreak

import "slices"

// This file decides whether a state has ended a break, so that the messages before that state needn't be sent.

// isRestored reports whether a late message needs nothing further. passedBy has the messages that came later, and that
// the handler had accepted before it.
//
// It is true if the handler has accepted their subscription's current states afterwards. A state doesn't restore a fact
// of the late event's own object, such as an invoice's payment.
func (h history) isRestored(message int64, passedBy []int64) bool {
	late, isKnown := h.event(message)
	if !isKnown {
		return false
	}

	for _, number := range passedBy {
		e, isKnown := h.event(number)
		if isKnown && !h.isOlder(late, e) { // such as the creation, sent after an update of its second
			continue
		}
		if h.hasOverwrittenOwnFact(late) || !h.hasStateFor(e, late) {
			return false
		}
	}
	return true
}

// hasOverwritten reports whether the handler has last accepted an event before a late one that is older.
func (h history) hasOverwritten(late, e event) bool {
	return e.isAccepted() && e.AcceptedAt.Before(late.AcceptedAt) && h.isOlder(late, e)
}

func (h history) hasOverwrittenOwnFact(late event) bool {
	return slices.ContainsFunc(h.events, func(e event) bool {
		return !e.IsState && e.hasObjectOf(late) && h.hasOverwritten(late, e)
	})
}

// hasStateFor reports whether a state makes up for an event that a late one has overwritten. A customer's key can have
// several subscriptions, and the state of one says nothing about another.
func (h history) hasStateFor(overwritten, late event) bool {
	current := h.currentStates()
	for _, state := range current {
		isOfLate := late.BelongsTo != "" && late.BelongsTo == state.BelongsTo
		if overwritten.isOfOtherSubscription(state) && !isOfLate {
			continue
		}

		hasFollowed := h.isOlder(late, state) && state.AcceptedAt.After(late.AcceptedAt)
		lacksAnother := slices.ContainsFunc(current, func(other event) bool {
			return other.hasObjectOf(state) && h.hasOverwritten(late, other)
		})
		if hasFollowed && !lacksAnother {
			return true
		}
	}
	return false
}
