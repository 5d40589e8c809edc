package stats

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// readBacklogs counts by handler through the partial indexes, and stops at @cap.
const readBacklogs = `
SELECT h.id, ready.n, ready.age, parked.n
FROM handler AS h
CROSS JOIN LATERAL (
    SELECT count(*) AS n, now() - greatest('epoch', least(min(next_retry_time), now())) AS age
    FROM (SELECT next_retry_time FROM delivery
          WHERE handler_id = h.id AND status IN ('PENDING', 'FAILED')
          ORDER BY next_retry_time LIMIT @cap) AS d
) AS ready
CROSS JOIN LATERAL (
    SELECT count(*) AS n
    FROM (SELECT FROM delivery WHERE handler_id = ANY (ARRAY [h.id]) AND status = 'MANUAL_REQUIRED' -- as in readWaiting
          ORDER BY handler_id, id LIMIT @cap) AS d
) AS parked
WHERE h.deleted_at IS NULL`

// Backlogs counts each handler's waiting deliveries, up to limit.
func (db *DB) Backlogs(ctx context.Context, limit int) ([]inbox.Backlog, error) {
	rows, _ := db.pool.Query(ctx, readBacklogs, pg.Planned, pgx.StrictNamedArgs{"cap": limit})
	backlogs, err := pgx.CollectRows(rows, pgx.RowToStructByPos[inbox.Backlog])
	if err != nil {
		return nil, fmt.Errorf("count backlogs: %w", pg.MapError(err))
	}
	return backlogs, nil
}

// expiredGrace is how long a lease must have been expired before it is reported. The leader normally releases it
// within seconds, or 15 s after becoming the leader.
const expiredGrace = time.Minute

// isLongFailing is the condition of the index delivery_long_failing.
const isLongFailing = `last_failed_at - first_failed_at >= interval '27 hours' AND status <> 'MANUAL_REQUIRED'`

// readWaiting counts each handler's unfinished deliveries through the partial indexes. Each count stops at the
// handler's share, except the count of claims, which concurrency limits keep small. Rows that the caller may not see
// are scanned but not counted.
//
// With ANY, only the index delivery_parked provides the order of parked deliveries. With handler_id = h.id, PostgreSQL
// may choose the primary key instead, and read all of it for each handler that has none.
const readWaiting = `
WITH claimed AS MATERIALIZED (
    SELECT handler_id, count(*) AS n, count(*) FILTER (WHERE lease_until < now() - @grace::interval) AS expired,
           min(lease_until) FILTER (WHERE lease_until < now() - @grace::interval) AS oldest
    FROM (SELECT handler_id, lease_until, source_id FROM delivery WHERE status = 'PROCESSING' LIMIT @cap) AS d
    WHERE @sources::bigint[] IS NULL OR source_id = ANY (@sources)
    GROUP BY handler_id
), share AS MATERIALIZED (
    SELECT greatest(@least::bigint, @cap / greatest(count(*), 1)) AS n FROM handler
)
SELECT h.id, h.name, h.paused, h.deleted_at IS NOT NULL,
       ready.pending, ready.failed, ready.looked >= share.n, ready.due, ready.oldest,
       coalesce(claimed.n, 0), coalesce(claimed.expired, 0), claimed.oldest, waiting.n, waiting.looked >= share.n,
       passed.n, passed.looked >= share.n,
       parked.n, parked.looked >= share.n, parked.oldest, parked.blocked, parked.oldest_blocked,
       long_failing.n, long_failing.looked >= share.n, coalesce(long_failing.error, '')
FROM share
CROSS JOIN handler AS h
LEFT JOIN claimed ON claimed.handler_id = h.id
CROSS JOIN LATERAL (
    SELECT count(*) AS looked, count(*) FILTER (WHERE seen AND status = 'PENDING') AS pending,
           count(*) FILTER (WHERE seen AND status = 'FAILED') AS failed,
           min(next_retry_time) FILTER (WHERE seen AND next_retry_time <= now()) AS due,
           min(received_at) FILTER (WHERE seen) AS oldest
    FROM (SELECT ` + pg.ShownStatus + ` AS status, next_retry_time, received_at,
                 @sources::bigint[] IS NULL OR source_id = ANY (@sources) AS seen
          FROM delivery
          WHERE handler_id = h.id AND status IN ('PENDING', 'FAILED')
          ORDER BY next_retry_time, id LIMIT share.n) AS d
) AS ready
CROSS JOIN LATERAL (
    SELECT count(*) AS looked, count(*) FILTER (WHERE @sources::bigint[] IS NULL OR source_id = ANY (@sources)) AS n
    FROM (SELECT source_id FROM delivery WHERE handler_id = h.id AND status = 'WAITING' LIMIT share.n) AS d
) AS waiting
CROSS JOIN LATERAL (
    SELECT count(*) AS looked, count(*) FILTER (WHERE @sources::bigint[] IS NULL OR source_id = ANY (@sources)) AS n
    FROM (SELECT source_id FROM delivery
          WHERE waiting.looked > 0 AND handler_id = h.id AND ` + pg.IsPassed + ` LIMIT share.n) AS d
) AS passed
CROSS JOIN LATERAL (
    SELECT count(*) AS looked, count(*) FILTER (WHERE seen) AS n, min(received_at) FILTER (WHERE seen) AS oldest,
           count(*) FILTER (WHERE seen AND head) AS blocked,
           min(received_at) FILTER (WHERE seen AND head) AS oldest_blocked
    FROM (SELECT received_at, @sources::bigint[] IS NULL OR source_id = ANY (@sources) AS seen,
                 CASE WHEN ordering_key IS NOT NULL THEN EXISTS (
                     SELECT FROM lane AS l
                     WHERE (l.handler_id, l.source_id, l.ordering_key)
                           = (h.id, delivery.source_id, delivery.ordering_key)
                       AND l.head = delivery.id) END AS head
          FROM delivery WHERE handler_id = ANY (ARRAY [h.id]) AND status = 'MANUAL_REQUIRED'
          ORDER BY handler_id, id LIMIT share.n) AS d
) AS parked
CROSS JOIN LATERAL (
    SELECT count(*) AS looked, count(*) FILTER (WHERE seen) AS n,
           mode() WITHIN GROUP (ORDER BY last_error) FILTER (WHERE seen) AS error
    FROM (SELECT last_error, @sources::bigint[] IS NULL OR source_id = ANY (@sources) AS seen
          FROM delivery WHERE handler_id = h.id AND ` + isLongFailing + `
          ORDER BY first_failed_at LIMIT share.n) AS d
) AS long_failing
WHERE @handlers::bigint[] IS NULL OR h.id = ANY (@handlers)
ORDER BY h.name, h.id`

