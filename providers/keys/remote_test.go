package keys_test

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/lib/egress"
	"github.com/inboxd/inboxd/providers/keys"
)

const keysURL = "https://keys.example.com/jwks"

// site is a real TLS server on loopback that serves any host name. It shares the Remote's clock.
type site struct {
	*keys.Remote
	fetches atomic.Int32
	failed  atomic.Int32
	offset  atomic.Int64 // of the clock

	mu     sync.Mutex
	answer http.HandlerFunc
}

func newSite(t *testing.T, answer http.HandlerFunc) *site {
	t.Helper()
	s := &site{answer: answer}
	// TLS checks its certificates by the real clock, and the Remote checks others by the test's.
	root := issue(&x509.Certificate{
		Subject: pkix.Name{CommonName: "Public"}, IsCA: true, KeyUsage: x509.KeyUsageCertSign,
		NotBefore: time.Unix(0, 0), NotAfter: time.Date(9999, 12, 31, 0, 0, 0, 0, time.UTC),
	}, ecKey(), nil, nil)
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		s.fetches.Add(1)
		s.mu.Lock()
		answer := s.answer
		s.mu.Unlock()
		answer(w, r)
	}))
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.TLS = &tls.Config{GetCertificate: func(hello *tls.ClientHelloInfo) (*tls.Certificate, error) {
		name := hello.ServerName
		if name == "wrong.example.com" {
			name = "other.example.com"
		}
		leaf := issue(&x509.Certificate{
			DNSNames: []string{name}, NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour),
		}, edKey(), root, ecKey())
		return &tls.Certificate{Certificate: [][]byte{leaf.Raw}, PrivateKey: edKey()}, nil
	}}
	server.StartTLS()
	t.Cleanup(server.Close)

	s.Remote = keys.NewRemote(keys.RemoteConfig{
		Dial: func(ctx context.Context, network, _ string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, network, server.Listener.Addr().String())
		},
		Roots:  trust(root),
		Failed: func(string, error) { s.failed.Add(1) },
	})
	s.SetClock(func() time.Time { return now.Add(time.Duration(s.offset.Load())) })
	t.Cleanup(s.Close)
	return s
}

func (s *site) pass(d time.Duration) { s.offset.Add(int64(d)) }

func (s *site) becomes(answer http.HandlerFunc) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.answer = answer
}

// want fails the test unless the number of fetches since the last call matches.
func (s *site) want(t *testing.T, fetches int32, when string) {
	t.Helper()
	if got := s.fetches.Swap(0); got != fetches {
		t.Errorf("%s: %d fetches, want %d", when, got, fetches)
	}
}

func (s *site) jwks(t *testing.T, url string) keys.Finder {
	t.Helper()
	finder, err := s.JWKS(url)
	if err != nil {
		t.Fatal(err)
	}
	return finder
}

// publish answers with a JWK set of keys with these ids.
func publish(control string, ids ...string) http.HandlerFunc {
	var set []string
	for _, id := range ids {
		set = append(set, jwk(edKey().Public(), id))
	}
	return func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Cache-Control", control)
		_, _ = fmt.Fprintf(w, `{"keys":[%s]}`, strings.Join(set, ","))
	}
}

func fail(status int) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(status) }
}

func find(t *testing.T, finder keys.Finder, id string, want error) {
	t.Helper()
	found, err := finder.Find(id)
	if !errors.Is(err, want) || (err == nil && (len(found) != 1 || found[0].ID != id)) {
		t.Errorf("Find %s = %d keys, %v; want %v", id, len(found), err, want)
	}
}

// await waits for a background event.
func await(happened func() bool) {
	for !happened() {
		runtime.Gosched()
	}
}

// together calls f in 100 goroutines and waits for them.
func together(f func(i int)) {
	var group sync.WaitGroup
	for i := range 100 {
		group.Go(func() { f(i) })
	}
	group.Wait()
}

// Concurrent requests cause one fetch, and an unknown key causes one fetch a minute.
func TestUnknownKeyFlood(t *testing.T) {
	t.Parallel()
	s := newSite(t, publish("", "old"))
	finder := s.jwks(t, keysURL)
	together(func(int) { find(t, finder, "old", nil) })
	s.want(t, 1, "a key that is there")
	together(func(i int) { find(t, finder, fmt.Sprint("forged", i), keys.ErrUnknownKey) })
	s.want(t, 0, "unknown keys within a minute")
	for range 3 {
		s.pass(time.Minute)
		together(func(i int) { find(t, finder, fmt.Sprint("forged", i), keys.ErrUnknownKey) })
		s.want(t, 1, "unknown keys a minute later")
	}

	s.becomes(publish("", "old", "new"))
	s.pass(time.Minute)
	together(func(int) { find(t, finder, "new", nil) })
	s.want(t, 1, "a key that has come")
}

