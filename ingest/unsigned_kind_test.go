package ingest

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
	"github.com/inboxd/inboxd/internal/testing/storetest"
	"github.com/inboxd/inboxd/providers"
)

// The quarantine accepts an unsigned notice only if it came to a URL that is the source's secret one now.
func TestUnsignedKindInTheQuarantine(t *testing.T) {
	t.Parallel()
	const token = "a-token-of-20-letters"
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	source := &inbox.Source{
		ID: 1, Name: "x", Provider: "mercadopago", Enabled: true, Secrets: []inbox.Secret{testSecret},
		AccessKeys: []inbox.AccessKey{{Secret: token}},
	}
	snapshot := &inbox.Snapshot{Version: 1, Sources: []*inbox.Source{source}}
	recheck := Recheck{Configure: catalog.Configure}

	for path, want := range map[string]string{
		"/in/x/" + token:                "",
		"/in/x":                         "no_signature",
		"/in/x/a-token-that-is-revoked": "no_signature",
	} {
		head := formatHead(&providers.Request{Path: path, RawQuery: "topic=payment&id=1"})
		q := &inbox.Quarantined{SourceID: 1, RefusedFor: "no_signature", Method: http.MethodPost, Head: head}
		if _, refused, _ := recheck.read(snapshot, q, false); refused != want {
			t.Errorf("%s is refused for %q, want %q", path, refused, want)
		}
	}
}

// Unsigned notices need a secret URL, and don't hide from health that every webhook is refused.
func TestUnsignedKindOverHTTP(t *testing.T) {
	t.Parallel()
	const token = "a-token-of-20-letters"
	w := newWithDatabase(t, "mercadopago", "{}")
	counter := tally.NewCounter(time.Now)
	w.server.cfg.Tally = counter
	post := func(path string, want int) {
		t.Helper()
		body := strings.NewReader(`{"resource": "1", "topic": "payment"}`)
		r := httptest.NewRequest(http.MethodPost, path+"?topic=payment&id=1", body)
		r.Header.Set("X-Signature", "ts=1,v1="+macOf("something else"))
		answer := httptest.NewRecorder()
		w.router.ServeHTTP(answer, r)
		if answer.Code != want {
			t.Fatalf("%s got %d %s, want %d", path, answer.Code, answer.Body, want)
		}
	}

	post("/in/x", http.StatusUnauthorized)
	_, err := w.ChangeSource(t.Context(), storetest.Operator, "x", func(s *inbox.Source, _ time.Time) error {
		s.AccessKeys = []inbox.AccessKey{{Secret: token}}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	w.set(t, "enabled", true) // refreshes the snapshot
	post("/in/x/"+token, http.StatusOK)
	post("/in/x/"+token, http.StatusOK)

	const unverified = `
SELECT count(*) FROM inbox_message
WHERE message_type = 'unverified.payment' AND position('v1=' IN encode(headers, 'escape')) = 0`
	if n := w.Value(t, unverified); n != int64(2) {
		t.Errorf("%d notices are stored without a signature, want 2", n)
	}
	if n := w.server.ingresses(w.server.cfg.Snapshots.Current())["x"].traffic.accepted.Load(); n > 0 {
		t.Errorf("health has counted %d requests as accepted", n)
	}
	_ = counter.Report(func(b tally.Batch) error {
		if len(b.Taken) > 0 {
			t.Errorf("health has counted %+v as taken", b.Taken)
		}
		return nil
	})
}
