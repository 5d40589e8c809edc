package orderbreak

import (
	"slices"
	"sync"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// Sheets says what the sheets know about the messages of sources. It is safe for concurrent use.
type Sheets struct {
	// OwnKey returns the function that reads the key that a source's message has without its parent. It returns nil if
	// the source has no parent keys.
	OwnKey func(source int64) func(*inbox.Message) string

	catalog *providers.Catalog // nil if no sheet is known
	sources func() []*inbox.Source

	compiled sync.Map // of compiledStates, by the source's id
}

type compiledStates struct {
	source *inbox.Source // a snapshot keeps the pointer of an unchanged source
	states *providers.States
}

// SheetsOf returns the Sheets of some sources. catalog may be nil.
func SheetsOf(catalog *providers.Catalog, sources []*inbox.Source) *Sheets {
	return newSheets(catalog, func() []*inbox.Source { return sources })
}

func newSheets(catalog *providers.Catalog, sources func() []*inbox.Source) *Sheets {
	s := &Sheets{catalog: catalog, sources: sources}
	s.OwnKey = func(id int64) func(*inbox.Message) string {
		if source := s.source(id); source != nil {
			return catalog.OwnKey(source)
		}
		return nil
	}
	return s
}

// known returns the sources, unless no sheet is known.
func (s *Sheets) known() []*inbox.Source {
	if s.catalog == nil {
		return nil
	}
	return s.sources()
}

// source returns nil if the source or its sheet is unknown.
func (s *Sheets) source(id int64) *inbox.Source {
	sources := s.known()
	at := slices.IndexFunc(sources, func(source *inbox.Source) bool { return source.ID == id })
	if at < 0 {
		return nil
	}
	return sources[at]
}

// states returns nil unless the source's sheet lists states, and has chosen its key.
func (s *Sheets) states(id int64) *providers.States { return s.statesOf(s.source(id)) }

func (s *Sheets) statesOf(source *inbox.Source) *providers.States {
	if source == nil || !source.TakesRequests() {
		return nil
	}
	if known, ok := s.compiled.Load(source.ID); ok && known.(compiledStates).source == source {
		return known.(compiledStates).states
	}

	states := s.catalog.States(source)
	if states != nil && states.KeyChosen {
		states = nil
	}
	s.compiled.Store(source.ID, compiledStates{source, states})
	return states
}
