package gapcheck

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// gapRecordFields pairs the columns of gap_state with the fields of a record.
func gapRecordFields(r *inbox.GapRecord) []inbox.Setting {
	return []inbox.Setting{
		{Name: "checked_from", Field: pg.Nullable(&r.CheckedFrom)},
		{Name: "checked_until", Field: pg.Nullable(&r.CheckedUntil)},
		{Name: "progressed_at", Field: pg.Nullable(&r.ProgressedAt)},
		{Name: "skipped_from", Field: pg.Nullable(&r.SkippedFrom)},
		{Name: "skipped_until", Field: pg.Nullable(&r.SkippedUntil)},
		{Name: "skipped_why", Field: &r.SkippedWhy},
		{Name: "scheduled_at", Field: pg.Nullable(&r.ScheduledAt)},
		{Name: "failures", Field: &r.Failures},
		{Name: "failing", Field: &r.Failing},
		{Name: "error", Field: &r.Error},
		{Name: "wait_until", Field: pg.Nullable(&r.WaitUntil)},
		{Name: "accepted_at", Field: pg.Nullable(&r.AcceptedAt)},
		{Name: "refusing", Field: &r.Refusing},
		{Name: "hole_at", Field: pg.Nullable(&r.HoleAt)},
		{Name: "recheck_from", Field: pg.Nullable(&r.RecheckFrom)},
		{Name: "recheck_at", Field: pg.Nullable(&r.RecheckAt)},
		{Name: "types_after", Field: &r.TypesAfter},
	}
}

var (
	gapRecordColumns = pg.ColumnsOf(gapRecordFields(&inbox.GapRecord{}))

	// lockGapRecord creates the row if necessary. Transactions lock it before they lock a row of gap_check.
	lockGapRecord = `
INSERT INTO gap_state (source_id) VALUES (@source)
ON CONFLICT (source_id) DO UPDATE SET source_id = excluded.source_id
RETURNING now(), ` + gapRecordColumns.Names

	writeGapRecord = `UPDATE gap_state SET ` + gapRecordColumns.Changes + ` WHERE source_id = @source`

	readGapRecords = `
SELECT source_id, ` + gapRecordColumns.Names + `
FROM gap_state WHERE @sources::bigint[] IS NULL OR source_id = ANY (@sources)`
)

// ChangeGapRecord locks a source's record, calls edit with it and the database's time, and stores the result.
func (db *DB) ChangeGapRecord(ctx context.Context, source int64, edit func(r *inbox.GapRecord, now time.Time)) error {
	err := pgx.BeginFunc(ctx, db.pool, func(tx pgx.Tx) error { return changeGapRecord(ctx, tx, source, edit) })
	if err != nil {
		return fmt.Errorf("change the state of the gap check: %w", pg.MapError(err))
	}
	return nil
}

// changeGapRecord only locks the record if edit is nil.
func changeGapRecord(ctx context.Context, tx pgx.Tx, source int64, edit func(*inbox.GapRecord, time.Time)) error {
	var (
		r   inbox.GapRecord
		now time.Time
	)
	to := append([]any{&now}, pg.Fields(gapRecordFields(&r))...)
	err := tx.QueryRow(ctx, lockGapRecord, pgx.StrictNamedArgs{"source": source}).Scan(to...)
	if err != nil || edit == nil {
		return err
	}
	edit(&r, now)
	args := pg.SettingArgs(gapRecordFields(&r))
	args["source"] = source
	_, err = tx.Exec(ctx, writeGapRecord, args)
	return err
}

// gapCountLimit is where counting a source's missing events stops.
const gapCountLimit = 10_000

// openGapEvents selects the reported events that are still missing, as e, with their refused requests as q. The
// caller adds the source.
const openGapEvents = `
FROM gap_event AS e LEFT JOIN quarantine AS q ON q.id = e.request
WHERE e.reported AND NOT e.dismissed AND NOT ` + gapEventArrived

// gapEventArrived is a sub-select, because a join might scan all keys.
const gapEventArrived = `
coalesce((SELECT true FROM inbox_key AS k WHERE k.source_id = e.source_id AND k.message_id = e.message_id), false)`

const hasAPIKey = `SELECT EXISTS (SELECT FROM source WHERE deleted_at IS NULL AND api_key IS NOT NULL)`

