package orderbreak

import (
	"cmp"
	"slices"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// This file has the events of a key whose sheet lists states, and the rules that compare two of them.

// oneChange is how far the times of one change's events may differ. Paddle's have microseconds.
const oneChange = 100 * time.Millisecond

// history is what a handler has done with the messages of one ordering key.
type history struct {
	sheet       *providers.States
	events      []event
	isTruncated bool // the key has older messages too

	handler, source int64
	orderingKey     string
}

// event is a stored message, and what the handler has done with it.
type event struct {
	providers.Subject

	Message    int64
	MessageID  string
	Type       string
	Time       time.Time // the provider's; zero if the message has none
	ReceivedAt time.Time
	Fetched    inbox.Headers // set if a gap check has stored the message
	IsState    bool          // the sheet lists its type as a state
	IsErased   bool

	FirstAcceptedAt time.Time // zero if the handler has never accepted it
	AcceptedAt      time.Time // the latest acceptance
	IsQueued        bool      // it has an unfinished delivery, other than a parked one that the key skips
}

func (h history) event(message int64) (event, bool) {
	at := slices.IndexFunc(h.events, func(e event) bool { return e.Message == message })
	if at < 0 {
		return event{}, false
	}
	return h.events[at], true
}

func (e event) isAccepted() bool { return !e.AcceptedAt.IsZero() }

func (e event) hasObjectOf(other event) bool {
	return e.Message == other.Message || (e.Object != "" && e.Object == other.Object)
}

// hasStatusOf reports whether both events give one object the same status.
func (e event) hasStatusOf(other event) bool {
	return e.hasObjectOf(other) && e.Status != "" && e.Status == other.Status
}

// isTwinOf reports whether two events report one change under different types, such as Paddle's subscription.canceled
// and its subscription.updated. Neither is newer, and an app may act on only one of them.
func (e event) isTwinOf(other event) bool {
	return e.hasStatusOf(other) && e.Type != other.Type && e.Time.Sub(other.Time).Abs() <= oneChange
}

// wasSentAfter reports whether the provider itself has sent the event after another.
func (e event) wasSentAfter(other event) bool { return e.Fetched == nil && e.Message > other.Message }

// isOfOtherSubscription reports whether the event is about another subscription than a state.
func (e event) isOfOtherSubscription(state event) bool {
	if e.BelongsTo != "" {
		return e.BelongsTo != state.BelongsTo
	}
	return e.IsState && e.Object != "" && !e.hasObjectOf(state)
}

func (h history) createsObject(e event) bool { return slices.Contains(h.sheet.First, e.Type) }
func (h history) endsObject(e event) bool    { return slices.Contains(h.sheet.Last, e.Type) }

// isOlder reports whether a can overwrite b.
func (h history) isOlder(a, b event) bool { return h.compare(a, b) < 0 && !a.isTwinOf(b) }

// compare orders two events. Unlike byAge, it has no ties.
func (h history) compare(a, b event) int { return cmp.Or(h.byAge(a, b), byArrival(a, b)) }

// byAge orders two events by what the provider says. It returns 0 if that doesn't decide.
func (h history) byAge(a, b event) int {
	switch {
	case a.Time.IsZero() || b.Time.IsZero():
		return 0
	case a.Time.Equal(b.Time) && a.hasObjectOf(b):
		return cmp.Compare(h.stage(a), h.stage(b))
	}
	return a.Time.Compare(b.Time)
}

// stage orders an object's events that have the same time.
func (h history) stage(e event) int {
	switch {
	case h.createsObject(e):
		return -1
	case h.endsObject(e):
		return 1
	}
	return 0
}

// byArrival orders events whose times don't decide. The number of a fetched one says nothing of its age, but the
// provider's list may.
func byArrival(a, b event) int {
	switch {
	case a.Fetched.ListedBefore(b.MessageID):
		return -1
	case b.Fetched.ListedBefore(a.MessageID):
		return 1
	}
	return cmp.Compare(a.Message, b.Message)
}
