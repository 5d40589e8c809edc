package gateway

import (
	"reflect"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/api"
	"github.com/inboxd/inboxd/internal/inbox"
)

// TestOIDCMistakes: all configuration errors are reported together, and none contains a secret.
func TestOIDCMistakes(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		name     string
		settings OIDCSettings
		adminURL string
		want     string // the settings that are wrong
	}{
		{"none", OIDCSettings{OIDCClaim: "groups"}, "", ""},
		{"no issuer", OIDCSettings{OIDCClientID: "x"}, "", "--oidc-issuer"},
		{
			"the issuer alone",
			OIDCSettings{OIDCIssuer: "https://id.example.com"},
			"",
			"--oidc-client-id --admin-url --oidc-roles",
		},
		{"all", OIDCSettings{
			OIDCIssuer: "https://id.example.com", OIDCClientID: "x", OIDCClientSecret: "env:NOT_SET",
			OIDCRoles: []string{"a=root"},
		}, "https://inboxd.example.com", "--oidc-roles --oidc-client-secret"},
		{"anybody could answer", OIDCSettings{
			OIDCIssuer: "http://id.example.com", OIDCClientID: "x", OIDCRoles: []string{"a=read"},
		}, "https://inboxd.example.com", "--oidc-issuer"},
		{"on this machine", OIDCSettings{
			OIDCIssuer: "http://127.0.0.1:5556/dex", OIDCClientID: "x", OIDCRoles: []string{"a=read"},
		}, "http://127.0.0.1:8081", ""},
	} {
		var wrong []string
		if err := test.settings.check(test.adminURL); err != nil {
			for line := range strings.Lines(err.Error()) {
				flag, _, _ := strings.Cut(line, " ")
				wrong = append(wrong, strings.TrimSuffix(flag, ":"))
			}
		}
		if got := strings.Join(wrong, " "); got != test.want {
			t.Errorf("%s: wrong are %q, want %q", test.name, got, test.want)
		}
	}
}

func TestGrants(t *testing.T) {
	t.Parallel()
	scope := func(sources, handlers string) inbox.Scope {
		return inbox.Scope{Sources: strings.Split(sources, " "), Handlers: strings.Split(handlers, " ")}
	}
	for text, want := range map[string]*api.Grant{
		"ops=admin":                    {Group: "ops", Role: "admin", Scope: inbox.Everything()},
		"cn=ops,ou=x=read":             {Group: "cn=ops,ou=x", Role: "read", Scope: inbox.Everything()},
		"pay=operate:pay-*":            {Group: "pay", Role: "operate", Scope: scope("pay-*", "pay-*")},
		"pay=operate:pay-*|shop:books": {Group: "pay", Role: "operate", Scope: scope("pay-* shop", "books")},
		"ops":                          nil,
		"=admin":                       nil,
		"ops=":                         nil,
		"ops=Admin":                    nil,
		"ops=admin:":                   nil,
		"ops=admin:a:b:c":              nil,
		"ops=admin:[":                  nil,
	} {
		got, err := (&OIDCSettings{OIDCRoles: []string{text}}).grants()
		if (err != nil) != (want == nil) || (want != nil && !reflect.DeepEqual(got[0], *want)) {
			t.Errorf("%s = %+v, %v, want %+v", text, got, err, want)
		}
	}
}
