package providers

import (
	"slices"

	"github.com/inboxd/inboxd/internal/inbox"
)

// A refund must reach the app after its payment, so a sheet can order a message under the key of its parent. Only the
// order is shared. Two refunds of one payment are still two objects, and neither makes the other late.

// storedKey returns the templates of the ordering key that a message is stored with.
func (s identitySpec) storedKey() []template { return slices.Concat(s.parentKey, s.orderingKey) }

// compileStoredKey returns a reader for that key. A message whose parent is missing or unusable keeps its own key.
func (s identitySpec) compileStoredKey(b *compiler) textReader {
	own := firstKey(b, "ordering_key", s.orderingKey)
	if len(s.parentKey) == 0 {
		return own
	}
	parent := firstKey(b, "parent_key", s.parentKey)
	return func(c *requestState) (string, bool) {
		if key, ok := parent(c); ok {
			return key, true
		}
		return own(c)
	}
}

// OwnKey returns a function that reads the ordering key that a stored message would have without its parent, or "" if
// it would have none. The function is safe for concurrent use. It is nil if the source's messages have no parents.
func (c *Catalog) OwnKey(src *inbox.Source) func(*inbox.Message) string {
	s, r, err := c.configured(src)
	identity := s.messageIdentity()
	if err != nil || len(r.errs) > 0 || len(identity.parentKey) == 0 {
		return nil
	}
	read := firstKey(&compiler{payload: &s.payload, config: s.configValues()}, "ordering_key", identity.orderingKey)
	stored := s.newStoredReader(identity.orderingKey, src.Secrets)
	return func(m *inbox.Message) string {
		state := stored.begin(m)
		defer stored.end(state)
		key, _ := read(state)
		return key
	}
}
