package inbox

import (
	"errors"
	"slices"
	"strings"
)

// Some providers put several events into one request. If it is stored whole, the message has only one type, usually
// that of the first item. A handler gets it if it subscribes to that type, or to one of Message.ItemTypes.

// ItemReader reads the items in a source's messages, which must have their headers and bodies. It is safe for
// concurrent use.
type ItemReader interface {
	// Types returns Message.ItemTypes.
	Types(m *Message) []string
	// Only returns the decoded body without the items of unwanted types, or nil if no item is wanted.
	Only(m *Message, wanted func(itemType string) bool) []byte
}

// ItemsOf returns the reader for a source's messages, or nil if their items never have other types.
func (s *Snapshot) ItemsOf(sourceID int64) ItemReader {
	if s.Items == nil {
		return nil
	}
	return s.Items(sourceID)
}

// Selects reports whether the handler subscribes to the message's source, and to its type or that of one of its items.
// It doesn't evaluate the handler's expression.
func (h *Handler) Selects(m *MessageState) bool {
	return h.Subscribes(m.Source, h.TypeFor(&m.Message))
}

// TypeFor returns the type for which the handler gets a message. That is the message's own type, unless the handler
// subscribes only to that of an item.
func (h *Handler) TypeFor(m *Message) string {
	if h.seesWhole(m) {
		return m.MessageType
	}
	if at := slices.IndexFunc(m.ItemTypes, h.HasType); at >= 0 {
		return m.ItemTypes[at]
	}
	return m.MessageType
}

// seesWhole reports whether the handler's View of a message is the message itself.
func (h *Handler) seesWhole(m *Message) bool {
	return len(m.ItemTypes) == 0 || h.HasType(m.MessageType)
}

// itemTypesOf returns those of a message's ItemTypes that the handler subscribes to.
func (h *Handler) itemTypesOf(m *Message) []string {
	return slices.DeleteFunc(slices.Clone(m.ItemTypes), func(itemType string) bool { return !h.HasType(itemType) })
}

var errNoOwnItem = errors.New("the request has several events, and none of a type that the handler subscribes to")

// View returns a message as the handler's expression, transform and route by type see it. These assume that the request
// begins with a subscribed event: with `body[0].objectId`, a transform for deletions would delete the contact that the
// first item has created. So unless the handler subscribes to the message's own type, View returns a copy without the
// items of other types. That still has the received headers. items may be nil.
func (h *Handler) View(m *Message, items ItemReader) (*Message, error) {
	if h.seesWhole(m) {
		return m, nil
	}

	view := *m
	view.Body = nil
	if items != nil {
		view.Body = items.Only(m, h.HasType)
	}
	if view.Body == nil {
		return nil, errNoOwnItem
	}

	view.MessageType = h.TypeFor(m)
	view.ItemTypes = nil
	if IsEncoded(m.Body) {
		view.ContentType = decodedType(m.ContentType)
	}
	return &view, nil
}

// decodedType returns the Content-Type of a JSON body that was compressed or in UTF-16, and no longer is.
func decodedType(received string) string {
	if kind, _, _ := strings.Cut(received, ";"); strings.HasSuffix(kind, "+json") {
		return kind
	}
	return "application/json"
}

// NeedsSeveralURLs reports whether the handler has a route for each type, and the message has items for several of
// them. A handler that subscribes to the name of a batch has one route for it.
func (h *Handler) NeedsSeveralURLs(m *Message) bool {
	getsBatch := m.hasBatchType() && h.HasType(m.MessageType)
	return h.TypeInURL && !getsBatch && len(h.itemTypesOf(m)) > 1
}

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
		s.subscribers(source, itemType, once)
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
		s.subscribers(source.Name, messageType, func(*Handler) { found = true })
		return found
	}
	return reported[max(0, slices.IndexFunc(reported, hasHandler))]
}
