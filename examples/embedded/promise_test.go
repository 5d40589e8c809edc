package main

import (
	"context"
	"errors"
	"io"
	"net/http"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/outbox"
	"github.com/inboxd/inboxd/processor" //nolint:depguard // here Permanent and RetryAfter were at first
	"github.com/inboxd/inboxd/program"
	"github.com/inboxd/inboxd/receiver"
)

// Programs use these packages as they were at commit ab11f5269d58. If this file no longer compiles, neither do they:
// then change the package, not this file.

var _ func(map[string]program.HandlerFunc) = program.Main

var _ func(context.Context, []string, io.Writer, io.Writer, map[string]program.HandlerFunc) int = program.Run

var _ program.HandlerFunc = func(context.Context, pgx.Tx, *receiver.Delivery) error {
	return processor.RetryAfter(time.Minute, processor.Permanent(outbox.ErrDuplicate))
}

var (
	_ func(context.Context, any) error                                 = outbox.Migrate
	_ func(*pgx.Batch, outbox.Event)                                   = outbox.Queue
	_ func(context.Context, any, outbox.Event) error                   = outbox.Write
	_ func(outbox.In, context.Context, any) error                      = outbox.In.Migrate
	_ func(outbox.In, *pgx.Batch, outbox.Event)                        = outbox.In.Queue
	_ func(outbox.In, context.Context, any, outbox.Event) error        = outbox.In.Write
	_ func(http.Header, []byte, ...string) error                       = receiver.Verify
	_ func(*http.Request, ...string) (*receiver.Delivery, error)       = receiver.Read
	_ func(context.Context, any, string, int64) (receiver.Seen, error) = receiver.Once
	_ func(receiver.Seen) string                                       = receiver.Seen.String
)

var (
	_ = []string{outbox.Schema, receiver.Schema}
	_ = []error{receiver.ErrSignature, receiver.ErrTimestamp}
	_ = []receiver.Seen{receiver.First, receiver.Duplicate, receiver.Older}
	_ = [receiver.MaxBody]byte{}
)

var _ = outbox.Event{
	Type: "", BizKey: "", OrderingKey: "", Headers: map[string]string{}, ContentType: "", Body: []byte{},
	NotBefore: time.Time{},
}

var _ = receiver.Delivery{
	ID: "", Fence: int64(0), Attempt: int(0), Replay: int(0), Source: "", MessageID: "", MessageType: "", BizKey: "",
	Late: "", Test: false, Header: http.Header{}, Body: []byte{},
}

// operate uses the client in the ways that there are: with options and without, with and without parameters and
// bodies, with answers that are read and that are typed, and as a stream.
func operate(t *testing.T, url, token string) {
	t.Helper()
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	authorize := func(_ context.Context, r *http.Request) error {
		r.Header.Set("Authorization", "Bearer "+token)
		return nil
	}
	typed, err := client.NewClientWithResponses("http://elsewhere.invalid", client.WithBaseURL(url+"/api/v1"),
		client.WithHTTPClient(http.DefaultClient), client.WithRequestEditorFn(authorize))
	if err != nil {
		t.Fatal(err)
	}
	if stats, err := typed.GetStatsWithResponse(ctx, nil); err != nil || stats.JSON200 == nil {
		t.Errorf("the statistics are %+v, %v", stats, err)
	}
	api, err := client.New(url, token)
	if err != nil {
		t.Fatal(err)
	}
	shipping := client.HandlerFilter("shipping")
	done := client.DeliveryStatusDONE
	list := read[client.DeliveryList](t)(api.ListDeliveries(ctx, &client.ListDeliveriesParams{
		Handler: &shipping, Status: &done,
	}))
	if len(list.Items) != 1 {
		t.Errorf("DONE at shipping: %+v, want one delivery", list.Items)
	}
	for _, d := range list.Items {
		replay := client.Replay{Handlers: []string{d.Handler}, Reason: new("shipping lost it")}
		again := read[client.Replayed](t)(api.ReplayMessage(ctx, d.Message, replay)).Deliveries
		if len(again) != 1 || again[0].ReplayNo != 1 {
			t.Errorf("the replay is %+v", again)
		}
	}
	change := client.HandlerChange{MaxRetryCount: new(3)}
	if h := read[client.HandlerView](t)(api.ChangeHandler(ctx, "shipping", change)); h.MaxRetryCount != 3 {
		t.Errorf("after a change to 3 retries, the handler is %+v", h)
	}
	last := client.TailParams{Since: new(time.Now().Add(-time.Hour))}
	cut := func(err error) { t.Log(err) }
	if err := api.Follow(ctx, last, cut, func(client.TailEvent) error { stop(); return nil }); err != nil {
		t.Errorf("follow messages: %v", err)
	}
	read[struct{}](t)(api.DeleteHandler(t.Context(), "shipping"))
	_, err = client.Read[client.HandlerView](api.GetHandler(t.Context(), "shipping"))
	if refusal, ok := errors.AsType[*client.Error](err); !ok || refusal.Type != client.ProblemNotFound {
		t.Errorf("a handler that is deleted: %v, want %s", err, client.ProblemNotFound)
	}
}
