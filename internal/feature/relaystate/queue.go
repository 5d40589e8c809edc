package relaystate

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

const (
	saveQueueState = `
INSERT INTO queue_state AS q (source_id, counted_at, lag, oldest) VALUES (@source, now(), @lag, @oldest)
ON CONFLICT (source_id) DO UPDATE
SET counted_at = now(), lag = @lag, oldest = @oldest, problem = coalesce(` + storedRefusal + `, ''), count_error = ''`

	saveQueueCountError = `
INSERT INTO queue_state AS q (source_id, count_error) VALUES (@source, @error)
ON CONFLICT (source_id) DO UPDATE SET problem = coalesce(` + storedRefusal + `, ''), count_error = @error`

	// saveQueueProblem ignores the problem if another instance has counted the queue recently, and so can reach it.
	saveQueueProblem = `
INSERT INTO queue_state AS q (source_id, problem) VALUES (@source, @problem)
ON CONFLICT (source_id) DO UPDATE SET problem = concat_ws('; before that, ', @problem::text, ` + storedRefusal + `)
WHERE q.problem <> @problem AND coalesce(q.counted_at, '-infinity') < now() - @recent::interval`

	countHeld = `
SELECT count(*), coalesce(min(id), 0)
FROM (SELECT id FROM quarantine WHERE held AND source_id = @source ORDER BY id LIMIT @most) AS h`

	readQueueStates = `
SELECT s.id, s.name, q.counted_at, coalesce(q.lag, 0), q.oldest, coalesce(q.problem, ''), coalesce(q.count_error, ''),
       (SELECT count(*) FROM (SELECT FROM quarantine WHERE held AND source_id = s.id LIMIT @most) AS h),
       g.skipped, g.skipped_at
FROM source AS s LEFT JOIN queue_state AS q ON q.source_id = s.id
CROSS JOIN LATERAL (` + sumQueueGaps + `s.id) AS g
WHERE s.deleted_at IS NULL AND s.enabled AND s.queue <> '' AND (@sources::bigint[] IS NULL OR s.id = ANY (@sources))
ORDER BY s.name`
)

// heldLimit is the limit up to which a queue's quarantined messages are counted.
const heldLimit = 100_000

// queueRecent is how long a count is considered recent: two counting intervals.
const queueRecent = 12 * time.Second

// SaveQueueState stores the state of a source's queue, and returns the count of its messages in quarantine. If the
// state has a Problem, only the problem is stored, and only if no instance has counted the queue recently. A stored
// refusal of the queue's messages stays part of the problem.
func (db *DB) SaveQueueState(
	ctx context.Context, sourceID int64, q inbox.QueueState,
) (held inbox.HeldMessages, err error) {
	statement := saveQueueState
	args := pgx.StrictNamedArgs{"source": sourceID, "lag": q.Lag, "oldest": pg.OrNullTime(q.Oldest)}
	if q.Problem != "" {
		statement = saveQueueProblem
		args = pgx.StrictNamedArgs{"source": sourceID, "problem": inbox.ValidText(q.Problem), "recent": queueRecent}
	} else if q.CountError != "" {
		statement = saveQueueCountError
		args = pgx.StrictNamedArgs{"source": sourceID, "error": inbox.ValidText(q.CountError)}
	}
	if _, err = db.pool.Exec(ctx, statement, args); err == nil {
		args = pgx.StrictNamedArgs{"source": sourceID, "most": heldLimit}
		err = db.pool.QueryRow(ctx, countHeld, args).Scan(&held.N, &held.Oldest)
	}
	if err != nil {
		return held, fmt.Errorf("store a queue's state: %w", pg.MapError(err))
	}
	return held, nil
}

// QueueStates returns the states of the queues that within allows, sorted by source name, except those of disabled
// sources.
func (db *DB) QueueStates(ctx context.Context, within *inbox.Reach) ([]inbox.QueueState, error) {
	args := pg.WithReach(within, pgx.StrictNamedArgs{"most": heldLimit, "shown": inbox.QueueGapShown})
	delete(args, "handlers")
	rows, _ := db.pool.Query(ctx, readQueueStates, args)
	states, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (q inbox.QueueState, err error) {
		var at, oldest, skipped *time.Time
		err = row.Scan(&q.SourceID, &q.Source, &at, &q.Lag, &oldest, &q.Problem, &q.CountError, &q.Held, &q.Skipped,
			&skipped)
		q.At = pg.OrZero(at)
		q.Oldest = pg.OrZero(oldest)
		q.SkippedAt = pg.OrZero(skipped)
		return q, err
	})
	if err != nil {
		return nil, fmt.Errorf("read the queues' states: %w", pg.MapError(err))
	}
	return states, nil
}

const readFirstCreated = `SELECT min(created_at) FROM source WHERE name = @name`

// SourceFirstCreated returns when the first source with this name was created, including deleted sources.
func (db *DB) SourceFirstCreated(ctx context.Context, name string) (first time.Time, err error) {
	if err := db.pool.QueryRow(ctx, readFirstCreated, pgx.StrictNamedArgs{"name": name}).Scan(&first); err != nil {
		return first, fmt.Errorf("read when a source was created: %w", pg.MapError(err))
	}
	return first, nil
}
