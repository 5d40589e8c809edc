package gapcheck

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// gapCheckColumns is the select list for scanGapCheck. The table has the alias c.
const gapCheckColumns = `
c.id, c.source_id, (SELECT name FROM source WHERE id = c.source_id), c.cause, c.actor, c.since, c.until, c.note,
c.dry_run, c.store, c.take_refused, c.take_dismissed, c.take_other_version, c.status, c.claim, c.position, c.listed,
c.reading, c.missing, c.refused, c.new, c.stored, c.other, c.unreadable, c.other_types, c.sample, c.error,
c.created_at, c.finished_at,
(SELECT wait_until FROM gap_state WHERE source_id = c.source_id AND wait_until > now() AND c.status = 'running')`

// sampledEvent is an element of the column sample.
type sampledEvent struct {
	MessageID   string    `json:"message_id"`
	MessageType string    `json:"message_type"`
	Time        time.Time `json:"occurred_at"`
	Request     int64     `json:"request"`
	Problem     string    `json:"problem"`
}

func scanGapCheck(row pgx.CollectableRow) (*inbox.GapCheck, error) {
	var (
		c      inbox.GapCheck
		sample []sampledEvent
	)
	err := row.Scan(&c.ID, &c.SourceID, &c.Source, &c.Cause, &c.By, &c.Since, &c.Until, &c.Note, &c.DryRun, &c.Store,
		&c.TakeRefused, &c.TakeDismissed, &c.TakeOtherVersion, &c.Status, &c.Claim, &c.Position, &c.Listed, &c.Reading,
		&c.Missing, &c.Refused, &c.New, &c.Stored, &c.Other, &c.Unreadable, &c.OtherTypes, &sample, &c.Error,
		&c.CreatedAt, pg.Nullable(&c.FinishedAt), pg.Nullable(&c.WaitUntil))
	c.Sample = pg.Column(sample, func(e *sampledEvent) inbox.GapEvent { return inbox.GapEvent(*e) })
	return &c, err
}

func queryGapCheck(ctx context.Context, conn pg.Conn, sql string, args pgx.StrictNamedArgs) (*inbox.GapCheck, error) {
	rows, _ := conn.Query(ctx, sql, pg.Planned, args)
	return pgx.CollectExactlyOneRow(rows, scanGapCheck)
}

// maxQueuedGapChecks limits the unfinished checks of one source.
const maxQueuedGapChecks = 10

const insertGapCheck = `
INSERT INTO gap_check AS c (source_id, cause, actor, since, until, position, note, dry_run, store, take_refused,
                            take_dismissed, take_other_version)
SELECT @source, @cause, @actor, @since, @until, @since, @note, @dry_run, @store, @refused, @dismissed, @other_version
WHERE (SELECT count(*) FROM gap_check WHERE source_id = @source AND status = 'running') < @most
RETURNING ` + gapCheckColumns

// queueGapCheck returns pgx.ErrNoRows if the source already has most unfinished checks.
func queueGapCheck(ctx context.Context, tx pgx.Tx, c *inbox.GapCheck, actor string, most int) (*inbox.GapCheck, error) {
	return queryGapCheck(ctx, tx, insertGapCheck, pgx.StrictNamedArgs{
		"source": c.SourceID, "cause": string(c.Cause), "actor": inbox.ValidText(actor), "since": c.Since,
		"until": c.Until, "note": c.Note, "dry_run": c.DryRun, "store": c.Store, "refused": c.TakeRefused,
		"dismissed": c.TakeDismissed, "other_version": c.TakeOtherVersion, "most": most,
	})
}

// CreateGapCheck queues an operator's check. It returns a ConflictError if too many of the source's checks are queued.
func (db *DB) CreateGapCheck(ctx context.Context, by inbox.Actor, c *inbox.GapCheck) (*inbox.GapCheck, error) {
	var created *inbox.GapCheck
	err := pgx.BeginFunc(ctx, db.pool, func(tx pgx.Tx) (err error) {
		if err := changeGapRecord(ctx, tx, c.SourceID, nil); err != nil {
			return err
		}
		if created, err = queueGapCheck(ctx, tx, c, by.Name, maxQueuedGapChecks); err != nil {
			return err
		}
		return pg.Audit(ctx, tx, by, pg.Change{
			Action: inbox.GapCheckCreate, Object: c.Source, Source: c.SourceID, After: map[string]any{
				"check": strconv.FormatInt(created.ID, 10), "since": c.Since.UTC(), "until": c.Until.UTC(),
				"dry_run": c.DryRun, "store": c.Store, "refused": c.TakeRefused, "dismissed": c.TakeDismissed,
				"other_version": c.TakeOtherVersion,
			},
		})
	})
	if errors.Is(err, pgx.ErrNoRows) {
		return nil, &inbox.ConflictError{Detail: fmt.Sprintf(
			"The source %s already has %d unfinished checks. Wait for them, or cancel some.", c.Source, maxQueuedGapChecks)}
	}
	if err != nil {
		return nil, fmt.Errorf("create a gap check: %w", pg.MapError(err))
	}
	return created, nil
}

