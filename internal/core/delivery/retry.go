package delivery

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// retryShown starts deliveries over. Only the last error remains of their failures. A delivery in a lane, even a FAILED
// head, goes back to WAITING, and the lane continues with its lowest id.
const retryShown = lockShown + `, retried AS (
    UPDATE delivery AS d
    SET status = CASE WHEN d.ordering_key IS NULL THEN 'PENDING' ELSE 'WAITING' END,
        next_retry_time = CASE WHEN d.ordering_key IS NULL THEN now() ELSE 'infinity' END,
        retry_count = 0, requested = true, first_failed_at = NULL, last_failed_at = NULL, last_failure = NULL,
        asked_until = NULL, resume_at = NULL, type_hash = NULL, woken = NULL, ` + endProbe + `
    FROM chosen AS c WHERE d.id = ANY (ARRAY [c.id]) AND d.handler_id = c.handler_id
), audited AS (` + auditChosen + `)
SELECT ` + changedColumns + ` FROM chosen`

// Retry makes parked or FAILED deliveries due now, with all their retries. They must be as shown, and their handler
// must exist.
func (s *Store) Retry(ctx context.Context, tx pgx.Tx, r Request, shown []Shown) (retried []Changed, err error) {
	var toSettle []Ref // the object of a single delivery is settled when its attempt ends
	if r.Job != 0 {
		toSettle = pg.Column(shown, func(d *Shown) Ref { return Ref{d.Message, d.Handler, d.ReceivedAt} })
	}

	retry := func() (err error) {
		retried, err = s.startOver(ctx, tx, r, shown)
		return err
	}
	err = InLanesOf(ctx, tx, idsOf(shown), func() error { return s.inObjects(ctx, tx, toSettle, retry) })
	return retried, err
}

func (s *Store) startOver(ctx context.Context, tx pgx.Tx, r Request, shown []Shown) ([]Changed, error) {
	args := r.auditArgs(inbox.DeliveryRetry, shownArgs(shown, inbox.ManualRequired, inbox.Failed))
	args["result"] = string(inbox.Pending)

	rows, _ := pg.QueryKept(ctx, tx, retryShown, args)
	return pgx.CollectRows(rows, pgx.RowToStructByPos[Changed])
}
