// Package openid signs users in with an OpenID provider, using the authorization code flow with PKCE, state and nonce.
package openid

import (
	"context"
	"crypto/rand"
	"crypto/subtle"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"
)

// Config configures a Provider.
type Config struct {
	Issuer       string
	ClientID     string
	ClientSecret string // "" for a public client
	RedirectURL  string
	Scopes       []string // in addition to openid
	Claim        string   // the claim with a person's groups; dots select nested members
	Client       *http.Client
}

// ErrState means that the provider's response is outdated, or belongs to no sign-in that this browser started.
var ErrState = errors.New("the response doesn't belong to a sign-in of this browser")

// Provider is one OpenID provider.
type Provider struct {
	cfg Config

	mu    sync.Mutex // guards what follows
	found *oidc.Provider
	at    time.Time // the time of the last discovery
}

// New returns a Provider. It doesn't contact the provider, which may be unreachable.
func New(cfg Config) *Provider { return &Provider{cfg: cfg} }

// refresh is how long the discovery document is cached. Keys are fetched when they change.
const refresh = time.Hour

func (p *Provider) discover(ctx context.Context) (*oidc.Provider, *oauth2.Config, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.found == nil || time.Since(p.at) > refresh {
		found, err := oidc.NewProvider(ctx, p.cfg.Issuer)
		if err != nil {
			return nil, nil, fmt.Errorf("fetch the OpenID provider's configuration: %w", err)
		}
		p.found = found
		p.at = time.Now()
	}
	return p.found, &oauth2.Config{
		ClientID: p.cfg.ClientID, ClientSecret: p.cfg.ClientSecret, Endpoint: p.found.Endpoint(),
		RedirectURL: p.cfg.RedirectURL, Scopes: append([]string{oidc.ScopeOpenID}, p.cfg.Scopes...),
	}, nil
}

// Begin returns the provider's sign-in URL, and the state that the browser must keep until Finish.
func (p *Provider) Begin(ctx context.Context) (address, kept string, err error) {
	_, flow, err := p.discover(oidc.ClientContext(ctx, p.cfg.Client))
	if err != nil {
		return "", "", err
	}
	state := rand.Text()
	nonce := rand.Text()
	verifier := oauth2.GenerateVerifier()
	address = flow.AuthCodeURL(state, oidc.Nonce(nonce), oauth2.S256ChallengeOption(verifier))
	return address, state + "." + nonce + "." + verifier, nil
}

// Finish returns the person who signed in. answer is the query of the provider's redirect, and kept is from Begin. Its
// errors contain no secrets.
func (p *Provider) Finish(ctx context.Context, kept string, answer url.Values) (Person, error) {
	ctx = oidc.ClientContext(ctx, p.cfg.Client)
	state, rest, _ := strings.Cut(kept, ".")
	nonce, verifier, _ := strings.Cut(rest, ".")
	if verifier == "" || !same(state, answer.Get("state")) {
		return Person{}, ErrState
	}
	if refusal := answer.Get("error"); refusal != "" {
		err := fmt.Errorf("the OpenID provider refused the sign-in: %.100q %.300q", refusal, answer.Get("error_description"))
		return Person{}, p.redact(err)
	}
	provider, flow, err := p.discover(ctx)
	if err != nil {
		return Person{}, err
	}
	tokens, err := flow.Exchange(ctx, answer.Get("code"), oauth2.VerifierOption(verifier))
	if refusal, ok := errors.AsType[*oauth2.RetrieveError](err); ok && refusal.ErrorCode == "" {
		// The body is not an OAuth error. It may be a proxy's page that echoes the request in any encoding.
		err = fmt.Errorf("the token endpoint answered with status %d", refusal.Response.StatusCode)
	}
	if err != nil {
		return Person{}, p.redact(fmt.Errorf("exchange the code: %w", err), verifier)
	}
	person, err := p.identify(ctx, provider, tokens, nonce)
	if err != nil {
		return Person{}, p.redact(err, tokens.AccessToken)
	}
	if person.UserinfoErr != nil {
		person.UserinfoErr = p.redact(person.UserinfoErr, tokens.AccessToken)
	}
	return person, nil
}

// identify reads a person from the ID token, and from the userinfo endpoint if the token is incomplete.
func (p *Provider) identify(
	ctx context.Context, provider *oidc.Provider, tokens *oauth2.Token, nonce string,
) (Person, error) {
	id, err := p.verify(ctx, provider, tokens, nonce)
	if err != nil {
		return Person{}, err
	}
	person := Person{
		Subject:   id.text("sub"),
		addresses: slices.Contains([]string{"email", "upn", "preferred_username", "unique_name"}, p.cfg.Claim),
	}
	said := statements{issuer: p.cfg.Issuer, sets: []claims{id}}
	hasClaim := said.first(p.cfg.Claim) != nil
	if address, _ := said.address(); (!hasClaim || address == "") && provider.UserInfoEndpoint() != "" {
		// Many providers keep ID tokens short.
		switch info, err := userinfo(ctx, provider, tokens); {
		case err != nil:
			person.UserinfoErr = fmt.Errorf("query the userinfo endpoint: %w", err)
		case info.text("sub") != person.Subject: // OpenID Connect Core 5.3.2
			return Person{}, errors.New("the userinfo endpoint describes another person than the ID token does")
		default:
			said.sets = append(said.sets, info)
		}
	}
	person.Name = said.name(person.Subject)
	person.groups, person.Summary = said.groups(p.cfg.Claim)
	if !hasClaim && person.UserinfoErr != nil {
		return Person{}, fmt.Errorf("in the ID token, %s; %w", person.Summary, person.UserinfoErr)
	}
	return person, nil
}

// verify returns the claims of the ID token. It adds the checks of OpenID Connect Core, sections 2 and 3.1.3.7, that
// the library leaves to its caller.
func (p *Provider) verify(
	ctx context.Context, provider *oidc.Provider, tokens *oauth2.Token, nonce string,
) (claims, error) {
	text, _ := tokens.Extra("id_token").(string)
	id, err := provider.Verifier(&oidc.Config{ClientID: p.cfg.ClientID}).Verify(ctx, text)
	if err != nil {
		return nil, fmt.Errorf("verify the ID token: %w", err)
	}
	var c claims
	if err := id.Claims(&c); err != nil {
		return nil, fmt.Errorf("read the ID token: %w", err)
	}
	switch {
	case !same(id.Nonce, nonce):
		return nil, errors.New("the ID token belongs to another sign-in")
	case strings.TrimSpace(c.text("sub")) == "":
		return nil, errors.New("the ID token has no sub, so it identifies no user")
	case c["azp"] != nil && c.text("azp") != p.cfg.ClientID:
		return nil, fmt.Errorf("the ID token was issued to another client: its azp is %.100q", fmt.Sprint(c["azp"]))
	case c["azp"] == nil && slices.ContainsFunc(id.Audience, func(aud string) bool { return aud != p.cfg.ClientID }):
		return nil, errors.New("the ID token has several audiences, and no azp that identifies its client")
	}
	return c, nil
}

func userinfo(ctx context.Context, provider *oidc.Provider, tokens *oauth2.Token) (claims, error) {
	info, err := provider.UserInfo(ctx, oauth2.StaticTokenSource(tokens))
	if err != nil {
		return nil, err
	}
	if info.Subject == "" {
		return nil, errors.New("the response has no sub")
	}
	var c claims
	err = info.Claims(&c)
	return c, err
}

func same(a, b string) bool { return a != "" && subtle.ConstantTimeCompare([]byte(a), []byte(b)) == 1 }
