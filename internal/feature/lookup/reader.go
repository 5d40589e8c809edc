package lookup

import (
	"slices"
	"sync"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// Reader reads the lookup keys of arriving messages. It is safe for concurrent use.
type Reader struct {
	Catalog *providers.Catalog

	bySource sync.Map // of compiled, by the source's id
}

// compiled has the keys of one version of a source. A snapshot keeps the pointer of an unchanged source.
type compiled struct {
	source     *inbox.Source
	read       func(*inbox.Message) []inbox.LookupValue
	hasParents bool
}

// Values returns the values of the source's lookup keys in a message.
func (r *Reader) Values(source *inbox.Source, m *inbox.Message) []inbox.LookupValue {
	known, _ := r.bySource.Load(source.ID)
	c, _ := known.(compiled)
	if c.source != source {
		// A key that has become invalid with another sheet must not refuse a message. The API reports it at the next
		// change of the source.
		c.read, _ = r.Catalog.KeyReader(source, r.Catalog.AllLookupKeys(source))
		c.source = source
		c.hasParents = r.Catalog.OwnKey(source) != nil
		r.bySource.Store(source.ID, c)
	}
	if !c.hasParents {
		return c.read(m)
	}
	// Such a source has lookup keys for both the parent and the child. One of those values is the ordering key, by
	// which a lookup finds the message anyway.
	return slices.DeleteFunc(c.read(m), func(v inbox.LookupValue) bool { return v.Value == m.OrderingKey })
}
