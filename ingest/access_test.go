package ingest

import (
	"net/http"
	"net/http/httptest"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/go-chi/chi/v5"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/mocksource"
	"github.com/inboxd/inboxd/providers"
)

// mount makes the server answer at the paths that a gateway gives it.
func mount(r chi.Router, s *Server) {
	r.Handle("/in/{source}", s)
	r.Handle("/in/{source}/{token}", s)
}

// newTestServer answers requests for the sources, and stores nothing.
func newTestServer(t *testing.T, sources ...*inbox.Source) (*Server, http.Handler) {
	t.Helper()
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	server := New(Config{
		Store:     instantStore{},
		Snapshots: &fakeSnapshots{current: &inbox.Snapshot{Version: 1, Sources: sources}},
		Configure: catalog.Configure, SignatureHeader: catalog.SignatureHeader, Registerer: prometheus.NewRegistry(),
	})
	router := chi.NewRouter()
	mount(router, server)
	return server, router
}

// TestChallenges: every source that accepts credentials sends an authentication challenge (RFC 9110, section 15.5.2),
// because some senders wait for one.
func TestChallenges(t *testing.T) {
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	var (
		sources []*inbox.Source
		want    = map[string][]string{}
	)
	add := func(source *inbox.Source, challenges ...string) {
		source.ID = int64(len(sources) + 1)
		source.Enabled = true
		sources = append(sources, source)
		want[source.Name] = challenges
	}
	for _, name := range catalog.Names() {
		provider, _ := catalog.Provider(name)
		for _, variant := range provider.VariantNames() {
			source, err := mocksource.Shared(catalog, name, variant)
			if err != nil {
				t.Fatal(err)
			}
			if catalog.SignatureHeader(source) == "Authorization" {
				source.Name = name + "-" + variant
				add(source, "")
			}
		}
	}
	if len(sources) < 10 {
		t.Errorf("%d sources take credentials, want more", len(sources))
	}
	const basic = `Basic realm="webhooks"`
	keys := []inbox.AccessKey{{Username: "carrier", Secret: "a password"}}
	add(&inbox.Source{Name: "password", Provider: "none", AccessKeys: keys}, basic)
	signed, err := catalog.Mock("github", "")
	if err != nil {
		t.Fatal(err)
	}
	signed.Name = "password-and-signature"
	signed.AccessKeys = keys
	add(signed, basic)

	_, router := newTestServer(t, sources...)
	for _, source := range sources {
		w := httptest.NewRecorder()
		router.ServeHTTP(w, httptest.NewRequest(http.MethodPost, "/in/"+source.Name, strings.NewReader("{}")))
		got := w.Header().Values("WWW-Authenticate")
		known := len(got) == 1 && (got[0] == basic || got[0] == "Bearer")
		if w.Code != http.StatusUnauthorized || !known ||
			(want[source.Name][0] != "" && !slices.Equal(got, want[source.Name])) {
			t.Errorf("%s: %d, WWW-Authenticate %q", source.Name, w.Code, got)
		}
	}
}

// TestBasicInAnyForm: the scheme name is case-insensitive, and spaces may follow it (RFC 9110, sections 11.1 and
// 11.4). Non-ASCII characters arrive in UTF-8 or Latin-1.
func TestBasicInAnyForm(t *testing.T) {
	keys := []inbox.AccessKey{{Username: "u", Secret: "p"}, {Username: "u", Secret: "pä"}}
	_, router := newTestServer(t, &inbox.Source{ID: 1, Name: "carrier", Provider: "none", Enabled: true, AccessKeys: keys})
	for authorization, want := range map[string]int{
		"Basic dTpw": http.StatusMethodNotAllowed, "basic dTpw": http.StatusMethodNotAllowed,
		"BASIC   dTpw":   http.StatusMethodNotAllowed, // messages come by POST
		"Basic dTpww6Q=": http.StatusMethodNotAllowed, "Basic dTpw5A==": http.StatusMethodNotAllowed,
		"Basic dTpw5Q==": http.StatusUnauthorized,
		"Basic dTpx":     http.StatusUnauthorized,
		"Basicdpw":       http.StatusUnauthorized, "Bearer dTpw": http.StatusUnauthorized,
	} {
		r := httptest.NewRequest(http.MethodGet, "/in/carrier", nil)
		r.Header.Set("Authorization", authorization)
		w := httptest.NewRecorder()
		router.ServeHTTP(w, r)
		if w.Code != want {
			t.Errorf("%s: %d, want %d", authorization, w.Code, want)
		}
	}
}

