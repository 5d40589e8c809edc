package ingest

import (
	"crypto/sha256"
	"encoding/json"
	"strconv"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/messagetype"
)

// keptEvent is the metadata of a quarantined outbox event. It is stored in Quarantined.Head, where an HTTP request has
// its path, query and headers.
type keptEvent struct {
	MessageID   string
	MessageType string
	EventTime   time.Time
	BizKey      string
	OrderingKey string
	ContentType string
	Headers     inbox.Headers
}

// describeEvent returns the quarantine record for an outbox event that has a known id but a different body.
func describeEvent(m *inbox.Message) (inbox.Quarantined, error) {
	head, err := json.Marshal(keptEvent{
		MessageID: m.MessageID, MessageType: m.MessageType, EventTime: m.EventTime, BizKey: m.BizKey,
		OrderingKey: m.OrderingKey, ContentType: m.ContentType, Headers: m.Headers,
	})
	return inbox.Quarantined{
		SourceID: m.SourceID, RefusedFor: inbox.DifferentBody, Headers: m.Headers.Masked(""), Body: m.Body, Head: head,
	}, err
}

// readEvent rebuilds the message of a quarantined outbox event.
func readEvent(source *inbox.Source, q *inbox.Quarantined) (*submission, error) {
	var kept keptEvent
	if err := json.Unmarshal(q.Head, &kept); err != nil {
		return nil, err
	}

	sum := sha256.Sum256(q.Body)
	submitted := &submission{source: source, bytes: len(q.Body), messages: []inbox.Message{{
		SourceID: source.ID, MessageID: kept.MessageID, MessageType: kept.MessageType, EventTime: kept.EventTime,
		BizKey: kept.BizKey, OrderingKey: kept.OrderingKey, ContentType: kept.ContentType, Headers: kept.Headers,
		Body: q.Body, BodyHash: [16]byte(sum[:16]), TypeRule: messagetype.UnknownRule,
	}}}
	scopeBizKey(source, &submitted.messages[0])
	return submitted, nil
}

// scopeBizKey gives an outbox event's business key a scope of its own. The outbox has let the key commit, so the event
// must be delivered even if the inbox still knows the key. The relay's repeats are recognized by their id.
func scopeBizKey(source *inbox.Source, m *inbox.Message) {
	if m.BizKey != "" && m.BizScope == "" && source.Kind() == inbox.SourceOutbox {
		m.BizScope = strconv.FormatInt(source.ID, 10) + "/" + m.MessageID
	}
}
