package postgres

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/inbox"
)

// After a failover, a crash or a restore, the sequences jump past all ids that the database may have lost. The SQL
// function guard_sequences (migration 36) does this inside the first statement that draws an id. So it also works in
// sessions that survive a promotion, and behind a pooler that hides one. This file reports the jumps.

const (
	anyUnreportedJump = `SELECT EXISTS (SELECT FROM sequence_jump WHERE NOT reported)`

	// takeJumps also finds when the last message before each jump was received.
	takeJumps = `
UPDATE sequence_jump AS j SET reported = true WHERE NOT reported
RETURNING jumped_to, (SELECT received_at FROM inbox_message WHERE id <= j.jumped_from ORDER BY id DESC LIMIT 1)`
)

// ReportJumps stores a notice for each sequence jump that no instance has reported yet, and returns the notices for
// logging.
func (db *DB) ReportJumps(ctx context.Context) (notices []inbox.Notice, err error) {
	var found bool
	err = db.pool.QueryRow(ctx, anyUnreportedJump).Scan(&found)
	if err == nil && found {
		err = pgx.BeginFunc(ctx, db.pool, func(tx pgx.Tx) (err error) {
			rows, _ := tx.Query(ctx, takeJumps, planned)
			if notices, err = pgx.CollectRows(rows, scanJump); err == nil {
				db.notify(ctx, tx, slices.Clone(notices)...) // notify modifies the slice
			}
			return err
		})
	}
	if err != nil {
		return nil, fmt.Errorf("report jumps of the sequences: %w", mapError(err))
	}
	return notices, nil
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
