package postgres

import (
	"context"
	"fmt"
	"math"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
)

// Messages reads the claimed messages, keyed by id. Missing and erased messages are omitted.
func (db *DB) Messages(ctx context.Context, claims []inbox.Claim) (map[int64]*inbox.Message, error) {
	messages, _, err := db.MessagesUpTo(ctx, claims, math.MaxInt32)
	return messages, err
}

// claimedColumns doesn't load an omitted body, because octet_length reads the size from a TOAST pointer.
const claimedColumns = `
id, received_at, source_id, message_id, message_type, event_time, biz_key, ordering_key, content_type, headers,
CASE WHEN octet_length(body) <= @limit THEN body END, octet_length(body)`

// MessagesUpTo is like Messages, but omits each body that has more than limit bytes. omitted has the sizes of those
// bodies.
func (db *DB) MessagesUpTo(
	ctx context.Context, claims []inbox.Claim, limit int,
) (messages map[int64]*inbox.Message, omitted map[int64]int, err error) {
	if len(claims) == 0 {
		return nil, nil, nil
	}

	rows, _ := pg.QueryMessagesWith(ctx, db.pool, claimedColumns, pgx.StrictNamedArgs{"limit": limit}, claims)
	found, err := pgx.CollectRows(rows, scanMessage)
	if err != nil {
		return nil, nil, fmt.Errorf("read messages: %w", pg.MapError(err))
	}

	messages = make(map[int64]*inbox.Message, len(found))
	omitted = make(map[int64]int)
	for _, m := range found {
		if m.Headers.IsErased() { // the claim was lost before this read, and the delivery was discarded
			continue
		}
		messages[m.ID] = m.Message
		if m.bodySize > limit {
			omitted[m.ID] = m.bodySize
		}
	}
	return messages, omitted, nil
}

// claimedMessage is a row of claimedColumns.
type claimedMessage struct {
	*inbox.Message
	bodySize int
}

func scanMessage(row pgx.CollectableRow) (claimedMessage, error) {
	var (
		m                   inbox.Message
		eventTime           *time.Time
		bizKey, orderingKey *string
		bodySize            int
	)
	err := row.Scan(&m.ID, &m.ReceivedAt, &m.SourceID, &m.MessageID, &m.MessageType, &eventTime, &bizKey, &orderingKey,
		&m.ContentType, (*[]byte)(&m.Headers), &m.Body, &bodySize)

	m.EventTime = pg.OrZero(eventTime)
	m.BizKey = pg.OrZero(bizKey)
	m.OrderingKey = pg.OrZero(orderingKey)
	return claimedMessage{&m, bodySize}, err
}