// waiting is a handler's row of readWaiting.
type waiting struct {
	inbox.HandlerStats
	oldest, oldestExpired time.Time
	blocked               int64 // ordering keys that a parked delivery blocks
	oldestBlocked         time.Time
}

func (w waiting) empty() bool {
	for _, c := range w.Backlog {
		if c.N > 0 {
			return false
		}
	}
	return true
}

// readWaiting omits deleted handlers that have no unfinished deliveries.
func (db *DB) readWaiting(ctx context.Context, within *inbox.Reach) ([]waiting, error) {
	rows, _ := db.pool.Query(ctx, readWaiting, pg.Planned, pg.WithReach(within, pgx.StrictNamedArgs{
		"cap": statsBacklog, "least": statsLeast, "grace": expiredGrace,
	}))
	list, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (w waiting, err error) {
		var (
			pending, failed, claims, expired, waits, passed, parked int64
			manyReady, manyWait, manyPassed, manyParked             bool
			due, oldest, oldestExpired, oldestParked                *time.Time
			oldestBlocked                                           *time.Time
		)
		err = row.Scan(&w.HandlerID, &w.Handler, &w.Paused, &w.Deleted, &pending, &failed, &manyReady, &due, &oldest,
			&claims, &expired, &oldestExpired, &waits, &manyWait, &passed, &manyPassed,
			&parked, &manyParked, &oldestParked, &w.blocked, &oldestBlocked,
			&w.LongFailing.N, &w.LongFailing.AtLeast, &w.LongFailingError)
		w.Backlog = map[inbox.Status]inbox.Count{
			inbox.Pending:        {N: pending, AtLeast: manyReady},
			inbox.Failed:         {N: failed + passed, AtLeast: manyReady || manyPassed},
			inbox.Processing:     {N: claims, AtLeast: claims >= statsBacklog},
			inbox.Waiting:        {N: max(waits-passed, 0), AtLeast: manyWait},
			inbox.ManualRequired: {N: parked, AtLeast: manyParked},
		}
		w.ExpiredLease = inbox.Count{N: expired}
		w.OldestDue = pg.OrZero(due)
		w.OldestParked = pg.OrZero(oldestParked)
		w.oldest = pg.OrZero(oldest)
		w.oldestExpired = pg.OrZero(oldestExpired)
		w.oldestBlocked = pg.OrZero(oldestBlocked)
		return w, err
	})
	return slices.DeleteFunc(list, func(w waiting) bool { return w.Deleted && w.empty() }), err
}