const readGapStates = `
SELECT s.id, now(), o.missing, o.refused, o.oldest, coalesce(o.problem, ''), coalesce(o.refused_for, ''),
       EXISTS (SELECT FROM gap_event WHERE source_id = s.id AND dismissed),
       EXISTS (SELECT FROM gap_type WHERE source_id = s.id AND had),
       ARRAY (SELECT message_type FROM gap_type WHERE source_id = s.id AND NOT had ORDER BY 1 LIMIT @types),
       EXISTS (SELECT FROM gap_check WHERE source_id = s.id AND status = 'running'),
       EXISTS (SELECT FROM gap_state WHERE source_id = s.id AND unmatched),
       ARRAY (SELECT (message_type, had, ignored_from) FROM gap_type
              WHERE source_id = s.id AND ignored_from IS NOT NULL)
FROM source AS s
CROSS JOIN LATERAL (
    SELECT count(*) - count(refused_for) AS missing, count(refused_for) AS refused, min(occurred_at) AS oldest,
           max(problem) FILTER (WHERE refused_for IS NULL) AS problem,
           mode() WITHIN GROUP (ORDER BY refused_for) AS refused_for
    FROM (SELECT e.occurred_at, e.problem, q.refused_for ` + openGapEvents + ` AND e.source_id = s.id
          ORDER BY e.occurred_at LIMIT @limit) AS oldest
) AS o
WHERE s.deleted_at IS NULL AND s.api_key IS NOT NULL AND (@sources::bigint[] IS NULL OR s.id = ANY (@sources))`

// GapStates returns the state of each source within reach that has an API key, by the source's id.
func (db *DB) GapStates(ctx context.Context, within *inbox.Reach) (map[int64]*inbox.GapState, error) {
	states, err := db.gapStates(ctx, within)
	if err != nil {
		return nil, fmt.Errorf("read the state of the gap checks: %w", pg.MapError(err))
	}
	return states, nil
}

// Measure adds the states of the gap checks to v. The caller applies pg.MapError.
func Measure(ctx context.Context, db *DB, within *inbox.Reach, v *inbox.Vitals) (err error) {
	v.Gaps, err = db.gapStates(ctx, within)
	return err
}

func (db *DB) gapStates(ctx context.Context, within *inbox.Reach) (map[int64]*inbox.GapState, error) {
	// Every assessment of health comes here, and planning readGapStates is a large part of it.
	var anyKey bool
	if err := db.pool.QueryRow(ctx, hasAPIKey).Scan(&anyKey); err != nil || !anyKey {
		return map[int64]*inbox.GapState{}, err
	}
	// Read the records first. If they were newer than the events, a span with missing events could seem complete.
	args := pg.WithReach(within, pgx.StrictNamedArgs{})
	delete(args, "handlers")
	var (
		source  int64
		record  inbox.GapRecord
		records = make(map[int64]inbox.GapRecord)
	)
	rows, _ := db.pool.Query(ctx, readGapRecords, args)
	_, err := pgx.ForEachRow(rows, append([]any{&source}, pg.Fields(gapRecordFields(&record))...), func() error {
		records[source] = record
		return nil
	})
	if err != nil {
		return nil, err
	}
	args["limit"] = gapCountLimit
	args["types"] = inbox.MaxGapTypes
	rows, _ = db.pool.Query(ctx, readGapStates, pg.Planned, args)
	list, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (g inbox.GapState, err error) {
		err = row.Scan(&g.SourceID, &g.At, &g.Missing.N, &g.Refused.N, pg.Nullable(&g.Oldest), &g.Problem,
			&g.RefusedFor, &g.HasDismissed, &g.HasTypes, &g.OtherTypes, &g.Running, &g.Unmatched, &g.Ignored)
		return g, err
	})
	states := make(map[int64]*inbox.GapState, len(list))
	for _, g := range list {
		capped := g.Missing.N+g.Refused.N == gapCountLimit
		g.Missing.AtLeast = capped && g.Missing.N > 0
		g.Refused.AtLeast = capped && g.Refused.N > 0
		g.GapRecord = records[g.SourceID]
		states[g.SourceID] = &g
	}
	return states, err
}
