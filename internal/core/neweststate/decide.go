package neweststate

import (
	"cmp"
	"slices"
	"time"
)

const (
	// MaxAge is the age from which only an operator can send a state again.
	MaxAge = 24 * time.Hour

	// Together is the time within which a provider sends the events of one action, in any order.
	Together = 10 * time.Second

	// BriefSwap is the time within which an app accepts an event that has only waited for another of its action.
	BriefSwap = 45 * time.Second

	// oneChange is how far the times of one change's events may differ. Paddle's have microseconds.
	oneChange = 100 * time.Millisecond

	// checkout is the time after an object's creation in which the provider is still sending its first events.
	checkout = time.Minute

	// planChange is how long before a state an event of the customer's other subscription forbids its repair.
	planChange = 24 * time.Hour
)

// Request says who asks for a decision.
type Request struct {
	// Since is the time of the upgrade. Earlier acceptances start no repair.
	Since time.Time
	// Attempting is the message whose repair is about to be attempted, or 0. Its delivery is no backlog.
	Attempting int64
	// ByOperator lifts the limits that only keep inboxd from acting unasked: Since, the state's age, and the exception
	// for replays.
	ByOperator bool
	// Again has the messages that the operator sends again too. An older one is then late, and a newer one is no
	// obstacle, because it follows the state.
	Again []int64
}

func (r Request) sendsAgain(e Event) bool { return slices.Contains(r.Again, e.Message) }

// Decision is the result of Decide.
type Decision struct {
	Reason Reason
	State  Event   // the state that was overwritten, if there is one. Send it only if the reason is Send
	Late   []Event // the older events that the handler has accepted after it
}

// ByProvider reports whether the provider has itself sent all late events after the state.
func (d Decision) ByProvider() bool {
	return len(d.Late) > 0 && !slices.ContainsFunc(d.Late, func(e Event) bool { return !wasSentAfter(e, d.State) })
}

// Decide returns the next state that the handler should get again, or the reason why it gets none.
func Decide(f Facts, r Request) Decision {
	switch {
	case f.States == nil:
		return Decision{Reason: NoStates}
	case f.States.KeyChosen:
		return Decision{Reason: KeyChosen}
	case f.IsIncomplete && len(f.Events) == 0:
		return Decision{Reason: Unknown}
	}

	if all := DecideAll(f, r); len(all) > 0 {
		return all[0]
	}
	return Decision{Reason: InOrder}
}

// DecideAll returns a decision for each overwritten state of a key. One change can have two states, and a customer's
// key can have several subscriptions. Only the newest of those can pass the conditions on the customer.
func DecideAll(f Facts, r Request) (all []Decision) {
	for _, state := range f.acceptedStates() {
		if late := f.lateAfter(state, r); len(late) > 0 {
			all = append(all, Decision{Reason: f.judge(state, late, r), State: state, Late: late})
		}
	}
	return all
}

// judge checks the conditions for sending an overwritten state. The temporary ones come last, so that nobody waits for
// a repair that can't come.
func (f Facts) judge(state Event, late []Event, r Request) Reason {
	follows := func(e Event) bool { return r.sendsAgain(e) && f.compare(e, state) > 0 }
	f.Events = slices.DeleteFunc(slices.Clone(f.Events), follows)

	// A repair is a repeat too, so no repair starts another.
	isFirst := func(e Event) bool { return !e.IsRepeat }
	isRecent := func(e Event) bool { return isFirst(e) && e.AcceptedAt.After(r.Since) }
	isRival := func(e Event) bool { return e.Message != state.Message && e.hasObjectOf(state) && !areTwins(e, state) }
	isNewer := func(e Event) bool { return isRival(e) && f.byAge(e, state) > 0 }
	isNewerAndQueued := func(e Event) bool { return isNewer(e) && e.IsQueued }
	isEndingTwin := func(e Event) bool { return areTwins(e, state) && f.stage(e) > 0 }
	reportsEnd := slices.ContainsFunc(f.Events, isEndingTwin)
	isTied := func(e Event) bool { return isRival(e) && f.byAge(e, state) == 0 && !reportsEnd }
	hidesNewer := func(e Event) bool { return e.IsErased && !e.Time.Before(state.Time) }
	hasNoTime := func(e Event) bool { return e.hasObjectOf(state) && e.Time.IsZero() }
	isBacklog := func(e Event) bool { return e.IsQueued && e.Message != r.Attempting }

	// An app may cancel by customer, and a refund may have ended the access.
	ofCustomer := slices.Concat(f.Events, f.OfCustomer)
	isOfAnother := func(e Event) bool {
		return isOtherSubscription(e, state) && e.ReceivedAt.After(state.Time.Add(-planChange))
	}

	switch {
	case !r.ByOperator && !slices.ContainsFunc(late, isFirst):
		return Replayed
	case !r.ByOperator && !slices.ContainsFunc(late, isRecent):
		return BeforeUpgrade
	case slices.ContainsFunc(f.Events, hidesNewer):
		return Erased
	case state.Object == "", slices.ContainsFunc(f.Events, hasNoTime):
		return Unknown
	case slices.ContainsFunc(f.Events, isNewerAndQueued):
		return Backlog
	case slices.ContainsFunc(f.Events, isNewer):
		return NotNewest
	case slices.ContainsFunc(f.Events, isTied):
		return Tie
	case !r.ByOperator && f.Now.Sub(state.Time) >= MaxAge:
		return TooOld
	case slices.ContainsFunc(ofCustomer, isOfAnother):
		return OtherSubscription
	case slices.ContainsFunc(ofCustomer, state.isLongBefore):
		return NewerEvent
	case f.IsIndexing:
		return Indexing
	case f.IsIncomplete, f.States.HasCustomer && state.Customer == "":
		return Unknown
	case slices.ContainsFunc(f.Events, isBacklog):
		return Backlog
	case f.HasGapCheck:
		return GapCheck
	}
	return Send
}

