package forward

import (
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/queue"
)

// queryReceivers returns, for each kind of handler, a function that returns the headers that it gets with a message.
func queryReceivers(t *testing.T) map[string]func(*inbox.Message) http.Header {
	t.Helper()
	received := make(chan http.Header, 1)
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { received <- r.Header }))
	t.Cleanup(server.Close)
	broker := &fakeBroker{}
	broker.says(nil)
	f := New(Config{Queues: map[string]queue.Driver{"amqp": broker}, Transformer: sourceTransformer{}})
	handler := func(id int64, url string) *inbox.Handler {
		return &inbox.Handler{ID: id, URL: url, Secrets: []inbox.Secret{secretOf("key")}, Timeout: time.Minute}
	}
	forward := func(h *inbox.Handler, m *inbox.Message) {
		if r := f.Forward(t.Context(), h, "shop", inbox.Claim{}, m); r.Verdict != inbox.VerdictDone {
			t.Fatalf("Forward = %+v", r)
		}
	}
	return map[string]func(*inbox.Message) http.Header{
		"http": func(m *inbox.Message) http.Header {
			forward(handler(1, server.URL), m)
			return <-received
		},
		"transform": func(m *inbox.Message) http.Header {
			out, err := f.Outgoing(t.Context(), &inbox.Handler{Transform: "[]"}, &inbox.Source{}, m)
			if err != nil {
				t.Fatal(err)
			}
			forward(handler(1, server.URL), out)
			return <-received
		},
		"queue": func(m *inbox.Message) http.Header {
			forward(handler(2, "amqp://host/?routing_key=bus"), m)
			return broker.sent.Load().Header
		},
		"pull": func(m *inbox.Message) http.Header {
			pulled := []inbox.Pulled{{Content: m}}
			if err := f.Sign(handler(3, ""), pulled); err != nil {
				t.Fatal(err)
			}
			return pulled[0].Header
		},
		"function": func(m *inbox.Message) http.Header { return FunctionHeader(inbox.Claim{}, m) },
		"listener": func(m *inbox.Message) http.Header { return f.ListenerHeader("shop", m) },
	}
}

func TestHandlersGetTheQuery(t *testing.T) {
	t.Parallel()
	longest := strings.Repeat("a", maxQueryHeader)
	for kind, receive := range queryReceivers(t) {
		for _, query := range []string{"", "topic=payment&id=1%2c2+3", longest, longest + "b"} {
			forged := http.Header{"Inbox-Query": {"id=forged"}, "Inbox-Query-Omitted": {"1"}}
			headers := inbox.NewHeaders(inbox.Notes{Query: query}, forged, func(string) bool { return true })
			var want, omitted []string
			if len(query) > maxQueryHeader && slices.Contains([]string{"http", "transform", "listener"}, kind) {
				omitted = []string{"4097"}
			} else if query != "" {
				want = []string{query}
			}
			got := receive(&inbox.Message{ID: 1, Headers: headers})
			if !slices.Equal(got["Inbox-Query"], want) || !slices.Equal(got["Inbox-Query-Omitted"], omitted) {
				t.Errorf("%s: inbox-query = %.40q and inbox-query-omitted = %q, want %.40q and %q",
					kind, got["Inbox-Query"], got["Inbox-Query-Omitted"], want, omitted)
			}
		}
	}
}

func TestHandlersGetThePath(t *testing.T) {
	t.Parallel()
	for kind, receive := range queryReceivers(t) {
		for _, path := range []string{"", "/pay/1042"} {
			forged := http.Header{"Inbox-Path": {"/forged"}}
			headers := inbox.NewHeaders(inbox.Notes{Path: path}, forged, func(string) bool { return true })
			if got := receive(&inbox.Message{ID: 1, Headers: headers})["Inbox-Path"]; !slices.Equal(got, strings.Fields(path)) {
				t.Errorf("%s: inbox-path = %q, want %q", kind, got, path)
			}
		}
	}
}
