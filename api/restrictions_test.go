package api_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/api"
	"github.com/inboxd/inboxd/internal/inbox"
)

// asTeam returns the gateway with an admin token for the names pay-*.
func (g *gateway) asTeam(t *testing.T) *gateway {
	t.Helper()
	token, err := g.CreateToken(t.Context(), operator, &inbox.OperatorToken{
		Name: "pay", Role: inbox.RoleAdmin, Scope: inbox.Scope{Sources: []string{"pay-*"}, Handlers: []string{"pay-*"}},
	})
	if err != nil {
		t.Fatal(err)
	}
	return &gateway{DB: g.DB, pool: g.pool, url: g.url, token: token}
}

func TestTeamIsNeverGuest(t *testing.T) {
	t.Parallel()
	team := newGateway(t).asTeam(t)
	team.must(t, 201, "POST", "/api/v1/sources", `{"name": "pay-in", "provider": "none"}`)
	const oauth = `{"oauth2": {"token_url": "https://auth.example/", "client_id": "a", "client_secret": "b"}}`
	for n, tt := range []struct {
		user, credentials string
		want              int
	}{
		{"guest@", `{"bearer": "guest"}`, 403},
		{"%67uest@", `{"bearer": "guest"}`, 403},
		{"guest@", oauth, 403},
		{"", `{"basic": {"username": "guest", "password": "guest"}}`, 403},
		{"pay@", `{"bearer": "t0ken"}`, 201},
		{"", oauth, 201},
	} {
		a := team.send(t, "POST", "/api/v1/handlers", fmt.Sprintf(`{"name": "pay-%d", "sources": ["pay-in"],
			"url": "amqp://%sbroker.example/?routing_key=other", "credentials": %s}`, n, tt.user, tt.credentials))
		if a.status != tt.want {
			t.Errorf("the user %q with %s = %d %s, want %d", tt.user, tt.credentials, a.status, a.text, tt.want)
		}
	}
}

// TestTeamChangesPullHandler: the new URL is restricted, although the handler is still a pull handler at the check.
func TestTeamChangesPullHandler(t *testing.T) {
	t.Parallel()
	team := newGateway(t).asTeam(t)
	team.must(t, 201, "POST", "/api/v1/sources", `{"name": "pay-in", "provider": "none"}`)
	team.must(t, 201, "POST", "/api/v1/handlers", `{"name": "pay-books", "sources": ["pay-in"], "pull": true}`)
	team.must(t, 403, "PATCH", "/api/v1/handlers/pay-books", `{"url": "func:books"}`)
	team.must(t, 403, "PATCH", "/api/v1/handlers/pay-books", `{"url": "amqp://broker.example/?routing_key=other"}`)
	team.must(t, 200, "PATCH", "/api/v1/handlers/pay-books", `{"url": "https://books.example/hook"}`)
}

func TestTeamSignsNoTextWithReference(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	team := g.asTeam(t)
	const stored = `"signature": {"in": "header:X-Sig"}, "signed": "v1:{body}", "message_id": "{json:id}"`
	g.must(t, 201, "POST", "/api/v1/sources",
		`{"name": "pay-in", "provider": "hmac", "secrets": ["env:PATH"], "settings": {`+stored+`}}`)
	const sample = stored + `, "sample": {"body": "any text"}`
	for _, tt := range []struct {
		by               *gateway
		settings, others string
		want             int
	}{
		{team, stored + `, "ordering_key": "{json:id}"`, "", 200},
		{team, sample, "", 422},
		{team, strings.Replace(stored, "v1:", "any text", 1), "", 422},
		{team, strings.Replace(stored, `X-Sig"`, `X-Sig", "algorithm": "sha1"`, 1), "", 422},
		{g, stored + `, "sample": {"message_type": "paid"}`, "", 200},
		{team, sample, `, "secrets": ["the team's own text"]`, 200},
		{team, stored, "", 200},
	} {
		a := tt.by.send(t, "PATCH", "/api/v1/sources/pay-in", `{"settings": {`+tt.settings+`}`+tt.others+`}`)
		if a.status != tt.want || (a.status == 422 && fields(into[api.Problem](t, a)) != "secrets") {
			t.Errorf("the settings %s = %d %s, want %d", tt.settings, a.status, a.text, tt.want)
		}
	}
}

// TestChangesThatNeedTheSecretsAgain: after each of them, the caller could learn or use a secret that it doesn't have.
func TestChangesThatNeedTheSecretsAgain(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	team := g.asTeam(t)
	const database = "postgres://reader:" + planted + "@127.0.0.1:1/shop"
	for n, tt := range []struct {
		name                            string
		by                              *gateway
		stored, variant, secret, change string
	}{
		{"a token in plain text", g, "github", "", planted, `"provider": "gitlab", "variant": "secret-token"`},
		{"from an outbox", g, "outbox", "", database, `"provider": "github"`},
		{"to an outbox", g, "github", "", database, `"provider": "outbox"`},
		{"a reference for another provider", team, "github", "", "env:PATH", `"provider": "bitbucket"`},
		{"a reference for another variant", team, "gitlab", "secret-token", "env:PATH", `"variant": "system-hook"`},
	} {
		source := &inbox.Source{
			Name: fmt.Sprint("pay-", n), Provider: tt.stored, Variant: tt.variant,
			Secrets: []inbox.Secret{inbox.Secret(tt.secret)},
		}
		if err := g.CreateSource(t.Context(), operator, source); err != nil {
			t.Fatal(err)
		}

		a := tt.by.send(t, "PATCH", "/api/v1/sources/"+source.Name, "{"+tt.change+"}")
		if a.status != 422 || !strings.Contains(a.text, "must be given again") {
			t.Errorf("%s = %d %s, want a request for the secrets", tt.name, a.status, a.text)
		}
	}
}

// TestTeamSubscribesOnlyToItsSources: a glob that happens to match the name of all sources, or of inboxd's own, gives
// no access to them.
func TestTeamSubscribesOnlyToItsSources(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	for n, tt := range []struct{ glob, source string }{{"?", "*"}, {"*", inbox.OwnSource}} {
		scope := inbox.Scope{Sources: []string{tt.glob}, Handlers: []string{"pay-*"}}
		team := g.as(t, inbox.OperatorToken{Name: fmt.Sprint("team", n), Role: inbox.RoleAdmin, Scope: scope})
		team.refused(t, api.ProblemForbidden, "POST", "/api/v1/handlers",
			`{"name": "pay-out", "url": "https://books.example/hook", "sources": ["`+tt.source+`"]}`)
	}
}
