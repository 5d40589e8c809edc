package delivery

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// If a limit stops a handler's expression, nobody knows whether the handler should get the message. The delivery is
// then created as usual, and parked in the same transaction.

// parkNew parks new deliveries. Only the head of a lane can block it. So if the handler blocks on
// parked deliveries, a WAITING delivery only gets the error, and is parked when it becomes the head.
const parkNew = `
WITH given AS MATERIALIZED (
    SELECT g.*, h.when_parked = 'block' AND d.status = 'WAITING' AS waits
    FROM unnest(@ids::bigint[], @handlers::bigint[], @errors::text[]) AS g (id, handler_id, error)
    CROSS JOIN LATERAL (SELECT status FROM delivery WHERE (id, handler_id) = (g.id, g.handler_id) LIMIT 1) AS d
    JOIN handler AS h ON h.id = g.handler_id
), parked AS (
    UPDATE delivery AS d
    SET status = CASE WHEN g.waits THEN 'WAITING' ELSE 'MANUAL_REQUIRED' END, next_retry_time = 'infinity',
        claim_seq = CASE WHEN g.waits THEN 0 ELSE nextval('claim_fence') END,
        last_error = g.error, last_class = 'request', last_response_status = 0
    FROM given AS g
    WHERE d.id = ANY (ARRAY [g.id]) AND d.handler_id = g.handler_id AND d.claim_seq = 0
    RETURNING d.*
)
INSERT INTO attempt (id, handler_id, source_id, finished_at, claim_seq, claim_token, replay_no, retry_count, duration,
                     class, error)
SELECT id, handler_id, source_id, now(), claim_seq, gen_random_uuid(), replay_no, 0, '0', last_class, last_error
FROM parked`

// mustPark is true of a WAITING delivery d that parkNew could not park yet. No other has an error but no claim.
const mustPark = `d.claim_seq = 0 AND d.last_class = 'request'`

// ParkStopped parks deliveries that the transaction has created. stopped has the reason for each. The caller must
// advance their lanes afterwards.
func (s *Store) ParkStopped(ctx context.Context, tx pgx.Tx, stopped map[inbox.DeliveryID]string) error {
	if len(stopped) == 0 {
		return nil
	}

	var ids, handlers []int64
	var texts []string
	statuses := make(Statuses, len(stopped))
	for id, reason := range stopped {
		ids = append(ids, id.Message)
		handlers = append(handlers, id.Handler)
		statuses[id] = inbox.ManualRequired
		texts = append(texts, inbox.ErrorText("not sent: the handler's expression was stopped, because "+reason+
			". Retry the delivery to send the message, or discard it"))
	}

	args := pgx.StrictNamedArgs{"ids": ids, "handlers": handlers, "errors": texts}
	if err := pg.KeepPlans(ctx, tx, func(batch *pgx.Batch) { batch.Queue(parkNew, args) }); err != nil {
		return err
	}

	return s.NotifyParked(ctx, tx, statuses)
}
