package nats

import (
	"cmp"
	"encoding/base64"
	"slices"
	"strings"
	"unicode/utf8"

	client "github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/queue"
)

// system is this driver's name in an inbox.QueueOriginal.
const system = "nats"

// readMessage converts a stream's message for the inbox.
func readMessage(sent *client.Msg, position string) inbox.QueueMessage {
	original := &inbox.QueueOriginal{System: system, Headers: make([]inbox.QueueHeader, 0, len(sent.Header))}
	for name, values := range sent.Header {
		for _, value := range values {
			original.Headers = append(original.Headers, inbox.QueueHeader{Name: name, Value: []byte(value)})
		}
	}
	// nats.go keeps only the order of each name's values, so sort the names.
	slices.SortStableFunc(original.Headers, func(a, b inbox.QueueHeader) int { return cmp.Compare(a.Name, b.Name) })
	m := queue.NewMessage(original, sent.Data)
	queue.SetHeader(m.Header, inbox.HeaderQueuePosition, position)
	queue.SetHeader(m.Header, inbox.HeaderQueueID, cmp.Or(sent.Header.Get(jetstream.MsgIDHeader), position))
	queue.SetHeader(m.Header, inbox.HeaderQueueRoute, sent.Subject)
	if m.Header.Get(inbox.HeaderQueueKey) == "" {
		queue.SetHeader(m.Header, inbox.HeaderQueueKey, sent.Subject)
	}
	return m
}

// sizeOf estimates the memory of readMessage's result, which has several copies of each header.
func sizeOf(sent *client.Msg) int {
	const perHeader = 160
	size := len(sent.Data) + 4*(sent.Size()-len(sent.Data))
	for _, values := range sent.Header {
		size += perHeader * len(values)
	}
	return size
}

// writeHeaders returns the headers with which a message is published.
func writeHeaders(m *queue.Outgoing) client.Header {
	attributes := slices.DeleteFunc([]queue.Attribute{
		{Name: inbox.HeaderQueueType, Value: m.Type}, {Name: inbox.HeaderQueueKey, Value: m.Key},
	}, func(a queue.Attribute) bool { return a.Value == "" })
	fromNATS := m.Original != nil && m.Original.System == system
	headers := m.Headers(system, attributes...)
	out := make(client.Header, len(headers)+1)
	for _, h := range headers {
		out.Add(headerName(h.Name), headerValue(string(h.Value), fromNATS))
	}
	// JetStream confirms a recently seen id without storing the message. So the id must repeat only for a retry.
	out.Set(jetstream.MsgIDHeader, m.Delivery)
	return out
}

// headerName returns a name that NATS can carry and doesn't interpret. Nats-Rollup, for example, would empty a stream.
func headerName(name string) string {
	const reserved = "Nats-"
	name = inbox.HTTPHeaderName(name) // nats.go accepts the same names as HTTP
	if len(name) >= len(reserved) && strings.EqualFold(name[:len(reserved)], reserved) {
		name = queue.OriginalPrefix + name
	}
	// Version 2.10 servers use only the first occurrence of this text, and would miss inboxd's id after it.
	return strings.ReplaceAll(name, jetstream.MsgIDHeader, "nats-msg-id")
}

// headerValue escapes a value that wouldn't arrive unchanged, in the form of inbox.HTTPHeaderValue. nats.go replaces
// line breaks and trims spaces. Other non-text bytes do arrive, but NATS specifies text, so they are kept only in a
// message that came from NATS.
func headerValue(value string, fromNATS bool) string {
	isAltered := strings.ContainsAny(value, "\r\n") || strings.Trim(value, " \t") != value
	if isAltered || (!fromNATS && (!utf8.ValidString(value) || inbox.HTTPHeaderValue(value) != value)) {
		return ":" + base64.StdEncoding.EncodeToString([]byte(value)) + ":"
	}
	return value
}
