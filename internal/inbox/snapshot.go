package inbox

import (
	"slices"
	"strings"
)

// Snapshot contains all sources and handlers at one version, read in a single transaction. It is immutable.
type Snapshot struct {
	Version  int64 // increases with each change to a source or handler
	Sources  []*Source
	Handlers []*Handler // includes paused handlers, but not deleted ones

	Installation string // the name in the installation's webhook-ids; "" if it has none

	Expressions Expressions // evaluates the handlers' expressions

	// LookupValues reads the values of a source's lookup keys from a message. If it is nil, messages get none.
	LookupValues func(*Source, *Message) []LookupValue
	// Tenant is like LookupValues for a source's TenantKey.
	Tenant func(*Source, *Message) string
	// KeyFit returns the kind of a source's ordering key. If it is nil, every key fits.
	KeyFit func(*Source) KeyFit
	// Items implements ItemsOf. It may be nil.
	Items func(sourceID int64) ItemReader

	directory *directory // built by Follow; if nil, lookups scan the lists
}

// Follow indexes the snapshot for fast lookups and returns it. Sources and Handlers must be sorted by name. Follow
// reuses the index of the previous snapshot, before, for entries that are the same pointer in both. before may be nil.
func (s *Snapshot) Follow(before *Snapshot) *Snapshot {
	s.directory = newDirectory(s, before)
	return s
}

// Source returns the source with this name, or nil.
func (s *Snapshot) Source(name string) *Source {
	if s.directory != nil {
		byName := func(s *Source, name string) int { return strings.Compare(s.Name, name) }
		i, ok := slices.BinarySearchFunc(s.Sources, name, byName)
		if !ok {
			return nil
		}
		return s.Sources[i]
	}
	for _, source := range s.Sources {
		if source.Name == name {
			return source
		}
	}
	return nil
}

// SourceByID returns the source with this id, or nil.
func (s *Snapshot) SourceByID(id int64) *Source {
	if s.directory != nil {
		return s.directory.sources.get(id)
	}
	for _, source := range s.Sources {
		if source.ID == id {
			return source
		}
	}
	return nil
}

// Handler returns the handler with this id, or nil.
func (s *Snapshot) Handler(id int64) *Handler {
	if s.directory != nil {
		return s.directory.handlers.get(id)
	}
	for _, handler := range s.Handlers {
		if handler.ID == id {
			return handler
		}
	}
	return nil
}

// subscribers calls do for each handler that subscribes to this source and message type. It doesn't evaluate
// expressions.
func (s *Snapshot) subscribers(source, messageType string, do func(*Handler)) {
	if s.directory != nil && source != OwnSource { // the index doesn't know the rules for notices, which are rare
		s.directory.subscribers(source, messageType, do)
		return
	}
	for _, h := range s.Handlers {
		if h.Subscribes(source, messageType) {
			do(h)
		}
	}
}
