package rabbit

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/queue"
)

// brokerHeaders are renamed with queue.OriginalPrefix, because the broker or one of its plugins interprets or sets
// them. The broker compares the names exactly.
var brokerHeaders = map[string]bool{
	"CC": true, "BCC": true, // more routing keys; a value that isn't a list closes the channel
	"x-delay":                true,                      // the delayed message exchange
	"x-deduplication-header": true, "x-cache-ttl": true, // the deduplication plugin drops messages but confirms them
	// Federation doesn't forward a message that seems to have been there.
	"x-received-from":  true,
	"x-delivery-count": true, "x-acquired-count": true, // the previous queue's delivery counts
}

// directReplyTo is a reply-to value that closes the channel of a publisher that doesn't consume from it.
const directReplyTo = "amq.rabbitmq.reply-to"

// outgoingProperties returns the properties and headers with which a message is published.
func outgoingProperties(m *queue.Outgoing, keepsID bool) properties {
	var p properties
	var attributes []queue.Attribute
	isAMQP := m.Original != nil && m.Original.System == system
	if isAMQP {
		p, attributes = producerProperties(m)
	} else {
		p, attributes = headerProperties(m)
	}
	// moveToHeader removes a property, and keeps its value in a header for the consumer.
	moveToHeader := func(property int, name string) {
		attributes = append(attributes, queue.Attribute{Name: queue.OriginalPrefix + name, Value: p.text(property)})
		p[property] = nil
	}
	if !keepsID || (!isAMQP && p[propMessageID] == nil) || len(p[propMessageID]) > maxShort {
		moveToHeader(propMessageID, "message-id")
		p[propMessageID] = []byte(m.ID)
	}
	// The server closes the channel if user-id isn't the connection's user.
	moveToHeader(propUserID, "user-id")
	if string(p[propReplyTo]) == directReplyTo {
		moveToHeader(propReplyTo, "reply-to")
	}
	if p[propType] == nil && m.Type != "" && len(m.Type) <= maxShort {
		p[propType] = []byte(m.Type)
	}
	p[propDeliveryMode] = []byte{amqp.Persistent} // otherwise a server restart would lose confirmed messages
	if m.Key != "" {
		attributes = append(attributes, queue.Attribute{Name: inbox.HeaderQueueKey, Value: m.Key})
	}
	p[propHeaders] = headerTable(m.Headers(system, attributes...), isAMQP)
	return p
}

// encodingHeader carries a content encoding that isn't valid in HTTP, such as UTF-8.
const encodingHeader = "Inbox-Original-Content-Encoding"

// producerProperties returns the properties of a message that was read from AMQP. The attributes remove the headers
// that the reader derived from them. Consumers that need BothNames find the correlation id in its header too.
func producerProperties(m *queue.Outgoing) (properties, []queue.Attribute) {
	attributes := []queue.Attribute{{Name: encodingHeader}}
	for name := range m.Header {
		stays := m.BothNames && name == propertyHeaders[propCorrelationID]
		if !stays && slices.Contains(propertyHeaders[:], name) {
			attributes = append(attributes, queue.Attribute{Name: name})
		}
	}
	return parseProperties(m.Original.Native), attributes
}

// headerProperties derives properties from the headers of any other message. The attributes remove these headers.
func headerProperties(m *queue.Outgoing) (p properties, attributes []queue.Attribute) {
	value := func(name string) string { return strings.Join(m.Header[name], ", ") }
	for property, text := range map[int]string{
		propContentType:     value("Content-Type"),
		propContentEncoding: cmp.Or(value(encodingHeader), value("Content-Encoding")),
	} {
		if text != "" && len(text) <= maxShort {
			p[property] = []byte(text)
			attributes = append(attributes, queue.Attribute{Name: propertyHeaders[property]})
		}
	}
	if id := value(inbox.HeaderQueueID); id != "" {
		p[propMessageID] = []byte(id)
	}
	attributes = append(attributes,
		queue.Attribute{Name: inbox.HeaderQueueID}, queue.Attribute{Name: inbox.HeaderQueueType})
	if kind := value(inbox.HeaderQueueType); kind != m.Type {
		attributes = append(attributes, queue.Attribute{Name: queue.OriginalPrefix + "type", Value: kind})
	}
	p[propTimestamp] = binary.BigEndian.AppendUint64(nil, uint64(time.Now().Unix()))
	return p, attributes
}

// headerTable encodes headers in order. Other systems may repeat a name, but AMQP clients and RabbitMQ 4 keep only one
// value per name. So repeated values are joined into one field.
func headerTable(headers []inbox.QueueHeader, isAMQP bool) []byte {
	values := make(map[string][]field, len(headers))
	for _, h := range headers {
		f, _, ok := cutField(h.Native)
		if !ok || !isAMQP {
			f = untypedField(h.Value)
		}
		values[h.Name] = append(values[h.Name], f)
	}
	table := make([]byte, 0, 1024)
	for _, h := range headers {
		if fields, ok := values[h.Name]; ok {
			delete(values, h.Name)
			table = joinFields(fields).appendTo(shortString.append(table, []byte(fieldName(h.Name))))
		}
	}
	return table
}

func untypedField(value []byte) field {
	switch {
	case value == nil:
		return field{kind: 'V'}
	case utf8.Valid(value):
		return field{'S', value}
	}
	return field{'x', value}
}

// joinFields joins strings with commas, as HTTP does. Any other fields become a list.
func joinFields(fields []field) field {
	if len(fields) == 1 {
		return fields[0]
	}
	var list []byte
	var texts [][]byte
	for _, f := range fields {
		list = f.appendTo(list)
		if f.kind == 'S' {
			texts = append(texts, f.value)
		}
	}
	if len(texts) == len(fields) {
		return field{'S', bytes.Join(texts, []byte(", "))}
	}
	return field{'A', list}
}

// fieldName returns the name under which a header is written. A name that is too long is truncated and ends with its
// hash.
func fieldName(name string) string {
	if brokerHeaders[name] {
		return queue.OriginalPrefix + name
	}
	if len(name) <= maxShort {
		return name
	}
	sum := sha256.Sum256([]byte(name))
	return fmt.Sprintf("%s-%x", strings.ToValidUTF8(name[:maxShort-17], ""), sum[:8])
}
