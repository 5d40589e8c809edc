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

func TestRandomPathIsASecret(t *testing.T) {
	t.Parallel()
	const (
		id    = "3f6c1a9e-52b7-4d08-9c41-e7a2b85d60f3"
		whole = "https://a.example/hook/" + id + "?code=abc"
	)
	g := newGateway(t)
	g.must(t, 201, "POST", "/api/v1/sources", `{"name": "shop", "provider": "stripe", "mock": true}`)
	entry := func(segment, code string) string {
		return `{"name": "books", "sources": ["shop"], "as_provider": true, "signed_url": "https://b.example/` + segment +
			`", "url": "https://a.example/hook/` + segment + `?code=` + code + `"}`
	}
	shown := func(status int, method, path, body string) string {
		t.Helper()
		text := g.must(t, status, method, "/api/v1"+path, body).text
		if strings.Contains(text, id) {
			t.Errorf("%s %s shows the path: %s", method, path, text)
		}
		return text
	}
	wantStored := func(want string) {
		t.Helper()
		h, err := g.Handler(t.Context(), "books")
		if err != nil || h.WholeURL() != want || h.WholeSignedURL() != "https://b.example/"+id {
			t.Fatalf("the handler has lost a secret: %+v, %v", h, err)
		}
	}

	shown(200, "POST", "/apply", `{"owner": "a", "dry_run": true, "handlers": [`+entry(id, "abc")+`]}`)
	shown(422, "POST", "/handlers", strings.Replace(entry(id, "abc"), id, "***", 1))
	shown(201, "POST", "/handlers", entry(id, "abc"))
	var inClear int
	err := g.Pool().QueryRow(t.Context(), `SELECT count(*) FROM handler WHERE strpos(url, $1) > 0`, id).Scan(&inClear)
	if err != nil || inClear != 0 {
		t.Errorf("%d URLs are stored in clear: %v", inClear, err)
	}

	shown(200, "POST", "/apply", `{"owner": "a", "handlers": [`+entry(id, "abc")+`]}`)
	for _, stored := range []string{"url = url", "url = '" + whole + "', sealed_url = NULL"} {
		if _, err := g.Pool().Exec(t.Context(), `UPDATE handler SET `+stored); err != nil {
			t.Fatal(err)
		}
		for _, path := range []string{"/handlers", "/handlers/books", "/export", "/audit"} {
			shown(200, "GET", path, "")
		}
		for _, same := range []string{entry(id, "abc"), entry("***", "***"), entry(id, "***")} {
			text := shown(200, "POST", "/apply", `{"owner": "a", "handlers": [`+same+`]}`)
			if !strings.Contains(text, `"unchanged":1`) {
				t.Errorf("%s changes the handler: %s", same, text)
			}
		}
		wantStored(whole)
	}

	shown(422, "PATCH", "/handlers/books", `{"url": "https://a.example/***"}`)
	shown(422, "PATCH", "/handlers/books", `{"signed_url": "https://c.example/***"}`)
	shown(200, "PATCH", "/handlers/books", `{"url": "https://a.example/v2/***/in", "signed_url": "https://b.example/***"}`)
	wantStored("https://a.example/v2/" + id + "/in")

	exported := strings.Replace(entry("***", "***"), "books", "other", 1)
	text := shown(200, "POST", "/apply", `{"owner": "a", "handlers": [`+exported+`]}`)
	if !strings.Contains(text, "--to URL --signed-url URL") {
		t.Errorf("an export for another database doesn't ask for the URLs: %s", text)
	}
}
