package oracle

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/oauth2"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/lib/loopback"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
	"github.com/inboxd/inboxd/program"
)

// gateway is an inboxd whose people sign in with a provider.
type gateway struct {
	*provider
	url, database string
	log           log
	stop          func()
}

// log is written by a gateway while a test reads it.
type log struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (l *log) Write(text []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(text)
}

func (l *log) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}

// newGateway starts a gateway. The grants are the value of --oidc-roles.
func newGateway(t *testing.T, grants string, more ...string) *gateway {
	t.Helper()
	address, err := loopback.Free()
	if err != nil {
		t.Fatal(err)
	}
	g := &gateway{url: "http://" + address.String(), database: pgtest.New(t).URL}
	g.provider = newProvider(t, g.url+"/sign-in/callback", "http://127.0.0.1:9/")
	g.start(t, append([]string{"--oidc-roles", grants}, more...)...)
	return g
}

// start starts inboxd, once more if it has been stopped.
func (g *gateway) start(t *testing.T, more ...string) {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan int, 1)
	args := append([]string{
		"serve", "--database-url", g.database, "--listen", "127.0.0.1:0",
		"--admin-listen", strings.TrimPrefix(g.url, "http://"),
		"--drain-delay", "0s", "--admin-url", g.url, "--oidc-issuer", g.provider.url, "--oidc-client-id", "inboxd",
		"--oidc-client-secret", "a secret",
	}, more...)
	go func() { ended <- program.Run(ctx, args, &g.log, &g.log, nil) }()
	g.stop = func() {
		cancel()
		if status := <-ended; status != 0 {
			t.Errorf("inboxd ended with %d: %s", status, g.log.String())
		}
		g.stop = func() {}
	}
	t.Cleanup(func() { g.stop() })
	for {
		answer, err := http.Get(g.url + "/readyz") //nolint:noctx // the test's own limit ends it
		if err == nil {
			_ = answer.Body.Close()
			if answer.StatusCode == http.StatusOK {
				return
			}
		}
		if len(ended) > 0 {
			t.Fatalf("inboxd ended: %s", g.log.String())
		}
		time.Sleep(10 * time.Millisecond)
	}
}

// browser keeps cookies and follows redirects.
type browser struct {
	http.Client
	g *gateway
}

func (g *gateway) browser(t *testing.T) *browser {
	t.Helper()
	jar, err := cookiejar.New(nil)
	if err != nil {
		t.Fatal(err)
	}
	return &browser{http.Client{Jar: jar}, g}
}

// open returns the URL at which the browser ends, and the page.
func (b *browser) open(t *testing.T, method, address string, form url.Values) (*url.URL, string) {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), method, address, strings.NewReader(form.Encode()))
	if err != nil {
		t.Fatal(err)
	}
	if form != nil {
		request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	}
	answer, err := b.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer answer.Body.Close()
	page, err := io.ReadAll(answer.Body)
	if err != nil {
		t.Fatal(err)
	}
	return answer.Request.URL, string(page)
}

var attempt = regexp.MustCompile(`name="id" value="([^"]+)"`)

// signIn goes the whole way, and returns why inboxd refuses; "" if it doesn't.
func (b *browser) signIn(t *testing.T, who string) string {
	t.Helper()
	return b.refused(t, b.atProvider(t, who, b.g.url+"/sign-in"))
}

// atProvider signs in there, having been sent there by the first URL, and returns where the browser ends.
func (b *browser) atProvider(t *testing.T, who, first string) *url.URL {
	t.Helper()
	at, page := b.open(t, http.MethodGet, first, nil)
	found := attempt.FindStringSubmatch(page)
	if found == nil {
		t.Fatalf("no form at %s: %s\n%s", at, page, b.g.log.String())
	}
	at, _ = b.open(t, http.MethodPost, b.g.provider.url+"/login/username", url.Values{
		"id": {found[1]}, "username": {who}, "password": {who},
	})
	return at
}

func (b *browser) refused(t *testing.T, at *url.URL) string {
	t.Helper()
	if got := at.Scheme + "://" + at.Host + at.Path; got != b.g.url+"/console/" {
		t.Fatalf("the browser ends at %s: %s", at, b.g.log.String())
	}
	why, ok := strings.CutPrefix(at.Fragment, "refused=")
	if who := b.who(t); ok != (who == nil) {
		t.Errorf("at %s, and signed in as %+v", at, who)
	}
	return why
}

