package api_test

import (
	"strings"
	"testing"
)

// A script reads a handler's URL, changes it and sends it back.
func TestChangeOfMaskedURL(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	team := g.asTeam(t)
	g.must(t, 201, "POST", "/api/v1/sources", `{"name": "pay-in", "provider": "none"}`)
	want := "https://a.example/v1?code=" + planted + "&tenant=a"
	g.must(t, 201, "POST", "/api/v1/handlers", `{"name": "pay-out", "sources": ["pay-in"], "url": "`+want+`"}`)
	for _, tt := range []struct {
		by     *gateway
		url    string
		status int
	}{
		{g, "https://a.example/v2?code=***&tenant=a", 200},
		{team, "https://a.example/v2?tenant=b&code=***", 200},
		{team, "https://a.example/mine?tenant=b&code=***", 422},
		{g, "https://b.example/v2?code=***", 422},
		{g, "https://a.example:8443/v2?code=***", 422},
		{g, "http://a.example/v2?code=***", 422},
		{g, "https://a.example/v2?shown=***", 422},
		{g, "https://a.example/***?code=***", 422},
	} {
		a := tt.by.send(t, "PATCH", "/api/v1/handlers/pay-out", `{"url": "`+tt.url+`"}`)
		if a.status != tt.status || (a.status == 422 && !strings.Contains(a.text, "each *** replaced by")) {
			t.Errorf("%s = %d %s, want %d", tt.url, a.status, a.text, tt.status)
		}
		if tt.status == 200 {
			want = strings.Replace(tt.url, "***", planted, 1)
		}
		if h, err := g.Handler(t.Context(), "pay-out"); err != nil || h.SecretURL.Reveal() != want {
			t.Errorf("after %s the stored URL isn't %s: %v", tt.url, want, err)
		}
	}
}

func TestChangeOfMaskedQueue(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	g.must(t, 201, "POST", "/api/v1/sources",
		`{"name": "in", "provider": "queue", "queue": "nats://`+planted+`@a.example/?stream=a"}`)
	g.must(t, 422, "PATCH", "/api/v1/sources/in", `{"queue": "nats://***@b.example/?stream=a"}`)
	// With a password, the token would be shown as the user.
	g.must(t, 422, "PATCH", "/api/v1/sources/in",
		`{"queue": "nats://***@a.example/?stream=b", "credentials": {"basic": {"username": "a", "password": "b"}}}`)
	g.must(t, 200, "PATCH", "/api/v1/sources/in", `{"queue": "nats://***@a.example/?stream=b"}`)
	source, err := g.Source(t.Context(), "in")
	if err != nil || source.SecretQueue.Reveal() != "nats://"+planted+"@a.example/?stream=b" {
		t.Errorf("the queue has lost its token or its new stream: %v", err)
	}

	// A team can't send its handler's stored token to another queue of the broker.
	g.must(t, 201, "POST", "/api/v1/sources", `{"name": "pay-in", "provider": "none"}`)
	g.must(t, 201, "POST", "/api/v1/handlers",
		`{"name": "pay-out", "sources": ["pay-in"], "url": "nats://`+planted+`@a.example/?subject=a"}`)
	const moved = `{"url": "nats://***@a.example/?subject=b"}`
	g.asTeam(t).must(t, 422, "PATCH", "/api/v1/handlers/pay-out", moved)
	g.must(t, 200, "PATCH", "/api/v1/handlers/pay-out", moved)
}

// An earlier release reads the column url, so a change that repeats the URL must not mask it there.
func TestRepeatedURLKeepsRow(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	g.must(t, 201, "POST", "/api/v1/sources", `{"name": "shop", "provider": "queue", "queue": "nats://a/?stream=a"}`)
	g.must(t, 201, "POST", "/api/v1/handlers", hookHandler)
	for _, tt := range []struct{ table, column, path, url string }{
		{"handler", "url", "/handlers/books", "https://a.example/?code=" + planted},
		{"source", "queue", "/sources/shop", "nats://" + planted + "@a/?stream=a"},
	} {
		if _, err := g.pool.Exec(t.Context(), `UPDATE `+tt.table+` SET `+tt.column+` = $1`, tt.url); err != nil {
			t.Fatal(err)
		}
		g.must(t, 200, "PATCH", "/api/v1"+tt.path, `{"`+tt.column+`": "`+tt.url+`"}`)
		var stored string
		err := g.pool.QueryRow(t.Context(), `SELECT `+tt.column+` FROM `+tt.table).Scan(&stored)
		if err != nil || stored != tt.url {
			t.Errorf("the %s has the %s %q, want %q: %v", tt.table, tt.column, stored, tt.url, err)
		}
	}
}
