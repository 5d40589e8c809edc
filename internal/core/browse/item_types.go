package browse

import (
	"context"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// ItemReaders returns the reader for a source's messages, or nil if their items never have other types.
type ItemReaders func(sourceID int64) inbox.ItemReader

// AddItemTypes sets the ItemTypes of messages. It reads only the bodies of sources that have a reader, and keeps none.
func AddItemTypes(ctx context.Context, conn pg.Conn, readers ItemReaders, messages ...*inbox.MessageState) error {
	var span pg.IDSpan
	byID := make(map[int64]*inbox.MessageState)
	for _, m := range messages {
		if readers(m.SourceID) != nil {
			span.Add(m.ID, m.ReceivedAt)
			byID[m.ID] = m
		}
	}
	if len(byID) == 0 {
		return nil
	}

	var (
		id            int64
		headers, body []byte
	)
	args := pgx.StrictNamedArgs{"ids": span.IDs, "from": span.First, "to": span.Last}
	rows, _ := conn.Query(ctx, readPayloads, pg.Planned, args)
	_, err := pgx.ForEachRow(rows, []any{&id, &headers, &body}, func() error {
		stored := byID[id].Message
		stored.Headers = headers
		stored.Body = body
		if items := readers(stored.SourceID); items != nil { // the source may have changed meanwhile
			byID[id].ItemTypes = items.Types(&stored)
		}
		return nil
	})
	return err
}
