package storetest

import (
	"crypto/sha256"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/inbox"
)

// NewMessage returns a message of the fixture's source, routed to its handler. It doesn't store the message.
func (f *Fixture) NewMessage(id string) inbox.Message {
	body := []byte("body of " + id)
	sum := sha256.Sum256(body)
	return inbox.Message{
		SourceID: f.SourceID, MessageID: id, MessageType: "paid", Body: body, BodyHash: [16]byte(sum[:16]),
		Routes: []inbox.Route{{HandlerID: f.HandlerID, MaxRetryCount: 2}},
	}
}

// Keyed returns a message with a business key.
func (f *Fixture) Keyed(id, key string) inbox.Message {
	m := f.NewMessage(id)
	m.BizKey = key
	return m
}

// Ordered returns a message with an ordering key, for a handler that preserves order.
func (f *Fixture) Ordered(id, key string) inbox.Message {
	m := f.NewMessage(id)
	m.OrderingKey = key
	m.Routes[0].InOrder = true
	return m
}

// Hour returns a time on a day in the distant past.
func Hour(n int) time.Time { return time.Date(2020, 1, 1, n, 0, 0, 0, time.UTC) }

// MustInsert stores the messages in one batch.
func (f *Fixture) MustInsert(t *testing.T, messages ...inbox.Message) []inbox.Stored {
	t.Helper()
	stored, err := f.Insert(t.Context(), f.Version, messages)
	if err != nil {
		t.Fatalf("Insert = %v", err)
	}
	return stored
}

// MustQuarantine stores a request and returns its number.
func (f *Fixture) MustQuarantine(t *testing.T, q inbox.Quarantined) int64 {
	t.Helper()
	if q.SourceID == 0 {
		q.SourceID = f.SourceID
	}
	if err := f.Quarantine(t.Context(), []inbox.Quarantined{q}); err != nil {
		t.Fatal(err)
	}
	return f.Value(t, `SELECT max(id) FROM quarantine`)
}

// MessageIDs returns the message_id of each stored message, sorted and separated by spaces.
func (f *Fixture) MessageIDs(t *testing.T) string {
	t.Helper()
	var ids []string
	rows, _ := f.Pool.Query(t.Context(), `SELECT message_id FROM inbox_message ORDER BY message_id`)
	ids, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil {
		t.Fatal(err)
	}
	return strings.Join(ids, " ")
}
