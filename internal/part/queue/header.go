package queue

import (
	"maps"
	"net/http"
	"net/textproto"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/memo"
)

// cloudEvents are the prefixes of CloudEvents attributes in queues: two for AMQP and one for Kafka. NATS uses the HTTP
// form, such as ce-id.
var cloudEvents = []string{"cloudEvents:", "cloudEvents_", "ce_"}

// HeaderName returns the name under which sheets and HTTP handlers see a producer's header.
func HeaderName(name string) string { return headerName(name) }

var headerName = memo.Func(func(name string) string {
	for _, prefix := range cloudEvents {
		if rest, ok := strings.CutPrefix(name, prefix); ok {
			name = "Ce-" + rest
			break
		}
	}
	name, _ = inbox.StorableHeader(name, "")
	return textproto.CanonicalMIMEHeaderKey(name)
})

// AddHeader adds a producer's header in the form that sheets and HTTP handlers see: under its HeaderName, and escaped
// if its value contains a line break.
func AddHeader(h http.Header, name, value string) {
	name, value = inbox.StorableHeader(HeaderName(name), value)
	h[name] = append(h[name], value)
}

// NewMessage returns a message with the producer's headers in both their original and their HTTP form. The driver then
// adds the queue's metadata to Header, such as inbox.HeaderQueueID.
//
// A header that is repeated under its HeaderName, as Outgoing.BothNames does, counts once. A sheet would otherwise find
// no id in it, or refuse its signature.
func NewMessage(original *inbox.QueueOriginal, body []byte) inbox.QueueMessage {
	h := make(http.Header, len(original.Headers)+6)
	respelled := make(map[string]int) // by HeaderName, the number of values that have another name
	for _, header := range original.Headers {
		AddHeader(h, header.Name, string(header.Value))
		if name := HeaderName(header.Name); name != header.Name {
			respelled[name]++
		}
	}
	for name, n := range respelled {
		if values := h[name]; len(values) == 2*n && slices.Equal(values[:n], values[n:]) {
			h[name] = values[:n]
		}
	}
	return inbox.QueueMessage{Header: h, Body: body, Original: original}
}

// displacedPrefix is added to a producer's header whose name the driver needs for the queue's metadata.
const displacedPrefix = "Producer-Header-"

// SetHeader sets a header with the queue's metadata. An empty value only removes the header. If the producer wrote a
// header with this name and another value, it is kept under displacedPrefix. name must be in canonical form.
func SetHeader(h http.Header, name, value string) {
	_, value = inbox.StorableHeader(name, value)
	if values := h[name]; slices.ContainsFunc(values, func(v string) bool { return v != value }) {
		h[displacedPrefix+name] = append(h[displacedPrefix+name], values...)
	}
	delete(h, name)
	if value != "" {
		h[name] = []string{value}
	}
}

// Attribute is a header that a driver adds for consumers, such as the message's id or type. It replaces the header
// with the same name in Outgoing.Header. If Value is empty, it only removes that header.
type Attribute struct {
	Name, Value string
	// Overrides applies if the producer wrote a header with exactly this name. If it is true, the producer's header is
	// renamed with OriginalPrefix. If it is false, the producer's header stays and the attribute is omitted.
	Overrides bool
}

// OriginalPrefix is added to a producer's header whose name inboxd needs for one of its own headers.
const OriginalPrefix = "inbox-original-"

// Headers returns the headers to write. The producer's headers come first, unchanged. The rest of m.Header follows in
// sorted order, and then the attributes. Queues compare names exactly, so inboxd's own are in lower case, as
// documented.
//
// system names the writing driver. If it differs from the producer's system, the first queue's metadata can only be
// passed on as headers. A producer's header that SetHeader has displaced then keeps its prefix.
func (m *Outgoing) Headers(system string, attributes ...Attribute) []inbox.QueueHeader {
	all := make([]inbox.QueueHeader, 0, len(m.Header)+len(attributes))
	done := make(map[string]bool, len(m.Header)) // names in m.Header that are already handled
	if m.Original != nil {
		for _, h := range m.Original.Headers {
			name := textproto.CanonicalMIMEHeaderKey(inbox.HTTPHeaderName(HeaderName(h.Name)))
			if m.Header[displacedPrefix+name] != nil {
				if m.Original.System != system {
					continue
				}
				done[displacedPrefix+name] = true
			}
			done["Inbox-Original-"+name] = true
			done[name] = !isReserved(name)
			overrides := func(a Attribute) bool { return a.Overrides && a.Name == h.Name }
			if isReserved(name) || slices.ContainsFunc(attributes, overrides) {
				h.Name = OriginalPrefix + h.Name
			}
			all = append(all, h)
		}
	}
	producers := all
	for _, a := range attributes {
		done[a.Name] = true
	}
	for _, name := range slices.Sorted(maps.Keys(m.Header)) {
		if done[textproto.CanonicalMIMEHeaderKey(name)] {
			continue
		}
		spelled := name
		if isReserved(name) || name == "Traceparent" || name == "Tracestate" {
			spelled = strings.ToLower(name)
		}
		for _, value := range m.Header[name] {
			all = append(all, inbox.QueueHeader{Name: spelled, Value: []byte(value)})
		}
	}
	for _, a := range attributes {
		if a.Value != "" && !slices.ContainsFunc(producers, func(h inbox.QueueHeader) bool { return h.Name == a.Name }) {
			all = append(all, inbox.QueueHeader{Name: a.Name, Value: []byte(a.Value)})
		}
	}
	if m.BothNames {
		return m.withHTTPNames(all, attributes)
	}
	return all
}

// withHTTPNames appends each header of m.Header whose exact name is neither in headers nor an attribute's.
func (m *Outgoing) withHTTPNames(headers []inbox.QueueHeader, attributes []Attribute) []inbox.QueueHeader {
	taken := make(map[string]bool, len(headers)+len(attributes))
	for _, h := range headers {
		taken[h.Name] = true
	}
	for _, a := range attributes {
		taken[a.Name] = true
	}
	for _, name := range slices.Sorted(maps.Keys(m.Header)) {
		if taken[name] {
			continue
		}
		for _, value := range m.Header[name] {
			headers = append(headers, inbox.QueueHeader{Name: name, Value: []byte(value)})
		}
	}
	return headers
}

// isReserved reports whether consumers trust a header to come from inboxd. name must be in canonical form.
func isReserved(name string) bool {
	return strings.HasPrefix(name, "Inbox-") ||
		name == "Webhook-Id" || name == "Webhook-Timestamp" || name == "Webhook-Signature"
}

// KeepsMessageID reads the parameter message_id of a handler's URL. It reports whether a message keeps the producer's
// id in the queue, instead of getting the webhook-id.
func KeepsMessageID(u *inbox.QueueURL) (bool, error) {
	switch u.Query.Get("message_id") {
	case "", "webhook-id":
		return false, nil
	case "original":
		return true, nil
	}
	return false, &inbox.InvalidError{Field: "url", Detail: "must have message_id=webhook-id or message_id=original"}
}
