package forward

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
)

// sourceTransformer builds a list with the name of the message's source.
type sourceTransformer struct{}

func (sourceTransformer) Transform(
	_ context.Context, _ *inbox.Handler, source *inbox.Source, _ *inbox.Message,
) ([]byte, error) {
	if source == nil {
		return []byte("[]"), nil
	}
	return fmt.Appendf(nil, "[%q]", source.Name), nil
}

func transformingForwarder() *Forwarder {
	return New(Config{Transformer: sourceTransformer{}, SignatureHeader: func(*inbox.Source) string { return "x-proof" }})
}

func TestOutgoingHeaders(t *testing.T) {
	t.Parallel()
	var headers inbox.Headers
	for _, name := range []string{
		"X-Proof", "Stripe-Signature", "Webhook-Signature", "X-Shopify-Hmac-Sha256", "Content-Encoding", "Content-MD5",
		"X-Topic",
	} {
		headers = headers.Append(name, "gzip")
	}
	h := &inbox.Handler{Transform: "[source]", Sources: []string{"*", inbox.OwnSource}, DefaultContentType: "text/xml"}
	for _, test := range []struct {
		name    string
		source  *inbox.Source
		headers inbox.Headers
		body    string
		want    []string
	}{
		{"a webhook", &inbox.Source{Name: "shop"}, headers, `["shop"]`, []string{"Content-Type", "X-Topic"}},
		{"a deleted source", nil, headers, `[]`, []string{"Content-Type"}},
		{"a notice", nil, nil, `["inboxd"]`, []string{"Content-Type"}},
	} {
		m := &inbox.Message{ContentType: "text/plain", Headers: slices.Clone(test.headers), Body: []byte("received")}
		out, err := transformingForwarder().Outgoing(t.Context(), h, test.source, m)
		if err != nil {
			t.Fatal(err)
		}
		header := FunctionHeader(inbox.Claim{}, out)
		if got := slices.Sorted(maps.Keys(header)); !slices.Equal(got, test.want) || string(out.Body) != test.body {
			t.Errorf("%s: Outgoing has %q and %s, want %q and %s", test.name, got, out.Body, test.want, test.body)
		}
		if got := header.Get("Content-Type"); got != "application/json" {
			t.Errorf("%s: Content-Type = %s, want application/json", test.name, got)
		}
		if string(m.Body) != "received" || m.ContentType != "text/plain" || !slices.Equal(m.Headers, test.headers) {
			t.Errorf("%s: Outgoing changed the message, which other handlers share", test.name)
		}
	}
}

func TestOutgoingStaysFetched(t *testing.T) {
	t.Parallel()
	m := &inbox.Message{Headers: inbox.Headers(nil).WithFetched("api.example.com", 7)}
	h := &inbox.Handler{Transform: "[source]", Sources: []string{"*"}}
	out, err := transformingForwarder().Outgoing(t.Context(), h, &inbox.Source{Name: "shop"}, m)
	if err != nil {
		t.Fatal(err)
	}
	if host, check := out.Headers.Fetched(); host != "api.example.com" || check != "7" {
		t.Errorf("Fetched = %q, %q, want api.example.com, 7", host, check)
	}
}

// TestOutgoingToQueue: a queue gets the producer's key and headers, but nothing that describes the received body.
func TestOutgoingToQueue(t *testing.T) {
	t.Parallel()
	m := &inbox.Message{Headers: inbox.Headers(nil).Append("Tenant", "a").WithOriginal(&inbox.QueueOriginal{
		System: "amqp", Key: []byte{0}, Tombstone: true, Native: []byte("properties"), Headers: []inbox.QueueHeader{
			{Name: "content-type", Value: []byte("avro")}, {Name: "x-proof"}, {Name: "tenant", Value: []byte("a")},
		},
	})}
	out, err := transformingForwarder().Outgoing(t.Context(), &inbox.Handler{Transform: "[]"}, &inbox.Source{}, m)
	if err != nil {
		t.Fatal(err)
	}
	want := &inbox.QueueOriginal{Key: []byte{0}, Headers: []inbox.QueueHeader{{Name: "tenant", Value: []byte("a")}}}
	if got := original(out.Headers); fmt.Sprint(got) != fmt.Sprint(want) {
		t.Errorf("the queue gets %+v, want %+v", got, want)
	}
}

// TestOutgoingWithoutTransform isn't parallel, because it counts allocations.
func TestOutgoingWithoutTransform(t *testing.T) {
	f, h, m, ctx := transformingForwarder(), &inbox.Handler{}, &inbox.Message{}, t.Context()
	var out *inbox.Message
	if n := testing.AllocsPerRun(10, func() { out, _ = f.Outgoing(ctx, h, nil, m) }); n != 0 || out != m {
		t.Errorf("Outgoing allocates %g times and returns %p, want 0 and the message itself", n, out)
	}
}
