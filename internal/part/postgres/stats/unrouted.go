package stats

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// Outcomes have neither a message type nor an index by source. If unrouted messages were counted there, a source with
// many intentionally unrouted messages would hide the few of another source. So the leader copies a sample into the
// table unrouted. Health and the statistics both count that sample, with countUnrouted.
const (
	unroutedLook   = 10_000           // outcomes read per collection, newest first
	unroutedTail   = 1_000            // outcomes read per count, of those that the leader hasn't seen yet
	unroutedKept   = 2_000            // messages kept per source, shared equally among its types
	unroutedSettle = time.Minute      // after this time, no lower id can still be committed
	unroutedCheck  = 10 * time.Minute // between full rechecks, which notice what retention has removed
)

const (
	// operatorChanges changes with each action of an operator and each step of a job, such as a replay or an erasure.
	operatorChanges = `coalesce((SELECT max(id) FROM audit), 0) + coalesce((SELECT sum(moved)::bigint FROM job), 0)`

	// typeOfNewest adds the message type to the outcomes n.
	typeOfNewest = `
    CROSS JOIN LATERAL (
        SELECT message_type FROM inbox_message WHERE (id, received_at) = (n.id, n.received_at) LIMIT 1
    ) AS m`

	// stillUnrouted selects the listed messages that weren't replayed to a handler, erased, or removed by retention. It
	// looks them up together, because separate lookups would each search all partitions.
	stillUnrouted = `
    SELECT id FROM inbox_message
    WHERE id = ANY ((SELECT ids FROM listed)::bigint[]) AND received_at >= (SELECT oldest FROM listed)
    EXCEPT
    SELECT id FROM erased_message WHERE id = ANY ((SELECT ids FROM listed)::bigint[])
    EXCEPT
    SELECT id FROM delivery WHERE id = ANY ((SELECT ids FROM listed)::bigint[])
    EXCEPT
    SELECT id FROM outcome
    WHERE id = ANY ((SELECT ids FROM listed)::bigint[]) AND handler_id IS NOT NULL
      AND finished_at >= (SELECT oldest FROM listed)`

	// collectUnrouted doesn't add more messages of a type than trimUnrouted could keep. Under heavy traffic, it would
	// otherwise write and delete the same rows in each turn until they have settled.
	collectUnrouted = `
WITH newest AS MATERIALIZED (
    SELECT id, source_id, received_at, finished_at FROM outcome
    WHERE result = 'UNROUTED' AND id > @after ORDER BY id DESC LIMIT @look
), typed AS MATERIALIZED (
    SELECT n.id, n.source_id, m.message_type, n.received_at, true AS new
    FROM (SELECT * FROM newest WHERE id NOT IN (SELECT id FROM unrouted)) AS n` + typeOfNewest + `
    UNION ALL
    SELECT id, source_id, message_type, received_at, false FROM unrouted WHERE id > @after
), added AS (
    INSERT INTO unrouted (id, source_id, message_type, received_at)
    SELECT id, source_id, message_type, received_at
    FROM (SELECT *, row_number() OVER (PARTITION BY source_id, message_type ORDER BY id DESC) AS in_type
          FROM typed) AS t
    WHERE new AND in_type <= @kept
    ON CONFLICT (id) DO NOTHING
    RETURNING id
)
SELECT coalesce(max(id) FILTER (WHERE finished_at < now() - @settle::interval), @after), coalesce(max(id), @after),
       EXISTS (SELECT FROM added), now(), ` + operatorChanges + `
FROM newest`

	pruneUnrouted = `
WITH listed AS MATERIALIZED (SELECT array_agg(id) AS ids, min(received_at) AS oldest FROM unrouted WHERE id > @after)
DELETE FROM unrouted WHERE id > @after AND id NOT IN (` + stillUnrouted + `)`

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

	saveUnroutedScan = `
UPDATE leader SET unrouted_seen = @seen, unrouted_changes = @changes
WHERE (unrouted_seen, unrouted_changes) <> (@seen::bigint, @changes::bigint)`
)

const (
	// readUnroutedScan reports what has happened since the leader's latest collection. Operators' changes can only
	// remove messages from the sample, so they don't matter while it is empty.
	readUnroutedScan = `
SELECT unrouted_seen, EXISTS (SELECT FROM unrouted) AND unrouted_changes <> ` + operatorChanges + `,
       coalesce((SELECT max(id) FROM outcome WHERE result = 'UNROUTED') > unrouted_seen, false)
FROM leader`

	// countKnown counts the rows of known by source and type. cut marks the rows of a tail that reached its limit.
	countKnown = `
SELECT source_id, message_type, count(*),
       bool_or(cut) OR sum(count(*)) OVER (PARTITION BY source_id) >= @kept, min(received_at)
FROM known
WHERE @sources::bigint[] IS NULL OR source_id = ANY (@sources)
GROUP BY source_id, message_type
ORDER BY source_id, count(*) DESC, message_type`

	countCollected = `WITH known AS (SELECT *, false AS cut FROM unrouted)` + countKnown

	// countCurrent counts what the sample would contain if the leader collected now.
	countCurrent = `
WITH newest AS MATERIALIZED (
    SELECT id, source_id, received_at FROM outcome
    WHERE result = 'UNROUTED' AND id > @seen ORDER BY id DESC LIMIT @tail
), candidate AS MATERIALIZED (
    SELECT n.id, n.source_id, m.message_type, n.received_at, true AS unchecked,
           (SELECT count(*) FROM newest) = @tail AS cut
    FROM (SELECT * FROM newest WHERE id NOT IN (SELECT id FROM unrouted)) AS n` + typeOfNewest + `
    UNION ALL
    SELECT id, source_id, message_type, received_at, @changed::boolean, false FROM unrouted
), listed AS MATERIALIZED (
    SELECT array_agg(id) AS ids, min(received_at) AS oldest FROM candidate WHERE unchecked
), known AS (
    SELECT * FROM candidate WHERE NOT unchecked OR id IN (` + stillUnrouted + `)
)` + countKnown

	readIgnoredTypes = `SELECT id, ignore_unrouted FROM source WHERE id = ANY (@ids::bigint[]) AND deleted_at IS NULL`
)

