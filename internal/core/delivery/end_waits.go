package delivery

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

const (
	// readWaits finds the deliveries that wait because of a failure. Each part reads one partial index.
	readWaits = `
SELECT id, claim_seq FROM delivery
WHERE handler_id = @handler AND status IN ('PENDING', 'FAILED') AND next_retry_time > now()
  AND (first_failed_at IS NOT NULL OR excused)
UNION ALL
SELECT id, claim_seq FROM delivery
WHERE handler_id = @handler AND status = 'WAITING' AND ` + hasFailed + ` AND greatest(resume_at, asked_until) > now()`

	// endWaits leaves out a delivery that has been claimed since it was read. The next attempt is a regular one, so that
	// its failure doesn't lead back to the former time.
	endWaits = `
WITH chosen AS MATERIALIZED (
    SELECT d.id, d.handler_id, d.claim_seq, greatest(statement_timestamp() + @after::interval, ` + pg.SpacedUntil + `)
           AS due
    FROM unnest((SELECT @ids::bigint[]), (SELECT @seqs::bigint[])) AS g (id, claim_seq)
    CROSS JOIN LATERAL (SELECT * FROM delivery WHERE id = g.id AND handler_id = @handler LIMIT 1) AS d
    WHERE d.claim_seq = g.claim_seq
)
UPDATE delivery AS d
SET asked_until = NULL, woken = NULL,
    resume_at = CASE WHEN d.status = 'WAITING' THEN least(d.resume_at, c.due) END,
    next_retry_time = CASE WHEN d.status = 'WAITING' THEN d.next_retry_time ELSE least(d.next_retry_time, c.due) END
FROM chosen AS c
WHERE d.id = ANY (ARRAY [c.id]) AND d.handler_id = c.handler_id AND d.claim_seq = c.claim_seq
  AND d.status || '' IN ('PENDING', 'FAILED', 'WAITING') AND (d.first_failed_at IS NOT NULL OR d.excused)`

	// changeSpreads is twice the time in which every instance loads a change. A delivery that is due sooner could go to
	// the former URL again.
	changeSpreads = 2 * time.Second

	endWaitsPage = 1000 // deliveries per transaction
)

// EndWaits makes the failed deliveries of a handler due, because it has a new URL. Their backoffs and the times that
// the former URL has asked for say nothing about this one. They keep their order and the number of their retries.
func EndWaits(ctx context.Context, pool pg.Pool, handler int64) error {
	rows, _ := pool.Query(ctx, readWaits, pg.Planned, pgx.StrictNamedArgs{"handler": handler})
	waiting, err := pgx.CollectRows(rows, pgx.RowToStructByPos[inbox.AttemptRef])
	if err != nil {
		return fmt.Errorf("read failed deliveries: %w", pg.MapError(err))
	}
	return EndWaitsAfter(ctx, pool, handler, waiting)
}

// EndWaitsAfter is like EndWaits, for the deliveries whose latest attempts are these.
func EndWaitsAfter(ctx context.Context, pool pg.Pool, handler int64, failed []inbox.AttemptRef) error {
	for page := range slices.Chunk(failed, endWaitsPage) {
		err := pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error { return endWaitsOf(ctx, tx, handler, page) })
		if err != nil {
			return fmt.Errorf("reschedule failed deliveries: %w", pg.MapError(err))
		}
	}
	return nil
}

// endWaitsOf locks the lanes, which also calls for their review.
func endWaitsOf(ctx context.Context, tx pgx.Tx, handler int64, page []inbox.AttemptRef) error {
	ids := pg.Column(page, func(r *inbox.AttemptRef) inbox.DeliveryID {
		return inbox.DeliveryID{Message: r.Message, Handler: handler}
	})
	args := pgx.StrictNamedArgs{
		"handler": handler, "after": changeSpreads,
		"ids":  pg.Column(page, func(r *inbox.AttemptRef) int64 { return r.Message }),
		"seqs": pg.Column(page, func(r *inbox.AttemptRef) int64 { return r.ClaimSeq }),
	}
	return InLanesOf(ctx, tx, ids, func() error {
		return pg.KeepPlans(ctx, tx, func(batch *pgx.Batch) { batch.Queue(endWaits, args) })
	})
}
