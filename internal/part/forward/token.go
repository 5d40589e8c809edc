package forward

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"

	"golang.org/x/oauth2"
	"golang.org/x/oauth2/clientcredentials"

	"github.com/inboxd/inboxd/internal/inbox"
)

// tokenTimeout is the time limit of one request to a token endpoint.
const tokenTimeout = 10 * time.Second

// replacementTimeout takes the place of tokenTimeout while the cached token still serves some messages.
const replacementTimeout = 2 * time.Second

// tokenSource gets a handler's bearer tokens with the OAuth 2.0 client credentials grant, and caches the latest token
// until it expires, or until a refused token is due for replacement. Only one fetch runs at a time. Concurrent callers
// wait for it and share its result.
type tokenSource struct {
	config   clientcredentials.Config
	host     string           // the token endpoint's host
	roots    *x509.CertPool   // trusted CAs for the token endpoint; nil means the default CAs
	client   *http.Client     // set by prepare
	clock    func() time.Time // set by prepare
	fetching chan struct{}    // a semaphore; contains one element while a fetch runs

	mu       sync.Mutex // guards the fields below
	token    *oauth2.Token
	lastErr  error // the error of the latest completed fetch
	fetches  int   // the number of completed fetches
	standing tokenStanding
}

func newTokenSource(c *inbox.OAuth2Credential) (*tokenSource, error) {
	if !inbox.IsWebURL(c.TokenURL) {
		return nil, &inbox.InvalidError{
			Field:  "credentials.oauth2.token_url",
			Detail: "must be an http or https URL with a host, without user, password and fragment",
		}
	}
	if c.ClientID == "" {
		return nil, &inbox.InvalidError{Field: "credentials.oauth2.client_id", Detail: "is missing"}
	}
	if c.ClientSecret.Blank() {
		return nil, &inbox.InvalidError{Field: "credentials.oauth2.client_secret", Detail: "is missing"}
	}

	t := &tokenSource{
		config: clientcredentials.Config{
			ClientID: c.ClientID, ClientSecret: c.ClientSecret.Reveal(), TokenURL: c.TokenURL, Scopes: c.Scopes,
			EndpointParams: url.Values{}, AuthStyle: oauth2.AuthStyleInHeader, // auto-detection would cost a second request
		},
		clock:    time.Now,
		fetching: make(chan struct{}, 1),
	}
	if c.InBody {
		t.config.AuthStyle = oauth2.AuthStyleInParams
	}
	if u, err := url.Parse(c.TokenURL); err == nil {
		t.host = u.Host
	}

	for name, value := range c.Params {
		switch name {
		case "grant_type", "client_id", "client_secret", "scope":
			return nil, &inbox.InvalidError{Field: "credentials.oauth2.params", Detail: "must not contain " + name}
		}
		t.config.EndpointParams.Set(name, value.Reveal())
	}

	if c.CA != "" {
		var err error
		if t.roots, err = inbox.CertPool("credentials.oauth2.ca", c.CA); err != nil {
			return nil, err
		}
	}
	return t, nil
}

// tokenClient returns an HTTP client for a token endpoint. It trusts the CAs in roots, or the default CAs if roots is
// nil.
func (t *httpTarget) tokenClient(roots *x509.CertPool) *http.Client {
	client := &http.Client{Transport: t.transport, CheckRedirect: func(*http.Request, []*http.Request) error {
		return http.ErrUseLastResponse
	}}
	if roots != nil {
		client.Transport = t.newTransport(&tls.Config{RootCAs: roots})
	}
	return client
}

// queueToken returns a function that gets tokens for a broker, or nil if the credentials don't use OAuth 2.
func (t *httpTarget) queueToken(c *inbox.Credentials) (func(context.Context) (string, error), error) {
	if c == nil || c.OAuth2 == nil {
		return nil, nil
	}

	tokens, err := newTokenSource(c.OAuth2)
	if err != nil {
		return nil, err
	}
	tokens.client = t.tokenClient(tokens.roots)
	return (&queueTokens{source: tokens}).get, nil
}

// get returns a token that hasn't expired, and the Authorization header for it.
func (t *tokenSource) get(ctx context.Context) (token, authorization string, err error) {
	known, fetches, _ := t.current()
	if known == nil {
		select {
		case t.fetching <- struct{}{}:
			known, err = t.fetch(ctx, fetches)
			<-t.fetching
		case <-ctx.Done():
			err = context.Cause(ctx)
		}
	}
	if err != nil {
		return "", "", err
	}
	return known.AccessToken, known.Type() + " " + known.AccessToken, nil
}

// current returns the cached token and the number of completed fetches. If a new token is needed, it returns nil and
// the error of the latest fetch.
func (t *tokenSource) current() (token *oauth2.Token, fetches int, failed error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.token.Valid() && !t.standing.isDue(t.clock()) {
		return t.token, t.fetches, nil
	}
	return nil, t.fetches, t.lastErr
}

