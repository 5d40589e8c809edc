package browse

import (
	"context"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
)

const readMessageTypes = `
SELECT g.id, m.message_type
FROM unnest(@ids::bigint[]) AS g (id)
CROSS JOIN LATERAL (
    SELECT message_type FROM inbox_message WHERE id = g.id AND received_at BETWEEN @first AND @last LIMIT 1
) AS m`

// MessageTypes returns the types of messages by their numbers.
func MessageTypes(ctx context.Context, conn pg.Conn, messages pg.IDSpan) (map[int64]string, error) {
	if len(messages.IDs) == 0 {
		return nil, nil
	}
	var (
		id          int64
		messageType string
	)
	types := make(map[int64]string, len(messages.IDs))
	rows, _ := conn.Query(ctx, readMessageTypes, pg.Planned,
		pgx.StrictNamedArgs{"ids": messages.IDs, "first": messages.First, "last": messages.Last})
	_, err := pgx.ForEachRow(rows, []any{&id, &messageType}, func() error {
		types[id] = messageType
		return nil
	})
	return types, err
}

// readAccepted scans the newest outcomes of all handlers, because outcomes have no index by handler. An operator's DONE
// has no claim.
const readAccepted = `
SELECT id, received_at, finished_at
FROM (SELECT * FROM outcome WHERE finished_at > @since AND finished_at <= now()
      ORDER BY finished_at DESC LIMIT 10000) AS o
WHERE handler_id = @handler AND result = 'DONE' AND claim_token IS NOT NULL
  AND (@sources::bigint[] IS NULL OR source_id = ANY (@sources))
ORDER BY finished_at DESC LIMIT 300`

// Accepted is a message that a handler has accepted.
type Accepted struct {
	Type string
	At   time.Time
}

// LatestAccepted returns some hundred of the messages that a handler has accepted last, newest first. It finds fewer if
// other handlers are much busier. sources limits them, unless it is nil.
func LatestAccepted(
	ctx context.Context, conn pg.Conn, handler int64, sources []int64, since time.Time,
) ([]Accepted, error) {
	var messages pg.IDSpan
	rows, _ := conn.Query(ctx, readAccepted, pg.Planned,
		pgx.StrictNamedArgs{"handler": handler, "sources": sources, "since": since})
	list, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (a Accepted, err error) {
		var (
			id         int64
			receivedAt time.Time
		)
		err = row.Scan(&id, &receivedAt, &a.At)
		messages.Add(id, receivedAt)
		return a, err
	})
	if err != nil {
		return nil, err
	}
	types, err := MessageTypes(ctx, conn, messages)
	for i, id := range messages.IDs {
		list[i].Type = types[id]
	}
	return list, err
}
