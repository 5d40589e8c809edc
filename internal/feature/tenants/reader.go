package tenants

import (
	"sync"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// Reader reads the tenants of arriving messages. It is safe for concurrent use.
type Reader struct {
	Catalog *providers.Catalog

	bySource sync.Map // of compiled, by the source's id
}

// compiled has the key of one version of a source. A snapshot keeps the pointer of an unchanged source.
type compiled struct {
	source *inbox.Source
	read   func(*inbox.Message) []inbox.LookupValue
}

// compile reads a tenant key like a lookup key, which can use the same places.
func compile(catalog *providers.Catalog, source *inbox.Source) (compiled, error) {
	read, err := catalog.KeyReader(source, []string{source.TenantKey})
	return compiled{source, read}, err
}

// Tenant returns the value of the source's tenant key in a message, or "".
func (r *Reader) Tenant(source *inbox.Source, m *inbox.Message) string {
	known, _ := r.bySource.Load(source.ID)
	c, _ := known.(compiled)
	if c.source != source {
		c, _ = compile(r.Catalog, source) // a key that has become invalid with another sheet must not refuse a message
		r.bySource.Store(source.ID, c)
	}
	if values := c.read(m); len(values) > 0 {
		return values[0].Value
	}
	return ""
}