// fetch requests a token, unless another fetch has completed while the caller waited. seen is the number of completed
// fetches before the wait. The caller must have acquired t.fetching.
func (t *tokenSource) fetch(ctx context.Context, seen int) (*oauth2.Token, error) {
	token, fetches, failed := t.current()
	if token != nil {
		return token, nil
	}
	if fetches != seen && failed != nil {
		return nil, failed
	}

	limited, cancel := context.WithTimeout(ctx, t.fetchLimit(ctx))
	defer cancel()
	token, err := t.config.Token(context.WithValue(limited, oauth2.HTTPClient, t.client))
	if ctx.Err() != nil && err != nil {
		return nil, context.Cause(ctx) // only this caller gave up, so don't share the error with waiting callers
	}
	if err == nil && (!validValue(token.AccessToken) || !validName(token.Type())) {
		err = errInvalidToken
	}

	t.mu.Lock()
	defer t.mu.Unlock()
	t.fetches++
	t.lastErr = err
	switch {
	case err == nil:
		t.token = token
		t.standing.replaced(t.clock())
	case t.stillServes():
		// After a 403 the token may still serve other messages, which the endpoint's failure must not stop.
		t.standing.postpone(t.clock())
	default:
		return nil, err
	}
	return t.token, nil
}

// fetchLimit returns the time that a fetch may take. If the cached token still serves some messages, their attempts
// must have time left to use it.
func (t *tokenSource) fetchLimit(ctx context.Context) time.Duration {
	t.mu.Lock()
	defer t.mu.Unlock()
	if !t.stillServes() {
		return tokenTimeout
	}

	if deadline, ok := ctx.Deadline(); ok {
		return min(replacementTimeout, time.Until(deadline)/2)
	}
	return replacementTimeout
}

// stillServes reports whether the handler takes the cached token for some messages. The caller must lock t.mu.
func (t *tokenSource) stillServes() bool { return t.token.Valid() && t.standing.authenticates }

var errInvalidToken = errors.New("the token is not a valid header value")

// answered processes the status with which the handler answered a request with the token. It reports whether a retry
// with a new token may help. t may be nil.
func (t *tokenSource) answered(token string, status int) (newToken bool) {
	if t == nil {
		return false
	}

	t.mu.Lock()
	defer t.mu.Unlock()
	if t.token == nil || t.token.AccessToken != token {
		return refusesToken(status) // it has been replaced since
	}

	now := t.clock()
	t.standing.answered(status, now)
	return refusesToken(status) && t.standing.isDue(now)
}

// failed fills in r for an attempt that sent nothing because no token was available.
func (t *tokenSource) failed(ctx context.Context, err error, timeout time.Duration, r *inbox.Result) {
	switch {
	case ctx.Err() != nil:
		r.Verdict = inbox.VerdictRelease
	case errors.Is(err, errTimeout):
		r.Class = inbox.ClassToken
		r.Error = fmt.Sprintf("no token from %s within %v", t.host, timeout)
	default:
		t.explain(err).fill(r)
	}
}

// explain describes why no token was obtained. Of the endpoint's response it includes only the status, the error code
// and the redirect target, because the rest may contain secrets.
func (t *tokenSource) explain(err error) explanation {
	class, text := inbox.ClassToken, "the answer can't be used"
	var timeout net.Error
	if answer, ok := errors.AsType[*oauth2.RetrieveError](err); ok {
		text = "the answer contains no token"
		if answer.Response != nil && (answer.Response.StatusCode < 200 || answer.Response.StatusCode > 299) {
			text = fmt.Sprintf("it answered %d", answer.Response.StatusCode)
			if to := redirectTarget(answer.Response); to != "" {
				text += "; redirects are not followed; its Location is " + to
			}
		}

		// RFC 6749 section 5.2 defines six error codes. All consist of lowercase letters and underscores.
		code := answer.ErrorCode
		if code != "" && len(code) <= 40 && strings.Trim(code, "abcdefghijklmnopqrstuvwxyz_") == "" {
			text += " " + code
		}
	} else if wrong, ok := errors.AsType[*tls.CertificateVerificationError](err); ok {
		text = wrong.Error()
	} else if known, ok := explainNetwork(err); ok {
		text = known.text
		if known.class == inbox.ClassRefused {
			class = known.class
		}
	} else if (errors.As(err, &timeout) && timeout.Timeout()) || errors.Is(err, context.DeadlineExceeded) {
		text = fmt.Sprintf("no answer within %v", tokenTimeout)
	}

	short := "no token from " + t.host
	return explanation{class: class, text: short + ": " + text, short: short}
}
