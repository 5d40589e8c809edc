package delivery

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/periodic"
)

const (
	// A delivery that has waited for queueTime is not just passing through the queue of a busy handler.
	queueTime = 5 * time.Second

	// Drain checks a handler's queue up to queueChecks times, unless it has more than maxPassing deliveries.
	maxPassing    = 2000
	queueChecks   = 40
	queueInterval = 25 * time.Millisecond

	// maxCounted limits the count of unfinished deliveries, because the caller has locked the handler.
	maxCounted = 100_000
)

// Unfinished counts a handler's unfinished deliveries. Those that are neither queued nor stuck are first attempts in
// flight.
type Unfinished struct {
	Total  inbox.Count
	Queued int64 // they have arrived within queueTime, and wait only for a slot or for the head of their lane
	Stuck  int64 // they have failed, are parked, are delayed, have waited longer, or have an expired lease
}

// mayPass reports whether the handler has a queue that it may finish within a moment.
func (u Unfinished) mayPass() bool { return u.Stuck == 0 && u.Queued > 0 && u.Total.N <= maxPassing }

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

// CountUnfinished counts the deliveries that a handler has now.
func CountUnfinished(ctx context.Context, conn pg.Conn, handler int64) (u Unfinished, err error) {
	args := pgx.StrictNamedArgs{"handler": handler, "queue_time": queueTime, "most": maxCounted}
	err = conn.QueryRow(ctx, countUnfinished, pg.Planned, args).Scan(&u.Total.N, &u.Queued, &u.Stuck)
	u.Total.AtLeast = u.Total.N == maxCounted
	return u, err
}

// stopArrivals waits for the inserts in flight, and makes later ones wait until the transaction ends. Those then see
// the new version of the snapshot, and are routed again. ONLY leaves out the partitions, which a vacuum may hold for
// minutes. Readers and backups don't conflict with this lock.
const (
	limitLockWait = `SELECT set_config('lock_timeout', '1s', true)`
	stopArrivals  = `LOCK TABLE ONLY inbox_message IN SHARE MODE`
)

// Drain stops the arrival of all messages until tx ends, gives the handler about a second to start the deliveries that
// are queued, and counts what is left. So the handler gets no further delivery between the count and the commit.
func Drain(ctx context.Context, tx pg.Conn, handler int64) (Unfinished, error) {
	for _, statement := range []string{limitLockWait, stopArrivals} {
		if _, err := tx.Exec(ctx, statement); err != nil {
			return Unfinished{}, err
		}
	}

	for check := 1; ; check++ {
		u, err := CountUnfinished(ctx, tx, handler)
		if err != nil || !u.mayPass() || check == queueChecks {
			return u, err
		}
		if !periodic.Sleep(ctx, queueInterval) {
			return u, ctx.Err()
		}
	}
}
