package gateway

import (
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/inboxd/inboxd/api"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/egress"
	"github.com/inboxd/inboxd/internal/lib/openid"
)

// OIDCSettings configure sign-in with OpenID Connect, and the roles of signed-in users.
type OIDCSettings struct {
	OIDCIssuer       string   `type:"url" name:"oidc-issuer" placeholder:"URL" help:"Issuer URL of the OpenID Connect provider with which users sign in to the web console."`
	OIDCClientID     string   `name:"oidc-client-id" placeholder:"ID" help:"Client ID under which inboxd is registered at the OpenID Connect provider."`
	OIDCClientSecret string   `type:"value" name:"oidc-client-secret" placeholder:"SECRET" help:"OpenID Connect client secret, or a reference to it as env:NAME or file:/path. Omit it for a public client. Prefer the environment variable to the flag."`
	OIDCRoles        []string `name:"oidc-roles" placeholder:"GROUP=ROLE,…" help:"Roles of signed-in users by group: GROUP=admin, GROUP=operate or GROUP=read. Append :GLOB to limit a role to matching sources and handlers, such as payments=operate:payments-*. The first entry that matches one of the user's groups applies."`
	OIDCClaim        string   `name:"oidc-claim" default:"groups" placeholder:"NAME" help:"OpenID Connect claim that contains the groups for --oidc-roles, as a string or a list of strings. Use dots for nested claims. The claim email counts only if the address is verified."`
	OIDCScopes       []string `name:"oidc-scopes" default:"profile,email" placeholder:"SCOPE,…" help:"OpenID Connect scopes to request in addition to openid. Some providers return a user's groups only if you request the scope named 'groups'."`
}

// check returns all errors in the settings.
func (f *OIDCSettings) check(adminURL string) error {
	if f.OIDCIssuer == "" {
		if f.OIDCClientID != "" || f.OIDCClientSecret != "" || len(f.OIDCRoles) > 0 {
			return errors.New("--oidc-issuer is missing: the other --oidc-* settings require it")
		}
		return nil
	}
	var errs []error
	if !isSecureURL(f.OIDCIssuer) {
		errs = append(errs, fmt.Errorf("--oidc-issuer: %q is not an https URL", f.OIDCIssuer))
	}
	if f.OIDCClientID == "" {
		errs = append(errs, errors.New("--oidc-client-id is missing"))
	}
	if adminURL == "" {
		errs = append(errs, errors.New("--admin-url is missing: the OpenID provider redirects users there after sign-in"))
	}
	if len(f.OIDCRoles) == 0 {
		errs = append(errs, errors.New("--oidc-roles is empty, so no user could sign in"))
	}
	_, err := f.grants()
	_, err2 := f.clientSecret()
	return errors.Join(append(errs, err, err2)...)
}

// isSecureURL reports whether text is an https URL or a loopback http URL, so that the server can't be impersonated.
func isSecureURL(text string) bool {
	u, err := url.Parse(text)
	if err != nil || u.Hostname() == "" || u.User != nil || u.RawQuery != "" || u.Fragment != "" {
		return false
	}
	address, _ := netip.ParseAddr(u.Hostname())
	return u.Scheme == "https" || (u.Scheme == "http" && (address.IsLoopback() || u.Hostname() == "localhost"))
}

func (f *OIDCSettings) clientSecret() (string, error) {
	secret := inbox.Secret(f.OIDCClientSecret)
	if !secret.Reference() {
		return f.OIDCClientSecret, nil
	}
	secret, err := lookupSecret(f.OIDCClientSecret)
	if err != nil {
		return "", fmt.Errorf("--oidc-client-secret: %w", err)
	}
	return secret.Reveal(), nil
}

// grants parses GROUP=ROLE, GROUP=ROLE:GLOBS and GROUP=ROLE:SOURCES:HANDLERS. Globs are separated by |. In the second
// form, they apply to both sources and handlers.
func (f *OIDCSettings) grants() (grants []api.Grant, err error) {
	var errs []error
	for _, text := range f.OIDCRoles {
		i := strings.LastIndex(text, "=") // a group may be cn=operators
		parts := strings.Split(text[i+1:], ":")
		g := api.Grant{Group: text[:max(i, 0)], Role: inbox.Role(parts[0]), Scope: inbox.Everything()}
		if g.Group == "" || len(parts) > 3 || !slices.Contains(inbox.Roles(), g.Role) {
			errs = append(errs, fmt.Errorf("--oidc-roles: %q is not GROUP=ROLE or GROUP=ROLE:GLOB, where ROLE is one of %s",
				text, "read, operate, admin"))
			continue
		}
		if len(parts) > 1 {
			g.Scope.Sources = strings.Split(parts[1], "|")
			g.Scope.Handlers = strings.Split(parts[len(parts)-1], "|")
		}
		if err := g.Scope.Check(); err != nil {
			errs = append(errs, fmt.Errorf("--oidc-roles: %q: %w", text, err))
		}
		grants = append(grants, g)
	}
	return grants, errors.Join(errs...)
}

// providerTimeout limits each request to the OpenID provider, because a user is waiting for it.
const providerTimeout = 10 * time.Second

// signIn returns the sign-in configuration, or nil if there is no OpenID provider. The issuer URL is set by the
// operator and is often private, so the egress lists for handlers don't apply to it. The egress proxy does.
func (f *Settings) signIn() (*api.People, error) {
	if f.OIDCIssuer == "" {
		return nil, nil
	}
	policy, err := f.egress()
	grants, err2 := f.grants()
	secret, err3 := f.clientSecret()
	if err := errors.Join(err, err2, err3); err != nil {
		return nil, err
	}
	policy.Allow = egress.Rules{}
	policy.Deny = egress.Rules{}
	return &api.People{Issuer: f.OIDCIssuer, Grants: grants, Provider: openid.New(openid.Config{
		Issuer: f.OIDCIssuer, ClientID: f.OIDCClientID, ClientSecret: secret,
		RedirectURL: f.AdminURL + api.CallbackPath, Scopes: f.OIDCScopes, Claim: f.OIDCClaim,
		Client: &http.Client{
			Timeout:   providerTimeout,
			Transport: &http.Transport{DialContext: egress.New(policy).DialContext, DisableKeepAlives: true},
		},
	})}, nil
}
