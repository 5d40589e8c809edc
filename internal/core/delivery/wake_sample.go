package delivery

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/core/retries"
)

// These statements read the index delivery_failed.
const (
	failedAtHandler = `
    SELECT * FROM delivery
    WHERE handler_id = @handler AND first_failed_at IS NOT NULL AND woken IS NULL AND status IN ('FAILED', 'WAITING')`
	restsSince = `greatest(last_failed_at, asked_until)`
	firstPage  = ` ORDER BY type_hash, ` + restsSince + ` LIMIT (SELECT @page::integer)`
	lastPage   = ` ORDER BY type_hash DESC, ` + restsSince + ` DESC LIMIT (SELECT @page::integer)`
	rested     = failedAtHandler + ` AND type_hash = ` + seen + ` AND ` + restsSince + ` <= now() - @rest::interval`

	// readRested can't search for the pauses that have ended, so it reads where they are likeliest: the earliest
	// failures, the latest, and the latest before the recovery.
	readRested = `
SELECT DISTINCT ON (` + restsSince + `, id) ` + rowColumns + ` FROM (
    (` + rested + firstPage + `) UNION ALL (` + rested + lastPage + `) UNION ALL
    (` + rested + `
       AND ` + restsSince + ` < (SELECT recovered_at FROM handler_turn WHERE handler_id = @handler)` + lastPage + `)
) AS d ORDER BY ` + restsSince + `, id`

	samplePage = 100

	// markUnseen hands the rules the failures that they haven't seen: those without a lane, expired leases, and those
	// that an earlier release has recorded.
	markUnseen = `
WITH locked AS MATERIALIZED (
    SELECT d.* FROM (` + failedAtHandler + ` AND type_hash IS NULL` + firstPage + `) AS g
    CROSS JOIN LATERAL (
        SELECT id, handler_id, source_id, ordering_key FROM delivery WHERE id = g.id AND handler_id = g.handler_id
        LIMIT 1 FOR UPDATE SKIP LOCKED
    ) AS d
), lanes AS MATERIALIZED (
    SELECT l.* FROM locked AS d CROSS JOIN LATERAL (
        SELECT handler_id, source_id, ordering_key FROM lane
        WHERE (handler_id, source_id, ordering_key) = (d.handler_id, d.source_id, d.ordering_key)
        LIMIT 1 FOR UPDATE SKIP LOCKED
    ) AS l
), marked AS (` + markLanes + `
)
UPDATE delivery AS d SET type_hash = ` + seen + `
FROM locked AS g WHERE d.id = ANY (ARRAY [g.id]) AND d.handler_id = g.handler_id`
)

// findRested returns deliveries that may be woken, sorted by their latest failure.
func findRested(ctx context.Context, pool pg.Pool, handler int64, page int) ([]ruleRow, error) {
	args := pgx.StrictNamedArgs{"rest": retries.Rest, "page": page}
	_, rows, _, err := readWakeable(ctx, pool, handler, readRested, args)
	return slices.DeleteFunc(rows, func(r ruleRow) bool { return !r.GetsExtraAttempts() }), err
}

// wakeLatest wakes the rested deliveries that have failed last. They are the likeliest to be accepted now.
func wakeLatest(ctx context.Context, pool pg.Pool, handler int64, most int) error {
	rows, err := findRested(ctx, pool, handler, most)
	if err == nil {
		_, err = wake(ctx, pool, handler, rows[max(len(rows)-most, 0):])
	}
	return err
}

// sample wakes the samples of a handler with pass_rejected. It first marks a page of the failures that the rules
// haven't seen. It returns the number of deliveries that it has changed.
func sample(ctx context.Context, pool pg.Pool, handler int64, page int) (n int, err error) {
	defer func() {
		if err != nil {
			err = fmt.Errorf("retry failed deliveries early: %w", pg.MapError(err))
		}
	}()

	err = pg.KeepPlans(ctx, pool, func(batch *pgx.Batch) {
		args := pgx.StrictNamedArgs{"handler": handler, "page": page}
		batch.Queue(markUnseen, args).Exec(func(tag pgconn.CommandTag) error {
			n = int(tag.RowsAffected())
			return nil
		})
	})
	if err != nil {
		return 0, err
	}

	rows, err := findRested(ctx, pool, handler, samplePage)
	if err != nil {
		return n, err
	}

	chosen := retries.Samples(pg.Column(rows, func(r *ruleRow) retries.Delivery { return r.Delivery }))
	rows = slices.DeleteFunc(rows, func(r ruleRow) bool { return !slices.Contains(chosen, r.ID) })
	woken, err := wake(ctx, pool, handler, rows)
	return n + woken, err
}

// RetryEarly wakes the samples of a handler, and reviews its lanes. It returns the number of deliveries that it has
// changed, or at least page if further ones may be waiting.
func RetryEarly(ctx context.Context, pool pg.Pool, handler int64, page int) (int, error) {
	n, err := sample(ctx, pool, handler, page)
	review, errReview := (&Reviewer{Pool: pool}).Review(ctx, []int64{handler})
	if review.More {
		n = max(n, page)
	}
	return n + review.Moved, errors.Join(err, errReview)
}
