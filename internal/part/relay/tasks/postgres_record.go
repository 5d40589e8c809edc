package tasks

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// recordSettings forbids sequential scans, in addition to pgSettings.
var recordSettings = pg.Evaluate(pgSettings + `,
       set_config('enable_seqscan', 'off', true), set_config('jit', 'off', true)`)

// Each of these statements checks the claim's token and finds its rows by primary key. The sub-selects hide the
// arrays' lengths from the planner, as in package postgres.
//
// id = ANY (ARRAY [r.id]) means id = r.id, but forces an index lookup. A plain equality allows a merge join, which
// would read the whole backlog if VACUUM recently found the table empty.
const (
	// recordDone deletes finished tasks. A task with a business key is kept for a while, so that the key stays reserved.
	// Its payload is cleared, because the inbox now has the message. IS NOT NULL would let PostgreSQL read the whole
	// index of business keys.
	recordDone = `
WITH result AS (
    SELECT * FROM unnest((SELECT @ids::bigint[]), (SELECT @tokens::uuid[])) AS r (id, token)
), deleted AS (
    DELETE FROM outbox_task AS t USING result AS r
    WHERE t.id = ANY (ARRAY [r.id]) AND t.claim_token = r.token AND t.biz_key IS NULL
    RETURNING t.id
), kept AS (
    UPDATE outbox_task AS t
    SET status = 'SUCCESS', finished_at = now(), headers = '{}', body = '',
        claim_token = NULL, claimed_at = NULL, lease_until = NULL
    FROM result AS r WHERE t.id = ANY (ARRAY [r.id]) AND t.claim_token = r.token AND num_nulls(t.biz_key) = 0
    RETURNING t.id
)
SELECT id, 'SUCCESS' FROM deleted UNION ALL SELECT id, 'SUCCESS' FROM kept`

	// recordFailed keeps an ordered task's due time, because later tasks would overtake it otherwise.
	recordFailed = `
UPDATE outbox_task AS t
SET status = CASE WHEN r.permanent OR t.retry_count >= t.max_retry_count THEN 'MANUAL_REQUIRED' ELSE 'FAILED' END,
    retry_count = CASE WHEN r.permanent THEN t.retry_count ELSE least(t.retry_count::bigint + 1, t.max_retry_count) END,
    next_retry_time = CASE WHEN t.ordering_key IS NULL THEN now() + r.delay ELSE t.next_retry_time END,
    last_error = r.error, claim_token = NULL, claimed_at = NULL, lease_until = NULL, finished_at = NULL
FROM unnest((SELECT @ids::bigint[]), (SELECT @tokens::uuid[]), (SELECT @permanent::boolean[]),
            (SELECT @delays::interval[]), (SELECT @errors::text[])) AS r (id, token, permanent, delay, error)
WHERE t.id = ANY (ARRAY [r.id]) AND coalesce(t.claim_token, '00000000-0000-0000-0000-000000000000') = r.token
RETURNING t.id, t.status`

	// recordReleased releases the claims of tasks that the inbox didn't accept.
	recordReleased = `
UPDATE outbox_task AS t
SET status = CASE WHEN t.retry_count = 0 THEN 'INIT' ELSE 'FAILED' END,
    next_retry_time = CASE WHEN t.ordering_key IS NULL THEN now() ELSE t.next_retry_time END,
    claim_token = NULL, claimed_at = NULL, lease_until = NULL
FROM unnest((SELECT @ids::bigint[]), (SELECT @tokens::uuid[])) AS r (id, token)
WHERE t.id = ANY (ARRAY [r.id]) AND t.claim_token = r.token
RETURNING t.id, t.status`

	// readLost checks the results that changed no row. If a task is missing or finished, either this claim finished it in
	// a commit whose response was lost, or another claim did. In both cases the inbox has the event exactly once.
	readLost = `SELECT id FROM outbox_task WHERE id = ANY ((SELECT @ids::bigint[])::bigint[]) AND status <> 'SUCCESS'`
)

// Record implements Store.
func (s *pgStore) Record(ctx context.Context, _ string, results []inbox.Result) ([]inbox.Recorded, error) {
	at, err := s.record(ctx, s.pool, results)
	if err != nil {
		return nil, s.fail("record results", err)
	}
	var lost []int64
	for _, r := range results {
		if r.Verdict != inbox.VerdictDone && r.Handler == inbox.OrderedTasks {
			s.rescanOrdered()
		}
		if _, ok := at[r.Message]; !ok {
			lost = append(lost, r.Message)
		}
	}
	stale := make(map[int64]bool)
	if len(lost) > 0 {
		there, err := collect(ctx, s, s.pool, readLost, pgx.StrictNamedArgs{"ids": lost}, pgx.RowTo[int64])
		if err != nil {
			return nil, s.fail("check lost claims", err)
		}
		for _, id := range there {
			stale[id] = true
		}
	}
	recorded := make([]inbox.Recorded, len(results))
	for i, r := range results {
		status, ok := at[r.Message]
		if !ok && !stale[r.Message] {
			status = inbox.TaskSuccess
		}
		recorded[i] = inbox.Recorded{Status: status, Stale: stale[r.Message]}
	}
	return recorded, nil
}

