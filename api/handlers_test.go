package api_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/api"
	"github.com/inboxd/inboxd/internal/inbox"
)

func TestHandlers(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	g.must(t, 201, "POST", "/api/v1/sources", stripeSource)
	a := g.must(t, 201, "POST", "/api/v1/handlers", hookHandler)
	created := into[api.CreatedHandler](t, a)
	key, ok := strings.CutPrefix(created.Secret, "whsec_")
	if !ok || len(key) != 44 {
		t.Errorf("the secret is %q, want whsec_ and 32 bytes as base64", created.Secret)
	}
	h := created.Handler
	if h.Timeout != "30s" || h.BackoffBase != "5s" || h.BackoffCap != "1h" || h.Concurrency != 10 ||
		h.MaxRetryCount != 100 || !slices.Equal(h.MessageTypes, []string{"*"}) || h.PermanentStatuses == nil ||
		h.Paused || h.SecretCount != 1 {
		t.Errorf("created with the defaults %+v", h)
	}
	// openapi.yaml, `inboxd handlers create --help` and README say how long this is.
	var last time.Duration
	for n := range h.MaxRetryCount {
		last += inbox.Backoff{Base: 5 * time.Second, Cap: time.Hour, Factor: h.BackoffFactor}.Delay(n)
	}
	if last.Truncate(time.Hour) != 91*time.Hour {
		t.Errorf("the last retry comes after %s, want 91 h", last)
	}
	changed := into[api.HandlerView](t,
		g.must(t, 200, "PATCH", "/api/v1/handlers/books", `{"paused": true, "max_retry_count": 0,
"timeout": "1m30s", "message_types": ["charge.*", ""], "permanent_statuses": [410, 422],
"sources": ["*"], "url": "http://127.0.0.1:9/x?a=b"}`))
	if !changed.Paused || changed.MaxRetryCount != 0 || changed.Timeout != "1m30s" ||
		changed.URL != "http://127.0.0.1:9/x?a=b" ||
		!slices.Equal(changed.PermanentStatuses, []int{410, 422}) || changed.Concurrency != 10 ||
		!slices.Equal(changed.Sources, []string{"*"}) {
		t.Errorf("changed to %+v", changed)
	}
	changed = into[api.HandlerView](t,
		g.must(t, 200, "PATCH", "/api/v1/handlers/books", `{"paused": false, "permanent_statuses": []}`))
	if changed.Paused || len(changed.PermanentStatuses) != 0 || changed.Timeout != "1m30s" {
		t.Errorf("changed to %+v", changed)
	}
	// Only the response to the creation contains the signing secret.
	for _, path := range []string{"/api/v1/handlers", "/api/v1/handlers/books"} {
		if a := g.must(t, 200, "GET", path, ""); strings.Contains(a.text, "whsec") || strings.Contains(a.text, key) {
			t.Errorf("GET %s shows the secret: %s", path, a.text)
		}
	}
	if list := into[api.HandlerList](t, g.must(t, 200, "GET", "/api/v1/handlers", "")); len(list.Items) != 1 ||
		list.Items[0].Name != "books" {
		t.Errorf("the list is %+v", list)
	}
	g.refused(t, api.ProblemNameTaken, "POST", "/api/v1/handlers", hookHandler)
	g.must(t, 204, "DELETE", "/api/v1/handlers/books", "")
	g.refused(t, api.ProblemNotFound, "GET", "/api/v1/handlers/books", "")
	other := into[api.CreatedHandler](t, g.must(t, 201, "POST", "/api/v1/handlers", hookHandler))
	if other.Secret == created.Secret {
		t.Error("two handlers have one secret")
	}
}

func TestHandlersRefused(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	g.must(t, 201, "POST", "/api/v1/sources", stripeSource)
	g.must(t, 201, "POST", "/api/v1/handlers", hookHandler)
	for _, test := range []struct{ field, value string }{
		{"name", `""`},
		{"name", `"` + strings.Repeat("a", 64) + `"`},
		{"name", `"a/b"`},
		{"url", `"books.example/hook"`},
		{"url", `"ftp://books.example"`},
		{"url", `"https://"`},
		{"url", `"https://:80/x"`},
		{"url", `"https://user:pass@books.example"`},
		{"url", `"https://books.example/` + strings.Repeat("x", 2048) + `"`},
		{"sources", `[]`},
		{"sources[0]", `["shops"]`},
		{"sources[1]", `["shop", "sh*"]`},
		{"sources[1]", `["shop", ""]`},
		{"message_types", `[]`},
		{"message_types[1]", `["ok", "bad\u0000"]`},
		{"concurrency", `0`},
		{"concurrency", `1001`},
		{"max_retry_count", `-1`},
		{"max_retry_count", `101`},
		{"timeout", `"999ms"`},
		{"timeout", `"10m1s"`},
		{"timeout", `"soon"`},
		{"timeout", `""`},
		{"backoff_base", `"0s"`},
		{"backoff_cap", `"-1s"`},
		{"backoff_cap", `"1s"`},
		{"permanent_statuses[0]", `[200]`},
		{"permanent_statuses[1]", `[410, 600]`},
	} {
		field, _, _ := strings.Cut(test.field, "[")
		body := map[string]any{"name": "x", "url": "https://books.example", "sources": []string{"*"}}
		body[field] = json.RawMessage(test.value)
		text, err := json.Marshal(body)
		if err != nil {
			t.Fatal(err)
		}
		if got := fields(g.refused(t, api.ProblemInvalid, "POST", "/api/v1/handlers", string(text))); got != test.field {
			t.Errorf("%s: the fields are %q, want %q", text, got, test.field)
		}
		if field != "name" {
			change := fmt.Sprintf(`{%q: %s}`, field, test.value)
			if got := fields(g.refused(t, api.ProblemInvalid, "PATCH", "/api/v1/handlers/books", change)); got != test.field {
				t.Errorf("%s: the fields are %q, want %q", change, got, test.field)
			}
		}
	}
	p := g.refused(t, api.ProblemInvalid, "POST", "/api/v1/handlers",
		`{"name": "", "url": "x", "sources": ["*"], "timeout": "1h"}`)
	if got := fields(p); got != "name timeout url" {
		t.Errorf("of several mistakes %q are told, want all", got)
	}
	if list := into[api.HandlerList](t, g.must(t, 200, "GET", "/api/v1/handlers", "")); len(list.Items) != 1 {
		t.Errorf("a refused handler was stored: %+v", list)
	}
}
