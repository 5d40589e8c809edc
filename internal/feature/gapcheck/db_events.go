package gapcheck

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// findUnknownEvents uses sub-selects, because a join might scan all keys.
const findUnknownEvents = `
SELECT i.no - 1, coalesce(e.message_type, ''), coalesce(e.dismissed, false)
FROM unnest(@ids::text[], @former_ids::text[]) WITH ORDINALITY AS i (id, former_id, no)
LEFT JOIN LATERAL (
    SELECT message_type, dismissed FROM gap_event WHERE source_id = @source AND message_id = i.id LIMIT 1
) AS e ON true
WHERE (SELECT true FROM inbox_key WHERE source_id = @source AND message_id = i.id) IS NULL
  AND (i.former_id = ''
       OR (SELECT true FROM inbox_key WHERE source_id = @source AND message_id = i.former_id) IS NULL)
ORDER BY i.no`

// UnknownEvents returns the ids that the inbox lacks, in order. formerIDs has, for each id, the id under which an
// earlier release would have stored the event, or "".
func (db *DB) UnknownEvents(ctx context.Context, source int64, ids, formerIDs []string) ([]inbox.UnknownEvent, error) {
	rows, _ := db.pool.Query(ctx, findUnknownEvents, pg.Planned, pgx.StrictNamedArgs{
		"source": source, "ids": ids, "former_ids": formerIDs,
	})
	unknown, err := pgx.CollectRows(rows, pgx.RowToStructByPos[inbox.UnknownEvent])
	if err != nil {
		return nil, fmt.Errorf("look up %d listed events: %w", len(ids), pg.MapError(err))
	}
	return unknown, nil
}

// recordGapEvents counts an event only the first time that a check finds it. So the counts stay exact although slices
// overlap and a new leader repeats a slice. A dry run doesn't change what is reported about an event.
const recordGapEvents = `
WITH claimed AS (
    SELECT id, source_id, NOT dry_run AS reports FROM gap_check
    WHERE id = @id AND claim = @claim AND status = 'running' FOR UPDATE
), found AS (
    SELECT i.*, c.source_id, c.reports, known.check_id IS DISTINCT FROM c.id AS first,
           coalesce(known.reported, false) AS was_reported
    FROM claimed AS c
    CROSS JOIN unnest(@ids::text[], @types::text[], @times::timestamptz[], @requests::bigint[], @problems::text[])
         AS i (message_id, message_type, occurred_at, request, problem)
    LEFT JOIN LATERAL (
        SELECT check_id, reported FROM gap_event WHERE source_id = c.source_id AND message_id = i.message_id LIMIT 1
    ) AS known ON true
), recorded AS (
    INSERT INTO gap_event AS e (source_id, message_id, message_type, occurred_at, request, problem, check_id, reported)
    SELECT source_id, message_id, message_type, occurred_at, request, problem, @id, reports FROM found
    ON CONFLICT (source_id, message_id) DO UPDATE
    SET check_id = excluded.check_id, reported = e.reported OR excluded.reported, request = excluded.request,
        occurred_at = least(e.occurred_at, excluded.occurred_at), message_type = excluded.message_type,
        problem = CASE WHEN @store::boolean OR NOT e.reported THEN excluded.problem ELSE e.problem END
), resolved AS (
    DELETE FROM gap_event WHERE source_id = (SELECT source_id FROM claimed) AND message_id = ANY (@stored::text[])
), subscribed AS (
    INSERT INTO gap_type AS t (source_id, message_type, had)
    SELECT DISTINCT source_id, message_type, true FROM found WHERE request IS NOT NULL AND reports
    ON CONFLICT (source_id, message_type) DO UPDATE SET had = true WHERE NOT t.had
)
UPDATE gap_check
SET missing = missing + (SELECT count(*) FROM found WHERE first AND request IS NULL),
    refused = refused + (SELECT count(*) FROM found WHERE first AND request IS NOT NULL),
    new = new + (SELECT count(*) FROM found WHERE first AND NOT was_reported),
    stored = stored + coalesce(cardinality(@stored::text[]), 0)
WHERE id = (SELECT id FROM claimed)
RETURNING missing, refused, new, stored`

