package browse

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// Firsts has a delivery's first failure and first acceptance, which no retry or replay changes. A zero time means that
// there was none.
type Firsts struct {
	FailedAt, AcceptedAt time.Time
	Failure              string
}

// readFirsts skips stale successes, which have no class, and what an operator has marked as delivered, which has no
// claim. readDeliveries explains the range.
const readFirsts = `
SELECT id, handler_id, failed_at, coalesce(failure, ''), accepted_at
FROM (SELECT DISTINCT ON (id, handler_id)
             id, handler_id, finished_at AS failed_at, coalesce(nullif(error, ''), class) AS failure
      FROM attempt
      WHERE id = ANY (@ids) AND id BETWEEN @lowest AND @highest AND finished_at >= @since AND class <> ''
      ORDER BY id, handler_id, finished_at) AS failed
FULL JOIN (SELECT id, handler_id, min(finished_at) AS accepted_at
           FROM outcome
           WHERE id = ANY (@ids) AND id BETWEEN @lowest AND @highest AND finished_at >= @since
             AND result = 'DONE' AND claimed_at IS NOT NULL
           GROUP BY id, handler_id) AS accepted USING (id, handler_id)`

// Firsts returns the Firsts of the messages' deliveries.
func (db *DB) Firsts(ctx context.Context, messages []*inbox.MessageState) (map[inbox.DeliveryID]Firsts, error) {
	firsts := make(map[inbox.DeliveryID]Firsts)
	if len(messages) == 0 {
		return firsts, nil
	}

	var (
		id                   inbox.DeliveryID
		failure              string
		failedAt, acceptedAt *time.Time
	)
	rows, _ := db.pool.Query(ctx, readFirsts, pg.Planned, ledgerRange(messages))
	_, err := pgx.ForEachRow(rows, []any{&id.Message, &id.Handler, &failedAt, &failure, &acceptedAt}, func() error {
		firsts[id] = Firsts{FailedAt: pg.OrZero(failedAt), AcceptedAt: pg.OrZero(acceptedAt), Failure: failure}
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("read the first attempts: %w", pg.MapError(err))
	}
	return firsts, nil
}
