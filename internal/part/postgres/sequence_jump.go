package postgres

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// In a new database, and whenever a failover, a crash or a restore is possible, the sequences jump past all ids that
// handlers may have seen. The SQL function guard_sequences does this inside the first statement that draws an id. So it
// also works in sessions that survive a promotion, and behind a pooler that hides one. It stores a jump that is only a
// precaution as already reported. This file reports the others.

// keepNumbers leaves an invalid guard invalid.
const keepNumbers = `
UPDATE sequence_guard SET keep_numbers = true, writer = xid(pg_current_xact_id()) WHERE writer = xmin`

// KeepNumbers lets the migrated database at url skip its next jump, unless that follows a recovery. So the messages of
// a new database are numbered from 1. It is for development and tests only, because another database may have used the
// same webhook-ids.
func KeepNumbers(ctx context.Context, url string) error {
	db, err := Open(ctx, url, 1)
	if err != nil {
		return err
	}
	defer db.Close()
	if _, err := db.pool.Exec(ctx, keepNumbers); err != nil {
		return fmt.Errorf("keep small message numbers: %w", pg.MapError(err))
	}
	return nil
}

const (
	anyUnreportedJump = `SELECT EXISTS (SELECT FROM sequence_jump WHERE NOT reported)`

	// takeJumps also finds when the last message before each jump was received.
	takeJumps = `
UPDATE sequence_jump AS j SET reported = true WHERE NOT reported
RETURNING jumped_to, (SELECT received_at FROM inbox_message WHERE id <= j.jumped_from ORDER BY id DESC LIMIT 1)`
)

// ReportJumps stores a notice for each sequence jump that no instance has reported yet, and returns the notices for
// logging. It can return them together with an error: the server may keep refusing them, or may have committed without
// an answer. A later call may then return them again.
func (db *DB) ReportJumps(ctx context.Context) (notices []inbox.Notice, err error) {
	var found bool
	err = db.pool.QueryRow(ctx, anyUnreportedJump).Scan(&found)
	if err == nil && found {
		err = pgx.BeginFunc(ctx, db.pool, func(tx pgx.Tx) (err error) {
			notices, err = db.storeJumpNotices(ctx, tx)
			return err
		})
	}
	if err != nil {
		return notices, fmt.Errorf("report jumps of the sequences: %w", pg.MapError(err))
	}
	return notices, nil
}

// storeJumpNotices marks the unreported jumps as reported. Unlike notify, it fails if their notices can't be stored, so
// that the next call tries again.
func (db *DB) storeJumpNotices(ctx context.Context, tx pgx.Tx) ([]inbox.Notice, error) {
	rows, _ := tx.Query(ctx, takeJumps, pg.Planned)
	notices, err := pgx.CollectRows(rows, scanJump)
	if err == nil && len(notices) > 0 && db.hasSubscriber(inbox.NoticeDatabaseRecovered) {
		err = db.store(ctx, tx, slices.Clone(notices)) // store modifies the slice
	}
	if ctx.Err() != nil { // no commit will be sent, so the next call finds the same jumps
		return nil, ctx.Err()
	}
	return notices, err
}

func scanJump(row pgx.CollectableRow) (inbox.Notice, error) {
	var (
		to          int64
		lastMessage *time.Time
	)
	err := row.Scan(&to, &lastMessage)
	text := fmt.Sprintf("The database was recovered after a failover, a crash or a restore. "+
		"Message numbers continue above %d, so that no webhook-id is used twice.", to)
	if lastMessage != nil {
		text += " After a restore or a failover to an asynchronous standby, ask the providers to resend their events " +
			"since " +
			lastMessage.UTC().Format(time.RFC3339) + "."
	}
	return inbox.Notice{
		ID: fmt.Sprintf("%s/%d", inbox.NoticeDatabaseRecovered, to), Type: inbox.NoticeDatabaseRecovered, Text: text,
	}, err
}
