package ingest

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-chi/chi/v5"
	"github.com/prometheus/client_golang/prometheus"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
	"github.com/inboxd/inboxd/providers"
)

const testSecret = "a-long-secret-of-the-sender"

// withDatabase is a running Server on PostgreSQL, with the source x.
type withDatabase struct {
	*storetest.Fixture
	server *Server
	router *chi.Mux
	source *inbox.Source
}

func newWithDatabase(t *testing.T, provider, settings string) *withDatabase {
	t.Helper()
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	w := &withDatabase{Fixture: storetest.New(t), router: chi.NewRouter(), source: &inbox.Source{
		Name: "x", Provider: provider, Settings: []byte(settings), Enabled: true, QueryInID: true,
	}}
	if provider != "none" {
		w.source.Secrets = []inbox.Secret{testSecret}
	}
	if err := w.CreateSource(t.Context(), storetest.Operator, w.source); err != nil {
		t.Fatal(err)
	}
	w.server = New(Config{
		Store: w.DB, Snapshots: w.Snapshots(), Configure: catalog.Configure, Registerer: prometheus.NewRegistry(),
		Quarantine: w.DB, QuarantineLimits: inbox.QuarantineLimits{Count: 1000, Bytes: 1 << 24, Age: 24 * time.Hour},
		CommitTimeout: time.Hour,
	})
	mount(w.router, w.server)
	w.set(t, "answer_deadline", time.Minute)
	var running sync.WaitGroup
	running.Go(func() { _ = w.server.Run(t.Context()) })
	t.Cleanup(running.Wait)
	return w
}

// set changes a column of the source.
func (w *withDatabase) set(t *testing.T, column string, value any) {
	t.Helper()
	w.Exec(t, `UPDATE source SET `+column+` = $1 WHERE name = 'x'`, value)
	if err := w.server.cfg.Snapshots.Refresh(t.Context()); err != nil {
		t.Fatal(err)
	}
}

func macOf(text string) string {
	mac := hmac.New(sha256.New, []byte(testSecret))
	mac.Write([]byte(text))
	return hex.EncodeToString(mac.Sum(nil))
}

// event returns the headers and the body for TYPE:BODY. They are authentic for all sheets in these tests.
func event(text string) (http.Header, []byte) {
	kind, body, _ := strings.Cut(text, ":")
	return http.Header{
		"Type": {kind}, "X-Veeqo-Topic": {kind}, "X-Event-Key": {kind}, "Id": {"7"},
		"X-Hub-Signature": {"sha256=" + macOf(body)}, "Of-Body": {macOf(body)}, "Of-Both": {macOf(kind + "." + body)},
	}, []byte(body)
}

func (w *withDatabase) post(t *testing.T, want int, events string) {
	t.Helper()
	for text := range strings.FieldsSeq(events) {
		header, body := event(text)
		r := httptest.NewRequest(http.MethodPost, "/in/x", strings.NewReader(string(body)))
		answer := httptest.NewRecorder()
		r.Header = header
		if w.source.Provider == "veeqo" {
			r.URL.RawQuery = "token=" + testSecret
		}
		w.router.ServeHTTP(answer, r)
		if answer.Code != want {
			t.Fatalf("%s got %d %s, want %d", text, answer.Code, answer.Body, want)
		}
	}
}

// verify accepts the quarantined requests with a reason, or all for "".
func (w *withDatabase) verify(t *testing.T, reason string) {
	t.Helper()
	c := Recheck{Store: w.DB, Snapshots: w.server.cfg.Snapshots, Configure: w.server.cfg.Configure, Committed: func() {}}
	_, err := c.Run(t.Context(), storetest.Operator, inbox.QuarantineFilter{RefusedFor: reason}, 0, 1000, false)
	if err != nil {
		t.Fatal(err)
	}
}

// want compares the messages that have a delivery, in their order, and the number of quarantined requests.
func (w *withDatabase) want(t *testing.T, events string, quarantined int64) {
	t.Helper()
	got := strings.Join(w.Texts(t, `
SELECT message_type || ':' || encode(body, 'escape') FROM inbox_message JOIN delivery USING (id) ORDER BY id`), " ")
	if n := w.Value(t, `SELECT count(*) FROM quarantine`); got != events || n != quarantined {
		t.Fatalf("stored %q and quarantined %d, want %q and %d", got, n, events, quarantined)
	}
}
