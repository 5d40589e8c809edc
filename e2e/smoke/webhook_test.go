package smoke_test

import (
	"bytes"
	"fmt"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

func TestWebhookDuplicateAndForgery(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	shop := newApp(t, func(r *http.Request, body []byte) bool {
		var at int64
		signature := r.Header.Get("Stripe-Signature")
		_, _ = fmt.Sscanf(signature, "t=%d", &at)
		if signature != rig.StripeSignature(secret, time.Unix(at, 0), body) || !bytes.Equal(body, event("evt_1", "pi_1")) {
			t.Errorf("the app got %s with the signature %q", body, signature)
		}
		return true
	})
	connectStripe(t, i, shop)

	first := post(t, i, "evt_1", "pi_1")
	again := post(t, i, "evt_1", "pi_1")
	if first.Get("Inbox-Duplicate") != "" || again.Get("Inbox-Duplicate") != "true" {
		t.Errorf("the answers have the headers %v and %v, want only the second to be a duplicate", first, again)
	}
	if status, _ := rig.PostStripe(t, i, "stripe", secret+"x", event("evt_2", "pi_2")); status != http.StatusUnauthorized {
		t.Fatalf("the forgery got %d, want 401", status)
	}
	if reason := i.Quarantined(t, 1)[0].RefusedFor; reason != "signature_mismatch" {
		t.Errorf("the forgery is quarantined as %s", reason)
	}
	shop.want(t, w, "evt_1")
}

func TestRetriesParkingAndReplayByTheAPI(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	var calls atomic.Int64
	books := newApp(t, func(*http.Request, []byte) bool { return calls.Add(1) > 3 })
	rig.RegisterShop(t, i)
	rig.RegisterHandler(t, i, "books", books.url, map[string]any{"max_retry_count": 2})
	i.Post(t, "paid")
	awaitRows(t, w, 1, `delivery WHERE status = 'MANUAL_REQUIRED'`)
	if calls.Load() != 3 {
		t.Errorf("it is parked after %d attempts, want 3", calls.Load())
	}
	for n, job := range []map[string]any{
		{"action": "retry", "filter": map[string]any{"handler": "books"}},
		{"action": "replay", "filter": map[string]any{"handler": "books", "status": "DONE"}},
	} {
		i.Call(t, http.MethodPost, "/jobs", job, nil)
		awaitRows(t, w, n+1, `outcome WHERE result = 'DONE'`)
	}
	books.want(t, w, "paid paid")
}

// The events of a payment wait for its first one, and another payment doesn't.
func TestOrder(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	release := make(chan struct{})
	shop := newApp(t, func(r *http.Request, _ []byte) bool {
		if r.Header.Get("Inbox-Message-Id") == "evt_1" {
			select {
			case <-release:
			case <-t.Context().Done():
			}
		}
		return true
	})
	connectStripe(t, i, shop)
	i.Expect(t, 0, "handlers change stripe --timeout 10m")
	for _, id := range []string{"evt_1", "evt_2", "evt_3"} {
		post(t, i, id, "pi_1")
	}
	post(t, i, "evt_other", "pi_2")
	awaitRows(t, w, 1, `outcome`)
	close(release)
	shop.want(t, w, "evt_other evt_1 evt_2 evt_3")
}
