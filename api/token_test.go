package api_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/api"
	"github.com/inboxd/inboxd/internal/inbox"
)

// as creates a token and returns a gateway that sends it.
func (g *gateway) as(t *testing.T, token inbox.OperatorToken) *gateway {
	t.Helper()
	text, err := g.CreateToken(t.Context(), operator, &token)
	if err != nil {
		t.Fatal(err)
	}
	other := *g
	other.token = text
	return &other
}

func TestTokenOperations(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	soon := time.Now().Add(time.Hour).UTC().Truncate(time.Second)
	created := into[api.CreatedToken](t, g.must(t, 201, "POST", "/api/v1/tokens",
		`{"name": "on-call", "role": "operate", "expires_at": "`+soon.Format(time.RFC3339)+
			`", "sources": ["shop-*"], "handlers": ["books", "mail"]}`))
	if !strings.HasPrefix(created.Secret, "inboxd_") || created.Token.Role != "operate" || !created.Token.Valid ||
		!created.Token.ExpiresAt.Equal(soon) ||
		!slices.Equal(created.Token.Sources, []string{"shop-*"}) ||
		!slices.Equal(created.Token.Handlers, []string{"books", "mail"}) {
		t.Errorf("created %+v", created)
	}
	reader := into[api.CreatedToken](t, g.must(t, 201, "POST", "/api/v1/tokens", `{"name": "reader", "role": "read"}`))
	if !slices.Equal(reader.Token.Sources, []string{"*"}) || !slices.Equal(reader.Token.Handlers, []string{"*"}) ||
		reader.Token.ExpiresAt != nil {
		t.Errorf("created with the defaults %+v", reader)
	}
	g.refused(t, api.ProblemNameTaken, "POST", "/api/v1/tokens", `{"name": "reader", "role": "read"}`)

	for _, glob := range []string{"Pay-*", "pay.*", "pay, shop", "[A-Z]*", "-*", "shop~1", strings.Repeat("?", 64)} {
		body := fmt.Sprintf(`{"name": "team", "role": "read", "sources": ["*"], "handlers": ["books", %q]}`, glob)
		if got := fields(g.refused(t, api.ProblemInvalid, "POST", "/api/v1/tokens", body)); got != "handlers" {
			t.Errorf("the glob %q is refused at %q, want handlers", glob, got)
		}
	}
	longest := "*" + strings.Repeat("a", 63)
	for _, glob := range []string{"*", "*-pay", "?_*", "[Pp]ay-*", "[^a-z]*", `pay\-*`, "**", longest} {
		if _, err := inbox.NewScope([]string{glob}, []string{glob}); err != nil {
			t.Errorf("the glob %q is refused: %v", glob, err)
		}
	}

	list := g.must(t, 200, "GET", "/api/v1/tokens", "")
	var names []string
	for _, item := range into[api.TokenList](t, list).Items {
		names = append(names, fmt.Sprintf("%s %s %t", item.Name, item.Role, item.Valid))
	}
	if want := []string{"test admin true", "on-call operate true", "reader read true"}; !slices.Equal(names, want) {
		t.Errorf("the tokens are %q, want %q", names, want)
	}
	audit := g.must(t, 200, "GET", "/api/v1/audit?object=on-call", "")
	if !strings.Contains(audit.text, `"role":"operate"`) || !strings.Contains(audit.text, "shop-*") {
		t.Errorf("the audit says %s", audit.text)
	}
	for _, a := range []answer{list, audit} {
		if strings.Contains(a.text, "inboxd_") || strings.Contains(a.text, created.Secret) {
			t.Errorf("an answer has a token's text: %s", a.text)
		}
	}

	as := *g
	as.token = reader.Secret
	as.must(t, 200, "GET", "/api/v1/sources", "")
	g.must(t, 204, "DELETE", "/api/v1/tokens/reader", "")
	as.refused(t, api.ProblemUnauthorized, "GET", "/api/v1/sources", "")
	g.refused(t, api.ProblemNotFound, "DELETE", "/api/v1/tokens/nobody", "")
	// otherwise the name would be ambiguous in the audit log
	g.refused(t, api.ProblemNameTaken, "POST", "/api/v1/tokens", `{"name": "reader", "role": "read"}`)

	far := `{"name": "far", "role": "read", "expires_at": "9999-12-31T23:59:59-12:00"}`
	if got := fields(g.refused(t, api.ProblemBadRequest, "POST", "/api/v1/tokens", far)); got != "expires_at" {
		t.Errorf("a time that can't be shown: the fields are %q", got)
	}
	for _, test := range []struct{ body, fields string }{
		{`{}`, "name role"},
		{`{"name": "a b", "role": "read"}`, "name"},
		{`{"name": "../x", "role": "read"}`, "name"},
		{`{"name": "x", "role": "root"}`, "role"},
		{`{"name": "x", "role": "read", "expires_at": "2020-01-01T00:00:00Z"}`, "expires_at"},
		{`{"name": "x", "role": "read", "sources": []}`, "sources"},
		{`{"name": "x", "role": "read", "handlers": ["ok", ""]}`, "handlers[1]"},
		{`{"name": "x", "role": "read", "handlers": ["[bad"]}`, "handlers[0]"},
	} {
		if got := fields(g.refused(t, api.ProblemInvalid, "POST", "/api/v1/tokens", test.body)); got != test.fields {
			t.Errorf("%s: the fields are %q, want %q", test.body, got, test.fields)
		}
	}
}