// who returns the browser's identity according to inboxd, or nil if it isn't signed in.
func (b *browser) who(t *testing.T) *client.Identity {
	t.Helper()
	_, text := b.open(t, http.MethodGet, b.g.url+"/api/v1/session", nil)
	var who client.Identity
	if err := json.Unmarshal([]byte(text), &who); err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	if who.Name == "" {
		if !strings.Contains(text, `"sign_in":"`+strings.TrimPrefix(b.g.provider.url, "http://")) &&
			!strings.Contains(text, "none") {
			t.Errorf("the answer doesn't say where to sign in: %s", text)
		}
		return nil
	}
	return &who
}

func TestSignIn(t *testing.T) {
	t.Parallel()
	g := newGateway(t, "admins=admin,payments=operate:payments-*,everybody=read:nothing:nothing")
	ada := g.browser(t)
	eve := g.browser(t)
	if why := ada.signIn(t, "ada"); why != "" {
		t.Fatalf("refused for %s: %s", why, g.log.String())
	}
	who := ada.who(t)
	if who.Name != "ada@example.com" || who.Role != client.RoleOperate ||
		!slices.Equal(who.Sources, []string{"payments-*"}) ||
		!slices.Equal(who.Handlers, []string{"payments-*"}) ||
		who.ExpiresAt == nil || time.Until(*who.ExpiresAt) > 12*time.Hour {
		t.Errorf("signed in as %+v", who)
	}
	if why := eve.signIn(t, "eve"); why != "" {
		t.Fatalf("refused for %s: %s", why, g.log.String())
	}

	// An admin sees the permissions and the users who have signed in.
	_, text := eve.open(t, http.MethodGet, g.url+"/api/v1/tokens", nil)
	var tokens client.TokenList
	if err := json.Unmarshal([]byte(text), &tokens); err != nil || len(tokens.Items) != 2 ||
		tokens.Items[0].Name != "ada@example.com" || tokens.Items[0].Person == nil {
		t.Errorf("the tokens are %s, %v", text, err)
	}
	_, text = eve.open(t, http.MethodGet, g.url+"/api/v1/audit?actor=ada@example.com", nil)
	if !strings.Contains(text, "person.sign_in") {
		t.Errorf("the audit says %s", text)
	}

	// Revoking a user ends their open sessions. The identity provider decides whether they can sign in again.
	g.run(t, "tokens", "revoke", "ada@example.com")
	if who := ada.who(t); who != nil {
		t.Errorf("after the end: %+v", who)
	}
	if list := g.run(t, "tokens", "list"); !strings.Contains(list, "ada@example.com") ||
		!strings.Contains(list, "revoked") {
		t.Errorf("the list is %s", list)
	}
	old := ada.Jar
	ada.Jar = g.browser(t).Jar
	if why := ada.signIn(t, "ada"); why != "" {
		t.Errorf("again, refused for %s", why)
	}
	ada.Jar = old
	if ada.who(t) != nil {
		t.Error("an old session came back with the new one")
	}
}

func (g *gateway) run(t *testing.T, args ...string) string {
	t.Helper()
	var out bytes.Buffer
	if status := program.Run(t.Context(), append(args, "--database-url", g.database), &out, &out, nil); status != 0 {
		t.Fatalf("%q ended with %d: %s", args, status, out.String())
	}
	return out.String()
}

func TestRefused(t *testing.T) {
	t.Parallel()
	g := newGateway(t, "payments=operate")
	if why := g.browser(t).signIn(t, "nick"); why != "groups" {
		t.Errorf("a person in no group with a role: %q", why)
	}
	if log := g.log.String(); !strings.Contains(log, "contains") || !strings.Contains(log, "everybody") {
		t.Errorf("the log doesn't say what the claim held: %s", log)
	}

	// Callbacks that don't belong to a sign-in of this browser are refused.
	b := g.browser(t)
	for _, query := range []string{"", "?code=x&state=", "?code=x&state=other"} {
		at, _ := b.open(t, http.MethodGet, g.url+"/sign-in/callback"+query, nil)
		if why := b.refused(t, at); why != "state" {
			t.Errorf("without a sign-in, %q: %q", query, why)
		}
		b.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
		b.open(t, http.MethodGet, g.url+"/sign-in", nil) // begins one
		b.CheckRedirect = nil
		at, _ = b.open(t, http.MethodGet, g.url+"/sign-in/callback"+query, nil)
		if why := b.refused(t, at); why != "state" {
			t.Errorf("in another sign-in, %q: %q", query, why)
		}
	}

	// A code and its state, seen on the way and used once more with all that the browser had.
	var callback *url.URL
	var kept []*http.Cookie
	b.CheckRedirect = func(r *http.Request, _ []*http.Request) error {
		if r.URL.Path == "/sign-in/callback" {
			callback, kept = r.URL, b.Jar.Cookies(r.URL)
		}
		return nil
	}
	if why := b.signIn(t, "ada"); why != "" {
		t.Fatalf("refused for %s: %s", why, g.log.String())
	}
	thief := g.browser(t)
	at, _ := thief.open(t, http.MethodGet, callback.String(), nil)
	if why := thief.refused(t, at); why != "state" {
		t.Errorf("a stolen URL: %q", why)
	}
	thief.Jar.SetCookies(callback, kept)
	at, _ = thief.open(t, http.MethodGet, callback.String(), nil)
	if why := thief.refused(t, at); why != "provider" {
		t.Errorf("a code that was used: %q", why)
	}
}

