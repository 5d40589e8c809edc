package postgres

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

const (
	// giveAttempts is a token bucket that counts in time. Each granted attempt advances given_until by 1/rate, but never
	// beyond now. Unused capacity is kept for only a quarter of a second, so that an idle handler doesn't get a burst.
	giveAttempts = `
WITH locked AS (
    SELECT p.handler_id, a.n, a.rate,
           greatest(CASE WHEN p.given_until > now() + ` + pg.ClockSlack + ` THEN now() ELSE p.given_until END,
                    now() - make_interval(secs => 0.25 + 1 / a.rate)) AS since
    FROM handler_pace AS p
    JOIN unnest(@handlers::bigint[], @wanted::integer[], @rates::double precision[])
         AS a (handler_id, n, rate) USING (handler_id)
    ORDER BY p.handler_id FOR UPDATE OF p
), given AS (
    -- The 0.001 keeps a rounding error of a microsecond from costing an attempt.
    SELECT handler_id, rate, since,
           greatest(least(n, floor(extract(epoch FROM now() - since)::double precision * rate + 0.001)), 0) AS n
    FROM locked
)
UPDATE handler_pace AS p SET given_until = g.since + make_interval(secs => g.n / g.rate)
FROM given AS g WHERE p.handler_id = g.handler_id
RETURNING p.handler_id, g.n::integer, greatest(p.given_until + make_interval(secs => 1 / g.rate) - now(), '0')`

	beginPace = `
INSERT INTO handler_pace (handler_id, given_until)
SELECT unnest(@handlers::bigint[]), '-infinity'
ON CONFLICT DO NOTHING`
)

// Pace grants attempts to handlers that have a rate limit. The limit applies to all instances together.
func (db *DB) Pace(ctx context.Context, asks []inbox.PaceAsk) ([]inbox.Pace, error) {
	handlers := make([]int64, len(asks))
	wanted := make([]int32, len(asks))
	rates := make([]float64, len(asks))
	for i, a := range asks {
		handlers[i] = a.HandlerID
		wanted[i] = int32(a.Wanted)
		rates[i] = a.Rate
	}
	for {
		args := pgx.StrictNamedArgs{"handlers": handlers, "wanted": wanted, "rates": rates}
		rows, _ := pg.QueryKept(ctx, db.pool, giveAttempts, args)
		given, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (p inbox.Pace, err error) {
			err = row.Scan(&p.HandlerID, &p.Given, &p.Next)
			return p, err
		})
		if err == nil && len(given) < len(asks) { // a handler has no row yet
			if _, err = db.pool.Exec(ctx, beginPace, pgx.StrictNamedArgs{"handlers": handlers}); err == nil {
				continue
			}
		}
		if err != nil {
			return nil, fmt.Errorf("request attempts under a rate limit: %w", pg.MapError(err))
		}
		return given, nil
	}
}