const saveErrorTimeout = 3 * time.Second

const saveUnroutedError = `UPDATE leader SET unrouted_error = @error WHERE unrouted_error <> @error`

// CollectUnrouted updates the sample of unrouted messages that Vitals counts, and returns the cursor for the next call.
// It stores the reason for a failure, so that Vitals reports it on every instance until a later call succeeds.
func (db *DB) CollectUnrouted(ctx context.Context, from inbox.UnroutedCursor) (inbox.UnroutedCursor, error) {
	next, err := db.collectUnrouted(ctx, from)
	reason := ""
	if err != nil {
		next = from
		reason = pg.Advice.Explain(err).Error()
	}
	if !errors.Is(ctx.Err(), context.Canceled) { // a shutdown is not a failure
		// The failure may be that ctx has timed out.
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), saveErrorTimeout)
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
	seen := int64(0)
	added := false
	err := pgx.BeginFunc(ctx, db.pool, func(tx pgx.Tx) error {
		var now time.Time
		err := tx.QueryRow(ctx, collectUnrouted, pg.Planned, pgx.StrictNamedArgs{
			"after": from.After, "look": unroutedLook, "settle": unroutedSettle, "kept": unroutedKept,
		}).Scan(&next.After, &seen, &added, &now, &next.Changes)
		if err != nil {
			return err
		}
		// Rechecking thousands of messages takes a tenth of a second, so skip the old ones unless something has changed.
		check := from.After
		if next.Changes != from.Changes || now.Sub(from.CheckedAt).Abs() > unroutedCheck {
			check = 0
			next.CheckedAt = now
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
	if err == nil {
		err = db.chooseUnroutedTypes(ctx, added || !next.CheckedAt.Equal(from.CheckedAt))
	}
	if err == nil {
		// Not in the transaction: a frozen instance would keep the row of the leader's lease locked.
		_, err = db.pool.Exec(ctx, saveUnroutedScan, pgx.StrictNamedArgs{"seen": seen, "changes": next.Changes})
	}
	return next, err
}

func (db *DB) readUnrouted(ctx context.Context, within *inbox.Reach, v *inbox.Vitals) (err error) {
	v.Unrouted, err = db.countUnrouted(ctx, within)
	return err
}

// countUnrouted counts the unrouted messages that wait for an operator. It omits ignored types and deleted sources.
func (db *DB) countUnrouted(ctx context.Context, within *inbox.Reach) ([]inbox.UnroutedType, error) {
	// The leader's collection reads the same tables. If they fail, it stores the reason, and health reports that.
	types, counted := db.countAheadOfLeader(ctx, within)
	if !counted {
		var err error
		if types, err = countTypes(ctx, db.pool, within, countCollected, pgx.StrictNamedArgs{}); err != nil {
			return nil, err
		}
	}
	if len(types) == 0 {
		return nil, nil
	}
	var s inbox.Source
	live := make(map[int64]*inbox.Source)
	ids := pg.Column(types, func(u *inbox.UnroutedType) int64 { return u.SourceID })
	rows, _ := db.pool.Query(ctx, readIgnoredTypes, pgx.StrictNamedArgs{"ids": slices.Compact(ids)})
	_, err := pgx.ForEachRow(rows, []any{&s.ID, &s.IgnoreUnrouted}, func() error {
		live[s.ID] = new(s)
		return nil
	})
	return slices.DeleteFunc(types, func(u inbox.UnroutedType) bool {
		return live[u.SourceID] == nil || live[u.SourceID].IgnoresUnrouted(u.Type)
	}), err
}

// countAheadOfLeader includes the arrivals and replays since the leader's latest collection. counted is false if there
// are none, or if the tables of messages can't be read. It barely waits for them, because health must still be
// assessed while they are locked.
func (db *DB) countAheadOfLeader(ctx context.Context, within *inbox.Reach) (types []inbox.UnroutedType, counted bool) {
	err := pgx.BeginFunc(ctx, db.pool, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, `SET LOCAL lock_timeout = '500ms'`); err != nil {
			return err
		}
		var (
			seen             int64
			changed, arrived bool
		)
		err := tx.QueryRow(ctx, readUnroutedScan).Scan(&seen, &changed, &arrived)
		counted = changed || arrived
		if counted {
			args := pgx.StrictNamedArgs{"seen": seen, "changed": changed, "tail": unroutedTail}
			types, err = countTypes(ctx, tx, within, countCurrent, args)
		}
		return err
	})
	return types, counted && err == nil
}

func countTypes(
	ctx context.Context, conn pg.Conn, within *inbox.Reach, statement string, args pgx.StrictNamedArgs,
) ([]inbox.UnroutedType, error) {
	args = pg.WithReach(within, args)
	args["kept"] = unroutedKept
	delete(args, "handlers")
	rows, _ := conn.Query(ctx, statement, pg.Planned, args)
	return pgx.CollectRows(rows, func(row pgx.CollectableRow) (u inbox.UnroutedType, err error) {
		err = row.Scan(&u.SourceID, &u.Type, &u.Count.N, &u.Count.AtLeast, &u.Oldest)
		return u, err
	})
}
