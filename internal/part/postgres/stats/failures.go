package stats

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

// errorsOfSample collects the errors of all rows, as tally.Errors describes them. Each row gets a copy of the arrays,
// so they have no element for other answers than 200.
const errorsOfSample = `
array_agg(coalesce(last_error, '')) FILTER (WHERE last_response_status = 200) OVER () AS errors,
bool_or(last_response_status IS DISTINCT FROM 200) OVER () AS has_others,
array_agg(id) FILTER (WHERE last_response_status = 200) OVER () AS answered_200`

// errorsOfF adds the errors of those deliveries' earlier attempts, because an app may fail only now and then.
const errorsOfF = `ARRAY(
    SELECT unnest(f.errors)
    UNION
    SELECT '' WHERE f.has_others
    UNION
    SELECT a.error FROM unnest(f.answered_200) AS d (id) CROSS JOIN LATERAL (
        SELECT error FROM attempt
        WHERE (id, handler_id) = (d.id, h.id) AND response_status = 200 OFFSET 0
    ) AS a)`

// readLatestFailures checks a few deliveries of each handler. Those that are due last have usually failed most
// recently. Of those, it takes one with the most frequent answer, because a single Retry-After can be due last.
const readLatestFailures = `
SELECT h.id, f.status, coalesce(f.last_error, ''), f.next_retry_time, f.source_id,
       coalesce((SELECT min(a.finished_at) - f.received_at FROM attempt AS a
                 WHERE (a.id, a.handler_id) = (f.id, h.id) AND a.finished_at >= f.received_at
                   AND a.response_status = ANY (@refusals) AND strpos(f.last_error, a.error) > 0), '0'),
       f.id, f.received_at, coalesce(f.last_response_status, 0), ` + errorsOfF + `
FROM handler AS h
CROSS JOIN LATERAL (
    (SELECT id, status, last_error, max(next_retry_time) OVER () AS next_retry_time, source_id, received_at,
            last_response_status, ` + errorsOfSample + `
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
    (SELECT *, ` + errorsOfSample + `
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
	ResponseStatus int      // 0 if there was no answer
	Errors         []string // of the sample that it was chosen from
}

// sampledErrors returns the errors by handler id.
func sampledErrors(list []failure) map[int64]tally.Errors {
	sampled := make(map[int64]tally.Errors, len(list))
	for _, f := range list {
		errors := sampled[f.HandlerID]
		if f.Status == inbox.Failed {
			errors.Failed = f.Errors
		} else {
			errors.Parked = f.Errors
		}
		sampled[f.HandlerID] = errors
	}
	return sampled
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
