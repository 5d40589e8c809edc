package browse

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
)

// Head is what a caller needs of a message before it decides to load the payload.
type Head struct {
	BodySize, HeadersSize int
	OrderingKey           string
	EventTime             time.Time
}

// readHeads loads no payload, because octet_length reads the size from a TOAST pointer. LATERAL with LIMIT keeps the
// planner from scanning a partition that has no statistics yet.
const readHeads = `
SELECT m.*
FROM unnest(@ids::bigint[]) AS wanted (id)
CROSS JOIN LATERAL (
    SELECT id, octet_length(body), octet_length(headers), coalesce(ordering_key, ''), event_time FROM inbox_message
    WHERE id = wanted.id AND received_at BETWEEN @first AND @last LIMIT 1
) AS m`

// MessageHeads returns the heads of messages by their ids. It omits missing messages.
func (db *DB) MessageHeads(ctx context.Context, messages pg.IDSpan) (map[int64]Head, error) {
	heads := make(map[int64]Head, len(messages.IDs))
	if len(messages.IDs) == 0 {
		return heads, nil
	}
	rows, _ := db.pool.Query(ctx, readHeads, pg.Planned, pgx.StrictNamedArgs{
		"ids": messages.IDs, "first": messages.First, "last": messages.Last,
	})
	var (
		id        int64
		head      Head
		eventTime *time.Time
	)
	_, err := pgx.ForEachRow(rows, []any{&id, &head.BodySize, &head.HeadersSize, &head.OrderingKey, &eventTime},
		func() error {
			head.EventTime = pg.OrZero(eventTime)
			heads[id] = head
			return nil
		})
	if err != nil {
		return nil, fmt.Errorf("read the sizes of messages: %w", pg.MapError(err))
	}
	return heads, nil
}
