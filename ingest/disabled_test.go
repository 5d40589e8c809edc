package ingest

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
)

func TestDisabledSourceKeepsAuthenticRequests(t *testing.T) {
	t.Parallel()
	w := newWithDatabase(t, "bitbucket", "{}")
	w.set(t, "enabled", false)
	const n = 2 * sampleBurst
	events := make([]string, n)
	forged := make([]inbox.Quarantined, n)
	for i := range n {
		events[i], forged[i] = fmt.Sprint("a:", i), inbox.Quarantined{SourceID: w.source.ID, RefusedFor: "no_signature"}
	}
	sent := strings.Join(events, " ")
	w.server.quarantine.mu.Lock()
	w.server.quarantine.bytes = queueBytes // as after a flood
	w.server.quarantine.mu.Unlock()
	w.post(t, http.StatusNotFound, sent+" a:0 a:1")
	w.verify(t, inbox.SourceDisabled)
	w.want(t, "", n)

	w.set(t, "enabled", true)
	if err := w.Quarantine(t.Context(), forged); err != nil {
		t.Fatal(err)
	}
	limits := w.server.cfg.QuarantineLimits
	limits.Count = n
	if err := w.TrimQuarantine(t.Context(), []int64{w.source.ID}, limits); err != nil {
		t.Fatal(err)
	}
	w.verify(t, "")
	w.want(t, "", 2*n)
	w.post(t, http.StatusOK, "a:new")
	w.verify(t, inbox.SourceDisabled)
	w.want(t, sent+" a:new", n)
}

func TestWhatADisabledSourceKeeps(t *testing.T) {
	t.Parallel()
	w := newWithDatabase(t, "hmac", `{"signature": {"in": "header:Of-Both"}, "message_id": "{fresh}"}`)
	w.set(t, "enabled", false)
	w.post(t, http.StatusNotFound, "a:forged")
	w.want(t, "", 0)
	w.set(t, "settings", `{"signature": {"in": "header:Of-Body"}, "message_id": "{fresh}"}`)
	w.post(t, http.StatusNotFound, "a:repeated a:repeated")
	w.want(t, "", 2)
	w.set(t, "settings", `{"signature": {"in": "header:Of-Body"}, "message_id": "{header:Missing}"}`)
	w.post(t, http.StatusNotFound, "a:without-id")
	w.want(t, "", 3)
	in := w.server.ingresses(w.server.cfg.Snapshots.Current())["x"]
	for _, in.access = range []access{
		{networks: []netip.Prefix{netip.MustParsePrefix("198.51.100.0/24")}},
		{tokens: [][32]byte{{1}}},
		{basic: [][32]byte{{1}}},
	} {
		w.post(t, http.StatusNotFound, "a:without-access")
		w.want(t, "", 3)
	}
}

func TestDisabledSourceLimitsAuthenticRequests(t *testing.T) {
	t.Parallel()
	w := newWithDatabase(t, "bitbucket", "{}")
	w.set(t, "enabled", false)
	w.set(t, "rate_limit", 1e-9)
	w.set(t, "rate_burst", 2)
	in := w.server.ingresses(w.server.cfg.Snapshots.Current())["x"]
	for range 3 { // these must not use up the limit
		forged := httptest.NewRequest(http.MethodPost, "/in/x", strings.NewReader("{}"))
		w.server.keepForDisabled(httptest.NewRecorder(), forged, in)
	}
	w.post(t, http.StatusNotFound, "a:1 a:2 a:3 a:4")
	w.want(t, "", 2)
}
