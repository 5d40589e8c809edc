package delivery

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// shortenDelays gives waiting deliveries their handler's current delay, if it is shorter than theirs. It skips locked
// rows, but counts them. The orders select the partial indexes, and the UPDATE has no join, whatever the statistics.
const shortenDelays = `
WITH longer AS MATERIALIZED (
    SELECT d.id, d.handler_id
    FROM handler AS h
    CROSS JOIN LATERAL (
        (SELECT * FROM delivery WHERE handler_id = h.id AND status = 'PENDING' AND next_retry_time > now()
         ORDER BY next_retry_time, id)
        UNION ALL
        (SELECT * FROM delivery WHERE handler_id = h.id AND status = 'WAITING' ORDER BY source_id, ordering_key, id)
    ) AS d
    WHERE h.id = ANY (@handlers) AND d.claim_seq = 0 AND d.not_before > greatest(now(), d.received_at + h.delay)
    LIMIT @page
), shortened AS (
    UPDATE delivery AS d
    SET (not_before, next_retry_time) = (
        SELECT least(d.not_before, due),
               CASE WHEN d.status = 'PENDING' THEN least(d.next_retry_time, due) ELSE d.next_retry_time END
        FROM (SELECT greatest(now(), d.received_at + delay) AS due FROM handler WHERE id = d.handler_id) AS h)
    WHERE ctid = ANY (ARRAY (
        SELECT u.ctid FROM longer AS l CROSS JOIN LATERAL (
            SELECT ctid FROM delivery WHERE id = l.id AND handler_id = l.handler_id FOR UPDATE SKIP LOCKED
        ) AS u))
)
SELECT count(*) > 0 FROM longer`

// ShortenDelays applies the handlers' current delays to a page of the deliveries that have longer ones. It reports
// whether there were any.
func ShortenDelays(ctx context.Context, conn pg.Conn, handlers []int64, page int) (found bool, err error) {
	args := pgx.StrictNamedArgs{"handlers": handlers, "page": page}
	err = conn.QueryRow(ctx, shortenDelays, pg.Planned, args).Scan(&found)
	return found, err
}

// endDelay also ends the delays of the earlier deliveries in the lane, which must not be overtaken.
const endDelay = `
WITH chosen AS (
    SELECT * FROM delivery AS d
    WHERE d.id = @id AND d.handler_id = @handler AND d.claim_seq = 0 AND d.not_before > now()
      AND EXISTS (SELECT FROM handler AS h WHERE h.id = d.handler_id AND h.deleted_at IS NULL)
    FOR UPDATE
), ahead AS (
    SELECT l.head AS id FROM chosen JOIN lane AS l USING (handler_id, source_id, ordering_key)
    UNION ALL
    SELECT w.id FROM chosen AS p JOIN delivery AS w USING (handler_id, source_id, ordering_key)
    WHERE w.status = 'WAITING' AND w.id < p.id
), moved AS (
    UPDATE delivery
    SET not_before = now(), requested = requested OR id = @id,
        next_retry_time = CASE WHEN status = 'PENDING' THEN least(next_retry_time, now()) ELSE next_retry_time END
    WHERE id = ANY (ARRAY (SELECT id FROM chosen UNION ALL TABLE ahead)) AND handler_id = @handler
      AND claim_seq = 0 AND not_before > now()
)` + auditChosen

// EndDelay is an operator's retry of a delivery that waits for its handler's delay. It reports whether it did wait.
func EndDelay(ctx context.Context, tx pgx.Tx, by inbox.Actor, id inbox.DeliveryID) (ended bool, err error) {
	args := Request{By: by}.auditArgs(inbox.DeliveryRetry, pgx.StrictNamedArgs{
		"id": id.Message, "handler": id.Handler, "result": string(inbox.Pending),
	})

	err = InLanesOf(ctx, tx, []inbox.DeliveryID{id}, func() error {
		tag, err := tx.Exec(ctx, endDelay, pg.Planned, args)
		ended = tag.RowsAffected() > 0
		return err
	})
	return ended, err
}
