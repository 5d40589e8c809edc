//go:build system

package sources_test

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// TestMistypedURL: a provider calls a mistyped URL, so nothing arrives. `sources list` shows why.
func TestMistypedURL(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	one := w.Start(t)
	other := w.Start(t)
	rig.RegisterShop(t, one)
	one.Call(t, http.MethodPost, "/sources", map[string]any{
		"name": "refunds", "provider": "none", "enabled": false, "access": rig.OpenURL,
	}, nil)
	one.Call(t, http.MethodPost, "/sources", map[string]any{
		"name": "billing", "provider": "none", "access": map[string]any{"path_token": "a-token-of-the-bill"},
	}, nil)
	post := func(i *rig.Instance, path string) {
		t.Helper()
		request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, i.Public+path, strings.NewReader("{}"))
		if err != nil {
			t.Fatal(err)
		}
		request.Header.Set("User-Agent", "Pay/1 \x9b31m")
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		_ = response.Body.Close()
		if response.StatusCode != http.StatusNotFound {
			t.Errorf("%s = %d, want 404", path, response.StatusCode)
		}
	}
	for _, path := range []string{"/in/shpo", "/in/shpo/", "/in/refunds", "/in/billing/a-token-of-the-bank", "/hooks"} {
		post(one, path)
	}
	post(other, "/in/shpo?key=secret")

	byPath := make(map[string]client.UnregisteredPath)
	rig.Eventually(t, "all requests are counted", func() bool {
		var list client.UnregisteredList
		other.Call(t, http.MethodGet, "/unregistered", nil, &list)
		for _, p := range list.Items {
			byPath[p.Path] = p
		}
		return len(byPath) == 4 && byPath["/in/shpo"].Requests == 3
	})
	p := byPath["/in/shpo"]
	if p.Meant == nil || *p.Meant != "shop" || p.Reason != "unknown_source" || !p.Likely ||
		p.Client != "127.0.0.1" || p.UserAgent != "Pay/1 \uFFFD31m" {
		t.Errorf("the mistyped path is %+v", p)
	}
	if n := one.Metric(t, `inboxd_requests_rejected_total{reason="unknown_source",source=""}`); n != 3 {
		t.Errorf("the counter of one instance is %v, want 3", n)
	}
	text := one.Command(t, 0, "sources", "list")
	for _, want := range []string{
		"requests came to /in/shpo, 3 times, last at ", "; did you mean shop?", "; refunds is disabled",
		"/in/billing/***, once at ", "; the path token of billing is missing or wrong", "/hooks, once at ",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("`sources list` doesn't say %q:\n%s", want, text)
		}
	}
	text = one.Command(t, 0, "sources", "unregistered")
	if !strings.Contains(text, "/in/billing/***") || strings.Contains(text, "bank") {
		t.Errorf("sources unregistered:\n%s", text)
	}
	text = one.Command(t, 0, "sources", "list", "--json")
	if !json.Valid([]byte(text)) || strings.Contains(text, "shpo") {
		t.Errorf("sources list --json:\n%s", text)
	}

	// A token that is limited to some sources doesn't see requests to unknown sources.
	var created client.CreatedToken
	one.Call(t, http.MethodPost, "/tokens", map[string]any{
		"name": "shopkeeper", "role": "admin", "sources": []string{"shop"}, "handlers": []string{"*"},
	}, &created)
	keeper := *one
	keeper.Token = created.Secret
	keeper.Command(t, rig.ExitRefused, "sources", "unregistered")
	if text := keeper.Command(t, 0, "sources", "list"); !strings.Contains(text, "shop") || strings.Contains(text, "shpo") {
		t.Errorf("the list of some sources:\n%s", text)
	}

	// A fixed problem is no longer reported.
	one.Call(t, http.MethodPatch, "/sources/refunds", map[string]any{"enabled": true}, nil)
	one.Call(t, http.MethodPost, "/sources", map[string]any{
		"name": "shpo", "provider": "none", "access": rig.OpenURL,
	}, nil)
	text = one.Command(t, 0, "sources", "unregistered")
	if strings.Contains(text, "shpo") || strings.Contains(text, "refunds") {
		t.Errorf("sources that take requests by now are told of:\n%s", text)
	}
}
