package pg

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"
)

// IDSpan is a list of message ids with the range of their receipt times, which prunes the partitions of other days.
type IDSpan struct {
	IDs         []int64
	First, Last time.Time // zero if unknown
}

// Add appends a message that was received at the given time.
func (s *IDSpan) Add(id int64, at time.Time) {
	if len(s.IDs) == 0 || at.Before(s.First) {
		s.First = at
	}
	if at.After(s.Last) {
		s.Last = at
	}
	s.IDs = append(s.IDs, id)
}

// firstAt finds the approximate message id for a time, by binary search. The time has no index, but ids increase with
// the time of storing. A spooled message that was stored later but received earlier would mislead the search, so the
// search ends before the first of those.
const firstAt = `
WITH RECURSIVE step AS (
    SELECT min(id) AS low,
           least(max(id) + 1, (SELECT min(first_id) FROM spooled_ids WHERE stored_at >= @time)) AS high
    FROM inbox_message
    UNION ALL
    SELECT CASE WHEN m.received_at < @time THEN m.id + 1 ELSE s.low END,
           CASE WHEN m.received_at < @time THEN s.high ELSE s.low + (s.high - s.low) / 2 END
    FROM step AS s
    CROSS JOIN LATERAL (SELECT id, received_at FROM inbox_message
                        WHERE id >= s.low + (s.high - s.low) / 2 ORDER BY id LIMIT 1) AS m
    WHERE s.low < s.high
)
SELECT coalesce(max(low), 0) FROM step`

// FirstAt returns the approximate id of the first message that was received at t or later.
func FirstAt(ctx context.Context, conn Conn, t time.Time) (id int64, err error) {
	err = conn.QueryRow(ctx, firstAt, Planned, pgx.StrictNamedArgs{"time": t}).Scan(&id)
	return id, err
}

const lastSpooled = `SELECT coalesce(max(last_id), 0) FROM spooled_ids WHERE oldest_at < @time`

// EndBefore returns the approximate id above those of all messages that were received before t.
func EndBefore(ctx context.Context, pool Pool, t time.Time) (int64, error) {
	end, err := FirstAt(ctx, pool, t)
	if err != nil {
		return 0, err
	}
	var last int64
	err = pool.QueryRow(ctx, lastSpooled, Planned, pgx.StrictNamedArgs{"time": t}).Scan(&last)
	return max(end, last+1), err
}
