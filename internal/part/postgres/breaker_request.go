package postgres

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
)

const (
	requestTrials = `
UPDATE breaker SET trial_requested_at = now() WHERE @handlers::bigint[] IS NULL OR handler_id = ANY (@handlers)`

	// A trial that fails on one instance clears the request for all instances.
	clearTrialRequests = `
UPDATE breaker AS b SET trial_requested_at = NULL
FROM unnest(@handlers::bigint[], @times::timestamptz[]) AS f (handler_id, requested_at)
WHERE b.handler_id = f.handler_id AND b.trial_requested_at = f.requested_at`

	readTrialRequests = `
SELECT handler_id, trial_requested_at FROM breaker WHERE owner = @owner AND trial_requested_at IS NOT NULL`
)

// requestTrials makes the handlers' open breakers send a trial now instead of after their pause. nil means all
// handlers. It runs after an operator's retry or replay is committed, so a failure only leaves the trial at its normal
// time.
func (db *DB) requestTrials(ctx context.Context, handlers []int64) {
	_, _ = db.pool.Exec(ctx, requestTrials, pg.Planned, pgx.StrictNamedArgs{"handlers": handlers})
}

// TrialRequests returns, by handler, when an operator requested a trial of one of the instance's open breakers. It
// first clears the requests whose trial has failed.
func (db *DB) TrialRequests(
	ctx context.Context, owner string, failed map[int64]time.Time,
) (map[int64]time.Time, error) {
	if len(failed) > 0 {
		handlers := slices.Collect(maps.Keys(failed))
		args := pgx.StrictNamedArgs{
			"handlers": handlers, "times": pg.Column(handlers, func(id *int64) time.Time { return failed[*id] }),
		}
		if _, err := db.pool.Exec(ctx, clearTrialRequests, pg.Planned, args); err != nil {
			return nil, fmt.Errorf("clear trial requests: %w", pg.MapError(err))
		}
	}
	var (
		handler int64
		at      time.Time
	)
	requests := make(map[int64]time.Time)
	rows, _ := db.pool.Query(ctx, readTrialRequests, pg.Planned, pgx.StrictNamedArgs{"owner": owner})
	_, err := pgx.ForEachRow(rows, []any{&handler, &at}, func() error {
		requests[handler] = at
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("read trial requests: %w", pg.MapError(err))
	}
	return requests, nil
}
