package inbox

import (
	"slices"
	"strings"
)

// topics is an index of the handlers by source and message type, so that routing needn't check every handler. Each of
// a handler's message types is indexed under each source that the handler names. A plain type is indexed by its whole
// text, and a glob by the prefix before its first special character.
type topics struct {
	handlers      map[topic][]subscription
	lengths       map[string][]int // the lengths of the glob prefixes, by source
	hasExpression bool             // at least one handler has an expression
}

type topic struct {
	source string // anySource if the handler has a source glob or too many sources
	text   string
	glob   bool
}

// subscription is one of a handler's message types.
type subscription struct {
	handler *Handler
	which   int
}

const (
	anySource = "*"
	special   = `*?[\`

	// maxIndexedSources is the maximum number of sources under which a handler is indexed. A handler that names more is
	// indexed under anySource.
	maxIndexedSources = 8
)

func newTopics(handlers []*Handler) *topics {
	t := &topics{handlers: make(map[topic][]subscription, len(handlers)), lengths: make(map[string][]int)}
	for _, h := range handlers {
		t.hasExpression = t.hasExpression || h.Expression != ""
		sources := h.Sources
		isGlob := func(name string) bool { return strings.ContainsAny(name, special) }
		if len(sources) > maxIndexedSources || slices.ContainsFunc(sources, isGlob) {
			sources = []string{anySource}
		}
		for i, source := range sources {
			if slices.Contains(sources[:i], source) {
				continue
			}
			for which, text := range h.MessageTypes {
				if at := strings.IndexAny(text, special); at < 0 {
					t.add(topic{source, text, false}, subscription{h, which})
				} else {
					t.add(topic{source, text[:at], true}, subscription{h, which})
					if !slices.Contains(t.lengths[source], at) {
						t.lengths[source] = append(t.lengths[source], at)
					}
				}
			}
		}
	}
	return t
}

func (t *topics) add(to topic, s subscription) { t.handlers[to] = append(t.handlers[to], s) }

func (t *topics) subscribers(source, messageType string, do func(*Handler)) {
	for _, under := range [...]string{source, anySource} {
		t.forEachMatch(topic{under, messageType, false}, source, messageType, do)
		for _, n := range t.lengths[under] {
			if n <= len(messageType) {
				t.forEachMatch(topic{under, messageType[:n], true}, source, messageType, do)
			}
		}
	}
}

// forEachMatch calls do for each handler in a topic that subscribes to the source and type. If several of a handler's
// globs match the type, only the first one counts, so that the handler is reported once.
func (t *topics) forEachMatch(under topic, source, messageType string, do func(*Handler)) {
	for _, s := range t.handlers[under] {
		first := slices.IndexFunc(s.handler.MessageTypes, func(glob string) bool { return Match(glob, messageType) })
		subscribed := first == s.which && (under.source == source || s.handler.SubscribesTo(source))
		if subscribed {
			do(s.handler)
		}
	}
}
