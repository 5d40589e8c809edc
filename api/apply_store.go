package api

import (
	"context"

	"github.com/inboxd/inboxd/internal/inbox"
)

// entryStore is the store as an operation sees it while a handler's entry is applied.
type entryStore struct {
	Store
	byName map[string]*inbox.Source
	// subscribed are the sources that the handler's entry names.
	subscribed []string
}

// indexSources reads the sources once, after their entries were applied.
func (a *applier) indexSources(ctx context.Context) error {
	sources, err := a.store.Sources(ctx)
	a.entry.byName = make(map[string]*inbox.Source, len(sources))
	for _, source := range sources {
		a.entry.byName[source.Name] = source
		if a.api.splits(source) {
			a.splitting = append(a.splitting, source)
		}
	}
	return err
}

// Sources returns only the sources that can decide a check of the handler. With all of them, the time of an apply would
// grow with the product of sources and handlers.
func (e *entryStore) Sources(context.Context) (sources []*inbox.Source, _ error) {
	for _, name := range e.subscribed {
		if source := e.byName[name]; source != nil {
			sources = append(sources, source)
		}
	}
	return sources, nil
}
