package forward

import (
	"cmp"
	"context"
	"crypto/tls"
	"encoding/base64"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"sync/atomic"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

const maxPrepared = 4096 // the maximum number of handlers in the cache

// transport sends a handler's requests.
type transport interface {
	http.RoundTripper
	CloseIdleConnections()
}

// prepared caches everything that is the same for all attempts at one handler.
type prepared struct {
	url     string         // the handler's URL when this entry was built; see fits
	secrets []inbox.Secret // the handler's secrets at that time
	faulty  bool           // whether the handler had a SecretFault at that time

	credentials *inbox.Credentials

	request       http.Request // the template that each request is copied from
	authorization string       // the fixed Authorization header; "" if there is none
	auth          auth
	transport     transport // set by prepare
	ownsTransport bool      // no other handler shares the transport
	signers       []*signer
	err           error // set if the handler's settings are unusable

	cutOff      cutOffLog
	uploadSteps atomic.Uint64 // see upload
}

var errURL = errors.New("the handler's URL must be an http or https URL with a host")

func (p *prepared) matches(h *inbox.Handler) bool {
	if p == nil || p.url != h.URL {
		return false
	}
	sameSecrets := p.faulty == (h.SecretFault != "") && slices.Equal(p.secrets, h.Secrets)
	return sameSecrets && p.credentials.Equal(h.Credentials)
}

// close closes the idle connections that only this handler uses.
func (p *prepared) close() {
	if p.ownsTransport {
		p.transport.CloseIdleConnections()
	}
	if p.auth.tokens != nil && p.auth.tokens.roots != nil {
		p.auth.tokens.client.CloseIdleConnections()
	}
}

// authorize returns the Authorization header for an attempt and the OAuth 2 token in it. Either may be "".
func (p *prepared) authorize(ctx context.Context, timeout time.Duration) (token, authorization string, err error) {
	if p.auth.tokens == nil {
		return "", p.authorization, nil
	}

	ctx, cancel := context.WithTimeoutCause(ctx, timeout, errTimeout) // the attempt's timer sets no deadline
	defer cancel()
	return p.auth.tokens.get(ctx)
}

// prepare returns the cached entry for the handler, and rebuilds it if the URL, secrets or credentials have changed.
// It fails if they are unusable; the error contains none of these values.
func (t *httpTarget) prepare(h *inbox.Handler) (*prepared, error) {
	t.mu.RLock()
	p := t.prepared[h.ID]
	t.mu.RUnlock()
	if p.matches(h) {
		return p, p.err
	}

	t.mu.Lock()
	defer t.mu.Unlock()
	p = t.prepared[h.ID]
	if p.matches(h) {
		return p, p.err // another goroutine built it in the meantime, and it may already have a token
	}

	if p != nil {
		p.close()
	}
	p = newPrepared(h)
	p.transport = t.plain
	p.ownsTransport = p.err == nil && p.request.URL.Scheme == "https"
	if p.ownsTransport {
		p.transport = t.newTransport(cmp.Or(p.auth.tls, &tls.Config{}))
	}
	if tokens := p.auth.tokens; tokens != nil {
		tokens.client = t.tokenClient(tokens.roots)
		tokens.clock = t.cfg.Clock
	}

	if len(t.prepared) >= maxPrepared {
		// Clear the cache to get rid of deleted handlers. The others are rebuilt at their next attempt.
		for _, p := range t.prepared {
			p.close()
		}
		clear(t.prepared)
	}
	t.prepared[h.ID] = p
	return p, p.err
}

func newPrepared(h *inbox.Handler) *prepared {
	p := &prepared{
		url: h.URL, secrets: slices.Clone(h.Secrets), faulty: h.SecretFault != "", credentials: h.Credentials,
	}

	u, err := url.Parse(h.URL)
	hasHTTPScheme := err == nil && (u.Scheme == "http" || u.Scheme == "https")
	if !hasHTTPScheme || u.Hostname() == "" {
		p.err = errURL
		return p
	}

	normalizeURL(u)
	if user := u.User; user != nil {
		password, _ := user.Password()
		p.authorization = "Basic " + base64.StdEncoding.EncodeToString([]byte(user.Username()+":"+password))
		u.User = nil
	}
	p.request = http.Request{
		Method: http.MethodPost, URL: u, Host: u.Host, Proto: "HTTP/1.1", ProtoMajor: 1, ProtoMinor: 1,
	}

	if h.SecretFault != "" {
		p.err = errSecretFault
		return p
	}
	p.signers, p.err = newSigners(h.Secrets)
	if p.err != nil {
		return p
	}

	p.auth, p.err = newAuth(h.Credentials, u.Scheme)
	if p.err == nil && p.auth.authorization != "" {
		p.authorization = p.auth.authorization
	}
	p.request.Host = cmp.Or(p.auth.host, u.Host)
	p.auth.secrets = append(p.auth.secrets, inbox.URLSecrets(h.URL, nil)...) // error pages echo the URL
	return p
}
