//go:build system

package sources_test

import (
	"crypto/hmac"
	"crypto/sha512"
	"encoding/hex"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/providers"
)

func TestRefusedRetriesAreDeliveredOnce(t *testing.T) {
	t.Parallel()
	const oldKey, newKey = "sk_live_4f1c9a7be2d04b6c8a35", "sk_live_9d27e0b5c6a14f83b7e1"
	w := rig.NewWorld(t)
	i := w.Start(t)
	source := map[string]any{"name": "pay", "provider": "paystack", "secrets": []string{oldKey}}
	i.Call(t, http.MethodPost, "/sources", source, nil)
	var calls atomic.Int32
	app := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { calls.Add(1) }))
	t.Cleanup(app.Close)
	rig.RegisterHandler(t, i, "books", app.URL, nil)

	body := []byte(`{"event": "refund.processed", "data": {"transaction_reference": "r1", "amount": 500}}`)
	mac := hmac.New(sha512.New, []byte(newKey))
	mac.Write(body)
	header := http.Header{"X-Paystack-Signature": {hex.EncodeToString(mac.Sum(nil))}}
	for range 7 {
		i.PostSigned(t, &providers.Request{Method: http.MethodPost, Path: "/in/pay", Header: header, Body: body})
	}
	i.Quarantined(t, 7)
	i.Call(t, http.MethodPatch, "/sources/pay", map[string]any{"secrets": []string{newKey}}, nil)

	i.Expect(t, 0, "quarantine verify --source pay --wait", "1 delivered", "kept as a retry")
	i.Expect(t, 0, "quarantine verify --source pay --wait", "kept as a retry")
	kept := w.Count(t, `SELECT count(*) FROM quarantine WHERE refused_for = 'repeated'`)
	if calls.Load() != 1 || kept != 6 {
		t.Errorf("the app got %d requests, and %d are kept as repeated; want 1 and 6", calls.Load(), kept)
	}
	i.AwaitNoFinding(t, "requests_acceptable")
}