// RecordGapEvents records the events that a claimed check has left missing, and the ids of those that it has stored.
// No id may occur twice. It updates the counts in c, and returns ErrNotFound if the claim is lost or the check was
// cancelled.
//
// The type of a refused event counts as one that the source has had, because the provider has sent it.
func (db *DB) RecordGapEvents(ctx context.Context, c *inbox.GapCheck, missing []inbox.GapEvent, stored []string) error {
	type event = inbox.GapEvent
	err := db.pool.QueryRow(ctx, recordGapEvents, pg.Planned, pgx.StrictNamedArgs{
		"id": c.ID, "claim": c.Claim, "store": c.Store, "stored": stored,
		"ids":      pg.Column(missing, func(e *event) string { return e.MessageID }),
		"types":    pg.Column(missing, func(e *event) string { return e.MessageType }),
		"times":    pg.Column(missing, func(e *event) time.Time { return e.Time }),
		"requests": pg.Column(missing, func(e *event) *int64 { return pg.OrNull(e.Request) }),
		"problems": pg.Column(missing, func(e *event) string { return inbox.ValidText(e.Problem) }),
	}).Scan(&c.Missing, &c.Refused, &c.New, &c.Stored)
	if err != nil {
		return fmt.Errorf("record the events of gap check %d: %w", c.ID, pg.MapError(err))
	}
	return nil
}

const listGapEvents = `
SELECT e.message_id, e.message_type, e.occurred_at, coalesce(q.id, 0), e.problem ` + openGapEvents + `
  AND e.source_id = @source AND (e.occurred_at, e.message_id) > (@time::timestamptz, @id::text)
ORDER BY e.occurred_at, e.message_id LIMIT @limit`

// GapEvents returns a source's reported events that are still missing, oldest first. It continues after the given
// event, which is zero for the first page.
func (db *DB) GapEvents(ctx context.Context, source int64, after inbox.GapEvent, limit int) ([]inbox.GapEvent, error) {
	rows, _ := db.pool.Query(ctx, listGapEvents, pg.Planned, pgx.StrictNamedArgs{
		"source": source, "time": pg.OrInfinity(after.Time, pgtype.NegativeInfinity), "id": after.MessageID, "limit": limit,
	})
	events, err := pgx.CollectRows(rows, pgx.RowToStructByPos[inbox.GapEvent])
	if err != nil {
		return nil, fmt.Errorf("list missing events: %w", pg.MapError(err))
	}
	return events, nil
}

// gapCheckDays is how long finished checks are kept.
const gapCheckDays = 30

const (
	// tidyGapEvents deletes the events that have arrived, those of finished dry runs and of deleted sources, and
	// dismissed ones that no check can find again.
	tidyGapEvents = `
DELETE FROM gap_event
WHERE ctid = ANY (ARRAY (
    SELECT e.ctid FROM gap_event AS e JOIN source AS s ON s.id = e.source_id
    WHERE s.deleted_at IS NOT NULL OR ` + gapEventArrived + `
       OR NOT e.reported AND e.check_id NOT IN (SELECT id FROM gap_check WHERE status = 'running')
       OR e.dismissed AND s.key_days > 0 AND e.occurred_at < now() - make_interval(days => s.key_days)
    LIMIT @page FOR UPDATE OF e SKIP LOCKED
))`

	tidyGapChecks = `
DELETE FROM gap_check
WHERE finished_at < now() - make_interval(days => @days)
   OR source_id IN (SELECT id FROM source WHERE deleted_at IS NOT NULL)`

	tidyGapTypes  = `DELETE FROM gap_type WHERE source_id IN (SELECT id FROM source WHERE deleted_at IS NOT NULL)`
	tidyGapStates = `DELETE FROM gap_state WHERE source_id IN (SELECT id FROM source WHERE deleted_at IS NOT NULL)`
)

// TidyGaps deletes the rows of the gap check that are no longer needed, but at most page events. It reports whether
// more may be left.
func (db *DB) TidyGaps(ctx context.Context, page int) (more bool, err error) {
	tag, err := db.pool.Exec(ctx, tidyGapEvents, pg.Planned, pgx.StrictNamedArgs{"page": page})
	if err == nil {
		batch := &pgx.Batch{}
		batch.Queue(tidyGapChecks, pgx.StrictNamedArgs{"days": gapCheckDays})
		batch.Queue(tidyGapTypes)
		batch.Queue(tidyGapStates)
		err = db.pool.SendBatch(ctx, batch).Close()
	}
	if err != nil {
		return false, fmt.Errorf("delete old rows of the gap check: %w", pg.MapError(err))
	}
	return tag.RowsAffected() == int64(page), nil
}
