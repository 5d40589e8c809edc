package jobs

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// A job's outcome is counted on demand from its deliveries, attempts and outcomes, so the delivery path writes nothing
// for it. Each read counts a limited number of deliveries, in chunks of message ids. The instance caches the chunks,
// so the next read continues. A chunk whose deliveries have all finished is never counted again.
const (
	outcomeChunkSize = 2_500
	outcomeBudget    = 10_000 // deliveries counted per read
	outcomeQueryCost = 200    // the minimum cost of a chunk against the budget
	outcomeProblems  = 20     // the maximum number of problems in an outcome
	outcomeCacheSize = 1_000  // the number of cached jobs
)

const (
	// obstacleOf selects what blocks the next attempt of delivery d: one row with the obstacle and its error, or no row.
	// A breaker with a requested trial is about to let a delivery through, so it doesn't count.
	obstacleOf = `
(SELECT 'paused' AS obstacle, coalesce(h.pause_reason, '') AS error
 FROM handler AS h WHERE h.id = d.handler_id AND h.paused AND h.deleted_at IS NULL)
UNION ALL
(SELECT 'ordering_key', coalesce(head.last_error, '')
 FROM lane AS l
 CROSS JOIN LATERAL (SELECT * FROM delivery WHERE (id, handler_id) = (l.head, l.handler_id) LIMIT 1) AS head
 WHERE d.status = 'WAITING' AND head.status IN ('FAILED', 'MANUAL_REQUIRED')
   AND (l.handler_id, l.source_id, l.ordering_key) = (d.handler_id, d.source_id, d.ordering_key))
UNION ALL
(SELECT 'breaker', min(b.reason)
 FROM breaker AS b WHERE b.handler_id = d.handler_id AND b.seen_at > now() - ` + pg.BreakerSeen + `
 HAVING bool_and(b.trial_requested_at IS NULL))
LIMIT 1`

	readObstacle = `
SELECT hold.obstacle, hold.error FROM delivery AS d CROSS JOIN LATERAL (` + obstacleOf + `) AS hold
WHERE (d.id, d.handler_id) = (@id, @handler) AND d.status IN ('PENDING', 'WAITING', 'FAILED')`

	// The statistics don't include a new job's rows, so the planner would read and sort all of them to find the end of a
	// chunk. With sorting disabled, only the index by job provides the order that readChunkEnd needs.
	forbidSort   = `SELECT set_config('enable_sort', 'off', true)`
	readChunkEnd = `
SELECT coalesce((SELECT id FROM job_delivery WHERE (job_id, id) > (@job, @after) AND (job_id, id) <= (@job, @through)
                 ORDER BY job_id, id OFFSET @size - 1 LIMIT 1), @through)`

	// countChunk groups a job's deliveries by their state. The relevant run of a delivery has the job's replay_no, and
	// its attempts since the job have a greater claim_seq. Each LIMIT forces its join to be an index lookup.
	countChunk = `
WITH moved AS (
    SELECT j.id, j.handler_id, coalesce(d.source_id, 0) AS source_id, a.claim_seq AS failed_seq,
           CASE WHEN d.status = 'MANUAL_REQUIRED' THEN 'parked'
                WHEN d.status IS NOT NULL AND a.claim_seq IS NOT NULL THEN 'failed'
                WHEN d.status IS NOT NULL THEN coalesce(hold.obstacle, 'pending')
                WHEN o.superseded_by IS NOT NULL THEN 'superseded'
                WHEN o.result = 'DISCARDED' THEN 'discarded'
                WHEN o.claim_token IS NOT NULL THEN 'delivered'
                WHEN o.result IS NOT NULL THEN 'marked_done'
                ELSE 'expired' END AS state,
           CASE WHEN d.status IS NOT NULL THEN a.class END AS class,
           CASE WHEN d.status IS NOT NULL THEN a.response_status END AS response_status,
           coalesce(hold.error, d.last_error) AS error
    FROM job_delivery AS j
    LEFT JOIN LATERAL (
        SELECT * FROM delivery WHERE (id, handler_id, replay_no) = (j.id, j.handler_id, j.replay_no) LIMIT 1
    ) AS d ON true
    LEFT JOIN LATERAL (
        SELECT result, claim_token, superseded_by FROM outcome
        WHERE d.id IS NULL AND (id, handler_id, replay_no) = (j.id, j.handler_id, j.replay_no)
          AND finished_at >= @since LIMIT 1
    ) AS o ON true
    LEFT JOIN LATERAL (
        SELECT claim_seq, class, response_status FROM attempt
        WHERE (id, handler_id, replay_no) = (j.id, j.handler_id, j.replay_no) AND claim_seq > j.claim_seq
          AND NOT stale AND finished_at >= @since
        ORDER BY claim_seq DESC LIMIT 1
    ) AS a ON true
    LEFT JOIN LATERAL (
        SELECT * FROM (` + obstacleOf + `) AS hold
        WHERE d.status IN ('PENDING', 'WAITING', 'FAILED') AND a.claim_seq IS NULL
    ) AS hold ON true
    WHERE j.job_id = @job AND j.id > @after AND j.id <= @through
), examples AS (
    SELECT DISTINCT ON (state, handler_id, class, response_status) *,
           count(*) OVER same AS deliveries, count(failed_seq) OVER same AS failed
    FROM moved
    WINDOW same AS (PARTITION BY state, handler_id, class, response_status)
    ORDER BY state, handler_id, class, response_status, id DESC
)
SELECT now(), e.failed, e.state, e.deliveries, e.id, e.handler_id, e.source_id,
       coalesce((SELECT name FROM handler AS h WHERE h.id = e.handler_id), ''),
       coalesce(e.class, ''), coalesce(e.response_status, 0), coalesce(e.error, ''),
       (SELECT response_body FROM attempt AS a
        WHERE e.class IS NOT NULL AND (a.id, a.handler_id, a.claim_seq) = (e.id, e.handler_id, e.failed_seq)
          AND NOT a.stale AND a.finished_at >= @since LIMIT 1)
FROM examples AS e`
)

