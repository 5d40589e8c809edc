package keys

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/singleflight"
	"golang.org/x/time/rate"
)

const (
	fetchTimeout = 5 * time.Second // the timeout of a fetch, from DNS lookup to the last byte
	fetchLimit   = 128 << 10       // the size limit of a document, in bytes

	// The bounds for a lifetime from Cache-Control.
	minLifetime     = 5 * time.Minute
	defaultLifetime = time.Hour // the default lifetime
	maxLifetime     = 24 * time.Hour

	// An expired document is used this much longer if it can't be fetched again.
	staleTime = 24 * time.Hour

	refetchInterval = time.Minute     // the interval between fetches for an unknown key
	retryDelay      = 5 * time.Second // the delay after a failed fetch; Amazon SNS drops a message after a minute

	maxDocuments = 256
)

// RemoteConfig configures a Remote.
type RemoteConfig struct {
	// Dial connects to the providers' servers. It is required, and must refuse forbidden addresses, as package egress
	// does.
	Dial func(ctx context.Context, network, address string) (net.Conn, error)

	Roots *x509.CertPool // the roots for the servers' certificates; nil uses the system's

	// Failed, if not nil, is called for each failed fetch, at most once in 5 seconds for a URL. Requests may still be
	// verified with the cached document.
	Failed func(url string, err error)
}

// Remote fetches and caches the keys that providers publish. It is safe for concurrent use.
//
// It uses only HTTPS, follows no redirects, and has at most one request in flight for a document. It caches a document
// as long as Cache-Control allows, but between 5 minutes and a day. An expired document is still used while it is
// fetched again, and for one more day if that fails. An unknown key id triggers at most one fetch a minute.
type Remote struct {
	client *http.Client
	failed func(url string, err error)
	now    func() time.Time

	fetches singleflight.Group // by URL
	running sync.WaitGroup     // fetches

	mu        sync.Mutex // guards what follows
	documents map[string]document
	closed    bool
}

// document is the cached result of fetching a URL.
type document struct {
	keys  Set
	due   time.Time // when it expires
	tried time.Time // the time of the last attempt to fetch it
	err   error     // the error of that attempt
}

