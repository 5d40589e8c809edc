//go:build system

package nats_test

import (
	"errors"
	"net/http"
	"slices"
	"strings"
	"testing"

	client "github.com/nats-io/nats.go"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/queue"
)

func (b broker) wantHeaders(t testing.TB, stream string, want client.Header) {
	t.Helper()
	s, err := b.JS.Stream(t.Context(), stream)
	if err != nil {
		t.Fatal(err)
	}
	m, err := s.GetMsg(t.Context(), 1) // nats.go's consumers would take the header Status for the server's
	if err != nil {
		t.Fatal(err)
	}
	got := m.Header
	for name, values := range want {
		if !slices.Equal(got[name], values) {
			t.Errorf("%s = %q, want %q", name, got[name], values)
		}
	}
}

func (b broker) putUnusual(t testing.TB, name string) (int, func(string)) {
	t.Helper()
	header := client.Header{
		"ce_id": {"1"}, "tag": {"b", "a", "b"}, "TAG": {"c"}, "empty": {""}, "binary": {"\xff\x00\x01"},
		"Status": {"100"}, "Description": {"Idle Heartbeat"},
		"Nats-Consumer-Stalled": {"elsewhere"}, "nats-rollup": {"all"}, "Nats-Msg-Id": {"own"},
	}
	if _, err := b.JS.PublishMsg(t.Context(), &client.Msg{Subject: name + ".x", Header: header}); err != nil {
		t.Fatal(err)
	}
	return 1, func(copied string) {
		for from, to := range map[string]string{
			"Nats-Consumer-Stalled": "Nats-Consumer-Stalled", "nats-rollup": "nats-rollup", "Nats-Msg-Id": "nats-msg-id",
		} {
			header["inbox-original-"+to], header[from] = header[from], nil
		}
		header["Nats-Msg-Id"] = []string{"msg_0000/1"}
		b.wantHeaders(t, copied, header)
	}
}

func TestHeadersOfOtherSystems(t *testing.T) {
	t.Parallel()
	b := newBroker(t)
	b.make(t, "orders")
	w := b.writer(t, "subject=orders.paid", nil)
	err := w.Write(t.Context(), &queue.Outgoing{
		Delivery: "msg_0000/1", Header: http.Header{"Webhook-Id": {"msg_0000"}},
		Original: &inbox.QueueOriginal{System: "kafka", Headers: []inbox.QueueHeader{
			{Name: "a:b", Value: []byte("1\n2")}, {Name: "padded", Value: []byte(" 1")}, {Name: "raw", Value: []byte{0xff}},
		}},
	})
	if err != nil {
		t.Fatal(err)
	}
	b.wantHeaders(t, "orders", client.Header{
		"webhook-id": {"msg_0000"}, "a%3ab": {":MQoy:"}, "padded": {":IDE=:"}, "raw": {":/w==:"},
	})
	err = w.Write(t.Context(), &queue.Outgoing{Header: http.Header{"Large": {strings.Repeat("x", 1<<16)}}})
	if !errors.Is(err, queue.ErrRefused) || !strings.Contains(err.Error(), "header size") {
		t.Errorf("Write = %v with 64 KiB of headers, want ErrRefused with the reason", err)
	}
}
