package ingest

import (
	"bytes"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// A retry of a large request uses the first try's result. A request with another query must be compared instead.
func TestLargeRequestWithAnotherQuery(t *testing.T) {
	var large largeSubmissions
	for _, tt := range []struct {
		hash  string
		again bool
	}{{"01", false}, {"02", false}, {"01", true}} {
		s := newSubmission(&inbox.Source{}, http.Header{}, []providers.Item{{MessageID: "1", QueryHash: tt.hash}})
		if _, again := large.join(s); again != tt.again {
			t.Errorf("the request with the query %s is a retry: %t, want %t", tt.hash, again, tt.again)
		}
	}
}

// Proxies repeat the URL in headers, which must not keep what was dropped from the query.
func TestDroppedQueryIsNotInHeaders(t *testing.T) {
	server, _ := newTestServer(t, &inbox.Source{ID: 1, Name: "x", Provider: "none", Enabled: true})
	snapshot := server.cfg.Snapshots.Current()
	in := server.ingresses(snapshot)["x"]
	var committer sync.WaitGroup
	committer.Go(func() { server.committer.run(t.Context()) })
	t.Cleanup(committer.Wait)
	for _, query := range []string{
		"api_key=planted", "id=1&app_key=planted%2B", "id=1;token=planted&", strings.Repeat("key=planted&", fewTexts),
	} {
		uri := "/in/x?" + query
		r := httptest.NewRequest(http.MethodPost, uri, nil)
		r.Header = http.Header{
			"X-Original-Uri": {uri}, "Referer": {"/?to=" + url.QueryEscape(uri)}, "X-Id": {"/in/x?id=1"},
		}
		request := newRequest(r, in, "", []byte("paid"), time.Now())
		items, err := in.verifier.Verify(request)
		if err != nil {
			t.Fatal(err)
		}
		a := &arrival{in: in, request: request, items: items, reserved: 1 << 20}
		submitted, err := server.store(httptest.NewRecorder(), r, a, snapshot)
		if err != nil {
			t.Fatal(err)
		}
		for name, kept := range map[string]inbox.Headers{
			"message":    submitted.messages[0].Headers,
			"quarantine": describe(in, request, netip.Addr{}, inbox.DifferentBody).Headers,
		} {
			if bytes.Contains(kept, []byte("planted")) || !bytes.Contains(kept, []byte("X-Id")) {
				t.Errorf("?%s: the %s has the headers %q", query, name, kept)
			}
		}
	}
}
