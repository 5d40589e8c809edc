package postgres

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/pg"
)

// Outcomes have neither a message type nor an index by source. If unrouted messages were counted there, a source with
// many intentionally unrouted messages would hide the few of another source. So the leader copies a sample into the
// table unrouted.
const (
	unroutedLook   = 10_000           // outcomes read per collection, newest first
	unroutedKept   = 2_000            // messages kept per source, shared equally among its types
	unroutedSettle = time.Minute      // after this time, no lower id can still be committed
	unroutedCheck  = 10 * time.Minute // between full rechecks, which notice what retention has removed
)

const (
	collectUnrouted = `
WITH newest AS MATERIALIZED (
    SELECT id, source_id, received_at, finished_at FROM outcome
    WHERE result = 'UNROUTED' AND id > @after ORDER BY id DESC LIMIT @look
), added AS (
    INSERT INTO unrouted (id, source_id, message_type, received_at)
    SELECT n.id, n.source_id, m.message_type, n.received_at
    FROM (SELECT * FROM newest WHERE id NOT IN (SELECT id FROM unrouted)) AS n
    CROSS JOIN LATERAL (
        SELECT message_type FROM inbox_message WHERE (id, received_at) = (n.id, n.received_at) LIMIT 1
    ) AS m
    ON CONFLICT (id) DO NOTHING
    RETURNING id
)
SELECT coalesce(max(id) FILTER (WHERE finished_at < now() - @settle::interval), @after),
       EXISTS (SELECT FROM added), now(),
       coalesce((SELECT max(id) FROM audit), 0) + coalesce((SELECT sum(moved)::bigint FROM job), 0)
FROM newest`

	// pruneUnrouted removes the messages that were replayed to a handler, erased, or removed by retention. It looks them
	// up together, because separate lookups would each search all partitions.
	pruneUnrouted = `
WITH listed AS MATERIALIZED (SELECT array_agg(id) AS ids, min(received_at) AS oldest FROM unrouted WHERE id > @after)
DELETE FROM unrouted
WHERE id > @after AND id NOT IN (
    SELECT id FROM inbox_message
    WHERE id = ANY ((SELECT ids FROM listed)::bigint[]) AND received_at >= (SELECT oldest FROM listed)
    EXCEPT
    SELECT id FROM erased_message WHERE id = ANY ((SELECT ids FROM listed)::bigint[])
    EXCEPT
    SELECT id FROM delivery WHERE id = ANY ((SELECT ids FROM listed)::bigint[])
    EXCEPT
    SELECT id FROM outcome
    WHERE id = ANY ((SELECT ids FROM listed)::bigint[]) AND handler_id IS NOT NULL
      AND finished_at >= (SELECT oldest FROM listed))`

	// trimUnrouted keeps the newest messages of each type. A replay starts with the oldest, so these remain the longest.
	trimUnrouted = `
DELETE FROM unrouted
WHERE id IN (
    SELECT id
    FROM (SELECT id, row_number() OVER (PARTITION BY source_id ORDER BY in_type, id DESC) AS in_source
          FROM (SELECT id, source_id,
                       row_number() OVER (PARTITION BY source_id, message_type ORDER BY id DESC) AS in_type
                FROM unrouted) AS t) AS s
    WHERE in_source > @kept)`

	readUnrouted = `
SELECT source_id, message_type, count(*), sum(count(*)) OVER (PARTITION BY source_id) >= @kept, min(received_at)
FROM unrouted
WHERE @sources::bigint[] IS NULL OR source_id = ANY (@sources)
GROUP BY source_id, message_type
ORDER BY source_id, count(*) DESC, message_type`
)

const saveUnroutedError = `UPDATE leader SET unrouted_error = @error WHERE unrouted_error <> @error`

// CollectUnrouted updates the sample of unrouted messages that Vitals counts, and returns the cursor for the next call.
// It stores the reason for a failure, so that Vitals reports it on every instance until a later call succeeds.
func (db *DB) CollectUnrouted(ctx context.Context, from inbox.UnroutedCursor) (inbox.UnroutedCursor, error) {
	next, err := db.collectUnrouted(ctx, from)
	reason := ""
	if err != nil {
		next, reason = from, pg.Advice.Explain(err).Error()
	}
	if !errors.Is(ctx.Err(), context.Canceled) { // a shutdown is not a failure
		// The failure may be that ctx has timed out.
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), connectTimeout)
		defer cancel()
		_, errSave := db.pool.Exec(ctx, saveUnroutedError, pgx.StrictNamedArgs{"error": inbox.ErrorText(reason)})
		err = cmp.Or(err, errSave)
	}
	if err != nil {
		return next, fmt.Errorf("collect unrouted messages: %w", pg.MapError(err))
	}
	return next, nil
}

func (db *DB) collectUnrouted(ctx context.Context, from inbox.UnroutedCursor) (inbox.UnroutedCursor, error) {
	next := from
	err := pgx.BeginFunc(ctx, db.pool, func(tx pgx.Tx) error {
		var (
			added bool
			now   time.Time
		)
		err := tx.QueryRow(ctx, collectUnrouted, pg.Planned, pgx.StrictNamedArgs{
			"after": from.After, "look": unroutedLook, "settle": unroutedSettle,
		}).Scan(&next.After, &added, &now, &next.Changes)
		if err != nil {
			return err
		}
		// Rechecking thousands of messages takes a tenth of a second, so skip the old ones unless something has changed.
		check := from.After
		if next.Changes != from.Changes || now.Sub(from.CheckedAt).Abs() > unroutedCheck {
			check, next.CheckedAt = 0, now
		} else if !added {
			return nil
		}
		prune := pgx.StrictNamedArgs{"after": check}
		if _, err := tx.Exec(ctx, pruneUnrouted, pg.Planned, prune); err != nil || !added {
			return err
		}
		_, err = tx.Exec(ctx, trimUnrouted, pg.Planned, pgx.StrictNamedArgs{"kept": unroutedKept})
		return err
	})
	return next, err
}

func (db *DB) readUnrouted(ctx context.Context, within *inbox.Reach, v *inbox.Vitals) (err error) {
	args := pg.WithReach(within, pgx.StrictNamedArgs{"kept": unroutedKept})
	delete(args, "handlers")
	rows, _ := db.pool.Query(ctx, readUnrouted, args)
	v.Unrouted, err = pgx.CollectRows(rows, func(row pgx.CollectableRow) (u inbox.UnroutedType, err error) {
		err = row.Scan(&u.SourceID, &u.Type, &u.Count.N, &u.Count.AtLeast, &u.Oldest)
		return u, err
	})
	return err
}
