package ingest

import (
	"bytes"
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/mocksource"
	"github.com/inboxd/inboxd/providers"
)

// A provider that shows its secret in a header must not bring it into the inbox, from where handlers and backups have
// it.
func TestNoSecretIsKept(t *testing.T) {
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range catalog.Names() {
		provider, _ := catalog.Provider(name)
		for _, variant := range provider.VariantNames() {
			if name == "hmac" {
				continue // yields nothing without settings
			}
			t.Run(name+" "+variant, func(t *testing.T) {
				source, err := mocksource.Shared(catalog, name, variant)
				if err != nil {
					t.Fatal(err)
				}
				verifier, err := catalog.Configure(source)
				if err != nil {
					t.Fatal(err)
				}
				request, err := verifier.Sign(providers.Draft{
					Path: "/in/x", URL: "https://hooks.example.com/in/x", Now: time.Now(),
				})
				if err != nil {
					t.Fatal(err)
				}
				items, err := verifier.Verify(request)
				if err != nil {
					t.Fatal(err)
				}
				kept := newSubmission(source, request.Header, items).messages[0].Headers
				for i, secret := range source.Secrets {
					if bytes.Contains(kept, []byte(secret.Reveal())) {
						t.Errorf("the headers that are kept have the secret number %d", i+1)
					}
				}
			})
		}
	}
}

// TestNoSecretOfTheQueryIsKept: proxies repeat the URL in headers, which are stored, shown and passed on.
func TestNoSecretOfTheQueryIsKept(t *testing.T) {
	const secret = "a secret+word"
	_, router := newTestServer(t, &inbox.Source{
		ID: 1, Name: "grid", Provider: "azure-event-grid", Variant: "query", Enabled: true, Secrets: []inbox.Secret{secret},
	})
	uri := "/in/grid?a=1&code=" + url.QueryEscape(secret)
	r := httptest.NewRequest(http.MethodGet, uri, nil)
	r.Header = http.Header{
		"X-Original-Uri": {uri}, "X-Waws-Unencoded-Url": {"/in/grid?a=1&code=" + secret},
		"Referer": {"/?to=" + url.QueryEscape(uri)}, "X-Id": {"/in/grid?a=1"},
	}
	router.ServeHTTP(httptest.NewRecorder(), r)
	if len(r.Header) != 1 || r.Header.Get("X-Id") == "" {
		t.Errorf("what is left is %v", r.Header)
	}
}

// TestNoSheetLosesAHeader: headers that a provider uses to identify or sign its messages are never omitted, unless
// they reveal the secret.
func TestNoSheetLosesAHeader(t *testing.T) {
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range catalog.Names() {
		provider, _ := catalog.Provider(name)
		for _, variant := range provider.VariantNames() {
			if name == "hmac" {
				continue // yields nothing without settings
			}
			source, err := mocksource.Shared(catalog, name, variant)
			if err != nil {
				t.Fatal(err)
			}
			verifier, err := catalog.Configure(source)
			if err != nil {
				t.Fatal(err)
			}
			request, err := verifier.Sign(providers.Draft{Path: "/in/x", URL: "https://hooks.example.com/in/x", Now: time.Now()})
			if err != nil {
				t.Fatal(err)
			}
			items, err := verifier.Verify(request)
			if err != nil {
				t.Fatal(err)
			}
			for header := range request.Header {
				if inbox.IsCredentialHeader(header) && header != items[0].TokenHeader && header != "Authorization" {
					t.Errorf("%s %s: %s is left out", name, variant, header)
				}
			}
		}
	}
}

// slowBody takes a second to come.
type slowBody struct{ io.Reader }

func (b slowBody) Read(p []byte) (int, error) {
	time.Sleep(time.Second)
	return b.Reader.Read(p)
}

// TestDeadlineOfSlowSenders: a sender starts to wait after it has sent its whole request. If the answer deadline
// started at the headers, a sender whose upload takes longer than the deadline would always be asked to retry.
func TestDeadlineOfSlowSenders(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		source := &inbox.Source{ID: 1, Name: "shop", Provider: "none", Enabled: true, AnswerDeadline: time.Second / 2}
		server, router := newTestServer(t, source)
		ctx, cancel := context.WithCancel(t.Context())
		var running sync.WaitGroup
		running.Go(func() { _ = server.Run(ctx) })
		w := httptest.NewRecorder()
		router.ServeHTTP(w, httptest.NewRequest(http.MethodPost, "/in/shop", slowBody{strings.NewReader("{}")}))
		if w.Code != http.StatusOK {
			t.Errorf("%d, want 200", w.Code)
		}
		registry := prometheus.NewRegistry()
		took := httptest.NewRecorder()
		registry.MustRegister(server.metrics.latency)
		promhttp.HandlerFor(registry, promhttp.HandlerOpts{}).ServeHTTP(took, httptest.NewRequest(http.MethodGet, "/", nil))
		if !strings.Contains(took.Body.String(), "_sum 0\n") {
			t.Errorf("its second counts as ours:\n%s", took.Body)
		}
		cancel()
		running.Wait()
	})
}

// TestBodyLimitOfASource: it replaces the instance's limit in both directions, whether the length is announced or not.
func TestBodyLimitOfASource(t *testing.T) {
	synctest.Test(t, testBodyLimitOfASource)
}

func testBodyLimitOfASource(t *testing.T) {
	for _, limit := range []int{1000, defaultBodyLimit + 1000} {
		source := &inbox.Source{ID: 1, Name: "shop", Provider: "none", Enabled: true, BodyLimit: int64(limit)}
		server, router := newTestServer(t, source)
		go server.committer.run(t.Context())

		for size, want := range map[int]int{limit: http.StatusOK, limit + 1: http.StatusRequestEntityTooLarge} {
			for _, announced := range []int{size, -1} {
				r := httptest.NewRequest(http.MethodPost, "/in/shop", strings.NewReader(strings.Repeat("x", size)))
				r.ContentLength = int64(announced)
				w := httptest.NewRecorder()
				router.ServeHTTP(w, r)
				if w.Code != want {
					t.Errorf("%d bytes with the length %d get %d at a limit of %d, want %d",
						size, announced, w.Code, limit, want)
				}
			}
		}
	}
}
