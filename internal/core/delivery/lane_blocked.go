package delivery

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// The limits for one page of blocked keys.
const (
	blockedStep  = 20_000 // lanes scanned
	blockedCount = 1000   // waiting deliveries counted per lane
)

// listBlocked also returns the last lane of a full page, even if it isn't blocked, as the cursor.
const listBlocked = `
WITH blocked AS MATERIALIZED (
    SELECT l.handler_id, l.source_id, l.ordering_key, l.head, l.next, l.more,
           d.id, d.claim_seq, d.status, d.received_at, d.next_retry_time, d.last_error
    FROM (` + walkLanes + `) AS l
    LEFT JOIN delivery AS d
         ON (d.id, d.handler_id) = (l.head, l.handler_id) AND d.status IN ('FAILED', 'MANUAL_REQUIRED')
            AND (l.head < l.passed_by AND (d.status = 'FAILED' OR ` + headWasPassed + `)) IS NOT TRUE
    WHERE l.handler_id = @handler AND (d.id IS NOT NULL OR l.more)
    ORDER BY l.source_id, l.ordering_key LIMIT @limit
)
SELECT l.source_id, l.ordering_key, l.more, s.name, l.id, coalesce(l.claim_seq, 0), coalesce(l.status, ''),
       l.received_at, CASE WHEN l.status = 'FAILED' THEN l.next_retry_time END, coalesce(l.last_error, ''),
       (SELECT count(*) FROM (SELECT FROM delivery WHERE ` + waitingInLane + ` LIMIT @count) AS w)
FROM blocked AS l JOIN source AS s ON s.id = l.source_id
ORDER BY l.source_id, l.ordering_key`

// BlockedKeys returns a page of a handler's ordering keys that a failed delivery blocks, and the next page's cursor.
func BlockedKeys(
	ctx context.Context, conn pg.Conn, within *inbox.Reach, handler int64, after inbox.Lane, limit int,
) (keys []inbox.BlockedKey, next inbox.Lane, err error) {
	args := pg.WithReach(within, pgx.StrictNamedArgs{
		"handler": handler, "source": after.SourceID, "key": after.OrderingKey,
		"step": blockedStep, "limit": limit, "count": blockedCount,
	})
	delete(args, "handlers")
	rows, _ := conn.Query(ctx, listBlocked, pg.Planned, args)

	looked := 0
	_, err = pgx.CollectRows(rows, func(row pgx.CollectableRow) (struct{}, error) {
		var (
			k             = inbox.BlockedKey{HandlerID: handler}
			more          bool
			head          *int64
			received, due *time.Time
		)
		err := row.Scan(&k.SourceID, &k.OrderingKey, &more, &k.Source,
			&head, &k.ClaimSeq, &k.Status, &received, &due, &k.LastError, &k.Waiting.N)

		looked++
		if more || looked == limit {
			next = k.Lane
		}

		if err == nil && head != nil {
			k.Head = *head
			k.ReceivedAt = *received
			k.NextRetryTime = pg.OrZero(due)
			k.OrderingKey = pg.WithoutTenant(k.OrderingKey)
			k.Waiting.AtLeast = k.Waiting.N == blockedCount
			keys = append(keys, k)
		}
		return struct{}{}, err
	})
	if err != nil {
		return nil, inbox.Lane{}, fmt.Errorf("list blocked keys: %w", pg.MapError(err))
	}

	return keys, next, nil
}