// ScheduleGapCheck queues a check of the leader, and edits the source's record in the same transaction. It does nothing
// if the source has an unfinished check.
func (db *DB) ScheduleGapCheck(ctx context.Context, c *inbox.GapCheck, edit func(*inbox.GapRecord, time.Time)) error {
	err := pgx.BeginFunc(ctx, db.pool, func(tx pgx.Tx) error {
		if err := changeGapRecord(ctx, tx, c.SourceID, edit); err != nil {
			return err
		}
		_, err := queueGapCheck(ctx, tx, c, "", 1)
		return err
	})
	if err != nil && !errors.Is(err, pgx.ErrNoRows) {
		return fmt.Errorf("schedule a gap check: %w", pg.MapError(err))
	}
	return nil
}

const readGapCheck = `SELECT ` + gapCheckColumns + ` FROM gap_check AS c WHERE id = @id AND source_id = @source`

// GapCheck returns a check of a source, or ErrNotFound.
func (db *DB) GapCheck(ctx context.Context, source, id int64) (*inbox.GapCheck, error) {
	c, err := queryGapCheck(ctx, db.pool, readGapCheck, pgx.StrictNamedArgs{"source": source, "id": id})
	if err != nil {
		return nil, fmt.Errorf("read gap check %d: %w", id, pg.MapError(err))
	}
	return c, nil
}

const readCurrentGapChecks = `
SELECT ` + gapCheckColumns + `
FROM unnest(@sources::bigint[]) AS s (id)
JOIN gap_check AS c ON c.id = coalesce((SELECT min(id) FROM gap_check WHERE source_id = s.id AND status = 'running'),
                                       (SELECT max(id) FROM gap_check WHERE source_id = s.id))`

// CurrentGapChecks returns the running check of each source, or else its latest one.
func (db *DB) CurrentGapChecks(ctx context.Context, sources []int64) ([]*inbox.GapCheck, error) {
	rows, _ := db.pool.Query(ctx, readCurrentGapChecks, pg.Planned, pgx.StrictNamedArgs{"sources": sources})
	checks, err := pgx.CollectRows(rows, scanGapCheck)
	if err != nil {
		return nil, fmt.Errorf("read the current gap checks: %w", pg.MapError(err))
	}
	return checks, nil
}

const readDueGapChecks = `
SELECT ` + gapCheckColumns + `
FROM gap_check AS c
WHERE id IN (SELECT min(id) FROM gap_check WHERE status = 'running' GROUP BY source_id)
ORDER BY id`

// DueGapChecks returns the oldest unfinished check of each source, oldest first.
func (db *DB) DueGapChecks(ctx context.Context) ([]*inbox.GapCheck, error) {
	rows, _ := db.pool.Query(ctx, readDueGapChecks, pg.Planned)
	checks, err := pgx.CollectRows(rows, scanGapCheck)
	if err != nil {
		return nil, fmt.Errorf("read the unfinished gap checks: %w", pg.MapError(err))
	}
	return checks, nil
}

const claimGapCheck = `
UPDATE gap_check AS c SET claim = claim + 1, reading = 0 WHERE id = @id AND status = 'running'
  AND NOT EXISTS (SELECT FROM gap_state WHERE source_id = c.source_id AND wait_until > now())
RETURNING ` + gapCheckColumns

// ClaimGapCheck takes an unfinished check over. From then on, writes under an earlier claim return ErrNotFound. It
// returns ErrNotFound itself if the check has ended, or has to wait for its provider.
func (db *DB) ClaimGapCheck(ctx context.Context, id int64) (*inbox.GapCheck, error) {
	c, err := queryGapCheck(ctx, db.pool, claimGapCheck, pgx.StrictNamedArgs{"id": id})
	if err != nil {
		return nil, fmt.Errorf("claim gap check %d: %w", id, pg.MapError(err))
	}
	return c, nil
}

// sampleSize is the number of events that a finished check shows.
const sampleSize = 20