// outcomeChunk is the outcome of a job's messages with after < id <= through.
type outcomeChunk struct {
	inbox.JobOutcome
	after, through int64
	deliveries     int64
	read           time.Time // when the chunk was counted, by this instance's clock
}

// final reports whether the chunk's counts can't change any more.
func (c *outcomeChunk) final() bool { return c.Failed+c.Parked+c.Pending+c.Held == 0 }

// jobTally contains the counts that this instance has cached for a job.
type jobTally struct {
	job    inbox.Job      // the job's state at the time of counting
	chunks []outcomeChunk // in order, without gaps
	used   time.Time
}

// upper returns the message id up to which the job will change nothing more.
func (t *jobTally) upper() int64 {
	if t.job.Status == inbox.JobEnded || !t.job.Filter.OldestFirst {
		return math.MaxInt64
	}
	return t.job.Cursor
}

// next returns the index of the chunk to count next, or -1 if there is none, and when that chunk was last counted.
func (t *jobTally) next() (index int, read time.Time) {
	last := len(t.chunks) - 1
	switch {
	case t.job.Moved == 0:
		return -1, read
	case last < 0:
		return 0, read
	case t.chunks[last].through < t.upper() && t.chunks[last].deliveries < outcomeChunkSize:
		return last, read // the last chunk can still grow
	case t.chunks[last].through < t.upper():
		return last + 1, read
	}
	index = -1
	for i := range t.chunks {
		if c := &t.chunks[i]; !c.final() && (index < 0 || c.read.Before(read)) {
			index, read = i, c.read
		}
	}
	return index, read
}

