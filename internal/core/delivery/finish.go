package delivery

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// recordDone finishes deliveries. It replaces each row by its outcome in one statement.
const recordDone = `
WITH result AS (
    SELECT * FROM unnest((SELECT @ids::bigint[]), (SELECT @handlers::bigint[]), (SELECT @tokens::uuid[]),
                         (SELECT @statuses::integer[]), (SELECT @durations::interval[]), (SELECT @bodies::bytea[]))
         AS r (id, handler_id, token, response_status, duration, body)
), finished AS (
    DELETE FROM delivery AS d USING result AS r
    WHERE d.id = ANY (ARRAY [r.id]) AND d.handler_id = r.handler_id AND d.claim_token = r.token
    RETURNING d.*, r.response_status, r.duration, r.body
), ledger AS (
    INSERT INTO outcome (id, handler_id, source_id, received_at, finished_at, claimed_at, claim_seq, claim_token,
                         replay_no, attempts, max_retry_count, response_status, duration, result, ordering_key,
                         response_body)
    SELECT id, handler_id, source_id, received_at, now(), claimed_at, claim_seq, claim_token, replay_no,
           retry_count + 1, max_retry_count, response_status, duration, 'DONE', ordering_key, nullif(body, '')
    FROM finished
)
SELECT id, handler_id, 'DONE' FROM finished`

func doneArgs(results []inbox.Result) pgx.StrictNamedArgs {
	args := claimArgs(results)
	args["statuses"] = pg.Column(results, func(r *inbox.Result) int32 { return int32(r.ResponseStatus) })
	args["durations"] = pg.Column(results, attemptDuration)
	args["bodies"] = pg.Column(results, func(r *inbox.Result) []byte { return pg.OrEmpty(r.ResponseBody) })
	return args
}

// attemptDuration returns nil (NULL) if the attempt's duration is unknown.
func attemptDuration(r *inbox.Result) *time.Duration {
	if r.Class == inbox.ClassLeaseExpired {
		return nil
	}
	return &r.Duration
}

// recordDoneInOrder is like recordDone, for handlers that detect late arrivals.
const recordDoneInOrder = `
WITH result AS (
    SELECT * FROM unnest((SELECT @ids::bigint[]), (SELECT @handlers::bigint[]), (SELECT @tokens::uuid[]),
                         (SELECT @statuses::integer[]), (SELECT @durations::interval[]), (SELECT @keys::text[]),
                         (SELECT @event_times::timestamptz[]), (SELECT @bodies::bytea[]))
         AS r (id, handler_id, token, response_status, duration, key, event_time, body)
), finished AS (
    DELETE FROM delivery AS d USING result AS r
    WHERE d.id = ANY (ARRAY [r.id]) AND d.handler_id = r.handler_id AND d.claim_token = r.token
    RETURNING d.*, r.response_status, r.duration, r.key, r.event_time, r.body
), ledger AS (
    INSERT INTO outcome (id, handler_id, source_id, received_at, finished_at, claimed_at, claim_seq, claim_token,
                         replay_no, attempts, max_retry_count, response_status, duration, result,
                         ordering_key, response_body, late_after)
    SELECT id, handler_id, source_id, received_at, now(), claimed_at, claim_seq, claim_token, replay_no,
           retry_count + 1, max_retry_count, response_status, duration, 'DONE', ordering_key, nullif(body, ''),
           (SELECT l.id FROM last_delivered AS l
            WHERE (l.handler_id, l.source_id, l.ordering_key) = (f.handler_id, f.source_id, f.key)
              AND l.event_time > f.event_time AND l.event_time` + isPlausible + `)
    FROM finished AS f
), latest AS (
    INSERT INTO last_delivered AS l (handler_id, source_id, ordering_key, event_time, id, day)
    SELECT DISTINCT ON (handler_id, source_id, key)
           handler_id, source_id, key, event_time, id, (now() AT TIME ZONE 'UTC')::date
    FROM finished WHERE key <> '' AND event_time` + isPlausible + `
    ORDER BY handler_id, source_id, key, event_time DESC, id DESC
    ON CONFLICT (handler_id, source_id, ordering_key)
    DO UPDATE SET event_time = excluded.event_time, id = excluded.id, day = excluded.day
    WHERE excluded.event_time > l.event_time OR NOT l.event_time` + isPlausible + `
)
SELECT id, handler_id, 'DONE' FROM finished`

func doneInOrderArgs(results []inbox.Result) pgx.StrictNamedArgs {
	args := doneArgs(results)
	args["keys"] = pg.Column(results, func(r *inbox.Result) string { return r.InOrder.Key })
	args["event_times"] = pg.Column(results, func(r *inbox.Result) time.Time { return r.InOrder.EventTime })
	return args
}

// FinishWith runs work in the transaction that finishes a claimed delivery, so that both commit or neither does. work
// returns the result. If the claim was lost, FinishWith rolls back and returns ErrConflict.
func (s *Store) FinishWith(ctx context.Context, work func(pgx.Tx) (inbox.Result, error)) error {
	var rec *recording
	err := pgx.BeginFunc(ctx, s.Pool, func(tx pgx.Tx) error {
		done, err := work(tx)
		if err != nil {
			return err
		}

		rec = &recording{results: []inbox.Result{done}}
		if err = s.record(ctx, tx, rec); err == nil && len(rec.statuses) == 0 {
			err = fmt.Errorf("the claim was lost while the function ran: %w", inbox.ErrConflict)
		}
		return err
	})
	if err == nil {
		rec.attempts.wakeOthers(ctx, s.Pool)
	}
	return err
}
