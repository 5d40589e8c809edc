package forward

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/queue"
)

// TestAttemptsSpan: requests, functions and queues get exactly one traceparent. The sender's tracestate goes with it
// only if it can't contradict it.
func TestAttemptsSpan(t *testing.T) {
	t.Parallel()
	const trace, other = "00-4bf92f3577b34da6a3ce929d0e0e4736", "00-11111111111111111111111111111111"
	const senders = trace + "-00f067aa0ba902b7-01"
	broker := &fakeBroker{}
	broker.says(nil)
	f := New(Config{Queues: map[string]queue.Driver{"amqp": broker}})
	defer f.Close()
	h := &inbox.Handler{URL: "amqp://host/?routing_key=bus", Secrets: []inbox.Secret{secretOf("key")}, Timeout: time.Hour}
	m := &inbox.Message{Headers: inbox.Headers("traceparent: " + senders + "\r\ntracestate: a=1\r\n")}
	written := func(c inbox.Claim) http.Header {
		f.Forward(t.Context(), h, "shop", c, m)
		header := http.Header{}
		for _, field := range broker.sent.Load().Headers("amqp") {
			if field.Name == strings.ToLower(field.Name) { // consumers look for these names in lower case
				header.Add(field.Name, string(field.Value))
			}
		}
		return header
	}
	contextOf := func(h http.Header) string { return fmt.Sprint(h["Traceparent"], h["Tracestate"]) }

	for _, tt := range []struct{ name, traceparent, tracestate string }{
		{"the same decision", trace + "-2222222222222222-01", "a=1"},
		{"another decision", trace + "-2222222222222222-00", ""},
		{"another trace", other + "-2222222222222222-01", ""},
	} {
		c := inbox.Claim{Message: 1, Traceparent: tt.traceparent}
		request, err := f.Request(h, "shop", c, m)
		if err != nil {
			t.Fatal(err)
		}
		all := map[string]http.Header{"request": request, "function": FunctionHeader(c, m), "queue": written(c)}
		for kind, header := range all {
			if got, want := contextOf(header), "["+tt.traceparent+"] ["+tt.tracestate+"]"; got != want {
				t.Errorf("%s: a %s gets %s, want %s", tt.name, kind, got, want)
			}
		}
	}
	if got, want := contextOf(written(inbox.Claim{})), "["+senders+"] [a=1]"; got != want {
		t.Errorf("with tracing off, a queue gets %s, want the producer's %s", got, want)
	}
}
