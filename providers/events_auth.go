package providers

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/saved"
	"github.com/inboxd/inboxd/providers/keys"
)

// authSpec says how the API key authenticates a request. Exactly one way is set.
type authSpec struct {
	bearer, basic template
	headers       map[string]template

	tokenPath, clientID template // OAuth 2.0 with client credentials; the key is the client's secret
	scopes              []string

	claims map[string]template // a JWT that the key signs with ES256
	keyID  template
}

func (e *eventsSpec) readAuth(r *reader, n node) {
	a := &e.auth
	before := len(r.errs)
	uses := len(e.uses)
	r.object(n, map[string]func(node){
		"bearer":  e.template(r, &a.bearer, authPlaces),
		"basic":   e.template(r, &a.basic, authPlaces),
		"headers": e.headerTemplates(r, &a.headers, authPlaces),
		"oauth2": func(n node) {
			r.object(n, map[string]func(node){
				"token": e.template(r, &a.tokenPath, configPlaces), "client_id": e.template(r, &a.clientID, configPlaces),
				"scopes": r.oneOrMore(&a.scopes),
			})
			if a.tokenPath == nil || !isPath(a.tokenPath) || a.clientID == nil {
				r.fail(n, "needs client_id, and token: the path of the token endpoint on the same host")
			}
		},
		"jwt": func(n node) {
			r.object(n, map[string]func(node){
				"key_id": e.template(r, &a.keyID, configPlaces), "claims": e.templateMap(r, &a.claims, configPlaces),
			})
			if len(a.claims) == 0 {
				r.fail(n, "needs claims")
			}
		},
	})
	hasKey := slices.ContainsFunc(e.uses[uses:], func(use placeUse) bool { return use.place.kind == inSecret })
	switch {
	case len(r.errs) > before:
	case len(n.fields) != 1:
		r.fail(n, "needs exactly one of bearer, basic, headers, oauth2 and jwt")
	case !hasKey && a.tokenPath == nil && a.claims == nil:
		r.fail(n, "must contain {secret}, the API key")
	case a.basic != nil && !slices.ContainsFunc(a.basic, func(p part) bool { return strings.Contains(p.text, ":") }):
		r.fail(n, `basic must be USER:PASSWORD, such as "{secret}:" or "api:{secret}"`)
	}
}

// authenticator returns the headers that authenticate a request.
type authenticator interface {
	headers(ctx context.Context, c *eventsClient) (http.Header, error)
	// renew discards a token that the provider has refused. It reports whether another attempt may succeed.
	renew() bool
}

// compile checks the key. Errors continue a sentence that begins with "key", and never quote it.
func (a *authSpec) compile(secret inbox.Secret, config map[string]string) (authenticator, error) {
	key := unwrap(saved.Trim(secret.Reveal()))
	if isEmpty(key) {
		return nil, errors.New("is missing: enter the provider's API key")
	}
	values := &listValues{config: config, secret: key}
	text := func(t template) string {
		text, _ := values.fill(t, verbatim)
		return text
	}
	if a.claims != nil {
		return newJWTAuth(a, key, text)
	}
	if strings.ContainsFunc(key, func(r rune) bool { return r <= ' ' || r > '~' }) {
		return nil, errors.New("contains white space or characters outside ASCII: enter only the API key, in full")
	}
	switch {
	case a.bearer != nil:
		return fixedAuth(bearerHeader(text(a.bearer))), nil
	case a.basic != nil:
		return fixedAuth(basicHeader(text(a.basic))), nil
	case a.headers != nil:
		return fixedAuth(values.headers(a.headers)), nil
	}
	form := url.Values{"grant_type": {"client_credentials"}}
	if len(a.scopes) > 0 {
		form.Set("scope", strings.Join(a.scopes, " "))
	}
	path, _ := values.fill(a.tokenPath, pathSegment)
	// RFC 6749, section 2.3.1, encodes both parts.
	header := basicHeader(url.QueryEscape(text(a.clientID)) + ":" + url.QueryEscape(key))
	header.Set("Content-Type", "application/x-www-form-urlencoded")
	return &oauth2Auth{request: apiRequest{http.MethodPost, path, form.Encode()}, client: header}, nil
}

func bearerHeader(token string) http.Header { return http.Header{"Authorization": {"Bearer " + token}} }

func basicHeader(pair string) http.Header {
	return http.Header{"Authorization": {"Basic " + base64.StdEncoding.EncodeToString([]byte(pair))}}
}

// fixedAuth sends the key itself.
type fixedAuth http.Header

func (a fixedAuth) headers(context.Context, *eventsClient) (http.Header, error) {
	return http.Header(a), nil
}

func (fixedAuth) renew() bool { return false }

// oauth2Auth gets tokens with the client credentials grant (RFC 6749, section 4.4). It uses the list's client instead
// of x/oauth2, so that the token endpoint gets the same pace, and so that no error quotes the endpoint's answer.
type oauth2Auth struct {
	request apiRequest
	client  http.Header // authenticates the request for a token
	token   string      // used until the provider refuses it
	reused  bool        // the token was sent before, so it may have expired since
}

func (a *oauth2Auth) headers(ctx context.Context, c *eventsClient) (http.Header, error) {
	a.reused = a.token != ""
	if a.reused {
		return bearerHeader(a.token), nil
	}
	answer, err := c.retry(ctx, a.request, fixedAuth(a.client))
	if failed, ok := errors.AsType[*EventListError](err); ok && failed.Status == http.StatusBadRequest {
		return nil, c.keyRefused(failed.Status) // RFC 6749, section 5.2
	}
	if err != nil {
		return nil, err
	}
	token, _ := valueAt(answer.body, []step{{"access_token", -1}}).text()
	if token == "" || !isHeaderValue(token) {
		return nil, listError(ListMalformed, "the token endpoint of %s answered without an access token", c.origin.Host)
	}
	a.token = token
	return bearerHeader(token), nil
}

func (a *oauth2Auth) renew() bool {
	a.token = ""
	return a.reused
}

// jwtLifetime is that of the tokens of Apple's own libraries.
const jwtLifetime = 5 * time.Minute

// jwtAuth signs a new token for each request.
type jwtAuth struct {
	key    *keys.Key
	claims map[string]any
}

func newJWTAuth(a *authSpec, key string, text func(template) string) (authenticator, error) {
	errKey := errors.New("is not a private key for ES256: enter the whole content of the key's file (.p8 or .pem)")
	parsed, err := keys.Parse(key, keys.ES256)
	if err != nil {
		return nil, errKey
	}
	auth := &jwtAuth{key: parsed[0], claims: map[string]any{}}
	auth.key.ID = cmp.Or(text(a.keyID), auth.key.ID)
	auth.key.Chain = nil
	for name, t := range a.claims {
		if claim := text(t); claim != "" {
			auth.claims[name] = claim
		}
	}
	if _, err := auth.sign(); err != nil {
		return nil, errKey
	}
	return auth, nil
}

func (a *jwtAuth) sign() (string, error) {
	now := time.Now()
	a.claims["iat"] = now.Unix()
	a.claims["exp"] = now.Add(jwtLifetime).Unix()
	claims, _ := json.Marshal(a.claims) // can't fail for strings and numbers
	return a.key.SignToken(keys.ES256, claims)
}

func (a *jwtAuth) headers(context.Context, *eventsClient) (http.Header, error) {
	token, err := a.sign()
	if err != nil {
		return nil, listError(ListKeyRefused, "the API key can't sign a token: enter it again")
	}
	return bearerHeader(token), nil
}

func (*jwtAuth) renew() bool { return false }