// acceptedStates returns the states of each object's newest change that the handler has accepted. The newest object
// comes first. The states of one change are in their order, so that the ending type is sent last.
func (f Facts) acceptedStates() (newest []Event) {
	accepted := slices.DeleteFunc(slices.Clone(f.Events), func(e Event) bool { return !e.IsState || !e.isAccepted() })
	slices.SortFunc(accepted, f.compare)

	for _, state := range slices.Backward(accepted) {
		if slices.ContainsFunc(newest, state.hasObjectOf) {
			continue
		}
		for i, e := range accepted {
			replaces := func(later Event) bool { return later.Type == e.Type && areTwins(later, state) }
			isLastTwin := areTwins(e, state) && !slices.ContainsFunc(accepted[i+1:], replaces)
			if e.Message == state.Message || isLastTwin {
				newest = append(newest, e)
			}
		}
	}
	return newest
}

// lateAfter returns the older events that may have overwritten a state at the handler.
func (f Facts) lateAfter(state Event, r Request) (late []Event) {
	// The handler also has the state from each event of the object that is as new. It may ignore a twin's type, and
	// an operator who sends a fact again doesn't rely on that either.
	restoredAt := state.AcceptedAt
	for _, e := range f.Events {
		isAsNew := e.hasObjectOf(state) && (f.compare(e, state) > 0 || reportOneChange(e, state))
		if isAsNew && !areTwins(e, state) && !r.sendsAgain(e) && e.AcceptedAt.After(restoredAt) {
			restoredAt = e.AcceptedAt
		}
	}

	for _, e := range f.Events {
		cameAfter := e.AcceptedAt.After(restoredAt) && !areTwins(e, state) && !f.isExcused(e, state)
		if (cameAfter || r.sendsAgain(e)) && f.compare(e, state) < 0 {
			late = append(late, e)
		}
	}
	return late
}

// isOlder reports whether a can overwrite b.
func (f Facts) isOlder(a, b Event) bool { return f.compare(a, b) < 0 && !areTwins(a, b) }

// compare orders two events of a key. Unlike byAge, it has no ties.
func (f Facts) compare(a, b Event) int { return cmp.Or(f.byAge(a, b), byArrival(a, b)) }

// byAge orders two events by what the provider says. It returns 0 if that doesn't decide.
func (f Facts) byAge(a, b Event) int {
	switch {
	case a.Time.IsZero() || b.Time.IsZero():
		return 0
	case a.Time.Equal(b.Time) && a.hasObjectOf(b):
		return cmp.Compare(f.stage(a), f.stage(b))
	}
	return a.Time.Compare(b.Time)
}

// stage orders an object's events that have the same time.
func (f Facts) stage(e Event) int {
	switch {
	case slices.Contains(f.States.First, e.Type):
		return -1
	case slices.Contains(f.States.Last, e.Type):
		return 1
	}
	return 0
}

// reportOneChange reports whether two events of an object carry the same state. Lemon Squeezy follows each
// subscription_expired with such a subscription_updated.
func reportOneChange(a, b Event) bool {
	return a.Status != "" && a.Status == b.Status && a.Time.Equal(b.Time)
}

// areTwins reports whether two events report one change under different types, such as Paddle's subscription.canceled
// and its subscription.updated. Neither is newer, and an app may act on only one of them.
func areTwins(a, b Event) bool {
	haveOneStatus := a.hasObjectOf(b) && a.Status != "" && a.Status == b.Status
	return haveOneStatus && a.Type != b.Type && a.Time.Sub(b.Time).Abs() <= oneChange
}

// isExcused reports whether a late event is about another object of the state's action, such as its checkout, and came
// only briefly after it. An app must take those in any order. The state's first acceptance counts, because an event
// that follows a repair closely is late all the same.
func (f Facts) isExcused(late, state Event) bool {
	areSiblings := late.OwnKey != "" && state.OwnKey != "" && late.OwnKey != state.OwnKey
	isUnordered := areSiblings || (!late.hasObjectOf(state) && wasSentAfter(late, state))
	areTogether := state.Time.Sub(late.Time) <= Together
	isBrief := late.AcceptedAt.Sub(state.FirstAcceptedAt) <= BriefSwap
	return isUnordered && isBrief && (areTogether || f.areOfOneCheckout(late, state))
}

// areOfOneCheckout reports whether the provider has sent an event of a checkout, such as its payment, after a state
// that still has the status with which the object began.
func (f Facts) areOfOneCheckout(late, state Event) bool {
	hasOtherStatus := func(e Event) bool { return e.hasObjectOf(state) && e.Status != state.Status }
	isCreation := func(e Event) bool {
		return e.hasObjectOf(state) && f.stage(e) < 0 && state.Time.Sub(e.Time) <= checkout
	}
	isUnchanged := state.Status != "" && !slices.ContainsFunc(f.Events, hasOtherStatus)
	return wasSentAfter(late, state) && isUnchanged && slices.ContainsFunc(f.Events, isCreation)
}

func wasSentAfter(late, state Event) bool { return late.Fetched == nil && late.Message > state.Message }

func isOtherSubscription(e, state Event) bool {
	if e.BelongsTo != "" {
		return e.BelongsTo != state.BelongsTo
	}
	return e.IsState && e.Object != "" && !e.hasObjectOf(state)
}