// sum adds up the chunks.
func (t *jobTally) sum() *inbox.JobOutcome {
	sum := &inbox.JobOutcome{Uncounted: t.job.Moved}
	for _, c := range t.chunks {
		sum.Delivered += c.Delivered
		sum.Failed += c.Failed
		sum.Parked += c.Parked
		sum.Pending += c.Pending
		sum.Held += c.Held
		sum.Expired += c.Expired
		sum.MarkedDone += c.MarkedDone
		sum.Discarded += c.Discarded
		sum.Superseded += c.Superseded
		sum.FirstAttemptFailed += c.FirstAttemptFailed
		sum.Uncounted = max(sum.Uncounted-c.deliveries, 0)
		if !c.final() && (sum.CountedAt.IsZero() || c.CountedAt.Before(sum.CountedAt)) {
			sum.CountedAt = c.CountedAt
		}
		for _, p := range c.Problems {
			i := slices.IndexFunc(sum.Problems, func(q inbox.JobProblem) bool {
				return q.Obstacle == p.Obstacle && q.Example.Handler == p.Example.Handler && q.Class == p.Class &&
					q.ResponseStatus == p.ResponseStatus
			})
			if i < 0 {
				sum.Problems = append(sum.Problems, p)
			} else {
				p.Deliveries += sum.Problems[i].Deliveries
				sum.Problems[i] = p
			}
		}
	}
	sum.Problems = largestProblems(sum.Problems)
	return sum
}

func largestProblems(problems []inbox.JobProblem) []inbox.JobProblem {
	slices.SortStableFunc(problems, func(a, b inbox.JobProblem) int { return cmp.Compare(b.Deliveries, a.Deliveries) })
	return slices.Clone(problems[:min(len(problems), outcomeProblems)])
}

// jobTallies caches the tallies of the most recently read jobs. The zero value is an empty cache.
type jobTallies struct {
	mu    sync.Mutex
	byJob map[int64]*jobTally
}

// get returns a copy of the job's cached tally, without the chunks that are no longer valid.
func (c *jobTallies) get(j *inbox.Job) *jobTally {
	c.mu.Lock()
	defer c.mu.Unlock()
	t := &jobTally{job: *j, used: time.Now()}
	known := c.byJob[j.ID]
	if known == nil || !known.job.CreatedAt.Equal(j.CreatedAt) { // a restored database can reuse job ids
		return t
	}
	// Any chunk may have changed: retention removes rows anywhere, and an earlier release's job runs from the top down.
	if known.job.Moved != j.Moved && (known.job.Status != inbox.JobRunning || !j.Filter.OldestFirst) {
		return t
	}
	t.chunks = slices.DeleteFunc(slices.Clone(known.chunks), func(c outcomeChunk) bool { return c.through > t.upper() })
	return t
}

func (c *jobTallies) put(t *jobTally) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.byJob == nil {
		c.byJob = make(map[int64]*jobTally)
	}
	c.byJob[t.job.ID] = t
	if len(c.byJob) > outcomeCacheSize {
		oldest := t
		for _, other := range c.byJob {
			if other.used.Before(oldest.used) {
				oldest = other
			}
		}
		delete(c.byJob, oldest.job.ID)
	}
}

// JobOutcomes returns the results of each job's deliveries, or nil for a job that neither retries nor replays. One
// call counts about 10,000 deliveries: first those that were never counted, then those with the oldest counts.
func (db *DB) JobOutcomes(ctx context.Context, jobs []inbox.Job) ([]*inbox.JobOutcome, error) {
	var tallies []*jobTally
	byIndex := make([]*jobTally, len(jobs))
	for i := range jobs {
		if jobs[i].Action == inbox.JobRetry || jobs[i].Action == inbox.JobReplay {
			byIndex[i] = db.tallies.get(&jobs[i])
			tallies = append(tallies, byIndex[i])
		}
	}
	// Count small jobs first, so that a large job can't use up their budget.
	slices.SortStableFunc(tallies, func(a, b *jobTally) int { return cmp.Compare(a.job.Moved, b.job.Moved) })
	started := time.Now()
	for budget := int64(outcomeBudget); budget > 0; {
		var stalest *jobTally
		index, oldest := 0, started
		for _, t := range tallies {
			if i, read := t.next(); i >= 0 && read.Before(oldest) {
				stalest, index, oldest = t, i, read
			}
		}
		if stalest == nil {
			break
		}
		if err := db.countChunk(ctx, stalest, index); err != nil {
			return nil, fmt.Errorf("count the outcome of job %d: %w", stalest.job.ID, pg.MapError(err))
		}
		budget -= max(stalest.chunks[index].deliveries, outcomeQueryCost)
	}
	outcomes := make([]*inbox.JobOutcome, len(jobs))
	for i, t := range byIndex {
		if t != nil {
			outcomes[i] = t.sum()
			db.tallies.put(t)
		}
	}
	return outcomes, nil
}

