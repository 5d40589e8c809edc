package ingest

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/inboxd/inboxd/internal/feature/spool"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/periodic"
	"github.com/inboxd/inboxd/internal/lib/tally"
	"github.com/inboxd/inboxd/internal/testing/faults"
	"github.com/inboxd/inboxd/providers"
)

// connection is what one process sees of a memoryDatabase. Each of its calls may fail.
type connection struct {
	db       *memoryDatabase
	process  *faults.Process
	snapshot atomic.Pointer[inbox.Snapshot] // as last read
}

func (db *memoryDatabase) connect(p *faults.Process) *connection {
	c := &connection{db: db, process: p}
	c.snapshot.Store(db.snapshot.Load())
	return c
}

// config has small batches, so that a few messages need several commits.
func (c *connection) config(catalog *providers.Catalog) Config {
	return Config{
		Store: c, Snapshots: c, Quarantine: c, QuarantineLimits: inbox.QuarantineLimits{Count: 100, Bytes: 1 << 20},
		Configure: catalog.Configure, Registerer: prometheus.NewRegistry(), BatchRows: 5,
	}
}

func query[T any](ctx context.Context, c *connection, name string, effect func() (T, error)) (T, error) {
	return faults.Call(ctx, c.process, "database "+name, func() (none T, _ error) {
		if c.db.down.Load() {
			return none, inbox.ErrUnavailable
		}
		c.db.mu.Lock()
		defer c.db.mu.Unlock()
		return effect()
	})
}

func (c *connection) exec(ctx context.Context, name string, effect func()) error {
	_, err := query(ctx, c, name, func() (any, error) {
		effect()
		return nil, nil
	})
	return err
}

func (c *connection) Insert(ctx context.Context, version int64, batch []inbox.Message) ([]inbox.Stored, error) {
	batch = slices.Clone(batch)
	return query(ctx, c, "insert", func() ([]inbox.Stored, error) { return c.db.insert(version, batch) })
}

func (c *connection) Quarantine(ctx context.Context, batch []inbox.Quarantined) error {
	batch = slices.Clone(batch)
	return c.exec(ctx, "quarantine", func() {
		for _, q := range batch {
			if q.Position == "" || !slices.Contains(c.db.positions, q.Position) {
				c.db.positions = append(c.db.positions, q.Position)
				c.db.quarantined = append(c.db.quarantined, string(q.Body))
			}
		}
	})
}

func (c *connection) QuarantineDifferent(ctx context.Context, batch ...inbox.Quarantined) error {
	return c.exec(ctx, "quarantine different", func() {
		for _, q := range batch {
			if !slices.Contains(c.db.quarantined, string(q.Body)) {
				c.db.quarantined = append(c.db.quarantined, string(q.Body))
			}
		}
	})
}

func (c *connection) CountDifferentBodies(ctx context.Context, _ []inbox.DifferentBodies) error {
	return c.exec(ctx, "count", func() {})
}

func (c *connection) TrimQuarantine(ctx context.Context, _ []int64, _ inbox.QuarantineLimits) error {
	return c.exec(ctx, "trim", func() {})
}

func (c *connection) Current() *inbox.Snapshot { return c.snapshot.Load() }

func (c *connection) Refresh(ctx context.Context) error {
	return c.exec(ctx, "refresh", func() { c.snapshot.Store(c.db.snapshot.Load()) })
}

func (c *connection) Hold(ctx context.Context) (release func(), err error) {
	return func() {}, c.Refresh(ctx)
}

func (c *connection) Probe(ctx context.Context, used bool) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second) // as spool.DB does
	defer cancel()
	return used, c.exec(ctx, "probe", func() {})
}

func (*connection) AwaitBreak(ctx context.Context, d time.Duration) error {
	periodic.Sleep(ctx, d)
	return nil
}

func (c *connection) Lease(ctx context.Context, _, _ string, _ time.Duration) (bool, error) {
	return query(ctx, c, "lease", func() (bool, error) { return true, nil })
}

func (c *connection) Report(ctx context.Context, _ *tally.Spool, _ time.Time) error {
	return c.exec(ctx, "report", func() {})
}

func (c *connection) Identify(ctx context.Context, _ string) (*spool.Identity, error) {
	return query(ctx, c, "identify", func() (*spool.Identity, error) {
		return &spool.Identity{Routes: []string{"db"}, At: time.Now()}, nil
	})
}
