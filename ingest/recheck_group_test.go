package ingest

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
	"github.com/inboxd/inboxd/providers"
)

const groupSettings = `{"message_id": "{json:id}", "message_type": "{json:type}", "ordering_key": "{json:key}",
	"biz_key": {"types": ["paid"], "from": "{json:key}"}}`

// withQuarantine returns a server whose handler keeps order, and whose quarantine has a request for each body.
func withQuarantine(t *testing.T, bodies []string) *withDatabase {
	t.Helper()
	w := newWithDatabase(t, "none", groupSettings)
	w.Exec(t, `UPDATE handler SET ordering = 'key'`)
	var requests []inbox.Quarantined
	for _, body := range bodies {
		requests = append(requests, inbox.Quarantined{
			SourceID: w.source.ID, RefusedFor: "signature_mismatch", Client: "127.0.0.1", Method: http.MethodPost,
			Headers: inbox.Headers{}, Head: []byte("/in/x?\r\n"), Body: []byte(body),
		})
	}
	if err := w.Quarantine(t.Context(), requests); err != nil {
		t.Fatal(err)
	}
	return w
}

// verifyInPages verifies all requests, and describes their results.
func (w *withDatabase) verifyInPages(t *testing.T, size int) (results []string) {
	t.Helper()
	c := Recheck{Store: w.DB, Snapshots: w.server.cfg.Snapshots, Configure: w.server.cfg.Configure, Committed: func() {}}
	for after := int64(0); ; {
		page, err := c.Run(t.Context(), storetest.Operator, inbox.QuarantineFilter{}, after, size, false)
		if err != nil {
			t.Fatal(err)
		}
		if len(page) == 0 {
			return results
		}
		for _, v := range page {
			results = append(results, fmt.Sprintf("%d %q %+v", v.ID, v.Refused, v.Stored))
			after = v.ID
		}
	}
}

func TestPageOfQuarantineTakesOneTransaction(t *testing.T) {
	t.Parallel()
	var bodies []string
	for n := range 100 {
		bodies = append(bodies, fmt.Sprintf(`{"id": "%d", "type": "sent", "key": "%d"}`, n, n%10))
	}
	w := withQuarantine(t, bodies)
	w.verifyInPages(t, 100)

	messages := w.Value(t, `SELECT count(*) FROM inbox_message`)
	transactions := w.Value(t, `SELECT count(DISTINCT xmin::text) FROM inbox_message`)
	if messages != 100 || transactions != 1 {
		t.Errorf("%d messages were stored in %d transactions, want 100 in 1", messages, transactions)
	}
	w.CheckClean(t)
}

func TestTransactionLocksFewLanes(t *testing.T) {
	t.Parallel()
	var bodies []string
	for n := range 100 {
		bodies = append(bodies, fmt.Sprintf(`{"id": "%d", "type": "sent", "key": "%d"}`, n, n))
	}
	w := withQuarantine(t, bodies)
	for _, name := range []string{"second", "third"} {
		w.AddHandler(t, name)
	}
	w.verifyInPages(t, 100)

	deliveries := w.Value(t, `SELECT count(*) FROM delivery`)
	most := w.Value(t, `SELECT max(n) FROM (SELECT count(*) AS n FROM delivery GROUP BY xmin::text) AS sizes`)
	if deliveries != 300 || most > 128 {
		t.Errorf("one transaction has %d of %d deliveries, want at most 128 of 300", most, deliveries)
	}
	w.CheckClean(t)
}

// TestGroupsStoreTheSameAsSingleRequests: the requests repeat ids, ordering keys and business keys, within a group and
// across groups. Some have a known id with a different body, and some can't be read.
func TestGroupsStoreTheSameAsSingleRequests(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(1, 2))
	var bodies []string
	for n := range 150 {
		const event = `{"id": "%d", "type": %q, "key": "%d"}`
		body := fmt.Sprintf(event, n, []string{"paid", "sent"}[random.IntN(2)], n/8+random.IntN(3))
		switch luck := random.IntN(40); {
		case n < 5:
		case luck < 6:
			body = bodies[n-1-random.IntN(5)]
		case luck == 6:
			body = fmt.Sprintf(event, n-1, "changed", 0)
		case luck == 7:
			body = "no JSON"
		}
		bodies = append(bodies, body)
	}
	single := withQuarantine(t, bodies)
	grouped := withQuarantine(t, bodies)

	if got, want := grouped.verifyInPages(t, 12), single.verifyInPages(t, 1); !slices.Equal(got, want) {
		t.Errorf("the results are\n%q, want\n%q", got, want)
	}
	for _, rows := range []string{
		`id, message_id, message_type, biz_key, ordering_key, body FROM inbox_message`,
		`id, status, ordering_key FROM delivery`,
		`ordering_key, head FROM lane`,
		`id, result FROM outcome`,
		`id, refused_for, different_from FROM quarantine`,
		`object, message, before -> 'refused_for', after FROM audit WHERE message IS NOT NULL`,
	} {
		query := `SELECT r::text FROM (SELECT ` + rows + `) AS r ORDER BY 1`
		if got, want := grouped.Texts(t, query), single.Texts(t, query); !slices.Equal(got, want) || len(want) == 0 {
			t.Errorf("%s:\n%q, want some, and\n%q", rows, got, want)
		}
	}
	grouped.CheckClean(t)
}

func TestRecheckBuildsAVerifierOncePerChange(t *testing.T) {
	t.Parallel()
	w := withQuarantine(t, []string{`{"id": "1"}`, `{"id": "2"}`})
	built := 0
	c := Recheck{Store: w.DB, Snapshots: w.server.cfg.Snapshots}
	c.Configure = func(s *inbox.Source) (*providers.Verifier, error) {
		built++
		return w.server.cfg.Configure(s)
	}

	for step, want := range []int{1, 1, 2} {
		if step == 2 {
			w.set(t, "settings", `{"message_id": "{json:other}"}`)
		}
		if _, err := c.Run(t.Context(), storetest.Operator, inbox.QuarantineFilter{}, 0, 10, true); err != nil {
			t.Fatal(err)
		}
		if built != want {
			t.Errorf("after run %d, %d verifiers were built, want %d", step+1, built, want)
		}
	}
}
