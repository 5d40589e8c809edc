package stats

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

const (
	countUnregistered = `
INSERT INTO unregistered_path AS u
    (path, reason, likelihood, requests, hours, first_at, last_at, method, client, network, user_agent)
SELECT path, reason, likelihood, requests, 1, now() - since_first, now() - since_last, method, client, network,
       user_agent
FROM unnest(@paths::text[], @reasons::text[], @likelihoods::smallint[], @requests::bigint[], @since_first::interval[],
            @since_last::interval[], @methods::text[], @clients::text[], @networks::text[], @user_agents::text[])
     AS c (path, reason, likelihood, requests, since_first, since_last, method, client, network, user_agent)
ORDER BY path, reason
ON CONFLICT (path, reason) DO UPDATE
SET likelihood = greatest(u.likelihood, excluded.likelihood), requests = u.requests + excluded.requests,
    hours = u.hours + CASE WHEN date_trunc('hour', excluded.last_at) > date_trunc('hour', u.last_at) THEN 1 ELSE 0 END,
    last_at = greatest(u.last_at, excluded.last_at), method = excluded.method, client = excluded.client,
    network = excluded.network, user_agent = excluded.user_agent`

	// trimUnregistered keeps each client's most likely path first, then the path that recurred most often. So a client
	// that scans many paths evicts only its own.
	trimUnregistered = `
WITH ranked AS (
    SELECT path, reason, likelihood, last_at,
           row_number() OVER (PARTITION BY network ORDER BY likelihood DESC, hours DESC, last_at DESC) AS of_client
    FROM unregistered_path
), counted AS (
    SELECT path, reason, last_at, row_number() OVER (ORDER BY of_client, likelihood DESC, last_at DESC) AS n FROM ranked
), gone AS (
    SELECT u.path, u.reason FROM unregistered_path AS u JOIN counted AS c USING (path, reason)
    WHERE c.n > @count OR c.last_at < now() - @age::interval
    FOR UPDATE OF u SKIP LOCKED
)
DELETE FROM unregistered_path AS u USING gone AS g WHERE (u.path, u.reason) = (g.path, g.reason)`

	listUnregistered = `
SELECT path, reason, likelihood, requests, first_at, last_at, method, client, network, user_agent
FROM unregistered_path WHERE last_at >= now() - @age::interval
ORDER BY likelihood DESC, last_at DESC, path LIMIT @count`
)

// The limits on the stored unregistered paths.
const (
	unregisteredCount = 200
	unregisteredAge   = 14 * 24 * time.Hour // since the latest request
)

// CountUnregistered adds to the counts of requests to paths that no source accepts. The times are by Go's clock.
func (db *DB) CountUnregistered(ctx context.Context, paths []inbox.UnregisteredPath) error {
	now := time.Now()
	type path = inbox.UnregisteredPath
	_, err := db.pool.Exec(ctx, countUnregistered, pg.Planned, pgx.StrictNamedArgs{
		"paths":       pg.Column(paths, func(p *path) string { return inbox.ValidText(p.Path) }),
		"reasons":     pg.Column(paths, func(p *path) string { return p.Reason }),
		"likelihoods": pg.Column(paths, func(p *path) int16 { return int16(p.Likelihood) }),
		"requests":    pg.Column(paths, func(p *path) int64 { return p.Requests }),
		"since_first": pg.Column(paths, func(p *path) time.Duration { return now.Sub(p.FirstAt) }),
		"since_last":  pg.Column(paths, func(p *path) time.Duration { return now.Sub(p.LastAt) }),
		"methods":     pg.Column(paths, func(p *path) string { return inbox.ValidText(p.Method) }),
		"clients":     pg.Column(paths, func(p *path) string { return p.Client }),
		"networks":    pg.Column(paths, func(p *path) string { return p.Network }),
		"user_agents": pg.Column(paths, func(p *path) string { return inbox.ValidText(p.UserAgent) }),
	})
	if err != nil {
		return fmt.Errorf("count requests to unregistered paths: %w", pg.MapError(err))
	}
	// Ignore the error. The requests are already counted, a retry would count them twice, and the next call trims.
	_, _ = db.pool.Exec(ctx, trimUnregistered, pg.Planned, pgx.StrictNamedArgs{
		"count": unregisteredCount, "age": unregisteredAge,
	})
	return nil
}

// UnregisteredPaths returns the requested paths that no source accepts, most likely providers first.
func (db *DB) UnregisteredPaths(ctx context.Context) ([]inbox.UnregisteredPath, error) {
	rows, _ := db.pool.Query(ctx, listUnregistered, pg.Planned, pgx.StrictNamedArgs{
		"count": unregisteredCount, "age": unregisteredAge,
	})
	list, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (p inbox.UnregisteredPath, err error) {
		err = row.Scan(&p.Path, &p.Reason, &p.Likelihood, &p.Requests, &p.FirstAt, &p.LastAt, &p.Method, &p.Client,
			&p.Network, &p.UserAgent)
		return p, err
	})
	if err != nil {
		return nil, fmt.Errorf("list unregistered paths: %w", pg.MapError(err))
	}
	return list, nil
}
