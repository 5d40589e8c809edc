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

	"github.com/inboxd/inboxd/inbox"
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
	shows         showing
	transport     transport // set by prepare
	own           bool      // no other handler shares the transport
	signers       []*signer
	err           error // set if the handler's settings are unusable
}

var errURL = errors.New("the handler's URL must be an http or https URL with a host")

func (p *prepared) fits(h *inbox.Handler) bool {
	return p != nil && p.url == h.URL && p.faulty == (h.SecretFault != "") && slices.Equal(p.secrets, h.Secrets) &&
		p.credentials.Equal(h.Credentials)
}

// close closes the idle connections that only this handler uses.
func (p *prepared) close() {
	if p.own {
		p.transport.CloseIdleConnections()
	}
	if p.shows.tokens != nil && p.shows.tokens.roots != nil {
		p.shows.tokens.client.CloseIdleConnections()
	}
}

// authorize returns the Authorization header for an attempt and the OAuth 2 token in it. Either may be "".
func (p *prepared) authorize(ctx context.Context) (token, authorization string, err error) {
	if p.shows.tokens == nil {
		return "", p.authorization, nil
	}
	return p.shows.tokens.get(ctx)
}

// prepare returns the cached entry for the handler, and rebuilds it if the URL, secrets or credentials have changed.
// It fails if they are unusable; the error contains none of these values.
func (t *httpTarget) prepare(h *inbox.Handler) (*prepared, error) {
	t.mu.RLock()
	p := t.prepared[h.ID]
	t.mu.RUnlock()
	if p.fits(h) {
		return p, p.err
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if p = t.prepared[h.ID]; p.fits(h) {
		return p, p.err // another goroutine built it in the meantime, and it may already have a token
	}
	if p != nil {
		p.close()
	}
	p = newPrepared(h)
	p.transport = t.plain
	if p.own = p.err == nil && p.request.URL.Scheme == "https"; p.own {
		p.transport = t.newTransport(cmp.Or(p.shows.tls, &tls.Config{}))
	}
	if tokens := p.shows.tokens; tokens != nil {
		tokens.client = t.tokenClient(tokens.roots)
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
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "" {
		p.err = errURL
		return p
	}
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
	if p.signers, p.err = newSigners(h.Secrets); p.err != nil {
		return p
	}
	if p.shows, p.err = newShowing(h.Credentials, u.Scheme); p.err == nil && p.shows.authorization != "" {
		p.authorization = p.shows.authorization
	}
	p.shows.words = append(p.shows.words, inbox.URLSecrets(h.URL, nil)...) // error pages echo the URL
	return p
}
