package e2e

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/client"
)

// TestMistypedURL: a provider calls a mistyped URL, so nothing arrives. `sources list` shows why.
func TestMistypedURL(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	one, other := w.start(t), w.start(t)
	registerShop(t, one)
	one.call(t, http.MethodPost, "/sources", map[string]any{"name": "refunds", "provider": "none", "enabled": false}, nil)
	one.call(t, http.MethodPost, "/sources", map[string]any{
		"name": "billing", "provider": "none", "access": map[string]any{"path_token": "a-token-of-the-bill"},
	}, nil)
	post := func(i *instance, path string) {
		t.Helper()
		request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, i.public+path, strings.NewReader("{}"))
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
	eventually(t, "all requests are counted", func() bool {
		var list client.UnregisteredList
		other.call(t, http.MethodGet, "/unregistered", nil, &list)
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
	if n := one.metric(t, `inboxd_requests_rejected_total{reason="unknown_source",source=""}`); n != 3 {
		t.Errorf("the counter of one instance is %v, want 3", n)
	}
	text := one.command(t, 0, "sources", "list")
	for _, want := range []string{
		"requests came to /in/shpo, 3 times, last at ", "; did you mean shop?", "; refunds is disabled",
		"/in/billing/***, once at ", "; the path token of billing is missing or wrong", "/hooks, once at ",
	} {
		if !strings.Contains(text, want) {
			t.Errorf("`sources list` doesn't say %q:\n%s", want, text)
		}
	}
	text = one.command(t, 0, "sources", "unregistered")
	if !strings.Contains(text, "/in/billing/***") || strings.Contains(text, "bank") {
		t.Errorf("sources unregistered:\n%s", text)
	}
	text = one.command(t, 0, "sources", "list", "--json")
	if !json.Valid([]byte(text)) || strings.Contains(text, "shpo") {
		t.Errorf("sources list --json:\n%s", text)
	}

	// A token that is limited to some sources doesn't see requests to unknown sources.
	var created client.CreatedToken
	one.call(t, http.MethodPost, "/tokens", map[string]any{
		"name": "shopkeeper", "role": "admin", "sources": []string{"shop"},
	}, &created)
	keeper := *one
	keeper.token = created.Secret
	keeper.command(t, exitRefused, "sources", "unregistered")
	if text := keeper.command(t, 0, "sources", "list"); !strings.Contains(text, "shop") || strings.Contains(text, "shpo") {
		t.Errorf("the list of some sources:\n%s", text)
	}

	// A fixed problem is no longer reported.
	one.call(t, http.MethodPatch, "/sources/refunds", map[string]any{"enabled": true}, nil)
	one.call(t, http.MethodPost, "/sources", map[string]any{"name": "shpo", "provider": "none"}, nil)
	text = one.command(t, 0, "sources", "unregistered")
	if strings.Contains(text, "shpo") || strings.Contains(text, "refunds") {
		t.Errorf("sources that take requests by now are told of:\n%s", text)
	}
}
