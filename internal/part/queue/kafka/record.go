//go:build !nokafka

package kafka

import (
	"encoding/base64"
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/queue"
)

// system is this driver's name in an inbox.QueueOriginal. Native is the record's timestamp in Unix milliseconds, as 8
// big-endian bytes, or empty if the record has none.
const system = "kafka"

// headerTimestamp carries the producer's timestamp, in Unix milliseconds, when a forwarded record gets a new
// timestamp.
const headerTimestamp = "inbox-record-timestamp"

// topicID distinguishes a topic from an earlier one with the same name. Brokers report it in metadata since Kafka 2.8,
// and in fetches since 3.1. Otherwise it is zero.
type topicID [16]byte

func (id topicID) known() bool { return id != topicID{} }

// String returns the id as Kafka's tools print it.
func (id topicID) String() string { return base64.RawURLEncoding.EncodeToString(id[:]) }

// record is a fetched record.
type record struct {
	*kgo.Record
	topicID topicID // as the fetch reported it
}

// size returns the bytes that count against queue.BatchBytes.
func (r record) size() int {
	size := len(r.Key) + len(r.Value)
	for _, h := range r.Headers {
		size += len(h.Key) + len(h.Value)
	}
	return size
}

// message returns the record as sheets see it.
func (r record) message() inbox.QueueMessage {
	original := &inbox.QueueOriginal{
		System: system, Key: r.Key, Tombstone: r.Value == nil, Headers: make([]inbox.QueueHeader, len(r.Headers)),
	}
	for i, h := range r.Headers {
		original.Headers[i] = inbox.QueueHeader{Name: h.Key, Value: h.Value}
	}
	if millis := r.Timestamp.UnixMilli(); millis >= 0 {
		original.Native = binary.BigEndian.AppendUint64(nil, uint64(millis))
	}
	m := queue.NewMessage(original, r.Value)
	position := r.position()
	queue.SetHeader(m.Header, inbox.HeaderQueuePosition, position)
	id, ok := r.producerID()
	if !ok {
		id = position
	}
	queue.SetHeader(m.Header, inbox.HeaderQueueID, id)
	if len(r.Key) > 0 {
		queue.SetHeader(m.Header, inbox.HeaderQueueKey, keyText(r.Key))
	}
	return m
}

// producerID returns the header Message-Id if it has a single value that is a valid message id. The result for a given
// record must never change, because stored messages use it.
func (r record) producerID() (id string, ok bool) {
	for _, h := range r.Headers {
		if !isNamed(h.Key, inbox.HeaderQueueID) {
			continue
		}
		// A value with a line break or NUL is ignored entirely.
		switch value := string(h.Value); {
		case strings.ContainsAny(value, "\r\n\x00"):
		case ok && value != id:
			return "", false
		default:
			id, ok = value, true
		}
	}
	return id, ok && strings.TrimSpace(id) != "" && inbox.WhyUnstorable(id) == ""
}

// isNamed compares header names, ignoring ASCII case. The length check rules out Unicode case folding.
func isNamed(spelled, name string) bool {
	return len(spelled) == len(name) && strings.EqualFold(spelled, name)
}

// position returns a unique position for the record. The topic id distinguishes it from the records of an earlier
// topic with the same name. If fetches have no topic id, the record's timestamp is used instead.
func (r record) position() string {
	if !r.topicID.known() {
		return fmt.Sprintf("%s/%d/%d/%d", r.Topic, r.Partition, r.Offset, r.Timestamp.UnixMilli())
	}
	return fmt.Sprintf("%s/%d/%d", r.topicID, r.Partition, r.Offset)
}

// keyText returns a key in a form that a header can carry. Binary keys are common, and a sheet ignores a blank key, so
// both are written in hexadecimal.
//
// A binary key and a text key that spells its hexadecimal form get the same ordering key. That only orders them
// together.
func keyText(key []byte) string {
	text := string(key)
	if utf8.ValidString(text) && !strings.ContainsFunc(text, unicode.IsControl) && strings.TrimSpace(text) != "" {
		return text
	}
	return "0x" + hex.EncodeToString(key)
}

// recordFormat says how a handler's deliveries are converted to records.
type recordFormat struct {
	topic          string // may contain typeMark
	keepsID        bool   // keep the producer's Message-Id
	keepsTimestamp bool   // keep the producer's timestamp
}

func (f recordFormat) record(m *queue.Outgoing) *kgo.Record {
	record := &kgo.Record{Topic: strings.ReplaceAll(f.topic, typeMark, m.Type), Value: m.Body}
	var original inbox.QueueOriginal
	if m.Original != nil {
		original = *m.Original
	}
	switch {
	case len(m.Body) > 0:
	case original.Tombstone:
		record.Value = nil
	default:
		record.Value = []byte{} // nil would delete the key from a compacted topic
	}
	record.Key = original.Key
	if record.Key == nil && m.Key != "" {
		record.Key = []byte(m.Key)
	}
	attributes := f.idAttributes(m, original.Headers)
	kind := queue.Attribute{Name: inbox.HeaderQueueType, Value: m.Type}
	isKind := func(h inbox.QueueHeader) bool { return isNamed(h.Name, kind.Name) }
	if !m.BothNames && slices.ContainsFunc(original.Headers, isKind) {
		kind.Value = "" // with the producer's "type", a case-insensitive consumer would see two
	}
	attributes = append(attributes, kind)
	if original.System == system && len(original.Native) == 8 {
		if millis := int64(binary.BigEndian.Uint64(original.Native)); f.keepsTimestamp {
			record.Timestamp = time.UnixMilli(millis)
		} else {
			timestamp := queue.Attribute{Name: headerTimestamp, Value: strconv.FormatInt(millis, 10), Overrides: true}
			attributes = append(attributes, timestamp)
		}
	}
	headers := m.Headers(system, attributes...)
	record.Headers = make([]kgo.RecordHeader, len(headers))
	for i, h := range headers {
		record.Headers[i] = kgo.RecordHeader{Key: h.Name, Value: h.Value}
	}
	return record
}

// idAttributes returns the attributes that give a record either the producer's Message-Id or the webhook-id, never
// both.
func (f recordFormat) idAttributes(m *queue.Outgoing, producers []inbox.QueueHeader) (all []queue.Attribute) {
	for _, h := range producers {
		if isNamed(h.Name, inbox.HeaderQueueID) {
			all = append(all, queue.Attribute{Name: h.Name, Overrides: !f.keepsID})
		}
	}
	own := queue.Attribute{Name: inbox.HeaderQueueID, Value: m.ID, Overrides: !f.keepsID}
	// A system such as AMQP has the producer's id outside the headers.
	other := m.Header.Get(inbox.HeaderQueueID)
	switch {
	case len(all) > 0 && f.keepsID:
		own.Value = ""
	case len(all) > 0, other == "", other == m.Header.Get(inbox.HeaderQueuePosition):
	case f.keepsID:
		own.Value = other
	case m.Original != nil:
		all = append(all, queue.Attribute{Name: queue.OriginalPrefix + inbox.HeaderQueueID, Value: other})
	}
	return append(all, own)
}
