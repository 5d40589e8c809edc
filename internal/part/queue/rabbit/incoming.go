package rabbit

import (
	"encoding/binary"
	"fmt"
	"strconv"
	"time"
	"unicode/utf8"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/queue"
)

// system is this driver's name in an inbox.QueueOriginal. The original's Native contains the encoded properties
// without the headers, and a header's Native contains its encoded field.
const system = "amqp"

// propertyHeaders are the header names under which sheets, HTTP handlers and other systems see the properties.
var propertyHeaders = [numProperties]string{
	propContentType:     "Content-Type",
	propContentEncoding: "Content-Encoding",
	propCorrelationID:   "Correlation-Id",
	propMessageID:       inbox.HeaderQueueID,
	propType:            inbox.HeaderQueueType,
	// These have a prefix, because HTTP and many producers use the plain names for something else.
	propPriority:   "Amqp-Priority",
	propReplyTo:    "Amqp-Reply-To",
	propExpiration: "Amqp-Expiration",
	propTimestamp:  "Amqp-Timestamp",
	propUserID:     "Amqp-User-Id",
	propAppID:      "Amqp-App-Id",
	propClusterID:  "Amqp-Cluster-Id",
}

// delivery is a message that was received from the server.
type delivery struct {
	message inbox.QueueMessage
	tag     uint64
	size    int64 // the size of the body and the properties
	written time.Time
}

// newDelivery combines the library's delivery with the encoded properties, which the library hasn't seen.
func newDelivery(d *amqp.Delivery, encoded []byte) delivery {
	p := parseProperties(encoded)
	original := &inbox.QueueOriginal{System: system}
	for name, f := range tableFields(p[propHeaders]) {
		h := inbox.QueueHeader{Name: name, Value: f.text()}
		if f.kind != 'S' || !utf8.Valid(f.value) {
			h.Native = f.appendTo(nil)
		}
		original.Headers = append(original.Headers, h)
	}
	p[propHeaders] = nil
	original.Native = p.encode()
	m := queue.NewMessage(original, d.Body)
	keepStoredIDs(m)

	// A producer's headers with these names could be mistaken for a queue position or a user verified by the server.
	queue.SetHeader(m.Header, inbox.HeaderQueuePosition, "")
	queue.SetHeader(m.Header, propertyHeaders[propUserID], "")
	set := func(name, value string) {
		if value != "" {
			queue.SetHeader(m.Header, name, value)
		}
	}
	for i, name := range propertyHeaders {
		if name != "" {
			set(name, p.text(i))
		}
	}
	set(inbox.HeaderQueueRoute, d.RoutingKey)
	// The default exchange routes by the queue's name, which is useless as an ordering key.
	if d.Exchange != "" && m.Header.Get(inbox.HeaderQueueKey) == "" {
		m.Header.Del(inbox.HeaderQueueKey)
		set(inbox.HeaderQueueKey, d.RoutingKey)
	}
	made := delivery{message: m, tag: d.DeliveryTag, size: int64(len(d.Body) + len(encoded))}
	if p[propTimestamp] != nil {
		made.written = time.Unix(int64(binary.BigEndian.Uint64(p[propTimestamp])), 0)
	}
	return made
}

// text returns a property as text, or "" if it is absent.
func (p *properties) text(property int) string {
	switch value := p[property]; {
	case value == nil:
		return ""
	case property == propTimestamp:
		return string(field{'T', value}.text())
	case property == propPriority:
		return strconv.Itoa(int(value[0]))
	default:
		return string(value)
	}
}

// keepStoredIDs formats floats and decimals in the headers that form a message's id as earlier releases did. A message
// that they stored must still be recognized when it is redelivered.
func keepStoredIDs(m inbox.QueueMessage) {
	for _, h := range m.Original.Headers {
		f, _, _ := cutField(h.Native)
		if f.kind != 'f' && f.kind != 'd' && f.kind != 'D' {
			continue
		}
		switch name := queue.HeaderName(h.Name); {
		case name != inbox.HeaderQueueID && name != "Ce-Id" && name != "Ce-Source":
		case f.kind == 'D':
			m.Header.Set(name, fmt.Sprintf("{%d %d}", f.value[0], int32(binary.BigEndian.Uint32(f.value[1:]))))
		default:
			m.Header.Set(name, strconv.FormatFloat(f.float(), 'g', -1, 8*len(f.value)))
		}
	}
}