const (
	saveGapCheck = `
UPDATE gap_check AS c
SET position = @position, listed = @listed, reading = @reading, other = @other, unreadable = @unreadable,
    other_types = @other_types, since = @since, note = @note, store = @store, status = @status, error = @error,
    finished_at = CASE WHEN @status <> 'running' THEN now() END,
    sample = CASE WHEN @status = 'running' THEN sample ELSE (
        SELECT coalesce(jsonb_agg(e ORDER BY occurred_at, message_id), '[]')
        FROM (SELECT message_id, message_type, occurred_at, request, problem FROM gap_event
              WHERE source_id = c.source_id AND check_id = c.id ORDER BY occurred_at, message_id LIMIT @sample) AS e
    ) END
WHERE id = @id AND claim = @claim AND status = 'running'
RETURNING ` + gapCheckColumns

	noteOtherTypes = `
INSERT INTO gap_type (source_id, message_type, had)
SELECT source_id, jsonb_object_keys(other_types), false FROM gap_check WHERE id = @id
ON CONFLICT DO NOTHING`

	// markUnlisted explains why a check that stores events has left some that were reported before.
	markUnlisted = `
UPDATE gap_event SET problem = 'the provider no longer lists it, or the source no longer names its type'
WHERE source_id = @source AND reported AND NOT dismissed AND occurred_at >= @since AND occurred_at < @until
  AND check_id <> @id`
)

// SaveGapCheck stores the position, status and error of a claimed check, and the counts that RecordGapEvents doesn't
// keep. It edits the source's record in the same transaction, unless edit is nil. It returns ErrNotFound if the claim
// is lost or the check was cancelled.
func (db *DB) SaveGapCheck(ctx context.Context, c *inbox.GapCheck, edit func(*inbox.GapRecord, time.Time)) error {
	err := pgx.BeginFunc(ctx, db.pool, func(tx pgx.Tx) error {
		if err := changeGapRecord(ctx, tx, c.SourceID, edit); err != nil {
			return err
		}
		_, err := queryGapCheck(ctx, tx, saveGapCheck, pgx.StrictNamedArgs{
			"id": c.ID, "claim": c.Claim, "position": c.Position, "listed": c.Listed, "reading": c.Reading,
			"other": c.Other, "unreadable": c.Unreadable, "other_types": c.OtherTypes, "store": c.Store,
			"status": string(c.Status), "error": inbox.ValidText(c.Error), "sample": sampleSize, "since": c.Since,
			"note": c.Note,
		})
		if err == nil && !c.DryRun && len(c.OtherTypes) > 0 {
			_, err = tx.Exec(ctx, noteOtherTypes, pgx.StrictNamedArgs{"id": c.ID})
		}
		if err == nil && !c.DryRun {
			err = saveIgnored(ctx, tx, c)
		}
		if err == nil && c.Store && c.Status == inbox.JobEnded {
			_, err = tx.Exec(ctx, markUnlisted, pg.Planned, pgx.StrictNamedArgs{
				"id": c.ID, "source": c.SourceID, "since": c.Since, "until": c.Until,
			})
		}
		return err
	})
	if err != nil {
		return fmt.Errorf("save gap check %d: %w", c.ID, pg.MapError(err))
	}
	return nil
}

const cancelGapCheck = `
UPDATE gap_check AS c SET status = 'cancelled', finished_at = now()
WHERE id = @id AND source_id = @source AND status = 'running'
RETURNING ` + gapCheckColumns

// CancelGapCheck ends a check of a source. It returns ErrNotFound if there is no such check, and a ConflictError if it
// has already ended.
func (db *DB) CancelGapCheck(ctx context.Context, by inbox.Actor, source, id int64) (*inbox.GapCheck, error) {
	var c *inbox.GapCheck
	err := pgx.BeginFunc(ctx, db.pool, func(tx pgx.Tx) (err error) {
		if c, err = queryGapCheck(ctx, tx, cancelGapCheck, pgx.StrictNamedArgs{"source": source, "id": id}); err != nil {
			return err
		}
		after := map[string]string{"check": strconv.FormatInt(id, 10)}
		return pg.Audit(ctx, tx, by, pg.Change{
			Action: inbox.GapCheckCancel, Object: c.Source, Source: source, After: after,
		})
	})
	if errors.Is(err, pgx.ErrNoRows) {
		if c, err = db.GapCheck(ctx, source, id); err != nil {
			return nil, err
		}
		return nil, &inbox.ConflictError{Detail: fmt.Sprintf("The check has already ended: its status is %s.", c.Status)}
	}
	if err != nil {
		return nil, fmt.Errorf("cancel gap check %d: %w", id, pg.MapError(err))
	}
	return c, nil
}