// TestForeignIDTokens: they are genuine, and not for this sign-in.
func TestForeignIDTokens(t *testing.T) {
	t.Parallel()
	g := newGateway(t, "payments=operate")
	tokenOf := func(id string) (text string) {
		t.Helper()
		b := g.browser(t)
		flow := oauth2.Config{
			ClientID: id, ClientSecret: "a secret", RedirectURL: "http://127.0.0.1:9/", Scopes: []string{"openid", "email"},
			Endpoint: oauth2.Endpoint{AuthURL: g.provider.url + "/auth", TokenURL: g.provider.url + "/oauth/token"},
		}
		var code string
		b.CheckRedirect = func(r *http.Request, _ []*http.Request) error {
			code = r.URL.Query().Get("code")
			if code != "" {
				return http.ErrUseLastResponse
			}
			return nil
		}
		b.atProvider(t, "ada", flow.AuthCodeURL("x"))
		tokens, err := flow.Exchange(t.Context(), code)
		if err != nil {
			t.Fatal(err)
		}
		return tokens.Extra("id_token").(string)
	}
	other := tokenOf("other")
	old := tokenOf("inboxd")
	for _, test := range []struct{ name, token, says string }{
		{"of another client", other, "audience"},
		{"belongs to another sign-in", old, "another sign-in"},
		{"changed", old[:len(old)-8] + "AAAAAAAA", "signature"},
		{"none", "", "malformed"},
	} {
		swap := func(string) string { return test.token }
		g.swap.Store(&swap)
		if why := g.browser(t).signIn(t, "ada"); why != "provider" || !strings.Contains(g.log.String(), test.says) {
			t.Errorf("%s: refused for %q, and the log says %s", test.name, why, g.log.String())
		}
	}
	g.swap.Store(nil)
	g.lifetime.Store(int64(-time.Minute))
	if why := g.browser(t).signIn(t, "ada"); why != "provider" || !strings.Contains(g.log.String(), "expired") {
		t.Errorf("expired: refused for %q, and the log says %s", why, g.log.String())
	}
	g.lifetime.Store(int64(time.Hour))
	g.short.Store(true)
	if why := g.browser(t).signIn(t, "ada"); why != "" {
		t.Errorf("with the groups elsewhere: refused for %q: %s", why, g.log.String())
	}
	if strings.Contains(g.log.String(), "a secret") {
		t.Error("the log holds the client's secret")
	}
}

// TestGroupRemoved: a group that is taken out of the settings ends with the old instance, not with its sessions.
func TestGroupRemoved(t *testing.T) {
	t.Parallel()
	g := newGateway(t, "payments=admin")
	ada := g.browser(t)
	if why := ada.signIn(t, "ada"); why != "" {
		t.Fatalf("refused for %s: %s", why, g.log.String())
	}
	g.stop()
	g.start(t, "--oidc-roles", "payments=read")
	if who := ada.who(t); who == nil || who.Role != client.RoleRead {
		t.Errorf("with a lesser role: %+v", who)
	}
	g.stop()
	g.start(t, "--oidc-roles", "admins=admin")
	if who := ada.who(t); who != nil {
		t.Errorf("without the group: %+v", who)
	}
}

// TestReadOnly: the database accepts no writes, so the instance keeps the signed-in users in memory.
func TestReadOnly(t *testing.T) {
	t.Parallel()
	g := newGateway(t, "payments=operate:payments-*", "--read-only")
	ada := g.browser(t)
	if why := ada.signIn(t, "ada"); why != "" {
		t.Fatalf("refused for %s: %s", why, g.log.String())
	}
	if who := ada.who(t); who == nil || !who.ReadOnly || who.Role != client.RoleOperate {
		t.Errorf("signed in as %+v", who)
	}
	if list := g.run(t, "tokens", "list"); strings.Contains(list, "ada") {
		t.Errorf("it was stored: %s", list)
	}
}
