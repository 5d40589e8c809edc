package tasks

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/inboxd/inboxd/internal/inbox"
)

// readTasks returns a limited number of bytes of each column, and NULL for a value that is too large. An id or type is
// truncated only beyond the inbox's limit, so that the inbox still refuses it. An impossible write time becomes NULL.
//
// pg_column_size counts compressed bytes, so it only avoids converting headers that are certainly too large. OFFSET 0
// makes that conversion run once.
const readTasks = `
SELECT id, left(message_id::text, 513), left(message_type, 513),
       coalesce(left(biz_key, @texts::integer + 1), ''), coalesce(left(ordering_key, @texts::integer + 1), ''),
       CASE WHEN octet_length(h.text) <= @texts THEN h.text END,
       CASE WHEN octet_length(content_type) <= @texts THEN content_type END,
       CASE WHEN octet_length(body) <= @limit THEN body END,
       CASE WHEN created_at BETWEEN 'epoch' AND now() + interval '1 day' THEN created_at END
FROM outbox_task
CROSS JOIN LATERAL (
    SELECT CASE WHEN headers IS NULL THEN '{}' WHEN pg_column_size(headers) <= @texts THEN headers::text END OFFSET 0
) AS h (text)
WHERE id = ANY ((SELECT @ids::bigint[])::bigint[])`

// textLimit is the maximum size in bytes of an event's headers (as JSON), of its content type, and of each key.
const textLimit = 1 << 20

// Messages implements Store.
func (s *pgStore) Messages(ctx context.Context, claims []inbox.Claim) (map[int64]*inbox.Message, error) {
	messages := make(map[int64]*inbox.Message, len(claims))
	return messages, s.read(ctx, claims, messages)
}

// read reads the claimed events into messages. If PostgreSQL can't return a value, read bisects the claims to isolate
// the event that contains it.
func (s *pgStore) read(ctx context.Context, claims []inbox.Claim, messages map[int64]*inbox.Message) error {
	_, err := collect(ctx, s, s.pool, readTasks, pgx.StrictNamedArgs{
		"ids":   taskIDs(claims, func(c *inbox.Claim) int64 { return c.Message }),
		"limit": s.bodyLimit, "texts": textLimit,
	}, func(row pgx.CollectableRow) (id int64, err error) {
		var (
			m                    = inbox.Message{SourceID: s.sourceID}
			headers, contentType *string
			written              *time.Time
		)
		err = row.Scan(&id, &m.MessageID, &m.MessageType, &m.BizKey, &m.OrderingKey, &headers, &contentType, &m.Body,
			&written)
		complete(&m, headers, contentType)
		if written != nil {
			m.EventTime = *written
		}
		messages[id] = &m
		return id, err
	})
	// Class 22 is a data exception. 54000 means a text over 1 GB, which a few huge JSON numbers can produce.
	if pgErr, ok := errors.AsType[*pgconn.PgError](err); ok &&
		(strings.HasPrefix(pgErr.Code, "22") || pgErr.Code == "54000") {
		if len(claims) == 1 {
			m := &inbox.Message{SourceID: s.sourceID}
			m.MarkUnusable("one of its text columns can't be read as UTF-8, or is too large: SQLSTATE " + pgErr.Code)
			messages[claims[0].Message] = m
			return nil
		}
		half := len(claims) / 2
		if err := s.read(ctx, claims[:half], messages); err != nil {
			return err
		}
		return s.read(ctx, claims[half:], messages)
	}
	if err != nil {
		return s.fail("read events", err)
	}
	return nil
}

// complete sets a message's headers, content type and keys in their stored form, or marks the message as unusable. A
// nil argument or body means that the value was too large.
func complete(m *inbox.Message, headers, contentType *string) {
	switch {
	case m.Body == nil:
		m.MarkUnusable("its body is larger than the source's body limit")
	case headers == nil:
		m.MarkUnusable("its headers have more than 1 MiB")
	case contentType == nil:
		m.MarkUnusable("its content type has more than 1 MiB")
	case len(m.BizKey) > textLimit || len(m.OrderingKey) > textLimit:
		m.MarkUnusable("one of its keys has more than 1 MiB")
	default:
		m.ContentType = *contentType
		m.Headers = headerLines(*headers)
	}
	m.BizKey = inbox.StoredKey(m.BizKey)
	m.OrderingKey = inbox.StoredKey(m.OrderingKey)
}

// headerLines converts a JSON object to Headers, sorted by name and in the service's spelling. A value that isn't a
// string stays JSON. JSON that isn't an object becomes the value of a single header.
func headerLines(object string) inbox.Headers {
	var headers map[string]json.RawMessage
	if object != "[]" && json.Unmarshal([]byte(object), &headers) != nil { // PHP writes [] for no headers
		headers = map[string]json.RawMessage{"Outbox-Headers": json.RawMessage(object)}
	}
	lines := inbox.Headers{}
	for _, name := range slices.Sorted(maps.Keys(headers)) {
		var value string
		if json.Unmarshal(headers[name], &value) != nil {
			value = string(headers[name])
			if compact := new(bytes.Buffer); json.Compact(compact, headers[name]) == nil {
				value = compact.String()
			}
		}
		lines = lines.Append(inbox.StorableHeader(name, value))
	}
	return lines
}
