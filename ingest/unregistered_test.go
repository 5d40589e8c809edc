package ingest

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"testing"

	"github.com/go-chi/chi/v5"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// fakeUnregistered fails while fail is set.
type fakeUnregistered struct {
	fail  error
	paths map[string]inbox.UnregisteredPath // by path and reason
}

func (f *fakeUnregistered) CountUnregistered(_ context.Context, paths []inbox.UnregisteredPath) error {
	if f.fail != nil {
		return f.fail
	}
	f.paths = make(map[string]inbox.UnregisteredPath)
	for _, p := range paths {
		f.paths[p.Path+" "+p.Reason] = p
	}
	return nil
}

// TestUnregisteredPathsHoldNoToken: the displayed part of a path is enough to spot a typo, and never contains a token.
func TestUnregisteredPathsHoldNoToken(t *testing.T) {
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	const generated, chosen = "MZXW6YTBOI2GK3TDOJQXI2LPNY", "horses-eat-no-batteries"
	sources := []*inbox.Source{
		{ID: 1, Name: "shop", Provider: "none", Enabled: true},
		{ID: 2, Name: "off", Provider: "none"},
		{
			ID: 3, Name: "kept", Provider: "none", Enabled: true,
			AccessKeys: []inbox.AccessKey{{Secret: chosen}, {Secret: generated}},
		},
	}
	var logged bytes.Buffer
	store, registry := new(fakeUnregistered), prometheus.NewRegistry()
	server := New(Config{
		Configure: catalog.Configure, Registerer: registry, Unregistered: store, Logger: zerolog.New(&logged),
		Snapshots: &fakeSnapshots{current: &inbox.Snapshot{Version: 1, Sources: sources}},
	})
	router := chi.NewRouter()
	mount(router, server)
	router.NotFound(server.NotFound)
	for _, test := range []struct{ method, path, want string }{
		{"POST", "/in/shpo", "/in/shpo unknown_source"},
		{"POST", "/in/Shop/", "/in/Shop unknown_source"},
		{"POST", "/in/shpo/" + generated, "/in/shpo/*** unknown_source"},
		{"POST", "/in/shpo/x/y", "/in/shpo/*** unknown_source"},
		{"POST", "/in/our-new-payments-2026?secret=" + generated, "/in/our-new-payments-2026 unknown_source"},
		{"POST", "/in/off", "/in/off source_disabled"},
		{"POST", "/in/kept", "/in/kept path_token"},
		{"POST", "/in/kept/" + generated[1:] + "/", "/in/kept/*** path_token"},
		{"POST", "/in/kept" + generated, "/in/*** unknown_source"},
		{"POST", "/in/kept" + chosen, "/in/*** unknown_source"},
		{"POST", "/in/" + chosen, "/in/*** unknown_source"},
		{"POST", "/in/kept%2F" + chosen, "/in/*** unknown_source"},
		{"POST", "/kept/" + chosen, "/kept/*** unknown_source"},
		{"POST", "/IN/kept/" + chosen, "/IN/kept/*** unknown_source"},
		{"POST", "/hooks/in/kep/" + chosen, "/hooks/in/kep/*** unknown_source"},
		{"POST", "/in/f81d4fae-7dec-11d0-a765-00a0c91e6bf6", "/in/*** unknown_source"},
		{"PATCH", "/webhooks/stripe", "/webhooks/stripe unknown_source"},
		{"GET", "/in", "/in unknown_source"},
		{"GET", "//", "/ unknown_source"},
		{"GET", "/a/b/c/d", "/a/b/c/*** unknown_source"},
		{"POST", "/in/%1B[31m%00%FF%C3%BC", "/in/%1B%5B31m%00%FF%C3%BC unknown_source"},
		{"POST", "/in/" + strings.Repeat("a", 9000), "/in/*** unknown_source"},
	} {
		store.paths = nil
		w := httptest.NewRecorder()
		router.ServeHTTP(w, httptest.NewRequest(test.method, test.path, strings.NewReader("{}")))
		if w.Code != http.StatusNotFound || w.Body.String() != noSuchSource+"\n" {
			t.Errorf("%s is answered %d %q, which is not what every unknown path is answered", test.path, w.Code, w.Body)
		}
		_ = server.pathCounter.flush(t.Context())
		if _, ok := store.paths[test.want]; !ok || len(store.paths) != 1 {
			t.Errorf("%s %s is kept as %v, want %s", test.method, test.path, store.paths, test.want)
		}
	}
	text := logged.String()
	if strings.Contains(text, chosen) || strings.Contains(text, generated[1:]) || !strings.Contains(text, `"/in/shpo"`) {
		t.Errorf("the log has a token, or not the path:\n%s", text)
	}
	if n := testutil.ToFloat64(server.metrics.rejected.WithLabelValues("", inbox.UnknownSource)); n != 19 {
		t.Errorf("%v requests count under unknown_source, want 19", n)
	}
}

// TestScannersLeaveRoom: however many paths are tried, a provider's only request is there in the end.
func TestScannersLeaveRoom(t *testing.T) {
	store := new(fakeUnregistered)
	s := newPathCounter(store, &fakeSnapshots{current: &inbox.Snapshot{Version: 1}}, zerolog.Nop())
	scan := func(webhook bool, clients int) {
		for n := range 20_000 {
			client := netip.AddrFrom4([4]byte{10, 0, byte(n % clients >> 8), byte(n % clients)})
			path := fmt.Sprint("/scan/", webhook, clients, n)
			s.count(pathCount{pathReason: pathReason{path, inbox.UnknownSource}, client: client, webhook: webhook})
		}
	}
	provider := pathCount{
		pathReason: pathReason{"/in/shpo", inbox.UnknownSource}, client: netip.MustParseAddr("192.0.2.1"), webhook: true,
		userAgent: strings.Repeat("\xff", 1000),
	}
	scan(false, 1000)
	scan(true, 10)
	s.count(provider)
	scan(true, 10)
	scan(false, 1000)
	store.fail = errors.New("away")
	_ = s.flush(t.Context())
	scan(true, 10)
	s.count(provider)
	store.fail = nil
	_ = s.flush(t.Context())
	got := store.paths["/in/shpo unknown_source"]
	if got.Requests != 2 || got.Likelihood != 1 || got.Client != "192.0.2.1" || len(got.UserAgent) > 3*maxAgent ||
		len(store.paths) > maxPaths {
		t.Errorf("of %d paths the provider's is %+v", len(store.paths), got)
	}
	if len(s.waiting)+len(s.clients) != 0 {
		t.Errorf("%d paths of %d clients wait after they were stored", len(s.waiting), len(s.clients))
	}
}
