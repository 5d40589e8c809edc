package tasks

import (
	"context"
	"math"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/inbox"
)

// A service may write any column, use its own clock, or write a value that the relay can't use. So the instance that
// relays ordered tasks checks each new row once, and repairs it before any later row is claimed. Each claim receives
// the highest id that was checked. If a row after that id needs repair, it claims no ordered task.
const (
	knownStatus = `status IN ('INIT', 'FAILED', 'PROCESSING', 'SUCCESS', 'MANUAL_REQUIRED')`

	// plausibleTime is true if created_at is neither before 1970 nor in the future.
	plausibleTime = `created_at BETWEEN 'epoch' AND now() + interval '1 second'`

	// timely also requires that a row that is new since the last poll was not written before that poll. Rows from a long
	// transaction fail this test too. Repairing them is cheap and doesn't harm their order.
	timely = plausibleTime + ` AND (id <= @seen OR created_at >= @looked)`

	// needsRepair is true for a row that must be repaired. An INSERT reads the clock for next_retry_time and again for
	// created_at, so the former is normally slightly earlier.
	needsRepair = `(NOT (` + knownStatus + ` AND ` + timely + `) OR retry_count < 0
    OR status IN ('INIT', 'FAILED') AND next_retry_time < created_at - interval '100 microseconds'
    OR status = 'MANUAL_REQUIRED' AND coalesce(lease_until, finished_at) IS NOT NULL)`

	// repairPage repairs one page of rows. A row that isn't timely is placed after the timely rows with lower ids. A new
	// one is also placed no earlier than the last poll, because the claim may not scan further back. A due time in the
	// past is set to the write time, which determines the row's order. A due time in the future is kept, but is shifted
	// along with the write time if that was in the future too.
	repairPage = `
WITH page AS MATERIALIZED (
    SELECT id, created_at, ` + needsRepair + ` AS odd, ` + timely + ` AS timely
    FROM outbox_task WHERE id > @from ORDER BY id LIMIT @page
), placed AS MATERIALIZED (
    SELECT id, CASE WHEN timely THEN created_at ELSE coalesce(
               greatest(max(created_at) FILTER (WHERE timely) OVER (ORDER BY id),
                        CASE WHEN id > @seen THEN nullif(@looked::timestamptz, '-infinity') END),
               nullif(@looked::timestamptz, '-infinity'),
               min(created_at) FILTER (WHERE timely) OVER (ORDER BY id DESC), now()) END AS written
    FROM page
), locked AS (
    SELECT id FROM outbox_task WHERE id = ANY (ARRAY (SELECT id FROM page WHERE odd)) FOR UPDATE SKIP LOCKED
), repaired AS (
    UPDATE outbox_task AS t
    SET status = CASE WHEN ` + knownStatus + ` THEN status ELSE 'MANUAL_REQUIRED' END,
        last_error = CASE WHEN ` + knownStatus + ` THEN last_error
                          ELSE format('unknown status %L; omit the status column from the INSERT',
                                      left(status, 100)) END,
        next_retry_time = CASE WHEN next_retry_time <= created_at THEN p.written
                               WHEN created_at > now() THEN next_retry_time - (created_at - p.written)
                               ELSE greatest(next_retry_time, p.written) END,
        created_at = CASE WHEN ` + plausibleTime + ` THEN created_at ELSE p.written END,
        retry_count = greatest(retry_count, 0),
        lease_until = CASE WHEN status IN ('PROCESSING', 'SUCCESS') THEN lease_until END,
        finished_at = CASE WHEN status IN ('PROCESSING', 'SUCCESS') THEN finished_at END
    FROM locked AS l JOIN (SELECT id AS no, written FROM placed) AS p ON p.no = l.id
    WHERE t.id = ANY (ARRAY [l.id])
)
SELECT count(*), max(id) FROM page`
)

const (
	repairPageSize = 5000
	repairTime     = time.Second // per claim; a long backlog is checked over several claims
)

// repair repairs the rows with ids after from, and returns the highest id that it has checked.
func (s *pgStore) repair(ctx context.Context, from int64) (last int64, err error) {
	l := s.pollState(inbox.OrderedTasks)
	last = from
	for started, full := time.Now(), true; full && time.Since(started) < repairTime; {
		batch := newBatch(claimSettings)
		batch.Queue(s.names.Replace(repairPage), pgx.StrictNamedArgs{
			"from": last, "page": repairPageSize, "seen": l.seen, "looked": l.at,
		}).QueryRow(func(row pgx.Row) error {
			var (
				n  int
				id *int64
			)
			err := row.Scan(&n, &id)
			full = n == repairPageSize
			if id != nil {
				last = *id
			}
			return err
		})
		if err := s.pool.SendBatch(ctx, batch).Close(); err != nil {
			return from, s.fail("check new tasks", err)
		}
	}
	return last, nil
}

// firstID is lower than every task id.
const firstID = math.MinInt64
