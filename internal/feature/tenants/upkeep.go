package tenants

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/internal/core/delivery"
	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/periodic"
)

const (
	upkeepEvery   = time.Second
	upkeepTimeout = 30 * time.Second
	forgetEvery   = time.Minute
	page          = 5000
)

const (
	// A claim assigns only the oldest due deliveries, so it doesn't find those behind a burst.
	readUnassigned = `
SELECT id FROM delivery WHERE handler_id = @handler AND status IN ('PENDING', 'FAILED') AND tenant IS NULL LIMIT @page`

	// forgetBuckets deletes the buckets that are full again.
	forgetBuckets = `
DELETE FROM tenant_pace AS p
USING (SELECT p.handler_id, p.tenant FROM tenant_pace AS p JOIN handler AS h ON h.id = p.handler_id
       WHERE CASE WHEN h.deleted_at IS NOT NULL OR h.tenant_rate = 0 THEN true
                  ELSE p.released_id = 0
                       AND p.given_until < now() - make_interval(secs => 60 + (h.tenant_burst + 1) / h.tenant_rate) END
       FOR UPDATE OF p SKIP LOCKED) AS full_again
WHERE (p.handler_id, p.tenant) = (full_again.handler_id, full_again.tenant)`

	// endReleases ends the releases whose deliveries are gone.
	endReleases = `
UPDATE tenant_pace AS p SET released_id = 0
WHERE released_id > 0 AND NOT EXISTS (
    SELECT FROM delivery AS d WHERE d.handler_id = p.handler_id AND d.id <= p.released_id AND d.tenant = p.tenant)`
)

// Upkeep applies handlers' tenant rates and shorter delays to the deliveries that wait, and deletes full buckets, while
// this instance is the leader. It runs no statement while no handler has a tenant rate or changes.
type Upkeep struct {
	DB       *DB
	Snapshot func() *inbox.Snapshot
	Leading  func() bool
	Ready    func() // called after deliveries were changed
	Logger   zerolog.Logger

	rotation  periodic.Rotation[*inbox.Handler]
	forgotAt  time.Time
	seen      map[int64]*seenHandler // by id
	changedAt time.Time              // the latest seenAt
	settled   []*inbox.Handler       // these need no more checks, so thousands of idle handlers cost little
}

// Run works until ctx is done.
func (u *Upkeep) Run(ctx context.Context) error {
	step := func(ctx context.Context) (time.Duration, error) {
		began := time.Now()
		more, err := u.Turn(ctx)
		if more {
			u.Ready()
			return time.Since(began), err
		}
		// The search reads the handlers' whole backlogs, so it may take only a small share of the time.
		return min(max(upkeepEvery, 30*time.Since(began)), forgetEvery), err
	}
	periodic.Lead(ctx, u.Logger, u.Leading, nil, periodic.Task{Name: "tenants", Timeout: upkeepTimeout, Step: step})
	return nil
}

// Turn changes a page of each handler's deliveries, and reports whether there were any.
func (u *Upkeep) Turn(ctx context.Context) (more bool, err error) {
	if more, err = u.applyDelays(ctx, u.Snapshot().Handlers); err != nil {
		return false, err
	}
	pool, used := u.DB.pool, false
	for h := range u.rotation.All(ctx, u.Snapshot().Handlers) {
		if h.TenantRate == 0 {
			continue
		}
		used = true
		rows, _ := pool.Query(ctx, readUnassigned, pg.Planned, pgx.StrictNamedArgs{"handler": h.ID, "page": page})
		ids, err := pgx.CollectRows(rows, pgx.RowTo[int64])
		if err == nil {
			_, err = delivery.AssignTenants(ctx, pool, h.ID, ids)
		}
		if err != nil {
			return more, fmt.Errorf("handler %s: %w", h.Name, pg.MapError(err))
		}
		more = more || len(ids) > 0
	}
	if !used || time.Since(u.forgotAt) < forgetEvery {
		return more, nil
	}
	for _, statement := range []string{endReleases, forgetBuckets} {
		if _, err := pool.Exec(ctx, statement); err != nil {
			return more, fmt.Errorf("delete the tenants' full buckets: %w", pg.MapError(err))
		}
	}
	u.forgotAt = time.Now()
	return more, nil
}
