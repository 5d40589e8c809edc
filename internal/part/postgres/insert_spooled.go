package postgres

import (
	"context"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// A spooled message keeps its time of receipt, but gets the next id like any other. So it can join a lane that has
// advanced, and the tail shows it. pg.FirstAt and pg.EndBefore need to know which ids are out of order in time.

// spooledAt returns the time of receipt of a spooled message, and the zero time for any other.
func spooledAt(m *inbox.Message) time.Time {
	if m.ReceivedAt.IsZero() {
		return time.Time{}
	}
	if _, spooled := m.Headers.Spooled(); !spooled {
		return time.Time{} // an earlier try has set ReceivedAt
	}
	return m.ReceivedAt
}

// spooledTimes returns the times of receipt of a batch's spooled messages.
func spooledTimes(batch []inbox.Message) (times []time.Time) {
	for i := range batch {
		if at := spooledAt(&batch[i]); !at.IsZero() {
			times = append(times, at)
		}
	}
	return times
}

func isSpooled(m inbox.Message) bool { return !spooledAt(&m).IsZero() }

// makePastDays creates the partitions for earlier days. They are missing if the database is newer than a request.
const makePastDays = `
SELECT make_partition('inbox_message', day)
FROM (SELECT DISTINCT (t AT TIME ZONE 'UTC')::date AS day FROM unnest(@times::timestamptz[]) AS t) AS d
WHERE day < (now() AT TIME ZONE 'UTC')::date AND to_regclass('inbox_message' || to_char(day, '_YYYYMMDD')) IS NULL`

const noteSpooledIDs = `
INSERT INTO spooled_ids AS s (stored_at, first_id, last_id, oldest_at, messages)
VALUES (date_bin('10 s', now(), 'epoch'), @first, @last, @oldest, @messages)
ON CONFLICT (stored_at) DO UPDATE
SET first_id = least(s.first_id, excluded.first_id), last_id = greatest(s.last_id, excluded.last_id),
    oldest_at = least(s.oldest_at, excluded.oldest_at), messages = s.messages + excluded.messages`

// insertSpooled stores a batch that has spooled messages with these times.
func (db *DB) insertSpooled(
	ctx context.Context, conn pg.Session, p *params, batch []inbox.Message, times []time.Time,
) (stored []inbox.Stored, err error) {
	if _, err := conn.Exec(ctx, makePastDays, pg.Planned, pgx.StrictNamedArgs{"times": times}); err != nil {
		return nil, err
	}
	err = pgx.BeginFunc(ctx, conn, func(tx pgx.Tx) error {
		if stored, err = db.insertInLanes(ctx, tx, p, batch); err != nil {
			return err
		}
		if err := db.deliveries.SpaceLate(ctx, tx, batch, stored); err != nil {
			return err
		}

		var ids []int64
		for _, s := range stored {
			if !s.Duplicate {
				ids = append(ids, s.ID)
			}
		}
		if len(ids) == 0 {
			return nil
		}
		_, err := tx.Exec(ctx, noteSpooledIDs, pgx.StrictNamedArgs{
			"first": slices.Min(ids), "last": slices.Max(ids), "oldest": slices.MinFunc(times, time.Time.Compare),
			"messages": len(ids),
		})
		return err
	})
	return stored, err
}
