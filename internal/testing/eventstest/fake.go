// Package eventstest gives tests a fake of a provider's list of past events. Each fake is written from the vendor's
// documents and SDK, and takes only the events' bodies from the sheet.
package eventstest

import (
	"errors"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// Providers are the names of the providers that have a fake.
var Providers = slices.Sorted(maps.Keys(vendors))

// Fake is a provider's API with a list of events, which are numbered from 0. It is safe for concurrent use.
type Fake struct {
	t        testing.TB
	name     string
	vendor   *vendor
	source   *inbox.Source
	verifier *providers.Verifier
	key      string
	dir      func() string

	mu        sync.Mutex // guards the fields below, and is held while a request is answered
	runs      []run
	repeats   []attempt // of Redeliver
	pageSize  int       // 0 leaves it to the request
	expired   bool
	token     int // the number of the only OAuth token that is valid
	failures  []failure
	emptyPage bool
	version   string
	requests  int
	onRequest func(*http.Request)
}

type failure struct {
	status     int
	retryAfter string
}

// mocks has a function that returns the source of each provider. Fakes share it, because generating keys is slow.
var mocks sync.Map

// New returns the fake of a provider, without events.
func New(t testing.TB, provider string) *Fake {
	t.Helper()
	f := &Fake{t: t, name: provider, vendor: vendors[provider]}
	if f.vendor == nil {
		t.Fatalf("there is no fake of %q", provider)
	}
	catalog, err := providers.Embedded()
	f.check(err)
	mock, _ := mocks.LoadOrStore(provider, sync.OnceValues(func() (*inbox.Source, error) {
		return catalog.Mock(provider, "")
	}))
	f.source, err = mock.(func() (*inbox.Source, error))()
	f.check(err)
	f.verifier, err = catalog.Configure(f.source)
	f.check(err)
	f.key = f.vendor.newKey()
	f.dir = sync.OnceValue(f.listen)
	return f
}

func (f *Fake) check(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatalf("the fake of %s: %v", f.name, err)
	}
}

// Source returns a source that accepts the fake's webhooks.
func (f *Fake) Source() *inbox.Source {
	source := *f.source
	source.Secrets = slices.Clone(source.Secrets)
	return &source
}

// Key returns the API key that the fake accepts.
func (f *Fake) Key() inbox.Secret { return inbox.Secret(f.key) }

// Config returns the config that goes with the key.
func (f *Fake) Config() map[string]string {
	config := map[string]string{}
	maps.Copy(config, f.vendor.config)
	return config
}

// SheetsDir starts the fake on loopback. It returns a folder with the provider's built-in sheet, in which the fake
// replaces the vendor's hosts and the rate is not limited.
func (f *Fake) SheetsDir() string { return f.dir() }

// Catalog returns the sheets of an instance that was started with SheetsDir.
func (f *Fake) Catalog() *providers.Catalog {
	catalog, err := providers.Load(f.SheetsDir())
	f.check(err)
	return catalog
}

func (f *Fake) listen() string {
	server := httptest.NewServer(f)
	f.t.Cleanup(server.Close)
	return SheetsDir(f.t, f.name, server.URL)
}

var (
	vendorURL = regexp.MustCompile(`https://(\{config:\w+\})?[a-z0-9.-]+`)
	rateLine  = regexp.MustCompile(`(?m)^  rate: .*\n`)
)

// SheetsDir returns a folder with a provider's built-in sheet, whose list is at url and has no limited rate.
func SheetsDir(t testing.TB, provider, url string) string {
	t.Helper()
	text, err := builtInSheet(provider)
	if err != nil {
		t.Fatal(err)
	}
	before, section, _ := strings.Cut(text, "\nevents:\n")
	section, after, found := strings.Cut(section, "\nsample:\n")
	if !found {
		t.Fatalf("the sheet %s has no section events before its sample", provider)
	}
	section = rateLine.ReplaceAllString(vendorURL.ReplaceAllString(section, url), "")
	text = before + "\nevents:\n  rate: 10000\n" + section + "\nsample:\n" + after
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, provider+".yaml"), []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return dir
}

// builtInSheet reads a sheet from the repository that the test runs in.
func builtInSheet(provider string) (string, error) {
	dir, err := os.Getwd()
	for ; err == nil && dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if text, err := os.ReadFile(filepath.Join(dir, "providers", "sheets", provider+".yaml")); err == nil {
			return string(text), nil
		}
	}
	return "", errors.Join(errors.New("providers/sheets is not above the working directory"), err)
}

// Transport answers requests to the vendor's own hosts in memory, and refuses all others. It opens no socket.
func (f *Fake) Transport() http.RoundTripper { return transport{f} }

type transport struct{ *Fake }

func (t transport) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.URL.Scheme != "https" || !slices.Contains(t.vendor.hosts, r.URL.Host) {
		t.t.Errorf("a request went to %s://%s, want one of %v", r.URL.Scheme, r.URL.Host, t.vendor.hosts)
		return nil, errors.New("not a host of the vendor")
	}
	w := httptest.NewRecorder()
	t.ServeHTTP(w, r)
	return w.Result(), nil
}

func (f *Fake) locked(do func()) {
	f.mu.Lock()
	defer f.mu.Unlock()
	do()
}

// SetPageSize limits pages to n items, even if a request asks for more.
func (f *Fake) SetPageSize(n int) { f.locked(func() { f.pageSize = n }) }

// ExpireKey makes the fake refuse the key, and the tokens that it has issued for it.
func (f *Fake) ExpireKey() { f.locked(func() { f.expired = true }) }

// RestoreKey undoes ExpireKey.
func (f *Fake) RestoreKey() { f.locked(func() { f.expired = false }) }

// ExpireTokens makes the fake refuse the OAuth tokens that it has issued.
func (f *Fake) ExpireTokens() { f.locked(func() { f.token++ }) }

// Fail answers the next requests with a status and, unless it is "", the header Retry-After. It replaces failures that
// are still pending.
func (f *Fake) Fail(times, status int, retryAfter string) {
	f.locked(func() { f.failures = slices.Repeat([]failure{{status, retryAfter}}, times) })
}

// EmptyPage makes the next page empty, although it says that more follows. Where the vendor's cursors are opaque, the
// page has a new one, and the list goes on.
func (f *Fake) EmptyPage() { f.locked(func() { f.emptyPage = true }) }

// SetVersion sets the api_version of listed events. Webhooks keep that of the sheet's sample.
func (f *Fake) SetVersion(version string) { f.locked(func() { f.version = version }) }

// OnRequest sets a function that runs before each request is answered. It may block, and may use the fake.
func (f *Fake) OnRequest(do func(*http.Request)) { f.locked(func() { f.onRequest = do }) }

// Requests returns the number of requests that the fake has received.
func (f *Fake) Requests() (n int) {
	f.locked(func() { n = f.requests })
	return n
}

// ServeHTTP answers as the vendor's API does.
func (f *Fake) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var before func(*http.Request)
	f.locked(func() {
		f.requests++
		before = f.onRequest
	})
	if before != nil {
		before(r)
	}
	c := &call{Fake: f, r: r, query: r.URL.Query(), header: w.Header(), status: http.StatusOK}
	f.locked(c.answer)
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(c.status)
	_, _ = io.WriteString(w, c.body) // the client may have gone
}
