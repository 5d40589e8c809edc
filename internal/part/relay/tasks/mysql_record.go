package tasks

import (
	"context"
	"database/sql"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// task is a locked row of outbox_task.
type task struct {
	id                        int64
	place                     int64
	token                     inbox.Token // zero if the task isn't claimed
	hasBizKey                 bool
	written, due              time.Time
	retryCount, maxRetryCount int
}

// lock locks tasks by id. condition must end with the locking clause, such as FOR UPDATE SKIP LOCKED.
func (s *mysqlStore) lock(ctx context.Context, tx *sql.Conn, ids []int64, condition string) (map[int64]task, error) {
	tasks := make(map[int64]task, len(ids))
	return tasks, s.query(ctx, tx, func(row *sql.Rows) error {
		var (
			t            task
			token        []byte
			written, due sql.Null[int64]
		)
		err := row.Scan(&t.id, &t.place, &token, &t.hasBizKey, &written, &due, &t.retryCount, &t.maxRetryCount)
		copy(t.token[:], token)
		t.written = timeOf(written)
		t.due = timeOf(due)
		tasks[t.id] = t
		return err
	}, `
SELECT id, place, claim_token, biz_key IS NOT NULL, `+micros(`created_at`)+`, `+micros(`next_retry_time`)+`,
       greatest(retry_count, 0), max_retry_count
FROM outbox_task FORCE INDEX (PRIMARY) WHERE id IN (`+list(ids)+`) AND `+condition)
}

// Record implements Store.
func (s *mysqlStore) Record(
	ctx context.Context, _ string, results []inbox.Result,
) (recorded []inbox.Recorded, err error) {
	ids := taskIDs(results, func(r *inbox.Result) int64 { return r.Message })
	err = s.transact(ctx, "record results", func(tx *sql.Conn) error {
		tasks, err := s.lock(ctx, tx, ids, `true ORDER BY id FOR UPDATE`)
		if err == nil {
			recorded, err = s.record(ctx, tx, tasks, results)
		}
		return err
	})
	return recorded, err
}

const (
	mysqlUnclaimed = `claim_token = NULL, claimed_at = NULL, lease_until = NULL`

	// mysqlFailed keeps an ordered task's due time, because later tasks would overtake it otherwise.
	mysqlFailed = `
UPDATE outbox_task SET status = ?, retry_count = ?, last_error = ?, ` + mysqlUnclaimed + `,
    next_retry_time = IF(ordering_key IS NULL, utc_timestamp(6) + INTERVAL ? MICROSECOND, next_retry_time)
WHERE id = ?`

	mysqlReleased = `
UPDATE outbox_task FORCE INDEX (PRIMARY) SET status = IF(retry_count > 0, 'FAILED', 'INIT'), ` + mysqlUnclaimed + `
WHERE id IN (`

	// mysqlKept finishes a task but keeps its row, without the payload, so that its business key stays reserved.
	mysqlKept = `
UPDATE outbox_task FORCE INDEX (PRIMARY)
SET status = 'SUCCESS', finished_at = utc_timestamp(6), headers = '{}', body = '', ` + mysqlUnclaimed + `
WHERE id IN (`
)

// record writes results to locked tasks. If a task is missing or finished, either this claim finished it in a commit
// whose response was lost, or another claim did. In both cases the inbox has the event exactly once.
func (s *mysqlStore) record(
	ctx context.Context, tx *sql.Conn, tasks map[int64]task, results []inbox.Result,
) ([]inbox.Recorded, error) {
	recorded := make([]inbox.Recorded, len(results))
	var done, kept, released []int64
	for i, r := range results {
		t, there := tasks[r.Message]
		status := inbox.TaskSuccess
		switch {
		case !there || t.place == placeSuccess:
		case t.token != r.Token:
			recorded[i].Stale = true
			continue
		case r.Verdict == inbox.VerdictDone && t.hasBizKey:
			kept = append(kept, t.id)
		case r.Verdict == inbox.VerdictDone:
			done = append(done, t.id)
		case r.Verdict == inbox.VerdictRelease:
			released = append(released, t.id)
			status = inbox.TaskInit
			if t.retryCount > 0 {
				status = inbox.Failed
			}
		default:
			status = inbox.ManualRequired
			if r.Verdict != inbox.VerdictPermanent {
				if t.retryCount < t.maxRetryCount {
					status = inbox.Failed
				}
				t.retryCount = min(t.retryCount+1, t.maxRetryCount)
			}
			if err := s.exec(ctx, tx, mysqlFailed,
				string(status), t.retryCount, inbox.ValidText(r.Error), r.Delay.Microseconds(), t.id); err != nil {
				return nil, err
			}
		}
		recorded[i].Status = status
	}
	for _, part := range []struct {
		statement string
		ids       []int64
	}{{mysqlReleased, released}, {mysqlKept, kept}} {
		if len(part.ids) > 0 {
			if err := s.exec(ctx, tx, part.statement+list(part.ids)+`)`); err != nil {
				return nil, err
			}
		}
	}
	if len(done) == 0 {
		return recorded, nil
	}
	return recorded, s.delete(ctx, tx, done)
}

// mysqlLost matches expired claims and tasks with an unknown status. It also matches claims that no relay can have
// made by now, because the clock was set back or the service's INSERT wrote them.
const mysqlLost = `place IN (0, 5, 6) AND (place = 0 OR due IS NULL OR due <= utc_timestamp(6)
    OR due > utc_timestamp(6) + INTERVAL 1 MINUTE
       AND (claimed_at IS NULL OR claimed_at > utc_timestamp(6) + INTERVAL 1 SECOND
            OR due > claimed_at + INTERVAL 1 DAY))`

const mysqlPark = `
UPDATE outbox_task
SET last_error = concat('unknown status ', quote(status), '; omit the status column from the INSERT'),
    status = 'MANUAL_REQUIRED'
WHERE id = ?`

// Reclaim implements Store. It also parks tasks with an unknown status.
func (s *mysqlStore) Reclaim(
	ctx context.Context, _ string, page int, delay func(track int64, retryCount int) time.Duration,
) (reclaimed []inbox.Recorded, err error) {
	ids, err := s.ids(ctx, `
SELECT id FROM outbox_task FORCE INDEX (outbox_task_place) WHERE `+mysqlLost+` LIMIT ?`, page)
	if err != nil || len(ids) == 0 {
		return nil, s.fail("find expired claims", err)
	}
	err = s.transact(ctx, "reclaim", func(tx *sql.Conn) error {
		tasks, err := s.lock(ctx, tx, ids, mysqlLost+` FOR UPDATE SKIP LOCKED`)
		if err != nil {
			return err
		}
		var expired []inbox.Result
		for _, t := range tasks {
			if t.place == placeUnknown {
				if err := s.exec(ctx, tx, mysqlPark, t.id); err != nil {
					return err
				}
				continue
			}
			id := inbox.DeliveryID{Message: t.id, Handler: t.place - placeProcessing}
			expired = append(expired, inbox.Result{
				DeliveryID: id, Token: t.token, RetryCount: t.retryCount,
				Verdict: inbox.VerdictRetry, Class: inbox.ClassLeaseExpired, Error: leaseExpired,
				Delay: delay(id.Handler, t.retryCount),
			})
		}
		reclaimed, err = s.record(ctx, tx, tasks, expired)
		return err
	})
	return reclaimed, err
}
