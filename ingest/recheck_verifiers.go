package ingest

import (
	"sync"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// verifierCache keeps the verifiers of one snapshot's sources, because building one takes ten times as long as
// verifying a request. The zero value is ready.
type verifierCache struct {
	mu       sync.Mutex // guards both fields
	snapshot *inbox.Snapshot
	bySource map[int64]*providers.Verifier
}

// of returns the verifier of a source in the snapshot.
func (c *verifierCache) of(
	snapshot *inbox.Snapshot, source *inbox.Source, configure func(*inbox.Source) (*providers.Verifier, error),
) (*providers.Verifier, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.snapshot != snapshot {
		c.snapshot = snapshot
		c.bySource = make(map[int64]*providers.Verifier)
	}
	if verifier := c.bySource[source.ID]; verifier != nil {
		return verifier, nil
	}

	verifier, err := configureSafely(configure, source)
	if err != nil {
		return nil, err
	}
	c.bySource[source.ID] = verifier
	return verifier, nil
}