// record groups results by verdict, and runs one statement for each group.
func (s *pgStore) record(ctx context.Context, conn querier, results []inbox.Result) (map[int64]inbox.Status, error) {
	parts := make(map[string][]inbox.Result)
	for _, r := range results {
		statement := recordFailed
		switch r.Verdict {
		case inbox.VerdictDone:
			statement = recordDone
		case inbox.VerdictRelease:
			statement = recordReleased
		}
		parts[statement] = append(parts[statement], r)
	}
	at := make(map[int64]inbox.Status, len(results))
	batch := newBatch(recordSettings)
	for statement, part := range parts {
		args := pgx.StrictNamedArgs{
			"ids":    taskIDs(part, func(r *inbox.Result) int64 { return r.Message }),
			"tokens": column(part, func(r *inbox.Result) pgtype.UUID { return uuid(r.Token) }),
		}
		if statement == recordFailed {
			args["permanent"] = column(part, func(r *inbox.Result) bool { return r.Verdict == inbox.VerdictPermanent })
			args["delays"] = column(part, func(r *inbox.Result) time.Duration { return r.Delay })
			args["errors"] = column(part, func(r *inbox.Result) string { return inbox.ValidText(r.Error) })
		}
		batch.Queue(s.names.Replace(statement), args).Query(func(rows pgx.Rows) error {
			var (
				id     int64
				status string
			)
			_, err := pgx.ForEachRow(rows, []any{&id, &status}, func() error {
				at[id] = inbox.Status(status)
				return nil
			})
			return err
		})
	}
	return at, conn.SendBatch(ctx, batch).Close()
}

// readExpired locks a page of expired claims. Claims that expired long ago were already released, so the lower bound
// avoids scanning their dead index entries. It also returns claims that no relay can have made by now: those from
// before the clock was set back, and those that the service's INSERT wrote with no lease or an endless one.
const readExpired = `
SELECT id, ordering_key IS NOT NULL, claim_token, retry_count
FROM outbox_task
WHERE status = 'PROCESSING' AND id = ANY (ARRAY (
    (SELECT id FROM outbox_task
     WHERE status = 'PROCESSING' AND coalesce(lease_until, finished_at) BETWEEN @bound AND now()
     ORDER BY coalesce(lease_until, finished_at) LIMIT @page)
    UNION ALL
    (SELECT id FROM outbox_task WHERE status = 'PROCESSING' AND coalesce(lease_until, finished_at) IS NULL LIMIT @page)
    UNION ALL
    (SELECT id FROM outbox_task
     WHERE status = 'PROCESSING' AND coalesce(lease_until, finished_at) > now() + interval '1 minute'
       AND (claimed_at IS NULL OR claimed_at > now() + interval '1 second'
            OR lease_until IS NULL OR lease_until > claimed_at + interval '1 day')
     LIMIT @page)
))
FOR UPDATE SKIP LOCKED`

const leaseExpired = "the relay did not report a result before its lease expired"

// These control the lower bound of the search for expired claims.
const (
	expiredSlack = time.Minute // how long a claim's commit may take without its expiry being missed
	expiredEvery = time.Minute // how often the bound is ignored; a failover may have set the clock back
)

// Reclaim implements Store.
func (s *pgStore) Reclaim(
	ctx context.Context, _ string, page int, delay func(track int64, retryCount int) time.Duration,
) ([]inbox.Recorded, error) {
	var (
		expired []inbox.Result
		at      map[int64]inbox.Status
		now     time.Time
	)
	if time.Since(s.fullScanAt) >= expiredEvery {
		s.expired = time.Time{}
		s.fullScanAt = time.Now()
	}
	err := pgx.BeginTxFunc(ctx, s.pool, pgx.TxOptions{IsoLevel: pgx.ReadCommitted}, func(tx pgx.Tx) error {
		if err := tx.QueryRow(ctx, `SELECT now()`).Scan(&now); err != nil {
			return err
		}
		if s.expired.After(now) {
			s.expired = time.Time{} // the clock was set back
		}
		args := pgx.StrictNamedArgs{"page": page, "bound": timestamp(s.expired)}
		var err error
		expired, err = collect(ctx, s, tx, readExpired, args, func(row pgx.CollectableRow) (r inbox.Result, err error) {
			var (
				token   pgtype.UUID
				ordered bool
			)
			err = row.Scan(&r.Message, &ordered, &token, &r.RetryCount)
			r.Handler = inbox.PlainTasks
			if ordered {
				r.Handler = inbox.OrderedTasks
			}
			r.Token = token.Bytes
			r.Delay = delay(r.Handler, r.RetryCount)
			r.Verdict = inbox.VerdictRetry
			r.Class = inbox.ClassLeaseExpired
			r.Error = leaseExpired
			return r, err
		})
		if err != nil || len(expired) == 0 {
			return err
		}
		at, err = s.record(ctx, tx, expired)
		return err
	})
	if err != nil {
		return nil, s.fail("reclaim", err)
	}
	if len(expired) == 0 {
		s.expired = now.Add(-expiredSlack)
		return nil, nil
	}
	s.rescanOrdered()
	reclaimed := make([]inbox.Recorded, 0, len(at))
	for _, status := range at {
		reclaimed = append(reclaimed, inbox.Recorded{Status: status})
	}
	return reclaimed, nil
}

func column[R, T any](rows []R, field func(*R) T) []T {
	values := make([]T, len(rows))
	for i := range rows {
		values[i] = field(&rows[i])
	}
	return values
}

func taskIDs[R any](rows []R, id func(*R) int64) []int64 { return column(rows, id) }

func uuid(t inbox.Token) pgtype.UUID { return pgtype.UUID{Bytes: t, Valid: true} }
