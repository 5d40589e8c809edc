// Package neweststate decides whether a handler should get an object's newest state again, because it has accepted an
// older event after it.
//
// Read fetches the facts of one ordering key, and Decide is the rule. The leader's search, the check before each
// attempt of a repair, and the operator's command all use both. ReadAttempt and Review do the same for a repair that
// has ended. The package sends and stores nothing.
package neweststate

import (
	"cmp"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// Facts is what is known about an ordering key at one handler.
type Facts struct {
	States *providers.States // nil if the sheet lists no types
	Now    time.Time

	Events     []Event // the messages of the key
	OfCustomer []Event // the customer's recent messages with other keys

	IsIncomplete bool // the key or the customer has too many messages, or the customer's can't be found
	IsIndexing   bool // the lookup keys of recent messages are still being indexed
	HasGapCheck  bool // a gap check that stores events is running for the source
}

// Event is a stored message, and what the handler has done with it.
type Event struct {
	providers.Subject

	Message    int64
	MessageID  string
	Type       string
	Time       time.Time // the provider's; zero if the message has none
	ReceivedAt time.Time
	Fetched    inbox.Headers // set if a gap check has stored the message
	IsState    bool          // its type carries only a state
	IsErased   bool

	FirstClaimedAt  time.Time // the start of the attempt that the handler accepted first
	FirstAcceptedAt time.Time // zero if the handler has never accepted it
	AcceptedAt      time.Time // the latest acceptance
	IsRepeat        bool      // the delivery had finished before that acceptance
	IsQueued        bool      // it has an unfinished delivery, other than a parked one that the key skips
}

func (e Event) isAccepted() bool { return !e.AcceptedAt.IsZero() }

func (e Event) hasObjectOf(other Event) bool {
	return e.Message == other.Message || (e.Object != "" && e.Object == other.Object)
}

// isLongBefore reports whether another event is too new to belong to the same action.
func (e Event) isLongBefore(other Event) bool {
	return cmp.Or(other.Time, other.ReceivedAt).Sub(e.Time) > Together
}

// byArrival orders events whose times don't decide. The number of a fetched one says nothing of its age, but the
// provider's list may.
func byArrival(a, b Event) int {
	switch {
	case a.Fetched.ListedBefore(b.MessageID):
		return -1
	case b.Fetched.ListedBefore(a.MessageID):
		return 1
	}
	return cmp.Compare(a.Message, b.Message)
}
