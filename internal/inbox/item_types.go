package inbox

import (
	"slices"
)

// Some providers put several events into one request. If it is stored whole, the message has only one type, usually
// that of the first item. A handler gets it if it subscribes to that type, or to one of Message.ItemTypes.

// ItemTypeReader returns Message.ItemTypes for a stored message, which must have its headers and body.
type ItemTypeReader func(*Message) []string

// Selects reports whether the handler subscribes to the message's source, and to its type or that of one of its items.
// It doesn't evaluate the handler's expression.
func (h *Handler) Selects(m *MessageState) bool {
	return h.Subscribes(m.Source, h.TypeFor(&m.Message))
}

// TypeFor returns the type for which the handler gets a message. That is the message's own type, unless the handler
// subscribes only to that of an item.
func (h *Handler) TypeFor(m *Message) string {
	if len(m.ItemTypes) == 0 || !h.takesAnyItem() || h.HasType(m.MessageType) {
		return m.MessageType
	}
	if at := slices.IndexFunc(m.ItemTypes, h.HasType); at >= 0 {
		return m.ItemTypes[at]
	}
	return m.MessageType
}

// takesAnyItem reports whether the type of any item may select the handler. An expression, a transform and a route by
// type assume that the request begins with the subscribed event. With `body[0].objectId`, a transform for deletions
// would delete the contact that the first item has created.
func (h *Handler) takesAnyItem() bool { return h.Expression == "" && h.Transform == "" && !h.TypeInURL }

// HasType reports whether one of the handler's MessageTypes matches a type.
func (h *Handler) HasType(messageType string) bool { return matchesAny(h.MessageTypes, messageType) }

// selecting calls do once for each handler that Selects the message.
func (s *Snapshot) selecting(source string, m *Message, do func(*Handler)) {
	if len(m.ItemTypes) == 0 {
		s.subscribers(source, m.MessageType, do)
		return
	}

	seen := make(map[int64]bool)
	once := func(h *Handler) {
		if !seen[h.ID] {
			seen[h.ID] = true
			do(h)
		}
	}
	s.subscribers(source, m.MessageType, once)
	for _, itemType := range m.ItemTypes {
		s.subscribers(source, itemType, func(h *Handler) {
			if h.takesAnyItem() {
				once(h)
			}
		})
	}
}

// hasBatchType reports whether the message's type is that of the request as a whole, such as SendGrid's event-batch,
// and not that of an item.
func (m *Message) hasBatchType() bool { return !slices.Contains(m.ItemTypes, m.MessageType) }

// UnroutedAs returns the type under which an unrouted message of the source is counted. A type that a handler
// subscribes to now comes first. The result is an ignored type only if the whole message is meant to have no handler.
func (s *Snapshot) UnroutedAs(source *Source, m *Message) string {
	isIgnoredWhole := m.hasBatchType() && source.IgnoresUnrouted(m.MessageType)
	if len(m.ItemTypes) == 0 || isIgnoredWhole {
		return m.MessageType
	}

	reported := slices.DeleteFunc(slices.Clone(m.ItemTypes), source.IgnoresUnrouted)
	if len(reported) == 0 {
		return m.ItemTypes[0]
	}
	if m.hasBatchType() {
		reported = slices.Insert(reported, 0, m.MessageType)
	}

	hasHandler := func(messageType string) (found bool) {
		s.subscribers(source.Name, messageType, func(h *Handler) {
			found = found || messageType == m.MessageType || h.takesAnyItem()
		})
		return found
	}
	return reported[max(0, slices.IndexFunc(reported, hasHandler))]
}
