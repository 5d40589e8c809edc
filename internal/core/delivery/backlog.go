package delivery

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/core/pg"
)

const (
	// A handler that keeps up gets each message within queueTime, and has at most maxQueued that wait for a slot.
	queueTime = 5 * time.Second
	maxQueued = 100

	// maxCounted limits the count of unfinished deliveries, because the caller has locked the handler.
	maxCounted = 100_000
)

// Unfinished counts a handler's unfinished deliveries.
type Unfinished struct {
	Total inbox.Count
	// Queued deliveries have arrived within queueTime, and wait only for a slot or for the head of their lane.
	Queued int64
	// Stuck deliveries have failed, are parked, are delayed, have waited longer, or have an expired lease. The deliveries
	// that are neither queued nor stuck are in their first attempt.
	Stuck int64
	// Accepted is the number of deliveries that the handler has accepted within queueTime, up to maxQueued.
	Accepted int64
}

// IsBacklog reports whether the handler has more to do than a healthy handler has at any moment.
//
// A busy handler always has attempts in flight and a short queue. A queue counts as short if the handler has just
// accepted as many. So 10 queued deliveries are no backlog after 50 acceptances in the last 5 seconds. They are one if
// the app hangs, or if no worker pulls.
func (u Unfinished) IsBacklog(paused bool) bool {
	if u.Stuck > 0 {
		return true
	}
	if paused {
		return u.Queued > 0
	}
	return u.Queued > u.Accepted
}

// countUnfinished reads each group of statuses separately, so that each uses its partial index.
const countUnfinished = `
WITH unfinished AS (
    SELECT status = 'PROCESSING' AS claimed,
           status IN ('FAILED', 'MANUAL_REQUIRED') OR retry_count > 0 OR first_failed_at IS NOT NULL
               OR CASE WHEN status = 'PROCESSING' THEN lease_until < now()
                       ELSE received_at < now() - @queue_time::interval OR (not_before > now()) IS TRUE END AS stuck
    FROM (SELECT * FROM delivery WHERE handler_id = @handler AND status = 'MANUAL_REQUIRED'
          UNION ALL SELECT * FROM delivery WHERE handler_id = @handler AND status IN ('PENDING', 'FAILED')
          UNION ALL SELECT * FROM delivery WHERE handler_id = @handler AND status = 'WAITING'
          UNION ALL SELECT * FROM delivery WHERE handler_id = @handler AND status = 'PROCESSING'
          LIMIT @most) AS d
)
SELECT count(*), count(*) FILTER (WHERE NOT stuck AND NOT claimed), count(*) FILTER (WHERE stuck) FROM unfinished`

const countAccepted = `
SELECT count(*)
FROM (SELECT FROM outcome
      WHERE finished_at > now() - @queue_time::interval AND handler_id = @handler AND result = 'DONE'
      ORDER BY finished_at DESC LIMIT @most) AS o`

// CountUnfinished counts the deliveries that would be discarded if the handler were deleted now.
func CountUnfinished(ctx context.Context, conn pg.Conn, handler int64) (u Unfinished, err error) {
	args := pgx.StrictNamedArgs{"handler": handler, "queue_time": queueTime, "most": maxCounted}
	if err := conn.QueryRow(ctx, countUnfinished, pg.Planned, args).Scan(&u.Total.N, &u.Queued, &u.Stuck); err != nil {
		return u, err
	}
	u.Total.AtLeast = u.Total.N == maxCounted
	if u.Queued == 0 {
		return u, nil
	}

	args["most"] = maxQueued
	err = conn.QueryRow(ctx, countAccepted, pg.Planned, args).Scan(&u.Accepted)
	return u, err
}
