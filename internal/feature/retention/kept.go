package retention

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
)

// This file has what deleted handlers and sources keep from retention.

const (
	// keptMessages were discarded with their handler in the last week, so an operator may still want to replay them.
	keptMessages = `(SELECT id FROM kept_message WHERE discarded_at > now() - interval '7 days')`

	// ForgetKept deletes a page of the list. It waits two days longer. A sweep may check a message a day late, and
	// its outcomes must outlast it.
	ForgetKept = `
DELETE FROM kept_message WHERE id = ANY (ARRAY (
    SELECT id FROM kept_message WHERE discarded_at < now() - interval '9 days'
    ORDER BY discarded_at LIMIT @page FOR UPDATE SKIP LOCKED))`
)

// keptIn returns the ids of the finished messages whose rows must stay in a day's partition, as a table.
func keptIn(day *ExpiredDay) string {
	if day.Table == MessageTable {
		return keptMessages
	}
	return "kept_message"
}

const hasRowsOf = `SELECT EXISTS (SELECT FROM %s WHERE source_id = ANY (@sources))`

// listedDay is a row of readExpiredDays.
type listedDay struct {
	ExpiredDay
	// Deleted has the deleted sources for which the day hasn't expired, if it has for all others. They get no new
	// rows in it, so they hold it only if they have some.
	Deleted []int64
}

// releaseFromDeleted lets the whole day expire unless its deleted sources have rows in it.
func (db *DB) releaseFromDeleted(ctx context.Context, day *listedDay) error {
	if len(day.Deleted) == 0 || !day.Attached || day.Detaching {
		return nil
	}
	var hasRows bool
	args := pgx.StrictNamedArgs{"sources": day.Deleted}
	err := db.pool.QueryRow(ctx, fmt.Sprintf(hasRowsOf, quoteName(day.Partition)), pg.Planned, args).Scan(&hasRows)
	day.Whole = err == nil && !hasRows
	return err
}
