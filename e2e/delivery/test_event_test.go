//go:build system

package delivery_test

import (
	"encoding/json"
	"net/http"
	"reflect"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/providers"
)

// TestTestEvent: a test event takes the path of a provider's request and reaches the handler, whatever the source
// requires of senders. If it can't be sent, the response has the reason.
func TestTestEvent(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	taker := rig.NewDownstream(t, nil)
	test := func(source string, in any) (tested client.SourceTested) {
		t.Helper()
		i.Call(t, http.MethodPost, "/sources/"+source+"/test", in, &tested)
		return tested
	}

	i.Call(t, http.MethodPost, "/sources", map[string]any{
		"name": "guarded", "provider": "stripe", "secrets": []string{"whsec_real"},
		"access": map[string]any{
			"networks": []string{"192.0.2.0/24"}, "path_token": "0123456789abcdefgh", "username": "me", "password": "pass",
		},
	}, nil)
	rig.RegisterHandler(t, i, "books", taker.URL, map[string]any{"sources": []string{"guarded"}})
	tested := test("guarded", map[string]any{"message_type": "charge.refunded", "reason": "a new secret"})
	if tested.Result != client.TestStored || len(tested.Messages) != 1 || tested.ResponseStatus != http.StatusOK {
		t.Fatalf("a test event = %+v, want it stored", tested)
	}
	rig.Eventually(t, "the handler gets the test event", func() bool {
		return w.Count(t, `SELECT count(*) FROM outcome AS o JOIN inbox_message AS m USING (id)
WHERE o.result = 'DONE' AND m.message_type = 'charge.refunded' AND m.id = $1::text::bigint`, tested.Messages[0]) == 1
	})
	if n := w.Count(t, `SELECT count(*) FROM audit WHERE action = 'source.test' AND reason = 'a new secret'`); n != 1 {
		t.Errorf("the audit has %d entries of it, want 1", n)
	}

	// Providers that sign their URL, with generated secrets.
	for _, provider := range []string{"hubspot", "github", "twilio", "discord"} {
		var made client.Source
		i.Call(t, http.MethodPost, "/sources",
			map[string]any{"name": provider, "provider": provider, "mock": true}, &made)
		if tested := test(provider, nil); tested.Result != client.TestStored {
			t.Errorf("a test event of %s = %+v, want it stored", provider, tested)
		}
	}

	i.Call(t, http.MethodPost, "/sources", map[string]any{
		"name": "slow", "provider": "none", "rate_limit": 0.0001, "rate_burst": 1,
	}, nil)
	test("slow", nil)
	if tested := test("slow", nil); tested.Result != client.TestRefused || tested.RefusedFor == nil ||
		*tested.RefusedFor != "rate_limited" || tested.ResponseStatus != http.StatusServiceUnavailable {
		t.Errorf("a test event beyond the rate limit = %+v", tested)
	}

	key := strings.Repeat("9f5d1c1f", 8) // a public one
	i.Call(t, http.MethodPost, "/sources", map[string]any{
		"name": "public", "provider": "discord", "secrets": []string{key},
	}, nil)
	i.Call(t, http.MethodPost, "/sources", map[string]any{"name": "off", "provider": "none", "enabled": false}, nil)
	i.Call(t, http.MethodPost, "/sources", map[string]any{
		"name": "events", "provider": "outbox", "secrets": []string{"postgres://127.0.0.1:1/nothing"},
	}, nil)
	idle := w.Start(t, func(c *gateway.Config) { c.Settings.Roles = []string{"admin"} })
	for _, refused := range []struct {
		at        *rig.Instance
		name, why string
	}{
		{i, "public", "private key"},
		{i, "off", "disabled"},
		{i, "events", "INSERT INTO outbox_task"},
		{idle, "guarded", "role ingest"},
	} {
		status, err := (rig.Operators{URL: refused.at.Admin, Token: refused.at.Token}).Call(
			t.Context(), http.MethodPost, "/sources/"+refused.name+"/test", nil, nil)
		if status != http.StatusConflict || !strings.Contains(err.Error(), refused.why) {
			t.Errorf("a test event of %s = %d %v, want 409 with %q", refused.name, status, err, refused.why)
		}
	}

	if text := i.Command(t, 0, "sources", "test", "github", "--yes"); !strings.HasPrefix(text, "stored as message ") {
		t.Errorf("the command says %q", text)
	}
}

// TestProvidersOfAPI: the list is small, and a single provider has the same details as `inboxd providers show`.
func TestProvidersOfAPI(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t, func(c *gateway.Config) { c.Settings.PublicURL = "https://hooks.example.com/" })
	var list client.ProviderList
	i.Call(t, http.MethodGet, "/providers", nil, &list)
	if text, _ := json.Marshal(list); len(text) > 16<<10 || list.URLPrefix == nil ||
		*list.URLPrefix != "https://hooks.example.com/in/" {
		t.Errorf("the list has %d bytes, its URL prefix is %v", len(text), list.URLPrefix)
	}
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	for _, entry := range list.Items {
		var shown providers.Provider
		i.Call(t, http.MethodGet, "/providers/"+entry.Name, nil, &shown)
		if want, _ := catalog.Provider(entry.Name); !reflect.DeepEqual(&shown, want.Current()) {
			t.Errorf("%s is\n%+v, want\n%+v", entry.Name, shown, want.Current())
		}
	}
}