// NewRemote returns a Remote that has fetched nothing yet.
func NewRemote(cfg RemoteConfig) *Remote {
	r := &Remote{failed: cfg.Failed, now: time.Now, documents: map[string]document{}}
	if r.failed == nil {
		r.failed = func(string, error) {}
	}
	r.client = &http.Client{
		Transport: &http.Transport{
			DialContext:            cfg.Dial,
			TLSClientConfig:        &tls.Config{RootCAs: cfg.Roots, MinVersion: tls.VersionTLS12},
			MaxResponseHeaderBytes: 16 << 10,
			DisableKeepAlives:      true, // hours pass between two fetches
		},
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	return r
}

// Close stops fetching and waits up to 5 seconds for fetches in flight. Cached keys remain available.
func (r *Remote) Close() {
	r.mu.Lock()
	r.closed = true
	r.mu.Unlock()
	r.running.Wait()
}

// JWKS returns a Finder for the JWK set (RFC 7517) at address. The address must be an https URL, and must not come
// from a request.
func (r *Remote) JWKS(address string) (Finder, error) {
	if u, err := url.Parse(address); err != nil || u.Scheme != "https" || u.Host == "" || u.User != nil {
		return nil, errors.New("must be an https URL with a host and without a user")
	}
	return finder(func(id string) ([]*Key, error) {
		return r.find(address, id, nil, func(ctx context.Context) ([]*Key, time.Duration, error) {
			text, lasts, err := r.get(ctx, address)
			if err != nil {
				return nil, 0, err
			}
			found, err := parseJWKS(text)
			if err != nil {
				return nil, 0, errors.New("the response is not a JWK set")
			}
			return found, lasts, nil
		})
	}), nil
}

// Certificates returns a Finder for the publisher's certificates. A certificate's id is its URL, and only the
// publisher's URLs are fetched. Fetches of new URLs are limited to a burst of 10 and then 10 a minute. The caller must
// still verify a certificate with p.Check.
func (r *Remote) Certificates(p *Publisher) Finder {
	limit := rate.NewLimiter(rate.Every(6*time.Second), 10)
	return finder(func(address string) ([]*Key, error) {
		if !p.urls.MatchString(address) {
			return nil, ErrUnknownKey
		}
		return r.find(address, "", limit, func(ctx context.Context) ([]*Key, time.Duration, error) {
			text, lasts, err := r.get(ctx, address)
			if err != nil || text == nil {
				return nil, lasts, err
			}
			key, err := parsePEM(text)
			if err != nil || len(key.Chain) == 0 {
				return nil, 0, errors.New("the response is not a certificate")
			}
			return []*Key{key}, lasts, r.addIssuer(ctx, p, key)
		})
	})
}

// addIssuer fetches the issuer of a certificate that came alone, unless the issuer is already trusted.
func (r *Remote) addIssuer(ctx context.Context, p *Publisher, key *Key) error {
	leaf := key.Chain[0]
	if p.issuers == nil || len(key.Chain) > 1 || len(leaf.IssuingCertificateURL) == 0 ||
		!p.issuers.MatchString(leaf.IssuingCertificateURL[0]) {
		return nil
	}
	if _, err := leaf.Verify(x509.VerifyOptions{Roots: p.roots(), CurrentTime: leaf.NotBefore}); err == nil {
		return nil
	}
	der, _, err := r.get(ctx, "https"+strings.TrimPrefix(leaf.IssuingCertificateURL[0], "http"))
	if err != nil {
		return fmt.Errorf("issuer: %w", err)
	}
	issuer, err := x509.ParseCertificate(der)
	if err != nil {
		return fmt.Errorf("issuer: %w", err)
	}
	key.Chain = append(key.Chain, issuer)
	return nil
}

type finder func(id string) ([]*Key, error)

func (f finder) Find(id string) ([]*Key, error) { return f(id) }

// load fetches a document and returns its keys and their lifetime. It returns no keys if the document doesn't exist.
type load func(context.Context) ([]*Key, time.Duration, error)

// find returns the document's keys with the id. limit limits fetches of URLs that come from requests.
func (r *Remote) find(address, id string, limit *rate.Limiter, load load) ([]*Key, error) {
	r.mu.Lock()
	d := r.documents[address]
	r.mu.Unlock()
	now := r.now()
	found, err := d.keys.Find(id)
	if err == nil && now.Before(d.due) {
		return found, nil
	}
	fetched := r.fetches.DoChan(address, func() (any, error) { return r.fetch(address, limit, load), nil })
	if err == nil && now.Before(d.due.Add(staleTime)) {
		return found, nil
	}
	d = (<-fetched).Val.(document)
	if found, err = d.keys.Find(id); err == nil && now.Before(d.due.Add(staleTime)) {
		return found, nil
	}
	if d.err != nil {
		return nil, fmt.Errorf("%w: %w", ErrUnavailable, d.err)
	}
	return nil, ErrUnknownKey
}

// fetch returns the current document. It returns the cached one if the fetch fails or the last fetch was recent.
func (r *Remote) fetch(address string, limit *rate.Limiter, load load) document {
	r.mu.Lock()
	d := r.documents[address]
	now := r.now()
	pause := refetchInterval
	if d.err != nil {
		pause = retryDelay
	}
	switch {
	case now.Sub(d.tried) < pause:
		r.mu.Unlock()
		return d
	case r.closed, limit != nil && len(d.keys) == 0 && !limit.AllowN(now, 1):
		r.mu.Unlock()
		d.err = errors.New("fetching is rate limited or stopped")
		return d
	}
	r.running.Add(1)
	r.mu.Unlock()
	defer r.running.Done()

	ctx, cancel := context.WithTimeout(context.Background(), fetchTimeout)
	defer cancel()
	found, lasts, err := load(ctx)
	if err != nil {
		r.failed(address, err)
	}

	r.mu.Lock()
	defer r.mu.Unlock()
	d.tried = now
	d.err = err
	if err == nil {
		d.keys = found
		d.due = now.Add(lasts)
	}
	r.documents[address] = d
	if len(r.documents) > maxDocuments {
		r.evict()
	}
	return d
}

// evict evicts one document. It prefers documents without keys, because any request can create those, and then the
// document that was fetched first.
func (r *Remote) evict() {
	var oldest string
	for address, d := range r.documents {
		o := r.documents[oldest]
		empty := len(d.keys) == 0
		if oldest == "" || (empty && len(o.keys) > 0) || (empty == (len(o.keys) == 0) && d.tried.Before(o.tried)) {
			oldest = address
		}
	}
	delete(r.documents, oldest)
}

// get fetches a document and returns it with its lifetime. The document is nil if it doesn't exist.
func (r *Remote) get(ctx context.Context, address string) ([]byte, time.Duration, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return nil, 0, err
	}
	request.Header.Set("User-Agent", "inboxd")
	answer, err := r.client.Do(request)
	if err != nil {
		return nil, 0, err
	}
	defer answer.Body.Close()
	switch answer.StatusCode {
	case http.StatusOK:
	case http.StatusNotFound, http.StatusGone:
		return nil, minLifetime, nil
	default:
		return nil, 0, fmt.Errorf("%s answered %d", request.URL.Host, answer.StatusCode)
	}
	text, err := io.ReadAll(io.LimitReader(answer.Body, fetchLimit+1))
	if err != nil {
		return nil, 0, err
	}
	if len(text) > fetchLimit {
		return nil, 0, fmt.Errorf("%s answered more than %d bytes", request.URL.Host, fetchLimit)
	}
	return text, lifetime(answer.Header), nil
}

// lifetime returns how long a response may be cached (RFC 9111 section 5.2.2), within the bounds above.
func lifetime(header http.Header) time.Duration {
	lasts := defaultLifetime
	for directive := range strings.SplitSeq(strings.ToLower(strings.Join(header.Values("Cache-Control"), ",")), ",") {
		name, value, _ := strings.Cut(strings.TrimSpace(directive), "=")
		switch name {
		case "no-store", "no-cache":
			return minLifetime
		case "max-age":
			if seconds, err := strconv.Atoi(value); err == nil {
				age, _ := strconv.Atoi(header.Get("Age"))
				lasts = time.Duration(min(seconds, int(maxLifetime/time.Second))-age) * time.Second
			}
		}
	}
	return min(max(lasts, minLifetime), maxLifetime)
}
