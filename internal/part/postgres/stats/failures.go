package stats

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// answersOfSample collects the rows whose latest answer was a 200. Each row gets a copy of the array.
const answersOfSample = `
array_agg(id) FILTER (WHERE last_response_status = 200) OVER () AS answered_200`

// causeOfA is the cause of the attempt a at the handler h. An attempt that is stored without one still needs the advice
// that a retry may repeat the app's work, so its other columns stand in.
const causeOfA = `coalesce(a.cause, CASE
    WHEN a.response_status = 429 THEN '{"kind": "` + string(inbox.FailureThrottled) + `"}'
    WHEN a.response_status = 200 AND a.class = 'status' THEN '{"kind": "` + string(inbox.FailureWrongAnswer) + `"}'
    WHEN a.class = 'timeout' THEN jsonb_build_object('kind', '` + string(inbox.FailureNoAnswer) + `',
        'timeout', CASE WHEN a.duration >= h.timeout THEN (extract(epoch FROM h.timeout) * 1e9)::bigint END)
    ELSE '{}' END)`

// answersOfF has the causes of those deliveries' attempts with a 200, because an app may fail only now and then.
const answersOfF = `(
    SELECT coalesce(jsonb_agg(DISTINCT ` + causeOfA + `), '[]')
    FROM unnest(f.answered_200) AS d (id) CROSS JOIN LATERAL (
        SELECT cause, class, response_status, duration FROM attempt
        WHERE (id, handler_id) = (d.id, h.id) AND response_status = 200 AND NOT stale OFFSET 0
    ) AS a)`

// causeOfF is that of the attempt whose error the delivery has.
const causeOfF = `coalesce((
    SELECT ` + causeOfA + ` FROM attempt AS a
    WHERE (a.id, a.handler_id) = (f.id, h.id) AND a.finished_at >= f.received_at AND a.error = f.last_error
      AND NOT a.stale
    ORDER BY a.claim_seq DESC LIMIT 1), '{}')`

// readLatestFailures checks a few deliveries of each handler. Those that are due last have usually failed most
// recently. Of those, it takes one with the most frequent answer, because a single Retry-After can be due last.
const readLatestFailures = `
SELECT h.id, f.status, coalesce(f.last_error, ''), ` + causeOfF + `, f.next_retry_time, f.source_id,
       coalesce((SELECT min(a.finished_at) - f.received_at FROM attempt AS a
                 WHERE (a.id, a.handler_id) = (f.id, h.id) AND a.finished_at >= f.received_at
                   AND a.response_status = ANY (@refusals) AND strpos(f.last_error, a.error) > 0), '0'),
       ` + answersOfF + `, f.id, f.received_at, coalesce(f.last_response_status, 0)
FROM handler AS h
CROSS JOIN LATERAL (
    (SELECT id, status, last_error, max(next_retry_time) OVER () AS next_retry_time, source_id, received_at,
            last_response_status, ` + answersOfSample + `
     FROM ((SELECT id, CASE WHEN ` + pg.WasExcused + ` THEN 'FAILED' ELSE ` + pg.ShownStatus + ` END AS status,
                   last_error, next_retry_time, source_id, received_at, last_response_status
            FROM delivery WHERE handler_id = h.id AND status IN ('PENDING', 'FAILED')
            ORDER BY next_retry_time DESC, id DESC LIMIT @look)
           UNION ALL
           (SELECT id, 'FAILED', last_error, coalesce(resume_at, now()), source_id, received_at, last_response_status
            FROM delivery WHERE handler_id = h.id AND ` + pg.IsPassed + ` LIMIT @look)) AS d
     WHERE status = 'FAILED' AND (@sources::bigint[] IS NULL OR source_id = ANY (@sources))
     ORDER BY count(*) OVER (PARTITION BY last_response_status) DESC, d.next_retry_time DESC, id DESC LIMIT 1)
    UNION ALL
    (SELECT *, ` + answersOfSample + `
     FROM (SELECT id, status, last_error, next_retry_time, source_id, received_at, last_response_status FROM delivery
           WHERE handler_id = ANY (ARRAY [h.id]) AND status = 'MANUAL_REQUIRED' -- as in readWaiting
           ORDER BY handler_id DESC, id DESC LIMIT @look) AS d
     WHERE @sources::bigint[] IS NULL OR source_id = ANY (@sources) ORDER BY id DESC LIMIT 1)
) AS f
WHERE h.deleted_at IS NULL AND (@handlers::bigint[] IS NULL OR h.id = ANY (@handlers))`

// signatureRefusals are the statuses with which apps answer a wrong signature.
var signatureRefusals = []int32{400, 401, 403, 500}

// LatestFailures returns each handler's most recently failed deliveries.
func (db *DB) LatestFailures(ctx context.Context, within *inbox.Reach) ([]inbox.LatestFailure, error) {
	list, err := db.readFailures(ctx, within)
	return latestFailures(list), err
}

// failure is a row of readLatestFailures.
type failure struct {
	inbox.LatestFailure
	Message        int64
	ReceivedAt     time.Time
	ResponseStatus int // 0 if there was no answer
}

func latestFailures(list []failure) []inbox.LatestFailure {
	return pg.Column(list, func(f *failure) inbox.LatestFailure { return f.LatestFailure })
}

func (db *DB) readFailures(ctx context.Context, within *inbox.Reach) ([]failure, error) {
	args := pg.WithReach(within, pgx.StrictNamedArgs{"look": statsLeast, "refusals": signatureRefusals})
	rows, _ := db.pool.Query(ctx, readLatestFailures, pg.Planned, args)
	list, err := pgx.CollectRows(rows, pgx.RowToStructByPos[failure])
	if err != nil {
		return nil, fmt.Errorf("read the latest failures: %w", pg.MapError(err))
	}
	return list, nil
}
