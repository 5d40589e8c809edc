package postgres

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// Messages reads the claimed messages, keyed by id. Missing and erased messages are omitted.
func (db *DB) Messages(ctx context.Context, claims []inbox.Claim) (map[int64]*inbox.Message, error) {
	if len(claims) == 0 {
		return nil, nil
	}
	const columns = `
id, received_at, source_id, message_id, message_type, event_time, biz_key, ordering_key, content_type, headers, body`
	rows, _ := pg.QueryMessages(ctx, db.pool, columns, claims)
	found, err := pgx.CollectRows(rows, scanMessage)
	if err != nil {
		return nil, fmt.Errorf("read messages: %w", pg.MapError(err))
	}
	messages := make(map[int64]*inbox.Message, len(found))
	for _, m := range found {
		if !m.Headers.IsErased() { // the claim was lost before this read, and the delivery was discarded
			messages[m.ID] = m
		}
	}
	return messages, nil
}

func scanMessage(row pgx.CollectableRow) (*inbox.Message, error) {
	var (
		m                   inbox.Message
		eventTime           *time.Time
		bizKey, orderingKey *string
	)
	err := row.Scan(&m.ID, &m.ReceivedAt, &m.SourceID, &m.MessageID, &m.MessageType, &eventTime, &bizKey, &orderingKey,
		&m.ContentType, (*[]byte)(&m.Headers), &m.Body)
	if eventTime != nil {
		m.EventTime = *eventTime
	}
	if bizKey != nil {
		m.BizKey = *bizKey
	}
	if orderingKey != nil {
		m.OrderingKey = *orderingKey
	}
	return &m, err
}
