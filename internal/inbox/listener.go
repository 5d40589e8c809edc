package inbox

import "time"

// Listener is a temporary subscriber, such as `inboxd listen` on a developer's machine. It pulls the requests that a
// handler would receive. Unlike a handler, it has no deliveries: it reads the stored messages with a cursor that its
// client keeps. It therefore has no effect on handlers, message statuses, health or retention.
type Listener struct {
	Name         string
	Sources      []string // as in Handler
	MessageTypes []string // as in Handler
	Target       string   // where the client forwards the requests; for display only

	TokenID   int64  // the token that created the listener; no other token can use it
	Owner     string // the name of that token
	CreatedAt time.Time
	PolledAt  time.Time
	Idle      time.Duration // the time since PolledAt, by the database's clock
}

const (
	// ListenerLifetime is how long a listener exists without a poll. Its cursor stays valid after that, so a client that
	// wakes up later creates the listener again and misses nothing.
	ListenerLifetime = 5 * time.Minute

	// listenerSilence is twice the longest wait of a poll.
	listenerSilence = 20 * time.Second
)

// The audited actions on listeners.
const (
	ListenerCreate Action = "listener.create"
	ListenerDelete Action = "listener.delete"
	ListenerExpire Action = "listener.expire"
)

// Connected reports whether the listener's client was still polling when the listener was read.
func (l *Listener) Connected() bool { return l.Idle < listenerSilence }

// Wants reports whether a handler with the listener's subscription would receive the message.
func (l *Listener) Wants(m *MessageState) bool {
	h := Handler{Sources: l.Sources, MessageTypes: l.MessageTypes}
	return m.DupOf == 0 && h.Selects(m)
}

// NeedsItemTypes reports whether Wants can depend on the message's ItemTypes.
func (l *Listener) NeedsItemTypes(m *MessageState) bool {
	h := Handler{Sources: l.Sources}
	return m.DupOf == 0 && h.SubscribesTo(m.Source) && !l.Wants(m)
}

// ListenerPage contains a listener's next messages, with headers and bodies, in the order of their commits.
type ListenerPage struct {
	Messages []*MessageState
	Next     string // the position after the page; set even if there are no messages
	More     bool   // more stored messages follow, which the listener may or may not want
}