// countChunk recounts a chunk, or appends a new one. The last chunk grows to include the job's newer deliveries.
func (db *DB) countChunk(ctx context.Context, t *jobTally, index int) error {
	var c outcomeChunk
	if index > 0 {
		c.after = t.chunks[index-1].through
	}
	if index < len(t.chunks)-1 {
		c.through = t.chunks[index].through
	} else {
		args := pgx.StrictNamedArgs{"job": t.job.ID, "after": c.after, "through": t.upper(), "size": outcomeChunkSize}
		err := pgx.BeginFunc(ctx, db.pool, func(tx pgx.Tx) error {
			if _, err := tx.Exec(ctx, forbidSort); err != nil {
				return err
			}
			return tx.QueryRow(ctx, readChunkEnd, pg.Planned, args).Scan(&c.through)
		})
		if err != nil {
			return err
		}
	}
	rows, _ := db.pool.Query(ctx, countChunk, pg.Planned, pgx.StrictNamedArgs{
		"job": t.job.ID, "after": c.after, "through": c.through, "since": t.job.CreatedAt.Add(-pg.LedgerSlack),
	})
	counts := map[inbox.Obstacle]*int64{
		"delivered": &c.Delivered, "pending": &c.Pending, "marked_done": &c.MarkedDone, "discarded": &c.Discarded,
		"expired": &c.Expired, "superseded": &c.Superseded,
	}
	obstacles := map[inbox.Obstacle]*int64{
		inbox.ObstacleFailed: &c.Failed, inbox.ObstacleParked: &c.Parked,
		inbox.ObstaclePaused: &c.Held, inbox.ObstacleOrderingKey: &c.Held, inbox.ObstacleBreaker: &c.Held,
	}
	var (
		p      inbox.JobProblem
		failed int64
	)
	_, err := pgx.ForEachRow(rows, []any{
		&c.CountedAt, &failed, &p.Obstacle, &p.Deliveries, &p.Example.Message, &p.Example.Handler, &p.SourceID,
		&p.Handler, &p.Class, &p.ResponseStatus, &p.Error, &p.ResponseBody,
	}, func() error {
		c.deliveries += p.Deliveries
		c.FirstAttemptFailed += failed
		*cmp.Or(counts[p.Obstacle], obstacles[p.Obstacle]) += p.Deliveries
		if obstacles[p.Obstacle] != nil {
			c.Problems = append(c.Problems, p)
		}
		return nil
	})
	if err != nil {
		return err
	}
	c.Discarded += c.Superseded
	c.Problems = largestProblems(c.Problems)
	c.read = time.Now()
	if index == len(t.chunks) {
		t.chunks = append(t.chunks, c)
	}
	t.chunks[index] = c
	return nil
}

// DeliveryHold returns what blocks a delivery's next attempt.
func (db *DB) DeliveryHold(ctx context.Context, id inbox.DeliveryID) (hold inbox.DeliveryHold, err error) {
	args := pgx.StrictNamedArgs{"id": id.Message, "handler": id.Handler}
	err = db.pool.QueryRow(ctx, readObstacle, pg.Planned, args).Scan(&hold.Obstacle, &hold.Error)
	if err != nil && !errors.Is(err, pgx.ErrNoRows) {
		return hold, fmt.Errorf("read what blocks delivery %s: %w", id, pg.MapError(err))
	}
	return hold, nil
}
