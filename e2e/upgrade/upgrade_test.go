//go:build system

package upgrade_test

import (
	"encoding/json"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/released"
	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
)

// The values that schema21.sql and outbox.sql were created with. The build of ab11f52, whose schema is 21, filled
// them. Each table has rows, with deliveries, outcomes and outbox tasks of every status.
const (
	upgradeStripeSecret = "whsec_upgrade"
	upgradeAdmin        = "inboxd_qgXE5xR4Ndd_2qvm_l4OTuc0bTh7tjI2gD3DXEG0gQY"
	upgradeReader       = "inboxd_43SdgUentpjjb4wvo6TPOKgFKUljQdatc1O2gBibD1k" // for shop* and books
	upgradeParcels      = "/in/parcels/RVNBZBRMPQ2J7PZWMY44XR22GG"             // carrier, pass-word-1
	upgradeHandlers     = "http://127.0.0.1:19000"                             // where its handlers were
)

// TestUpgrade: a database of schema 21 opens whole. Migrations keep the values of its rows, its sources, handlers and
// tokens still work, and its unfinished work is finished.
func TestUpgrade(t *testing.T) {
	t.Parallel()
	url, before := released.MigrateDump(t, "../testdata/upgrade/schema21.sql")
	shop := pgtest.New(t).URL
	rig.RestoreDump(t, shop, "../testdata/upgrade/outbox.sql")

	books := rig.NewDownstream(t, nil)
	w := rig.WorldAt(t, url)
	w.Exec(t, `UPDATE handler SET url = replace(url, $1, $2)`, upgradeHandlers, books.URL)
	i := w.Start(t)
	w.CheckClean(t)

	for _, path := range []string{
		"/messages", "/deliveries", "/attempts", "/outcomes", "/quarantine", "/jobs", "/audit", "/sources", "/handlers",
		"/tokens", "/stats", "/system", "/stats/history", "/quarantine/reasons", "/messages?text=evt",
	} {
		var answer any
		i.Call(t, http.MethodGet, path, nil, &answer)
	}
	// Deliveries that were parked before the upgrade get their cause from their attempts.
	var parked client.ParkedCauseList
	i.Call(t, http.MethodGet, "/parked", nil, &parked)
	if len(parked.Items) == 0 {
		t.Error("nothing is parked")
	}
	for _, cause := range parked.Items {
		if cause.LastErrorClass == string(inbox.ClassUnknown) {
			t.Errorf("the cause of what is parked at %s is unknown: %s", cause.Handler, cause.LastError)
		}
	}
	for _, m := range before["inbox_message"] {
		var message struct{ ID json.Number }
		if err := json.Unmarshal([]byte(m), &message); err != nil {
			t.Fatal(err)
		}
		var timeline client.Timeline
		i.Call(t, http.MethodGet, "/messages/"+message.ID.String()+"/timeline", nil, &timeline)
	}
	admin, reader := *i, *i
	admin.Token, reader.Token = upgradeAdmin, upgradeReader
	admin.Call(t, http.MethodGet, "/handlers/failing", nil, nil)
	reader.Call(t, http.MethodGet, "/handlers/books", nil, nil)
	outsider := rig.Operators{URL: i.Admin, Token: upgradeReader}
	if _, err := outsider.Call(t.Context(), http.MethodGet, "/handlers/failing", nil, nil); err == nil {
		t.Error("a token for one handler sees another one")
	}

	// Repeated messages are recognised as duplicates, and new ones are accepted.
	body := []byte(`{"id": "evt_1", "object": "event", "created": 1766300000, "type": "charge.captured"` +
		`, "data": {"object": {"id": "ch_1"}}}`)
	post := func(path string, body []byte, header http.Header) http.Header {
		t.Helper()
		r, err := http.NewRequestWithContext(t.Context(), http.MethodPost, i.Public+path, strings.NewReader(string(body)))
		if err != nil {
			t.Fatal(err)
		}
		r.Header = header
		response, err := http.DefaultClient.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		defer response.Body.Close()
		_, _ = io.Copy(io.Discard, response.Body)
		if response.StatusCode != http.StatusOK {
			t.Errorf("POST %s: %s, want 200", path, response.Status)
		}
		return response.Header
	}
	signature := rig.StripeSignature(upgradeStripeSecret, time.Now(), body)
	again := post("/in/shop", body, http.Header{"Stripe-Signature": {signature}})
	if again.Get("Inbox-Duplicate") != "true" {
		t.Error("an event that was there before the upgrade is not recognised")
	}
	if n := i.Metric(t, `inboxd_messages_duplicate_total{body="same",source="shop"}`); n != 1 {
		t.Errorf("%v events are the same as before the upgrade, want 1", n)
	}
	carrier := http.Header{"Content-Type": {"application/json"}}
	r := http.Request{Header: carrier}
	r.SetBasicAuth("carrier", "pass-word-1")
	post(upgradeParcels, []byte(`{"parcel":4}`), carrier)

	// All claimed, waiting and parked deliveries finish, and the outbox's events are relayed.
	i.Call(t, http.MethodPatch, "/sources/orders", map[string]any{"secrets": []string{shop}}, nil)
	i.Call(t, http.MethodPost, "/jobs", map[string]any{"action": "retry", "filter": map[string]any{"all": true}}, nil)
	i.Call(t, http.MethodPost, "/handlers/idle/resume", nil, nil)
	rig.Eventually(t, "all deliveries are done", func() bool {
		w.Exec(t, `UPDATE delivery SET next_retry_time = now() WHERE status = 'FAILED' AND next_retry_time > now()`)
		return w.Count(t, `SELECT count(*) FROM delivery`) == 0
	})
	rig.Eventually(t, "the outbox's events are messages", func() bool {
		return w.Count(t, `
SELECT count(*) FROM inbox_message AS m JOIN source AS s ON s.id = m.source_id WHERE s.name = 'orders'`) == 7
	})
	w.CheckClean(t)
}
