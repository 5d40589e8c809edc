package gapcheck

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/inbox"
)

const (
	hasKeys = `SELECT EXISTS (SELECT FROM inbox_key WHERE source_id = @source)`

	writeComparable = `UPDATE source SET comparable_from = @from, comparable_why = @why WHERE id = @source`

	forgetIgnored = `UPDATE gap_type SET ignored_from = NULL WHERE source_id = @source AND ignored_from IS NOT NULL`
	forgetChecked = `
UPDATE gap_state SET checked_from = NULL, checked_until = NULL, matched_secret = NULL, unmatched = false
WHERE source_id = @source`

	// lockGapState keeps the order of locks. Unlike lockGapRecord, it creates no row.
	lockGapState = `SELECT FROM gap_state WHERE source_id = @source FOR UPDATE`

	cancelSourceChecks = `
UPDATE gap_check SET status = 'cancelled', finished_at = now(), error = @why
WHERE source_id = @source AND status = 'running'`
)

// AdjustToSource keeps the gap check truthful when a source changes. It limits how far back checks may go, and forgets
// what they have compared with another list.
func AdjustToSource(ctx context.Context, tx pgx.Tx, before, s *inbox.Source, now time.Time) error {
	newIDs := false
	if !s.SameIDs(before) { // without keys, nothing can be stored twice
		if err := tx.QueryRow(ctx, hasKeys, pgx.StrictNamedArgs{"source": s.ID}).Scan(&newIDs); err != nil {
			return err
		}
	}
	if s.LimitComparison(before, newIDs, now) {
		args := pgx.StrictNamedArgs{"source": s.ID, "from": s.ComparableFrom, "why": s.ComparableWhy}
		if _, err := tx.Exec(ctx, writeComparable, args); err != nil {
			return err
		}
	}
	switch {
	case !s.SameEventList(before):
		if err := CancelChecks(ctx, tx, s.ID, "the source's API key, provider or config was changed"); err != nil {
			return err
		}
		return forgetList(ctx, tx, s.ID)
	case newIDs:
		return CancelChecks(ctx, tx, s.ID, "the source's message ids were changed")
	}
	return nil
}

// forgetList forgets what checks have learned from a source's list, except for the missing events.
func forgetList(ctx context.Context, tx pgx.Tx, source int64) error {
	if _, err := tx.Exec(ctx, forgetChecked, pgx.StrictNamedArgs{"source": source}); err != nil {
		return err
	}
	_, err := tx.Exec(ctx, forgetIgnored, pgx.StrictNamedArgs{"source": source})
	return err
}

// CancelChecks ends a source's unfinished checks. Their later writes return ErrNotFound.
func CancelChecks(ctx context.Context, tx pgx.Tx, source int64, why string) error {
	if _, err := tx.Exec(ctx, lockGapState, pgx.StrictNamedArgs{"source": source}); err != nil {
		return err
	}
	_, err := tx.Exec(ctx, cancelSourceChecks, pgx.StrictNamedArgs{"source": source, "why": why})
	return err
}
