//go:build system

package embedded_test

import (
	"context"
	"errors"
	"net/http"
	"testing"
	"time"

	"github.com/inboxd/inboxd/client"
)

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
	read[struct{}](t)(api.DeleteHandler(t.Context(), "shipping", client.DiscardUnfinished(true)))
	_, err = client.Read[client.HandlerView](api.GetHandler(t.Context(), "shipping"))
	if refusal, ok := errors.AsType[*client.Error](err); !ok || refusal.Type != client.ProblemNotFound {
		t.Errorf("a handler that is deleted: %v, want %s", err, client.ProblemNotFound)
	}
}
