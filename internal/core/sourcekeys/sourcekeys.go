// Package sourcekeys says what the keys of a source's messages mean: which lane a message joins, of which object it is
// a state, and whether a key is counted for each tenant. It also finds the reader of their items.
package sourcekeys

import (
	"crypto/sha256"
	"fmt"
	"sync"
	"time"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// Keys describes the keys of one version of a source.
type Keys struct {
	OwnKey                       func(*inbox.Message) string // nil if no message has its parent's key
	OrderPerTenant, BizPerTenant bool
	Lanes                        LaneRule
	Fit                          inbox.KeyFit
	Items                        inbox.ItemReader // nil if a message's items never have other types

	source *inbox.Source // a snapshot keeps the pointer of an unchanged source
	object func(*inbox.Message) string
}

var (
	// Without sheets, the caller has chosen the ordering keys.
	callersKeys = &Keys{object: func(m *inbox.Message) string { return m.OrderingKey }}
	unknownKeys = &Keys{Fit: inbox.NoKey, object: func(*inbox.Message) string { return "" }}
)

// Reader finds and caches the Keys of sources. It is safe for concurrent use.
type Reader struct {
	Sheets   *providers.Catalog // may be nil
	Snapshot func() *inbox.Snapshot

	bySource sync.Map // of *Keys, by the source's id
}

// Of returns the keys of a source in the current snapshot.
func (r *Reader) Of(sourceID int64) *Keys { return r.OfSource(r.Snapshot().SourceByID(sourceID)) }

// OfSource returns the keys of a source, which may be nil.
func (r *Reader) OfSource(source *inbox.Source) *Keys {
	sheets := r.Sheets
	if sheets == nil {
		return callersKeys
	}
	if source == nil || source.Name == inbox.OwnSource {
		return unknownKeys
	}
	if known, ok := r.bySource.Load(source.ID); ok && known.(*Keys).source == source {
		return known.(*Keys)
	}
	keys := &Keys{source: source, Lanes: laneRuleOf(sheets, source), Fit: sheets.KeyFit(source)}
	keys.object, _ = sheets.Objects(source)
	keys.Items = sheets.Items(source)
	keys.OwnKey = sheets.OwnKey(source)
	if source.TenantKey != "" {
		keys.OrderPerTenant, keys.BizPerTenant = sheets.PerTenant(source)
	}
	r.bySource.Store(source.ID, keys)
	return keys
}

// Fit returns the kind of a source's ordering key.
func (r *Reader) Fit(source *inbox.Source) inbox.KeyFit { return r.OfSource(source).Fit }

// StateKey is equal for the messages that are states of one object, and "" if a message names no object. The hash
// keeps the index small, and senders can't make two collide. Messages with and without an event time get different
// keys: comparing some by time and others by arrival could form a cycle.
func (r *Reader) StateKey(m *inbox.Message) string {
	object := r.Of(m.SourceID).object(m)
	fetchedFrom, _ := m.Headers.Fetched()
	// A gap check's arrival doesn't show an event's age. A time from a wrong clock would supersede all later states.
	ageUnknown := (fetchedFrom != "" && m.EventTime.IsZero()) || time.Until(m.EventTime) > 24*time.Hour
	if object == "" || ageUnknown {
		return ""
	}
	text := fmt.Appendf(nil, "%d %q %q %q %t", m.SourceID, m.Tenant, m.MessageType, object, m.EventTime.IsZero())
	sum := sha256.Sum256(text)
	return string(sum[:])
}

// LaneKey returns the key of a message's lanes: its ordering key, and its tenant if tenants have their own lanes.
func (r *Reader) LaneKey(m *inbox.Message) string {
	if m.Tenant == "" || m.OrderingKey == "" || r.Of(m.SourceID).Lanes != PerTenant {
		return m.OrderingKey
	}
	return pg.WithTenant(m.OrderingKey, m.Tenant)
}

// LaneAt returns the key of the lane that a stored message joins at a handler, or "" if it joins none.
func (r *Reader) LaneAt(h *inbox.Handler, m *inbox.Message) string {
	if !r.Snapshot().KeepsOrder(h, m) {
		return ""
	}
	return r.LaneKey(m)
}
