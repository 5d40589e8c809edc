//go:build system

package queues_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
)

// TestParkingPlacesAreListedAndCounted: the API lists each place where rows wait for an operator, with a link to its
// rows. A metric counts them.
func TestParkingPlacesAreListedAndCounted(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t, func(cfg *gateway.Config) { cfg.Settings.Roles = []string{"ingest", "admin"} })
	rig.RegisterShop(t, i)
	provider := &http.Client{}
	post := func(id string) {
		t.Helper()
		status, _, err := rig.PostShop(t.Context(), provider, i.Public, id, []byte("{}"))
		if err != nil || status != http.StatusOK {
			t.Fatalf("post %s = %d, %v", id, status, err)
		}
	}
	post("lost")
	rig.RegisterHandler(t, i, "paused", "http://127.0.0.1:9", map[string]any{"paused": true})
	rig.RegisterHandler(t, i, "parked", "http://127.0.0.1:9", map[string]any{"paused": true})
	// parked by the retries' end, its place would be another
	rig.RegisterHandler(t, i, "mute", "http://127.0.0.1:9", map[string]any{"backoff_base": "1h", "backoff_cap": "1h"})
	post("m1")
	post("m2")
	forged := rig.ShopRequest(t.Context(), i.Public, "m3", []byte("{}"))
	forged.Header.Del("X-Signature")
	response, err := provider.Do(forged)
	if err != nil {
		t.Fatal(err)
	}
	_ = response.Body.Close()
	i.Quarantined(t, 1)
	w.Exec(t,
		`UPDATE delivery SET status = 'MANUAL_REQUIRED' WHERE handler_id = (SELECT id FROM handler WHERE name = 'parked')`)
	w.Exec(t, `UPDATE handler SET secrets = '{env:NOT_SET_ANYWHERE}' WHERE name = 'mute'`)
	w.Exec(t, `INSERT INTO source (name, provider, enabled) VALUES ('closed', 'none', false)`)
	w.Exec(t, `INSERT INTO source (name, provider, secrets) VALUES ('keyless', 'stripe', '{env:NOT_SET_ANYWHERE}')`)
	w.Exec(t, `WITH erp AS (INSERT INTO source (name, provider, queue) VALUES ('erp', 'queue', $1) RETURNING id),
state AS (INSERT INTO queue_state (source_id, problem) SELECT id, 'away' FROM erp)
INSERT INTO quarantine (id, numbers, source_id, received_at, refused_for, client, method, query, headers, body, held)
SELECT n, ARRAY [n], id, now() + interval '1 s', 'no_message_id', '', '', '', '', '', true
FROM erp, generate_series(1, 3) AS n`,
		"amqp://"+rig.FreeAddresses(t, 1)[0]+"/?queue=erp")

	var erp client.Source
	i.Call(t, http.MethodGet, "/sources/erp", nil, &erp)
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
	i.Call(t, http.MethodGet, "/stats?minutes=1", nil, &stats)
	var got []string
	for _, p := range stats.Parking {
		got = append(got, fmt.Sprintf(`inboxd_parking{handler=%q,place=%q,source=%q} %d`, p.Handler, p.Place, p.Source,
			p.Count.Count))
		found := 0
		for _, path := range p.Find {
			var list struct{ Items []any }
			i.Call(t, http.MethodGet, strings.TrimPrefix(path, "/api/v1"), nil, &list)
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
	rig.Eventually(t, "the source is refused", func() bool {
		response, err := http.Post(i.Public+"/in/closed", "application/json", strings.NewReader("{}"))
		if err != nil {
			t.Fatal(err)
		}
		_ = response.Body.Close()
		return strings.Contains(rig.Scrape(t, i), `inboxd_requests_rejected_total{reason="source_disabled",source="closed"}`)
	})

	leader := w.Start(t)
	rig.Eventually(t, "the leader has counted", func() bool {
		text := rig.Scrape(t, leader)
		return !slices.ContainsFunc(want, func(line string) bool { return !strings.Contains(text, line+"\n") })
	})
	var system struct {
		Version, Instance string
		Leader            struct {
			Leading bool
			Owner   string
		}
	}
	leader.Call(t, http.MethodGet, "/system", nil, &system)
	if !system.Leader.Leading || system.Leader.Owner != system.Instance || system.Version != rig.BuildVersion() {
		t.Errorf("the system is %+v", system)
	}
}