// While the publisher is down, cached keys are used for a day. An unknown key is reported as unavailable, not refused.
func TestOutage(t *testing.T) {
	t.Parallel()
	s := newSite(t, fail(http.StatusServiceUnavailable))
	finder := s.jwks(t, keysURL)
	together(func(int) { find(t, finder, "a", keys.ErrUnavailable) })
	s.want(t, 1, "before there is a key")

	s.becomes(publish("max-age=600", "a"))
	find(t, finder, "a", keys.ErrUnavailable)
	s.want(t, 0, "at once after a failure")
	s.pass(5 * time.Second)
	find(t, finder, "a", nil)
	s.want(t, 1, "5 seconds after it")

	s.becomes(fail(http.StatusBadGateway))
	s.pass(10 * time.Minute)
	failed := s.failed.Load()
	find(t, finder, "a", nil)
	await(func() bool { return s.failed.Load() > failed })
	find(t, finder, "b", keys.ErrUnavailable)
	s.pass(24*time.Hour - time.Second)
	find(t, finder, "a", nil)
	s.pass(time.Second)
	find(t, finder, "a", keys.ErrUnavailable)

	s.becomes(publish("", "a"))
	s.pass(5 * time.Second)
	find(t, finder, "a", nil)
}

// An expired document is used while the new one is fetched, however long that takes.
func TestRefreshKeepsNobodyWaiting(t *testing.T) {
	t.Parallel()
	s := newSite(t, publish("max-age=600", "a"))
	finder := s.jwks(t, keysURL)
	find(t, finder, "a", nil)
	if t.Failed() {
		return // no request would arrive below
	}

	arrived := make(chan struct{})
	release := make(chan struct{})
	s.becomes(func(w http.ResponseWriter, r *http.Request) {
		close(arrived)
		<-release
		publish("", "b")(w, r)
	})
	s.pass(10 * time.Minute)
	find(t, finder, "a", nil)
	<-arrived
	together(func(int) { find(t, finder, "a", nil) })
	close(release)
	find(t, finder, "b", nil)
	find(t, finder, "a", keys.ErrUnknownKey)
	s.want(t, 2, "in all")
}

func TestCacheControl(t *testing.T) {
	t.Parallel()
	for control, lasts := range map[string]time.Duration{
		"":                              time.Hour,
		"public, max-age=7200":          2 * time.Hour,
		"Max-Age=7200, must-revalidate": 2 * time.Hour,
		"max-age=1":                     5 * time.Minute,
		"no-store, max-age=7200":        5 * time.Minute,
		"max-age=99999999999":           24 * time.Hour,
		"max-age=-5":                    5 * time.Minute,
		"max-age=soon":                  time.Hour,
	} {
		t.Run(control, func(t *testing.T) {
			t.Parallel()
			s := newSite(t, publish(control, "a"))
			finder := s.jwks(t, keysURL)
			find(t, finder, "a", nil)
			s.pass(lasts - time.Second)
			find(t, finder, "a", nil)
			s.want(t, 1, "before it is due")
			s.pass(time.Second)
			find(t, finder, "a", nil)
			await(func() bool { return s.fetches.Load() == 1 })
		})
	}
}

// A failed fetch is never blamed on the request.
func TestFetchFaults(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		name, url string
		answer    http.HandlerFunc
	}{
		{"an error", keysURL, fail(http.StatusInternalServerError)},
		{"no such document", keysURL, fail(http.StatusNotFound)},
		{"a redirect", keysURL, func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/jwks" {
				http.Redirect(w, r, "/elsewhere", http.StatusFound)
				return
			}
			publish("", "a")(w, r)
		}},
		{"a page", keysURL, func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, "<html>") }},
		{"no keys", keysURL, publish("")},
		{"too long", keysURL, func(w http.ResponseWriter, r *http.Request) {
			publish("", "a")(w, r)
			_, _ = io.WriteString(w, strings.Repeat(" ", 128<<10))
		}},
		{"cut off", keysURL, func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Length", "1000")
			_, _ = io.WriteString(w, `{"keys":[`)
			panic(http.ErrAbortHandler)
		}},
		{"another's certificate", "https://wrong.example.com/jwks", publish("", "a")},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			s := newSite(t, tt.answer)
			find(t, s.jwks(t, tt.url), "a", keys.ErrUnavailable)
			if n := s.failed.Load(); n != 1 {
				t.Errorf("Failed was told %d times, want once", n)
			}
		})
	}
}

// Keys are fetched only over HTTPS, and only through the configured dialer.
func TestGuarded(t *testing.T) {
	t.Parallel()
	s := newSite(t, publish("", "a"))
	for _, url := range []string{
		"http://keys.example.com/jwks", "keys.example.com/jwks", "https://",
		"https://a@keys.example.com/", "file:///etc/passwd", ":",
	} {
		if _, err := s.JWKS(url); err == nil {
			t.Errorf("JWKS takes %q", url)
		}
	}

	guarded := keys.NewRemote(keys.RemoteConfig{Dial: egress.New(egress.Policy{}).DialContext})
	t.Cleanup(guarded.Close)
	finder, err := guarded.JWKS("https://0.0.0.0:1/jwks") // no policy allows it, and it leads to this machine
	if err != nil {
		t.Fatal(err)
	}
	if _, err := finder.Find(""); !errors.Is(err, keys.ErrUnavailable) || !errors.Is(err, egress.ErrDenied) {
		t.Errorf("Find = %v, want %v by %v", err, keys.ErrUnavailable, egress.ErrDenied)
	}
}

