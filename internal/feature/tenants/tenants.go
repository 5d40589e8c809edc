// Package tenants looks after the tenants of handlers that have a tenant rate. It assigns deliveries to tenants, lists
// the tenants that wait, and releases one from its rate. The claim, which applies the rate, is in package delivery.
// Its background work also applies a shorter delay to the deliveries that wait.
package tenants

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/delivery"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// DB is the store of this package.
type DB struct{ pool pg.Pool }

// NewDB returns a store that uses the pool.
func NewDB(pool pg.Pool) *DB { return &DB{pool} }

// Waiting is a tenant with due deliveries.
type Waiting struct {
	Tenant     string // "" for the messages that have none
	DueSince   time.Time
	Deliveries inbox.Count // PENDING and FAILED, including those that aren't due
	Released   bool        // its oldest delivery is exempt from the rate
}

const (
	maxWalked     = 200_000
	maxCandidates = 1000 // more than the largest limit, because the caller may not see them all
	maxCounted    = 100_000

	// ofSources limits deliveries to those that the caller may see.
	ofSources = `(@sources::bigint[] IS NULL OR source_id = ANY (@sources))`

	listWaiting = `
WITH RECURSIVE ` + delivery.TenantWalk + `
SELECT t.tenant, n.due, n.count,
       n.first <= coalesce((SELECT released_id FROM tenant_pace WHERE handler_id = @handler AND tenant = t.tenant), 0)
FROM (SELECT * FROM (TABLE walk LIMIT @walked) AS t WHERE due <= now() ORDER BY due, tenant LIMIT @candidates) AS t
CROSS JOIN LATERAL (
    SELECT count(*), min(id) AS first, min(next_retry_time) AS due
    FROM (SELECT id, source_id, next_retry_time FROM delivery
          WHERE handler_id = @handler AND tenant = t.tenant AND ` + delivery.ReadyByTenant + `
          ORDER BY next_retry_time LIMIT @counted) AS d
    WHERE ` + ofSources + `
) AS n
WHERE n.due <= now() ORDER BY t.due, t.tenant LIMIT @limit`
)

// ListWaiting returns the tenants that have waited longest at a handler, with deliveries of sources within reach.
func (db *DB) ListWaiting(ctx context.Context, within *inbox.Reach, handler int64, limit int) ([]Waiting, error) {
	rows, _ := db.pool.Query(ctx, listWaiting, pg.Planned, pgx.StrictNamedArgs{
		"handler": handler, "sources": sourcesOf(within), "from": "", "walked": maxWalked, "candidates": maxCandidates,
		"counted": maxCounted, "limit": limit,
	})
	list, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (w Waiting, err error) {
		err = row.Scan(&w.Tenant, &w.DueSince, &w.Deliveries.N, &w.Released)
		w.Deliveries.AtLeast = w.Deliveries.N == maxCounted
		return w, err
	})
	if err != nil {
		return nil, fmt.Errorf("list the tenants that wait: %w", pg.MapError(err))
	}
	slices.SortStableFunc(list, func(a, b Waiting) int { return a.DueSince.Compare(b.DueSince) })
	return list, nil
}

// sourcesOf returns nil for all sources.
func sourcesOf(within *inbox.Reach) []int64 {
	if within == nil {
		return nil
	}
	return within.Sources
}

// actionRelease is the action of a release in the audit log.
const actionRelease inbox.Action = "handler.release"

// release also covers the deliveries that wait in lanes, because it goes by message number.
const release = `
WITH waiting AS (
    SELECT source_id FROM delivery
    WHERE handler_id = @handler AND tenant = @tenant AND ` + delivery.ReadyByTenant + ` AND ` + ofSources + ` LIMIT 1
), released AS (
    INSERT INTO tenant_pace (handler_id, tenant, given_until, released_id)
    SELECT @handler, @tenant, '-infinity', (SELECT last_value FROM inbox_message_id) FROM waiting
    ON CONFLICT (handler_id, tenant) DO UPDATE SET released_id = excluded.released_id
)
TABLE waiting`

// Release exempts the deliveries that a tenant has at a handler now from the rate. Later ones are limited again. It
// returns inbox.ErrNotFound if the tenant has none that wait, of a source within the actor's reach.
func (db *DB) Release(ctx context.Context, by inbox.Actor, h *inbox.Handler, tenant string) error {
	err := pgx.BeginFunc(ctx, db.pool, func(tx pgx.Tx) error {
		// The entry names a source, so that the audit log doesn't show the tenant to the teams of other sources.
		entry := pg.Change{Action: actionRelease, Object: h.Name, Handler: h.ID, After: map[string]string{"tenant": tenant}}
		args := pgx.StrictNamedArgs{"handler": h.ID, "tenant": tenant, "sources": sourcesOf(by.Within)}
		if err := tx.QueryRow(ctx, release, pg.Planned, args).Scan(&entry.Source); err != nil {
			return err
		}
		return pg.Audit(ctx, tx, by, entry)
	})
	if err != nil {
		return fmt.Errorf("release a tenant: %w", pg.MapError(err))
	}
	return nil
}
