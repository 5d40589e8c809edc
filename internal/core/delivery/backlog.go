package delivery

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/core/pg"
)

const (
	// A delivery that has waited for queueTime is not just passing through the queue of a busy handler.
	queueTime = 5 * time.Second

	// A busy handler's queue is empty only at times, so HasBacklog checks it up to queueChecks times, unless the handler
	// has more than maxPassing deliveries.
	maxPassing    = 2000
	queueChecks   = 40
	queueInterval = 25 * time.Millisecond

	// maxCounted limits the count of unfinished deliveries, because the caller has locked the handler.
	maxCounted = 100_000
)

// countUnfinished reads each group of statuses separately, so that each uses its partial index. A delivery is
// stuck if it has failed, is parked, is delayed, has waited for queueTime, or has an expired lease.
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

// HasBacklog reports whether a handler has deliveries other than first attempts in flight, and counts all its unfinished
// deliveries. If the others have only just arrived, it gives the handler about a second to start them.
func HasBacklog(ctx context.Context, conn pg.Conn, handler int64) (found bool, total inbox.Count, _ error) {
	args := pgx.StrictNamedArgs{"handler": handler, "queue_time": queueTime, "most": maxCounted}
	for check := 1; ; check++ {
		var queued, stuck int64
		if err := conn.QueryRow(ctx, countUnfinished, pg.Planned, args).Scan(&total.N, &queued, &stuck); err != nil {
			return false, total, err
		}
		total.AtLeast = total.N == maxCounted

		mayPass := stuck == 0 && queued > 0 && total.N <= maxPassing
		if !mayPass || check == queueChecks {
			return stuck+queued > 0, total, nil
		}

		select {
		case <-time.After(queueInterval):
		case <-ctx.Done():
			return false, total, ctx.Err()
		}
	}
}
