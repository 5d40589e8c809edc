package browse

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// A scan by time of delivery has two parts. Most messages that arrived in that time were also delivered in it, so
// they are scanned as usual. Few of the earlier messages were, so the ledger finds those.

// walkDelivered finds the messages that have an outcome in a time range. The first day's partition also has the
// outcomes from before the range, which are most of those with a low id. So "0 + id" makes PostgreSQL read it by time.
// The later partitions are read by id, which stops after one step however long the range is.
const walkDelivered = `
SELECT id, max(finished_at), true, count(*)
FROM ((SELECT id, finished_at FROM outcome
       WHERE finished_at >= @from AND finished_at < @midnight AND finished_at < @to
         AND 0 + id < @before AND 0 + id >= @first
       ORDER BY 0 + id DESC LIMIT @step)
      UNION ALL
      (SELECT id, finished_at FROM outcome
       WHERE finished_at >= @midnight AND finished_at < @to AND id < @before AND id >= @first
       ORDER BY id DESC LIMIT @step)
      ORDER BY id DESC LIMIT @step) AS o
GROUP BY id
ORDER BY id DESC`

// stepAround is like step, but finds the messages below pivot through the ledger. pivot is the first message that
// arrived after the filter's DeliveredFrom, or 0. A step never crosses it.
func (db *DB) stepAround(
	ctx context.Context, via scanPath, w walkArgs, f inbox.Filter, pivot int64,
) (messages []*inbox.MessageState, rest int64, looked int, err error) {
	if via == byHandler { // it is as fast on both sides
		return db.step(ctx, via, w, f)
	}
	var crossing int64 // the cursor from which the scan continues in the other part
	switch {
	case pivot <= max(w.first, 1) || pivot >= w.before:
	case w.up:
		w.before = pivot
		crossing = pivot - 1
	default:
		w.first = pivot
		crossing = pivot
	}
	if pivot == 0 || w.before > pivot {
		messages, rest, looked, err = db.step(ctx, via, w, f)
	} else {
		const day = 24 * time.Hour // a partition is a day in UTC
		w.step = 2 * MessageStep
		messages, rest, looked, err = db.stepByLaterEvent(ctx, w, walkDelivered, pgx.StrictNamedArgs{
			"before": w.before, "first": w.first, "step": w.step, "from": f.DeliveredFrom,
			"midnight": f.DeliveredFrom.Truncate(day).Add(day), "to": pg.OrInfinity(f.DeliveredTo, pgtype.Infinity),
		})
	}
	if rest == 0 {
		rest = crossing
	}
	return messages, rest, looked, err
}
