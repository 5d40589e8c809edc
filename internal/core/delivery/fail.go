package delivery

import (
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/core/retries"
	"github.com/inboxd/inboxd/internal/inbox"
)

// isEarly is true of a delivery d whose next or current attempt comes before its retry is due.
const isEarly = `(d.resume_at IS NOT NULL)`

const wasWidespread = `(last_failure = '` + string(retries.Widespread) + `') IS TRUE`

const failureParks = `r.permanent OR d.retry_count >= d.max_retry_count AND NOT r.uncounted AND NOT ` + isEarly

// retryTime is that of the next regular attempt, which an early one doesn't change.
const retryTime = `CASE WHEN ` + isEarly + ` THEN greatest(d.resume_at, now(), now() + r.asked)
    ELSE now() + r.delay END`

// recordFailed sets deliveries to FAILED, or to MANUAL_REQUIRED if no retries are left or the failure is permanent.
// An uncounted or early failure doesn't use up a retry. A probe returns to its place in the lane. An excused failure
// is also uncounted, and leaves the delivery as an operator's retry would.
const recordFailed = `
WITH result AS (
    SELECT *
    FROM unnest((SELECT @ids::bigint[]), (SELECT @handlers::bigint[]), (SELECT @tokens::uuid[]),
                (SELECT @permanent::boolean[]), (SELECT @uncounted::boolean[]), (SELECT @delays::interval[]),
                (SELECT @retry_counts::integer[]), (SELECT @classes::text[]), (SELECT @statuses::integer[]),
                (SELECT @durations::interval[]), (SELECT @errors::text[]), (SELECT @bodies::bytea[]),
                (SELECT @failures::text[]), (SELECT @asked::interval[]), (SELECT @extra::boolean[]),
                (SELECT @excused::boolean[]), (SELECT @causes::text[]))
         AS r (id, handler_id, token, permanent, uncounted, delay, tried, class, response_status, duration, error, body,
               failure, asked, extra, excused, cause)
), moved AS (
    UPDATE delivery AS d
    SET status = CASE WHEN ` + failureParks + ` THEN 'MANUAL_REQUIRED'
                      WHEN d.probe_until IS NOT NULL THEN 'WAITING' WHEN r.excused THEN 'PENDING' ELSE 'FAILED' END,
        retry_count = CASE WHEN r.permanent OR r.uncounted OR ` + isEarly + `
                           THEN d.retry_count ELSE least(d.retry_count + 1, d.max_retry_count) END,
        next_retry_time = CASE WHEN ` + failureParks + ` OR d.probe_until IS NOT NULL THEN 'infinity'
                               ELSE ` + retryTime + ` END,
        resume_at = CASE WHEN d.probe_until IS NOT NULL THEN ` + retryTime + ` END,
        probe_until = NULL, woken = NULL, excused = nullif(r.excused, false),
        last_failure = CASE WHEN NOT r.excused THEN r.failure END,
        asked_until = CASE WHEN NOT r.excused THEN now() + r.asked END,
        first_failed_at = CASE WHEN NOT r.excused THEN coalesce(d.first_failed_at, now()) END,
        last_failed_at = CASE WHEN NOT r.excused THEN now() END,
        last_error = r.error, last_class = r.class, last_response_status = r.response_status,
        claim_token = NULL, claimed_at = NULL, lease_until = NULL, owner = NULL
    FROM result AS r
    WHERE d.id = ANY (ARRAY [r.id]) AND d.handler_id = r.handler_id AND d.claim_token = r.token
    RETURNING d.id, d.handler_id, d.source_id, d.claim_seq, d.replay_no, d.status,
              r.token, r.tried, r.response_status, r.duration, r.class, r.error, r.body, r.extra, r.cause
), ledger AS (
    INSERT INTO attempt (id, handler_id, source_id, finished_at, claim_seq, claim_token, replay_no, retry_count,
                         response_status, duration, class, error, owner, response_body, extra, cause)
    SELECT id, handler_id, source_id, now(), claim_seq, token, replay_no, tried,
           response_status, duration, class, error, @owner, body, extra, nullif(cause, '')::jsonb
    FROM moved
)
SELECT id, handler_id, status FROM moved`

func mayPark(r inbox.Result) bool {
	return r.Verdict == inbox.VerdictPermanent || (r.Verdict == inbox.VerdictRetry && r.RetryCount >= r.MaxRetryCount)
}

func attemptArgs(owner string, results []inbox.Result) pgx.StrictNamedArgs {
	args := doneArgs(results)
	args["owner"] = owner
	args["retry_counts"] = pg.Column(results, func(r *inbox.Result) int32 { return int32(r.RetryCount) })
	args["classes"] = pg.Column(results, func(r *inbox.Result) string { return string(r.Class) })
	args["errors"] = pg.Column(results, func(r *inbox.Result) string { return inbox.ErrorText(r.Error) })
	return args
}

func (s *Store) failedArgs(owner string, results []inbox.Result) pgx.StrictNamedArgs {
	args := attemptArgs(owner, results)
	args["permanent"] = pg.Column(results, func(r *inbox.Result) bool { return r.Verdict == inbox.VerdictPermanent })
	args["uncounted"] = pg.Column(results, func(r *inbox.Result) bool { return r.Uncounted || r.Excused })
	args["excused"] = pg.Column(results, func(r *inbox.Result) bool { return r.Excused })
	args["extra"] = pg.Column(results, func(r *inbox.Result) bool { return r.Early })
	args["causes"] = pg.Column(results, func(r *inbox.Result) string { return r.Cause.Encode() })
	args["delays"] = pg.Column(results, func(r *inbox.Result) time.Duration {
		return retries.Delay(s.Snapshot().Handler(r.Handler), r)
	})
	args["failures"] = pg.Column(results, func(r *inbox.Result) string { return string(retries.Stored(r)) })
	args["asked"] = pg.Column(results, func(r *inbox.Result) *time.Duration {
		if d, asked := retries.AskedFor(r, s.passesRejected(r.Handler)); asked {
			return &d
		}
		return nil
	})
	return args
}
