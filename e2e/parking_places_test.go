package e2e

import (
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/gateway"
)

// TestParkingPlacesAreListedAndCounted: the API lists each place where rows wait for an operator, with a link to its
// rows. A metric counts them.
func TestParkingPlacesAreListedAndCounted(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	i := w.start(t, func(cfg *gateway.Config) { cfg.Settings.Roles = []string{"ingest", "admin"} })
	registerShop(t, i)
	provider := &http.Client{}
	post := func(id string) {
		t.Helper()
		status, _, err := postShop(t.Context(), provider, i.public, id, []byte("{}"))
		if err != nil || status != http.StatusOK {
			t.Fatalf("post %s = %d, %v", id, status, err)
		}
	}
	post("lost")
	registerHandler(t, i, "paused", "http://127.0.0.1:9", map[string]any{"paused": true})
	registerHandler(t, i, "parked", "http://127.0.0.1:9", map[string]any{"paused": true})
	// parked by the retries' end, its place would be another
	registerHandler(t, i, "mute", "http://127.0.0.1:9", map[string]any{"backoff_base": "1h", "backoff_cap": "1h"})
	post("m1")
	post("m2")
	forged := shopRequest(t.Context(), i.public, "m3", []byte("{}"))
	forged.Header.Del("X-Signature")
	response, err := provider.Do(forged)
	if err != nil {
		t.Fatal(err)
	}
	_ = response.Body.Close()
	i.quarantined(t, 1)
	w.exec(t,
		`UPDATE delivery SET status = 'MANUAL_REQUIRED' WHERE handler_id = (SELECT id FROM handler WHERE name = 'parked')`)
	w.exec(t, `UPDATE handler SET secrets = '{env:NOT_SET_ANYWHERE}' WHERE name = 'mute'`)
	w.exec(t, `INSERT INTO source (name, provider, enabled) VALUES ('closed', 'none', false)`)
	w.exec(t, `INSERT INTO source (name, provider, secrets) VALUES ('keyless', 'stripe', '{env:NOT_SET_ANYWHERE}')`)
	w.exec(t, `WITH erp AS (INSERT INTO source (name, provider, queue) VALUES ('erp', 'queue', $1) RETURNING id),
state AS (INSERT INTO queue_state (source_id, problem) SELECT id, 'away' FROM erp)
INSERT INTO quarantine (id, numbers, source_id, received_at, refused_for, client, method, query, headers, body, held)
SELECT n, ARRAY [n], id, now() + interval '1 s', 'no_message_id', '', '', '', '', '', true
FROM erp, generate_series(1, 3) AS n`,
		"amqp://"+freeAddresses(t, 1)[0]+"/?queue=erp")

	var erp client.Source
	i.call(t, http.MethodGet, "/sources/erp", nil, &erp)
	if erp.QueueState == nil || erp.QueueState.Held != 3 || erp.Refusing != nil {
		t.Errorf("of what a queue has handed over the source says %+v and %+v", erp.QueueState, erp.Refusing)
	}

	var stats struct {
		Parking []struct {
			Place, Handler, Source string
			Count                  struct{ Count int }
			Find                   []string
		}
	}
	i.call(t, http.MethodGet, "/stats?minutes=1", nil, &stats)
	var got []string
	for _, p := range stats.Parking {
		got = append(got, fmt.Sprintf(`inboxd_parking{handler=%q,place=%q,source=%q} %d`, p.Handler, p.Place, p.Source,
			p.Count.Count))
		found := 0
		for _, path := range p.Find {
			var list struct{ Items []any }
			i.call(t, http.MethodGet, strings.TrimPrefix(path, "/api/v1"), nil, &list)
			found += len(list.Items)
		}
		if found != p.Count.Count {
			t.Errorf("%s: %d are counted, and %q list %d", p.Place, p.Count.Count, p.Find, found)
		}
	}
	want := []string{
		`inboxd_parking{handler="mute",place="handler_secret",source=""} 2`,
		`inboxd_parking{handler="parked",place="parked",source=""} 2`,
		`inboxd_parking{handler="paused",place="paused",source=""} 2`,
		`inboxd_parking{handler="",place="quarantine",source="shop"} 1`,
		`inboxd_parking{handler="",place="queue_away",source="erp"} 0`,
		`inboxd_parking{handler="",place="queue_held",source="erp"} 3`,
		`inboxd_parking{handler="",place="source_disabled",source="closed"} 0`,
		`inboxd_parking{handler="",place="source_secret",source="keyless"} 0`,
		`inboxd_parking{handler="",place="unrouted",source=""} 1`,
	}
	if !slices.Equal(got, want) {
		t.Errorf("the API lists\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}

	// Requests that a disabled source refuses leave no row, so they have their own counter.
	eventually(t, "the source is refused", func() bool {
		response, err := http.Post(i.public+"/in/closed", "application/json", strings.NewReader("{}"))
		if err != nil {
			t.Fatal(err)
		}
		_ = response.Body.Close()
		return strings.Contains(scrape(t, i), `inboxd_requests_rejected_total{reason="source_disabled",source="closed"}`)
	})

	leader := w.start(t)
	eventually(t, "the leader has counted", func() bool {
		text := scrape(t, leader)
		return !slices.ContainsFunc(want, func(line string) bool { return !strings.Contains(text, line+"\n") })
	})
	var system struct {
		Version, Instance string
		Leader            struct {
			Leading bool
			Owner   string
		}
	}
	leader.call(t, http.MethodGet, "/system", nil, &system)
	if !system.Leader.Leading || system.Leader.Owner != system.Instance || system.Version != buildVersion() {
		t.Errorf("the system is %+v", system)
	}
}

func scrape(t *testing.T, i *instance) string {
	t.Helper()
	response, err := http.Get(i.admin + "/metrics")
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
