package relaystate

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

const (
	saveOutboxState = `
INSERT INTO outbox_state AS o (source_id, counted_at, pending, more_pending, oldest_due,
                               parked, more_parked, oldest_parked)
VALUES (@source, now(), @pending, @more_pending, @oldest_due,
        @parked, @more_parked, @oldest_parked)
ON CONFLICT (source_id) DO UPDATE
SET counted_at = now(), pending = @pending, more_pending = @more_pending, oldest_due = @oldest_due, parked = @parked,
    more_parked = @more_parked, oldest_parked = @oldest_parked, problem = '', count_error = ''`

	saveOutboxCountError = `
INSERT INTO outbox_state (source_id, count_error) VALUES (@source, @error)
ON CONFLICT (source_id) DO UPDATE SET problem = '', count_error = @error`

	// saveOutboxProblem ignores the problem if another instance has counted the outbox recently, and so can reach it.
	saveOutboxProblem = `
INSERT INTO outbox_state AS o (source_id, problem, second_reader) VALUES (@source, @problem, @second_reader)
ON CONFLICT (source_id) DO UPDATE SET problem = @problem, second_reader = @second_reader
WHERE (o.problem, o.second_reader) IS DISTINCT FROM (@problem, @second_reader)
  AND coalesce(o.counted_at, '-infinity') < now() - @recent::interval`

	readOutboxStates = `
SELECT s.name, o.counted_at, o.pending, o.more_pending, o.oldest_due, o.parked, o.more_parked, o.oldest_parked,
       o.problem, CASE WHEN o.problem = '' THEN '' ELSE coalesce(o.second_reader, '') END, o.count_error
FROM outbox_state AS o JOIN source AS s ON s.id = o.source_id
WHERE s.deleted_at IS NULL AND s.enabled AND s.provider = @provider
  AND (@sources::bigint[] IS NULL OR s.id = ANY (@sources))
ORDER BY s.name`
)

// outboxRecent is how long a count is considered recent: two counting intervals.
const outboxRecent = 12 * time.Second

const saveOutboxExposure = `
UPDATE outbox_state SET exposed_to = @roles, revoke_sql = @revoke
WHERE source_id = @source AND (exposed_to, revoke_sql) <> (@roles, @revoke)`

// SaveOutboxState stores the state of a source's outbox. If the state has a Problem, only the problem is stored, and
// only if no instance has counted the outbox recently.
func (db *DB) SaveOutboxState(ctx context.Context, sourceID int64, o inbox.OutboxState) error {
	statement := saveOutboxState
	args := pgx.StrictNamedArgs{
		"source": sourceID, "pending": o.Pending.N, "more_pending": o.Pending.AtLeast,
		"oldest_due": pg.OrNullTime(o.OldestDue), "parked": o.Parked.N, "more_parked": o.Parked.AtLeast,
		"oldest_parked": pg.OrNullTime(o.OldestParked),
	}
	if o.Problem != "" {
		statement = saveOutboxProblem
		args = pgx.StrictNamedArgs{
			"source": sourceID, "problem": inbox.ValidText(o.Problem), "recent": outboxRecent,
			"second_reader": string(o.SecondReader),
		}
	} else if o.CountError != "" {
		statement = saveOutboxCountError
		args = pgx.StrictNamedArgs{"source": sourceID, "error": inbox.ValidText(o.CountError)}
	}
	_, err := db.pool.Exec(ctx, statement, args)
	if err == nil && statement == saveOutboxState {
		args = pgx.StrictNamedArgs{"source": sourceID, "roles": o.ExposedTo, "revoke": o.Revoke}
		_, err = db.pool.Exec(ctx, saveOutboxExposure, args)
	}
	if err != nil {
		return fmt.Errorf("store an outbox's state: %w", pg.MapError(err))
	}
	return nil
}

// OutboxStates returns the states of the outboxes that within allows, except those of disabled sources.
func OutboxStates(ctx context.Context, conn pg.Conn, within *inbox.Reach) ([]inbox.OutboxState, error) {
	args := pg.WithReach(within, pgx.StrictNamedArgs{"provider": inbox.ProviderOutbox})
	delete(args, "handlers")
	rows, _ := conn.Query(ctx, readOutboxStates, args)
	return pgx.CollectRows(rows, func(row pgx.CollectableRow) (o inbox.OutboxState, err error) {
		var at, due, parked *time.Time
		err = row.Scan(&o.Source, &at, &o.Pending.N, &o.Pending.AtLeast, &due, &o.Parked.N, &o.Parked.AtLeast, &parked,
			&o.Problem, &o.SecondReader, &o.CountError)
		o.At = pg.OrZero(at)
		o.OldestDue = pg.OrZero(due)
		o.OldestParked = pg.OrZero(parked)
		return o, err
	})
}

// AuditTask records an operator's action on a parked outbox task. The task is in another database, so call this first.
// Then an entry may exist without its change, but never a change without its entry.
func (db *DB) AuditTask(
	ctx context.Context, by inbox.Actor, action inbox.Action, source *inbox.Source, task int64,
) error {
	object := source.Name + "/" + strconv.FormatInt(task, 10)
	return pg.AuditAlone(ctx, db.pool, by, pg.Change{Action: action, Object: object, Source: source.ID})
}