// payPal simulates PayPal and its certificate authority. Each serves one certificate.
func payPal(leaf, issuer *x509.Certificate) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		switch r.Host + r.URL.Path {
		case strings.TrimPrefix(payPalURL, "https://"):
			_, _ = io.WriteString(w, strings.ReplaceAll(block("CERTIFICATE", leaf.Raw), "\n", "\r\n"))
		case "cacerts.digicert.com/Issuer.crt":
			_, _ = w.Write(issuer.Raw)
		default:
			w.WriteHeader(http.StatusNotFound)
		}
	}
}

func TestRemoteCertificates(t *testing.T) {
	t.Parallel()
	root := authority("Root", rsaKey())
	issuer := issue(&x509.Certificate{
		Subject: pkix.Name{CommonName: "Issuer"}, IsCA: true, KeyUsage: x509.KeyUsageCertSign,
	}, ecKey(), root, rsaKey())
	leaf := issue(&x509.Certificate{
		Subject:               pkix.Name{CommonName: "messageverificationcerts.paypal.com"},
		IssuingCertificateURL: []string{"http://cacerts.digicert.com/Issuer.crt"},
	}, otherRSA(), issuer, ecKey())
	s := newSite(t, payPal(leaf, issuer))
	finder := s.Certificates(keys.PayPal)

	for range 2 {
		found, err := finder.Find(payPalURL)
		if err != nil {
			t.Fatal(err)
		}
		if err := keys.PayPal.Check(payPalURL, found[0], trust(root), now); err != nil {
			t.Errorf("Check = %v", err)
		}
		if !found[0].Verify(digest(keys.RS256, "x"), sign(t, otherRSA(), keys.RS256, "x")) {
			t.Error("the certificate's key doesn't verify")
		}
	}
	s.want(t, 2, "the certificate and its issuer")

	for _, url := range []string{
		"", "https://example.net/x.pem", snsURL, payPalURL + "?x", "http" + strings.TrimPrefix(payPalURL, "https"),
	} {
		find(t, finder, url, keys.ErrUnknownKey)
	}
	s.want(t, 0, "URLs that aren't PayPal's")
}

// An issuer certificate is fetched only from public locations, whatever URL the certificate names.
func TestIssuerElsewhere(t *testing.T) {
	t.Parallel()
	root := authority("Root", rsaKey())
	leaf := issue(&x509.Certificate{
		IssuingCertificateURL: []string{"http://metadata.internal/Issuer.crt"},
	}, otherRSA(), root, rsaKey())
	s := newSite(t, payPal(leaf, root))
	if _, err := s.Certificates(keys.PayPal).Find(payPalURL); err != nil {
		t.Fatal(err)
	}
	s.want(t, 1, "the certificate")
}

// Requests with invented URLs cause few fetches at PayPal and don't affect other sources.
func TestMadeUpURLs(t *testing.T) {
	t.Parallel()
	leaf := issue(&x509.Certificate{}, otherRSA(), nil, nil)
	s := newSite(t, payPal(leaf, leaf))
	finder := s.Certificates(keys.PayPal)
	other := s.Certificates(keys.PayPal)
	var refused, postponed atomic.Int32
	together(func(i int) {
		_, err := finder.Find(fmt.Sprint(payPalURL, i))
		switch {
		case errors.Is(err, keys.ErrUnknownKey):
			refused.Add(1)
		case errors.Is(err, keys.ErrUnavailable):
			postponed.Add(1)
		}
	})
	if refused.Load() != 10 || postponed.Load() != 90 {
		t.Errorf("%d refused, %d postponed; want 10 and 90", refused.Load(), postponed.Load())
	}
	s.want(t, 10, "a hundred URLs")
	if _, err := other.Find(payPalURL); err != nil {
		t.Errorf("another source's certificate: %v", err)
	}

	// The cache has room for 256 documents. The document with a certificate isn't evicted.
	s.fetches.Store(0)
	for i := range 300 {
		s.pass(6 * time.Second)
		_, _ = finder.Find(fmt.Sprint(payPalURL, "-", i))
	}
	s.want(t, 300, "one in 6 seconds")
	if _, err := other.Find(payPalURL); err != nil {
		t.Errorf("the certificate after a flood: %v", err)
	}
	s.want(t, 0, "the certificate after a flood")
}

func TestClose(t *testing.T) {
	t.Parallel()
	s := newSite(t, publish("", "a"))
	finder := s.jwks(t, keysURL)
	find(t, finder, "a", nil)
	s.Close()
	s.pass(2 * time.Hour)
	find(t, finder, "a", nil)
	find(t, finder, "b", keys.ErrUnavailable)
	s.want(t, 1, "in all")
}
