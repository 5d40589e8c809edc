// Package mocksource keeps one mock source for each variant of the built-in sheets.
package mocksource

import (
	"slices"
	"sync"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

var sources sync.Map // of *inbox.Source, by provider and variant

// Shared is Catalog.Mock for tests that visit every built-in sheet. They get the same secrets, because RSA keys are
// slow to generate.
func Shared(catalog *providers.Catalog, provider, variant string) (*inbox.Source, error) {
	key := [2]string{provider, variant}
	shared, known := sources.Load(key)
	if !known {
		source, err := catalog.Mock(provider, variant)
		if err != nil {
			return nil, err
		}
		shared, _ = sources.LoadOrStore(key, source)
	}
	source := *shared.(*inbox.Source)
	source.Secrets = slices.Clone(source.Secrets)
	source.Settings = slices.Clone(source.Settings)
	return &source, nil
}
