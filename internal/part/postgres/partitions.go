package postgres

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// MakePartitions creates the missing partitions for today and the next ahead days, and returns how many it created.
func (db *DB) MakePartitions(ctx context.Context, ahead int) (made int, err error) {
	err = db.pool.QueryRow(ctx, makePartition, pgx.StrictNamedArgs{"ahead": ahead}).Scan(&made)
	if err != nil {
		return 0, fmt.Errorf("create partitions: %w", pg.MapError(err))
	}
	return made, nil
}

// makePartition creates the daily partitions from today to @ahead days later. The SQL function takes an advisory lock,
// so two writers that miss the same day create it only once.
const makePartition = `
SELECT count(*) FILTER (WHERE make_partition(t, (now() AT TIME ZONE 'UTC')::date + d))
FROM unnest(ARRAY ['inbox_message', 'outcome', 'attempt']) AS t, generate_series(0, @ahead::integer) AS d`

// makeMissedDay creates today's partitions, and sends a notice that they were missing.
func (db *DB) makeMissedDay(ctx context.Context, conn *pgx.Conn) error {
	return pgx.BeginFunc(ctx, db.on(conn), func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, makePartition, pgx.StrictNamedArgs{"ahead": 0}); err != nil {
			return err
		}
		now, err := databaseTime(ctx, tx)
		if err != nil {
			return err
		}
		day := now.UTC().Format(time.DateOnly)
		db.notify(ctx, tx, inbox.Notice{
			ID: fmt.Sprintf("%s/%s", inbox.NoticePartitionMissing, day), Type: inbox.NoticePartitionMissing,
			Text: "The partitions for " + day + " were missing, so a message had to wait for them. " +
				"Check that an instance with the processor role is running.",
		})
		return nil
	})
}
