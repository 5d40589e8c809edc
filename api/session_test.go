package api_test

import (
	"context"
	"crypto/sha256"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/api"
	"github.com/inboxd/inboxd/internal/inbox"
)

// browser sends requests as a page does: with a cookie, and without a bearer.
type browser struct {
	url    string
	cookie *http.Cookie
}

func (b *browser) send(t *testing.T, method, path string, headers ...string) answer {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), method, b.url+path, nil)
	if err != nil {
		t.Fatal(err)
	}
	request.AddCookie(b.cookie)
	for i := 0; i < len(headers); i += 2 {
		request.Header.Set(headers[i], headers[i+1])
	}
	return do(t, request)
}

// signIn exchanges the gateway's token, or a link's text, for a cookie.
func (g *gateway) signIn(t *testing.T) *browser {
	t.Helper()
	a := g.must(t, 201, "POST", "/api/v1/session", "")
	return &browser{g.url, setCookie(t, a)}
}

func setCookie(t *testing.T, a answer) *http.Cookie {
	t.Helper()
	c, err := http.ParseSetCookie(a.header.Get("Set-Cookie"))
	if err != nil {
		t.Fatalf("%d %s: the cookie %q: %v", a.status, a.text, a.header.Get("Set-Cookie"), err)
	}
	return c
}

func TestSession(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	as := g.as(t, inbox.OperatorToken{
		Name: "on-call", Role: inbox.RoleOperate, Scope: inbox.Scope{Sources: []string{"shop-*"}, Handlers: []string{"*"}},
	})
	b := as.signIn(t)
	c := b.cookie
	if !c.HttpOnly || c.SameSite != http.SameSiteStrictMode || c.Path != "/" || c.Secure || c.MaxAge != 12*60*60 {
		t.Errorf("the cookie is %s", c)
	}
	for what, a := range map[string]answer{
		"with the cookie": b.send(t, "GET", "/api/v1/session"),
		"with the token":  as.must(t, 200, "GET", "/api/v1/session", ""),
	} {
		who := into[api.Identity](t, a)
		if who.Name != "on-call" || who.Role != api.RoleOperate || !slices.Equal(who.Sources, []string{"shop-*"}) ||
			who.Version != "v1.2.3" || who.ReadOnly {
			t.Errorf("%s: %s", what, a.text)
		}
		if (who.ExpiresAt == nil) != (what == "with the token") {
			t.Errorf("%s: it ends at %v", what, who.ExpiresAt)
		}
	}
	// The session has exactly the token's permissions.
	problem(t, b.send(t, "GET", "/api/v1/tokens"), api.ProblemForbidden, "a session of another role")
	problem(t, b.send(t, "POST", "/api/v1/session"), api.ProblemForbidden, "a session that makes one")
	const promote = `UPDATE token SET role = 'admin', sources = '{*}' WHERE name = 'on-call'`
	if _, err := g.pool.Exec(t.Context(), promote); err != nil {
		t.Fatal(err)
	}
	if a := b.send(t, "GET", "/api/v1/tokens"); a.status != 200 {
		t.Errorf("with the role changed = %d %s", a.status, a.text)
	}

	signedOut := b.send(t, "DELETE", "/api/v1/session")
	if signedOut.status != 204 || setCookie(t, signedOut).MaxAge >= 0 {
		t.Errorf("signed out: %d %s", signedOut.status, signedOut.header.Get("Set-Cookie"))
	}
	ended := b.send(t, "GET", "/api/v1/session")
	problem(t, ended, api.ProblemUnauthorized, "after signing out")
	if setCookie(t, ended).MaxAge >= 0 {
		t.Errorf("the browser keeps a session that has ended: %s", ended.header.Get("Set-Cookie"))
	}
	as.must(t, 200, "GET", "/api/v1/sources", "") // the token stays
}

// TestSessionEnds checks that a session ends when its token does, and when it expires.
func TestSessionEnds(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	for name, end := range map[string]string{
		"revoked": `UPDATE token SET revoked_at = now() WHERE name = 'revoked'`,
		"expired": `UPDATE token SET expires_at = now() - interval '1 s' WHERE name = 'expired'`,
		"old": `UPDATE session SET expires_at = now() - interval '1 s'
			WHERE token_id = (SELECT id FROM token WHERE name = 'old')`,
	} {
		b := g.as(t, inbox.OperatorToken{Name: name, Role: inbox.RoleRead, Scope: inbox.Everything()}).signIn(t)
		if a := b.send(t, "GET", "/api/v1/sources"); a.status != 200 {
			t.Errorf("%s: %d %s before", name, a.status, a.text)
		}
		if _, err := g.pool.Exec(t.Context(), end); err != nil {
			t.Fatal(err)
		}
		problem(t, b.send(t, "GET", "/api/v1/sources"), api.ProblemUnauthorized, name)
	}
	g.signIn(t)
	var rows int
	err := g.pool.QueryRow(t.Context(), `SELECT count(*) FROM session WHERE expires_at < now()`).Scan(&rows)
	if err != nil || rows != 0 {
		t.Errorf("%d sessions that have ended are kept, %v", rows, err)
	}
}

