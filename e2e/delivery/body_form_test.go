//go:build system

package delivery_test

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/providers"
)

// A service that loops over "events" would find none in a bare item, and answer 200.
func TestNewHandlerGetsABatchOfOne(t *testing.T) {
	t.Parallel()
	const secret = "the secret of the bank"
	batchOf := func(items ...string) string {
		return `{"events":[` + strings.Join(items, ",") + `],"meta":{"webhook_id":"WB1"}}`
	}
	items := []string{`{"id":"EV1"}`, `{"id":"EV2"}`}
	batches := []string{batchOf(items[0]), batchOf(items[1])}

	i := rig.NewWorld(t).Start(t)
	i.Call(t, http.MethodPost, "/sources",
		map[string]any{"name": "shop", "provider": "gocardless", "secrets": []string{secret}}, nil)
	handlers := map[string]struct {
		settings map[string]any
		want     []string
	}{
		"plain":       {nil, batches},
		"filtered":    {map[string]any{"expression": `body.id.startsWith("EV")`}, batches},
		"item":        {map[string]any{"body_form": "item"}, items},
		"transformed": {map[string]any{"transform": `[body.id]`}, []string{`["EV1"]`, `["EV2"]`}},
	}
	received := map[string]chan string{}
	for name, h := range handlers {
		bodies := make(chan string, 10)
		received[name] = bodies
		app := rig.NewDownstream(t, func(_ http.ResponseWriter, _ *http.Request, body []byte) { bodies <- string(body) })
		rig.RegisterHandler(t, i, name, app.URL, h.settings)
	}
	worker := registerWorker(t, i, nil)
	var listener client.CreatedListener
	i.Call(t, http.MethodPost, "/listeners", map[string]any{"name": "desk", "sources": []string{"shop"}}, &listener)

	body := []byte(batchOf(items...))
	mac := hmac.New(sha256.New, []byte(secret))
	mac.Write(body)
	header := http.Header{"Content-Type": {"application/json"}, "Webhook-Signature": {hex.EncodeToString(mac.Sum(nil))}}
	signed := &providers.Request{Method: http.MethodPost, Path: "/in/shop", Header: header, Body: body}
	if status := i.PostSigned(t, signed); status != http.StatusOK {
		t.Fatalf("the batch was answered %d, want 200", status)
	}

	for name, h := range handlers {
		rig.Eventually(t, "both items have reached "+name, func() bool { return len(received[name]) == 2 })
		got := []string{<-received[name], <-received[name]}
		slices.Sort(got)
		if !slices.Equal(got, h.want) {
			t.Errorf("the handler %s got %s, want %s", name, got, h.want)
		}
	}

	pulled := worker.Pull(t, 2)
	for _, d := range pulled {
		if !slices.Contains(batches, string(d.Body)) {
			t.Errorf("the worker got %s, want one of %s", d.Body, batches)
		}
	}

	var heard client.PulledMessages
	i.Call(t, http.MethodPost, "/listeners/desk/pull", map[string]any{"cursor": listener.Cursor}, &heard)
	if len(heard.Items) == 0 || !slices.Contains(batches, string(heard.Items[0].Body)) {
		t.Errorf("the listener got %v, want one of %s", heard.Items, batches)
	}

	// The other fields of a batch may have a credential.
	operator := rig.CreateToken(t, i, map[string]any{"name": "operator", "role": "operate"})
	for token, hasMeta := range map[string]bool{i.Token: true, operator: false} {
		var request client.DeliveryRequest
		caller := rig.Operators{URL: i.Admin, Token: token}
		if _, err := caller.Call(t.Context(), "GET", "/deliveries/"+pulled[0].ID+"/request", nil, &request); err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(request.Curl, `{"events":[{"id":`) || strings.Contains(request.Curl, "WB1") != hasMeta {
			t.Errorf("the curl command is %s, want a batch of one, with its other fields: %t", request.Curl, hasMeta)
		}
	}
}
