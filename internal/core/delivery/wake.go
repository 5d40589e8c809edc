package delivery

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/core/retries"
	"github.com/inboxd/inboxd/internal/inbox"
)

// wakeDeliveries makes failed deliveries due now, or after their lane's spacing. With pass_rejected, the attempt is an
// early one, unless few retries rule that out. One that waits in its lane is only marked, and the lane is reviewed.
const wakeDeliveries = `
WITH chosen AS MATERIALIZED (
    SELECT d.* FROM unnest((SELECT @ids::bigint[]), (SELECT @seqs::bigint[])) AS g (id, claim_seq)
    CROSS JOIN LATERAL (SELECT * FROM delivery WHERE id = g.id AND handler_id = @handler LIMIT 1) AS d
    WHERE d.claim_seq = g.claim_seq
), lanes AS MATERIALIZED (
    SELECT c.id, l.* FROM chosen AS c
    CROSS JOIN LATERAL (
        SELECT handler_id, source_id, ordering_key FROM lane
        WHERE (handler_id, source_id, ordering_key) = (c.handler_id, c.source_id, c.ordering_key)
        LIMIT 1 FOR UPDATE SKIP LOCKED
    ) AS l
    WHERE c.status = 'WAITING'
), marked AS (` + markLanes + `
), locked AS MATERIALIZED (
    SELECT d.id, d.handler_id,
           (SELECT pass_rejected FROM handler WHERE id = @handler)
               AND (d.max_retry_count >= @fewest OR (d.last_failure = @unreachable) IS TRUE) AS early,
           greatest(now(), ` + pg.SpacedUntil + `) AS due
    FROM (SELECT id, status FROM chosen WHERE status = 'FAILED' UNION SELECT id, 'WAITING' FROM lanes) AS w
    CROSS JOIN LATERAL (
        SELECT * FROM delivery WHERE id = w.id AND handler_id = @handler AND status || '' = w.status
        LIMIT 1 FOR UPDATE SKIP LOCKED
    ) AS d
    WHERE (d.asked_until > now()) IS NOT TRUE
)
UPDATE delivery AS d
SET woken = nullif(w.early, false),
    resume_at = CASE WHEN w.early AND d.status = 'FAILED' AND d.next_retry_time > w.due
                     THEN coalesce(d.resume_at, d.next_retry_time) ELSE d.resume_at END,
    next_retry_time = CASE WHEN d.status = 'FAILED' THEN least(d.next_retry_time, w.due) ELSE d.next_retry_time END
FROM locked AS w WHERE d.id = ANY (ARRAY [w.id]) AND d.handler_id = w.handler_id`

// markLanes asks for a review of the locked lanes in the CTE lanes.
const markLanes = `
    UPDATE lane AS l SET review_at = least(l.review_at, now()) FROM lanes AS g
    WHERE l.handler_id = ANY (ARRAY [g.handler_id]) AND (l.source_id, l.ordering_key) = (g.source_id, g.ordering_key)`

// wake makes failed deliveries due before their retry, and returns their number.
func wake(ctx context.Context, pool pg.Pool, handler int64, rows []ruleRow) (n int, err error) {
	if len(rows) == 0 {
		return 0, nil
	}

	err = pg.KeepPlans(ctx, pool, func(batch *pgx.Batch) {
		batch.Queue(wakeDeliveries, pgx.StrictNamedArgs{
			"handler": handler, "ids": pg.Column(rows, func(r *ruleRow) int64 { return r.ID }),
			"seqs":   pg.Column(rows, func(r *ruleRow) int64 { return r.claimSeq }),
			"fewest": retries.FewestForExtra, "unreachable": string(retries.Unreachable),
		}).Exec(func(tag pgconn.CommandTag) error {
			n = int(tag.RowsAffected())
			return nil
		})
	})
	return n, err
}

// readWakeable runs a statement that returns rowColumns of a handler's deliveries. It returns all rows, and those that
// the rules of pass_rejected don't keep from being woken.
func readWakeable(
	ctx context.Context, pool pg.Pool, handler int64, sql string, args pgx.StrictNamedArgs,
) (all, wakeable []ruleRow, now time.Time, err error) {
	var f ruleFacts
	args["handler"] = handler
	err = pg.KeepPlans(ctx, pool, func(batch *pgx.Batch) {
		batch.Queue(readHandlers, pgx.StrictNamedArgs{"handlers": []int64{handler}}).Query(f.scanHandlers)
		batch.Queue(sql, args).Query(func(rows pgx.Rows) error {
			var r ruleRow
			_, err := pgx.ForEachRow(rows, r.fields(), func() error {
				all = append(all, r.complete())
				return nil
			})
			return err
		})
	})

	for _, r := range all {
		if h := f.handlers[handler]; !h.passRejected || r.MayWake(&h.Handler, f.now) {
			wakeable = append(wakeable, r)
		}
	}
	return all, wakeable, f.now, err
}

const (
	readWaiting = `
SELECT ` + rowColumns + ` FROM delivery AS d
WHERE handler_id = @handler AND status IN ('PENDING', 'FAILED')
  AND (next_retry_time, id) > (greatest(@due::timestamptz, now()), @message::bigint)
ORDER BY next_retry_time, id LIMIT (SELECT @page::integer)`

	hastenPage = 100 // at least
)

// Hasten wakes up to most of the deliveries that wait for a handler that was down, except after the given statuses. It
// reads one page after the given place, and returns the place to continue from, or zero after the last page.
func Hasten(
	ctx context.Context, pool pg.Pool, handler int64, after inbox.Place, except []int, most int,
) (next inbox.Place, err error) {
	page := max(most, hastenPage)
	all, rows, now, err := readWakeable(ctx, pool, handler, readWaiting,
		pgx.StrictNamedArgs{"due": after.Due, "message": after.Message, "page": page})
	if len(all) == page {
		next = inbox.Place{Due: all[page-1].nextAttempt, Message: all[page-1].ID}
	}

	rows = slices.DeleteFunc(rows, func(r ruleRow) bool {
		isChallenge := r.lastClass == inbox.ClassConnection // its status is the firewall's
		blamesMessage := !isChallenge && slices.Contains(except, r.LastStatus)
		return r.status != inbox.Failed || blamesMessage ||
			!retries.WaitsForHandler(&r.Delivery, r.maxRetryCount, now)
	})
	if err == nil {
		_, err = wake(ctx, pool, handler, rows[:min(most, len(rows))])
	}
	if err != nil {
		return inbox.Place{}, fmt.Errorf("reschedule failed deliveries: %w", pg.MapError(err))
	}
	return next, nil
}
