package postgres

import (
	"context"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/pg"
)

// readBacklogs counts by handler through the partial indexes, and stops at @cap.
const readBacklogs = `
SELECT h.id, ready.n, ready.age, parked.n
FROM handler AS h
CROSS JOIN LATERAL (
    SELECT count(*) AS n, now() - greatest('epoch', least(min(next_retry_time), now())) AS age
    FROM (SELECT next_retry_time FROM delivery
          WHERE handler_id = h.id AND status IN ('PENDING', 'FAILED')
          ORDER BY next_retry_time LIMIT @cap) AS d
) AS ready
CROSS JOIN LATERAL (
    SELECT count(*) AS n
    FROM (SELECT FROM delivery WHERE handler_id = h.id AND status = 'MANUAL_REQUIRED' LIMIT @cap) AS d
) AS parked
WHERE h.deleted_at IS NULL`

// Backlogs counts each handler's waiting deliveries, up to limit.
func (db *DB) Backlogs(ctx context.Context, limit int) ([]inbox.Backlog, error) {
	rows, _ := db.pool.Query(ctx, readBacklogs, pg.Planned, pgx.StrictNamedArgs{"cap": limit})
	backlogs, err := pgx.CollectRows(rows, pgx.RowToStructByPos[inbox.Backlog])
	if err != nil {
		return nil, fmt.Errorf("count backlogs: %w", pg.MapError(err))
	}
	return backlogs, nil
}