// TestExpiredToken checks that an expired token is refused like an unknown token.
func TestExpiredToken(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	as := g.as(t, inbox.OperatorToken{
		Name: "short", Role: inbox.RoleAdmin, Scope: inbox.Everything(), ExpiresAt: time.Now().Add(time.Hour),
	})
	as.must(t, 200, "GET", "/api/v1/sources", "")
	if _, err := g.pool.Exec(t.Context(),
		`UPDATE token SET expires_at = now() - interval '1 second' WHERE name = 'short'`); err != nil {
		t.Fatal(err)
	}
	expired := as.refused(t, api.ProblemUnauthorized, "GET", "/api/v1/sources", "")
	as.token = "inboxd_unknown"
	if unknown := as.refused(t, api.ProblemUnauthorized, "GET", "/api/v1/sources",
		""); *unknown.Detail != *expired.Detail {
		t.Errorf("an expired token is answered %q, an unknown one %q", *expired.Detail, *unknown.Detail)
	}
	for _, item := range into[api.TokenList](t, g.must(t, 200, "GET", "/api/v1/tokens", "")).Items {
		if item.Valid != (item.Name == "test") {
			t.Errorf("%s is listed as valid: %t", item.Name, item.Valid)
		}
	}
}

func TestTokens(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	revoked, err := g.CreateToken(t.Context(), operator,
		&inbox.OperatorToken{Name: "revoked", Role: inbox.RoleAdmin, Scope: inbox.Everything()})
	if err != nil {
		t.Fatal(err)
	}
	if err := g.RevokeToken(t.Context(), operator, "revoked"); err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct{ name, header string }{
		{"none", ""},
		{"another scheme", "Basic " + g.token},
		{"no scheme", g.token},
		{"unknown", "Bearer inboxd_unknown"},
		{"shortened", "Bearer " + g.token[:len(g.token)-1]},
		{"empty", "Bearer "},
		{"revoked", "Bearer " + revoked},
	} {
		for _, operation := range operations() {
			request, err := http.NewRequestWithContext(t.Context(), operation.method, g.url+operation.path,
				strings.NewReader("{"))
			if err != nil {
				t.Fatal(err)
			}
			if test.header != "" {
				request.Header.Set("Authorization", test.header)
			}
			a := do(t, request)
			problem(t, a, api.ProblemUnauthorized, test.name+": "+operation.method+" "+operation.path)
			if !strings.HasPrefix(a.header.Get("WWW-Authenticate"), "Bearer") {
				t.Errorf("%s: WWW-Authenticate = %q", test.name, a.header.Get("WWW-Authenticate"))
			}
		}
	}
	request, _ := http.NewRequestWithContext(t.Context(), "GET", g.url+"/api/v1/sources", nil)
	request.Header.Set("Authorization", "bearer "+g.token) // RFC 9110: a scheme's case doesn't matter
	if a := do(t, request); a.status != 200 {
		t.Errorf("with the token: %d %s", a.status, a.text)
	}
	g.DB.Close()
	problem(t, g.send(t, "GET", "/api/v1/sources", ""), api.ProblemUnavailable, "with the database away")
}