// TestSessionFromOtherSites checks that a cross-site request can't use the cookie to make changes.
func TestSessionFromOtherSites(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	b := g.signIn(t)
	for _, headers := range [][]string{
		{"Sec-Fetch-Site", "cross-site"},
		{"Sec-Fetch-Site", "same-site"},
		{"Origin", "http://127.0.0.1:1"},
		{"Origin", "null"},
	} {
		problem(t, b.send(t, "DELETE", "/api/v1/session", headers...), api.ProblemForbidden, strings.Join(headers, ": "))
	}
	for _, headers := range [][]string{{"Sec-Fetch-Site", "same-origin"}, {"Origin", g.url}} {
		if a := g.signIn(t).send(t, "DELETE", "/api/v1/session", headers...); a.status != 204 {
			t.Errorf("%q = %d %s", headers, a.status, a.text)
		}
	}
	// Browsers don't attach bearer tokens automatically, so the check doesn't apply to them.
	a := b.send(t, "DELETE", "/api/v1/session", "Authorization", "Bearer "+g.token, "Sec-Fetch-Site", "cross-site")
	if a.status != 204 {
		t.Errorf("with a bearer = %d %s", a.status, a.text)
	}
	if a := b.send(t, "GET", "/api/v1/session", "Authorization", "Basic eDp5"); a.status != 200 {
		t.Errorf("behind a proxy that asks for a password = %d %s", a.status, a.text)
	}
}

// TestLink checks that a sign-in link works once, and can't be used as a token.
func TestLink(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	who, err := g.TokenByHash(t.Context(), sha256.Sum256([]byte(g.token)))
	if err != nil {
		t.Fatal(err)
	}
	link := func(text string, life time.Duration) *gateway {
		err := g.CreateSession(t.Context(), inbox.Session{
			Hash: sha256.Sum256([]byte(text)), TokenID: who.ID, Life: life, Once: true,
		})
		if err != nil {
			t.Fatal(err)
		}
		by := *g
		by.token = text
		return &by
	}
	by := link("once", time.Minute)
	problem(t, (&browser{g.url, &http.Cookie{Name: "inboxd_session", Value: "once"}}).send(t, "GET", "/api/v1/sources"),
		api.ProblemUnauthorized, "a link as a cookie")
	by.refused(t, api.ProblemUnauthorized, "GET", "/api/v1/sources", "")
	if a := by.signIn(t).send(t, "GET", "/api/v1/sources"); a.status != 200 {
		t.Errorf("signed in by a link: %d %s", a.status, a.text)
	}
	by.refused(t, api.ProblemUnauthorized, "POST", "/api/v1/session", "")
	link("late", -time.Second).refused(t, api.ProblemUnauthorized, "POST", "/api/v1/session", "")
}

// TestSessionGuesses checks that a page with an expired session doesn't use up its address's guesses, and that guesses
// from the same address don't block a user who has signed in.
func TestSessionGuesses(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	guesses := api.NewGuessLimit(2, time.Hour)
	handler := api.New(api.Config{Store: g.DB, Logger: zerolog.Nop(), Guesses: guesses, Secure: true})
	send := func(method, cookie, token string) *httptest.ResponseRecorder {
		request := httptest.NewRequestWithContext(t.Context(), method, "/api/v1/session", nil)
		if cookie != "" {
			request.AddCookie(&http.Cookie{Name: "inboxd_session", Value: cookie})
		}
		if token != "" {
			request.Header.Set("Authorization", "Bearer "+token)
		}
		answer := httptest.NewRecorder()
		handler.ServeHTTP(answer, request)
		return answer
	}
	send("GET", "", g.token) // the instance has seen it as valid
	for i, want := range []int{401, 401, 429} {
		if got := send("GET", "gone", "").Code; got != want {
			t.Errorf("try %d = %d, want %d", i, got, want)
		}
	}
	in := send("POST", "", g.token)
	cookie, err := http.ParseSetCookie(in.Header().Get("Set-Cookie"))
	if err != nil || !cookie.Secure {
		t.Fatalf("signed in: %d %s, the cookie %v, %v", in.Code, in.Body, cookie, err)
	}
	if got := send("GET", cookie.Value, "").Code; got != 200 {
		t.Errorf("the new session = %d, want 200", got)
	}
}

// standby is a read-only database.
type standby struct{ api.Store }

func (standby) CreateSession(context.Context, inbox.Session) error { return inbox.ErrUnavailable }

// TestSessionReadOnly checks that a read-only instance stores sessions in memory.
func TestSessionReadOnly(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	server := httptest.NewServer(api.New(api.Config{Store: standby{g.DB}, Logger: zerolog.Nop(), ReadOnly: true}))
	t.Cleanup(server.Close)
	g.url = server.URL
	as := g.as(t, inbox.OperatorToken{Name: "dashboard", Role: inbox.RoleRead, Scope: inbox.Everything()})
	b := as.signIn(t)
	other := as.signIn(t)
	if who := into[api.Identity](t, b.send(t, "GET", "/api/v1/session")); !who.ReadOnly || who.ExpiresAt == nil {
		t.Errorf("it is %+v", who)
	}
	if a := b.send(t, "DELETE", "/api/v1/session"); a.status != 204 {
		t.Errorf("signed out = %d %s", a.status, a.text)
	}
	problem(t, b.send(t, "GET", "/api/v1/session"), api.ProblemUnauthorized, "after signing out")
	if err := g.RevokeToken(t.Context(), operator, "dashboard"); err != nil {
		t.Fatal(err)
	}
	problem(t, other.send(t, "GET", "/api/v1/session"), api.ProblemUnauthorized, "after its token")
}
