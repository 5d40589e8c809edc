package orderbreak

import (
	"cmp"
	"slices"
	"time"
)

// This file decides whether an operator's repair may send an overwritten state.

// planChange is how long before a state an event of the customer's other subscription forbids sending it again.
const planChange = 24 * time.Hour

// surroundings are the facts beyond a key on which sending its states depends.
type surroundings struct {
	ofCustomer   []event // the customer's recent messages with other keys
	isIncomplete bool    // the customer has too many messages, or they can't be found
	isIndexing   bool    // the lookup keys of recent messages are still being indexed
	hasGapCheck  bool    // a gap check that stores events is running for the source
}

// decision is an overwrite, and why its state is withheld. The obstacle is "" if the state is sent.
type decision struct {
	overwrite
	obstacle Reason
}

// decide returns a decision for each current state that is overwritten, or that must follow one that is sent. again is
// as in overwrites.
func (h history) decide(around surroundings, again []int64) (all []decision) {
	for _, state := range h.currentStates() {
		late := h.lateAfter(state, again)
		for _, d := range all { // an object's end overwrites its newer states if it is sent again
			if d.obstacle == "" && d.state.hasObjectOf(state) && h.isOlder(d.state, state) {
				late = append(late, d.state)
			}
		}
		if len(late) == 0 {
			continue
		}

		// A newer fact that is sent again too is no obstacle, because it follows the state.
		c := candidate{history: h, surroundings: around, state: state}
		c.events = slices.DeleteFunc(slices.Clone(h.events), func(e event) bool {
			return slices.Contains(again, e.Message) && h.compare(e, state) > 0
		})
		all = append(all, decision{overwrite{state, late}, c.firstObstacle()})
	}
	return all
}

// candidate is a state that an operator wants to send again.
type candidate struct {
	history
	surroundings
	state event
}

// firstObstacle returns a reason against sending the state, or "". Those that end by themselves come last, so that
// nobody waits for a state that will be withheld anyway.
func (c candidate) firstObstacle() Reason {
	switch {
	case c.keyHas(c.mayHideNewer):
		return erased
	case c.state.Object == "", c.keyHas(c.lacksTime):
		return unknown
	case c.keyHas(c.isNewerAndQueued):
		return backlog
	case c.keyHas(c.isNewer):
		return notNewest
	case c.keyHas(c.isTied) && !c.keyHas(c.isEndingTwin):
		return tie
	case c.customerHas(c.isOfPlanChange):
		return otherSubscription
	case c.customerHas(c.isOfLaterAction):
		return newerEvent
	case c.isIndexing:
		return indexing
	case c.isTruncated, c.isIncomplete, c.sheet.HasCustomer && c.state.Customer == "":
		return unknown
	case c.keyHas(isQueued):
		return backlog
	case c.hasGapCheck:
		return gapCheck
	}
	return ""
}

func (c candidate) keyHas(is func(event) bool) bool { return slices.ContainsFunc(c.events, is) }

func (c candidate) customerHas(is func(event) bool) bool {
	return c.keyHas(is) || slices.ContainsFunc(c.ofCustomer, is)
}

// mayHideNewer is true of an erased event that may have been the newest state. Its object is unknown.
func (c candidate) mayHideNewer(e event) bool { return e.IsErased && !e.Time.Before(c.state.Time) }

// lacksTime is true of an event of the object that can't be compared with the state.
func (c candidate) lacksTime(e event) bool { return e.hasObjectOf(c.state) && e.Time.IsZero() }

// agrees is true of an event that says what the state says: the state itself, its twin, or a later event of an object
// that is still ended.
func (c candidate) agrees(e event) bool {
	isStillEnded := c.endsObject(c.state) && e.hasStatusOf(c.state)
	return e.Message == c.state.Message || e.isTwinOf(c.state) || isStillEnded
}

func (c candidate) isRival(e event) bool { return e.hasObjectOf(c.state) && !c.agrees(e) }

// isNewer is true of an event that the state would overwrite. It is a fact, or the handler hasn't accepted it.
func (c candidate) isNewer(e event) bool { return c.isRival(e) && c.byAge(e, c.state) > 0 }

// isNewerAndQueued is true of such an event that is on its way, and may restore the order by itself.
func (c candidate) isNewerAndQueued(e event) bool { return c.isNewer(e) && e.IsQueued }

// isTied is true of an event that may be newer, such as a second update within one of Stripe's seconds.
func (c candidate) isTied(e event) bool { return c.isRival(e) && c.byAge(e, c.state) == 0 }

// isEndingTwin is true of an event that breaks a tie: the state reports the object's end, and nothing follows that.
func (c candidate) isEndingTwin(e event) bool { return e.isTwinOf(c.state) && c.endsObject(e) }

// isOfPlanChange is true of a recent event of the customer's other subscription. An app that cancels by customer would
// end that one too.
func (c candidate) isOfPlanChange(e event) bool {
	return e.isOfOtherSubscription(c.state) && e.ReceivedAt.After(c.state.Time.Add(-planChange))
}

// isOfLaterAction is true of an event that the state might undo, such as a refund that has ended the access.
func (c candidate) isOfLaterAction(e event) bool {
	return cmp.Or(e.Time, e.ReceivedAt).Sub(c.state.Time) > together && !c.agrees(e)
}

func isQueued(e event) bool { return e.IsQueued }