// TestPasswordsThatAreNone: anyone could show them.
func TestPasswordsThatAreNone(t *testing.T) {
	for password, want := range map[inbox.Secret]bool{
		"": false, " ": false, "\u200b": false, "***": false, "null": false, "a": true, " a": true,
	} {
		err := CheckAccess(&inbox.Source{AccessKeys: []inbox.AccessKey{{Username: "u", Secret: password}}})
		if (err == nil) != want {
			t.Errorf("%q: %v", password.Reveal(), err)
		}
	}
}

// TestAccessAsItWasSaved: a password and a path token are the same in the line of a file. Quotes may also be a
// password's own.
func TestAccessAsItWasSaved(t *testing.T) {
	_, router := newTestServer(t,
		&inbox.Source{ID: 1, Name: "carrier", Provider: "none", Enabled: true, AccessKeys: []inbox.AccessKey{
			{Username: "u", Secret: "HOOK_PASSWORD='pass'\n"}, {Username: "u", Secret: `"own"`},
		}},
		&inbox.Source{ID: 2, Name: "till", Provider: "none", Enabled: true, AccessKeys: []inbox.AccessKey{
			{Secret: "\ufeff\"a-token-of-20-letters\"\r\n"},
		}},
	)
	for _, tt := range []struct {
		path, password string
		want           int
	}{
		{"/in/carrier", "pass", http.StatusMethodNotAllowed}, // messages come by POST
		{"/in/carrier", `"own"`, http.StatusMethodNotAllowed},
		{"/in/carrier", "another", http.StatusUnauthorized},
		{"/in/till/a-token-of-20-letters", "", http.StatusMethodNotAllowed},
		{"/in/till/another-of-20-letters", "", http.StatusNotFound},
	} {
		r := httptest.NewRequest(http.MethodGet, tt.path, nil)
		r.SetBasicAuth("u", tt.password)
		w := httptest.NewRecorder()
		router.ServeHTTP(w, r)
		if w.Code != tt.want {
			t.Errorf("%s with %s: %d, want %d", tt.path, tt.password, w.Code, tt.want)
		}
	}
}

// TestEachAccessCheckCounts: a request that passes all but one of a source's checks is refused.
func TestEachAccessCheckCounts(t *testing.T) {
	const token, allowed = "a-token-of-20-letters", "192.0.2.1:1"
	_, router := newTestServer(t, &inbox.Source{
		ID: 1, Name: "carrier", Provider: "none", Enabled: true,
		AccessKeys: []inbox.AccessKey{{Secret: token}, {Username: "u", Secret: "p"}},
		Networks:   []netip.Prefix{netip.MustParsePrefix("192.0.2.0/24")},
	})
	for name, test := range map[string]struct {
		token, password, client string
		want                    int
	}{
		"nothing is wrong": {token, "p", allowed, http.StatusMethodNotAllowed}, // messages come by POST
		"the token":        {"another-of-20-letters", "p", allowed, http.StatusNotFound},
		"the password":     {token, "q", allowed, http.StatusUnauthorized},
		"the address":      {token, "p", "198.51.100.1:1", http.StatusForbidden},
	} {
		r := httptest.NewRequest(http.MethodGet, "/in/carrier/"+test.token, nil)
		r.SetBasicAuth("u", test.password)
		r.RemoteAddr = test.client
		w := httptest.NewRecorder()
		router.ServeHTTP(w, r)
		if w.Code != test.want {
			t.Errorf("%s: %d, want %d", name, w.Code, test.want)
		}
	}
}
