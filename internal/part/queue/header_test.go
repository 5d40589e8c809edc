package queue

import (
	"maps"
	"net/http"
	"slices"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
)

func TestAddHeader(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct{ name, value, want string }{
		{"x-tenant", "acme", "X-Tenant"},
		{"ce_id", "17", "Ce-Id"},
		{"cloudEvents:type", "order.paid", "Ce-Type"},
		{"two words", "x", "Two%20words"},
		{":tombstone", "1", "%3atombstone"},
		{"", "x", "%"},
	} {
		h := http.Header{}
		want := http.Header{tt.want: {tt.value}}
		AddHeader(h, tt.name, tt.value)
		if !maps.EqualFunc(h, want, func(a, b []string) bool { return a[0] == b[0] }) {
			t.Errorf("AddHeader(%q, %q) = %v, want %v", tt.name, tt.value, h, want)
		}
	}
}

func TestAddHeaderEscapesLines(t *testing.T) {
	t.Parallel()
	h := http.Header{}
	AddHeader(h, "x", "a\r\nb")
	if h.Get("X") != ":YQ0KYg==:" {
		t.Errorf("AddHeader = %q", h)
	}
}

func TestOutgoingHeaders(t *testing.T) {
	t.Parallel()
	m := Outgoing{
		Header: http.Header{
			"Webhook-Id": {"msg_1"}, "Inbox-Original-Webhook-Id": {"theirs"}, "Inbox-Source": {"erp"},
			"Ce-Id": {"17"}, "Traceid": {"a", "b"}, "Traceparent": {"inboxd's"}, "Message-Id": {"m"}, "Type": {"t"},
			"Queue-Position": {"4"}, "Ordering-Key": {"old"}, "A%2fb": {"c"},
		},
		Original: &inbox.QueueOriginal{},
	}
	for h := range slices.Chunk([]string{
		"traceId", "a", "ce_id", "17", "traceId", "b", "webhook-id", "theirs", "traceparent", "theirs",
		"Message-Id", "m", "Type", "t", "a/b", "c",
	}, 2) {
		m.Original.Headers = append(m.Original.Headers, inbox.QueueHeader{Name: h[0], Value: []byte(h[1])})
	}
	var got []string
	for _, h := range m.Headers("kafka",
		Attribute{Name: "Message-Id", Value: "msg_1", Overrides: true},
		Attribute{Name: "Type", Value: "order.paid"},
		Attribute{Name: "Ordering-Key"},
	) {
		got = append(got, h.Name+"="+string(h.Value))
	}
	want := []string{
		"traceId=a", "ce_id=17", "traceId=b", "inbox-original-webhook-id=theirs", "traceparent=theirs",
		"inbox-original-Message-Id=m", "Type=t", "a/b=c",
		"inbox-source=erp", "Queue-Position=4", "webhook-id=msg_1", "Message-Id=msg_1",
	}
	if !slices.Equal(got, want) {
		t.Errorf("Headers = %q, want %q", got, want)
	}
}

// TestBothNames: a consumer finds each header under both names, and a source that reads them sees it once.
func TestBothNames(t *testing.T) {
	t.Parallel()
	m := Outgoing{
		Header: http.Header{
			"Webhook-Id": {"msg_1"}, "Inbox-Original-Webhook-Id": {"theirs"}, "Ce-Id": {"17"}, "Tag": {"a", "b"},
			"Twice": {"x", "x"}, "Type": {"old"},
		},
		Original:  &inbox.QueueOriginal{},
		BothNames: true,
	}
	for h := range slices.Chunk([]string{
		"Webhook-Id", "theirs", "ce_id", "17", "tag", "a", "tag", "b", "Twice", "x", "Twice", "x",
	}, 2) {
		m.Original.Headers = append(m.Original.Headers, inbox.QueueHeader{Name: h[0], Value: []byte(h[1])})
	}
	written := m.Headers("kafka", Attribute{Name: "Type"})
	var got []string
	for _, h := range written {
		got = append(got, h.Name+"="+string(h.Value))
	}
	want := []string{
		"inbox-original-Webhook-Id=theirs", "ce_id=17", "tag=a", "tag=b", "Twice=x", "Twice=x", "webhook-id=msg_1",
		"Ce-Id=17", "Inbox-Original-Webhook-Id=theirs", "Tag=a", "Tag=b", "Webhook-Id=msg_1",
	}
	if !slices.Equal(got, want) {
		t.Errorf("Headers = %q, want %q", got, want)
	}
	delete(m.Header, "Type")
	read := NewMessage(&inbox.QueueOriginal{Headers: written}, nil).Header
	if !maps.EqualFunc(read, m.Header, slices.Equal) {
		t.Errorf("a source reads %q, want %q", read, m.Header)
	}
}

// TestDisplacedHeader: a producer's header and a property of the same name both reach another system.
func TestDisplacedHeader(t *testing.T) {
	t.Parallel()
	original := &inbox.QueueOriginal{
		System: "amqp", Headers: []inbox.QueueHeader{{Name: "routing-key", Value: []byte("header")}},
	}
	m := Outgoing{Header: NewMessage(original, nil).Header, Original: original}
	SetHeader(m.Header, inbox.HeaderQueueRoute, "property")
	for system, want := range map[string][]string{
		"amqp":  {"routing-key=header"},
		"kafka": {"Producer-Header-Routing-Key=header", "Routing-Key=property"},
	} {
		var got []string
		for _, h := range m.Headers(system) {
			got = append(got, h.Name+"="+string(h.Value))
		}
		if !slices.Equal(got, want) {
			t.Errorf("Headers for %s = %q, want %q", system, got, want)
		}
	}
}
