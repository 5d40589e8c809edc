package delivery

import (
	"context"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// This file resets the deliveries that have failed while the clock was ahead. All their times must change together,
// because the rules of pass_rejected would plan the next attempt from any that is left.

const (
	// countFutureFailures and findFutureFailed read the table attempt, because no index of delivery has all failures.
	countFutureFailures = `SELECT count(*) FROM attempt WHERE finished_at > ` + latestNow

	findFutureFailed = `
SELECT d.id, d.handler_id
FROM (SELECT DISTINCT id, handler_id
      FROM (SELECT id, handler_id FROM attempt WHERE finished_at > ` + latestNow + ` ORDER BY finished_at) AS a) AS a
CROSS JOIN LATERAL (SELECT * FROM delivery WHERE id = a.id AND handler_id = a.handler_id LIMIT 1) AS d
WHERE ` + failedAhead + ` LIMIT @page`

	failedAhead = `greatest(d.first_failed_at, d.last_failed_at) > ` + latestNow

	// restartFailed makes deliveries due, as if they had just begun to fail. Nobody knows how long they have really
	// waited, and a new grace period lets them go before their keys' later messages. A wait that the handler has asked
	// for keeps its length. A first failure stays before a later one, for headWasPassed.
	restartFailed = `
WITH locked AS MATERIALIZED (
    SELECT d.id, d.handler_id, d.source_id, d.ordering_key, least(d.last_failed_at, now()) AS failed_at,
           d.asked_until - greatest(d.last_failed_at - now(), '0') AS asked_until
    FROM unnest((SELECT @ids::bigint[]), (SELECT @handlers::bigint[])) AS g (id, handler_id)
    CROSS JOIN LATERAL (
        SELECT * FROM delivery WHERE id = g.id AND handler_id = g.handler_id LIMIT 1 FOR UPDATE SKIP LOCKED
    ) AS d
    WHERE ` + failedAhead + `
), replanned AS (
    UPDATE lane AS l
    SET review_at = CASE WHEN l.review_at IS NOT NULL THEN now() END,
        spaced_until = CASE WHEN l.spaced_until <= ` + latestSpacing + ` THEN l.spaced_until END
    FROM locked AS g
    WHERE l.handler_id = ANY (ARRAY [g.handler_id]) AND (l.source_id, l.ordering_key) = (g.source_id, g.ordering_key)
)
UPDATE delivery AS d
SET first_failed_at = CASE WHEN d.first_failed_at <= ` + latestNow + ` THEN least(d.first_failed_at, g.failed_at)
                           WHEN d.first_failed_at = d.last_failed_at THEN g.failed_at
                           ELSE g.failed_at - interval '1 ms' END,
    last_failed_at = g.failed_at, asked_until = g.asked_until,
    resume_at = CASE WHEN d.resume_at IS NOT NULL THEN greatest(now(), g.asked_until) END,
    next_retry_time = CASE WHEN d.status = 'FAILED' THEN greatest(now(), g.asked_until) ELSE d.next_retry_time END,
    probe_until = ` + expiredProbe + `
FROM locked AS g WHERE d.id = ANY (ARRAY [g.id]) AND d.handler_id = g.handler_id`

	restartPage = 1000 // deliveries in a transaction
)

// restartFutureFailed restarts the deliveries that have failed at a future time. It reports whether none is left. It
// skips locked ones, so a later call must get those.
func (s *Store) restartFutureFailed(ctx context.Context) (done bool, err error) {
	for {
		rows, _ := s.Pool.Query(ctx, findFutureFailed, pg.Planned, pgx.StrictNamedArgs{"page": restartPage})
		ids, err := pgx.CollectRows(rows, pgx.RowToStructByPos[inbox.DeliveryID])
		if err != nil || len(ids) == 0 {
			return err == nil, err
		}

		restarted, err := s.restart(ctx, ids)
		if err != nil || restarted == 0 {
			return false, err
		}
	}
}

// restart locks the lanes first, so that nobody stores a plan that was made from the old times.
func (s *Store) restart(ctx context.Context, ids []inbox.DeliveryID) (restarted int64, err error) {
	queue := func(batch *pgx.Batch) {
		batch.Queue(restartFailed, idArgs(ids)).Exec(func(tag pgconn.CommandTag) error {
			restarted = tag.RowsAffected()
			return nil
		})
	}

	err = pgx.BeginFunc(ctx, s.Pool, func(tx pgx.Tx) error {
		return InLanesOf(ctx, tx, ids, func() error { return pg.KeepPlans(ctx, tx, queue) })
	})
	return restarted, err
}
