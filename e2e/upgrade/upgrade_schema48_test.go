//go:build system

package upgrade_test

import (
	"bytes"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/released"
	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/lib/seal"
	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/internal/testing/eventstest"
	"github.com/inboxd/inboxd/receiver"
)

// The values that schema48.sql was created with. The build of 00500f55ed79 filled it through its commands and its API,
// with the rig's keys, and was killed during an erasure. It contains what was added since schema 34:
//
//   - the Stripe source shop, with the messages evt_1 to evt_4, an API key, gap checks and three missing events
//   - the pull handler worker, with its token, a claim on evt_3 and a pending delivery of evt_4
//   - the handler slim, with a transform, the bodies that it was sent, and a failed delivery of evt_4
//   - the paused handler oncall, with the format slack, a sealed URL and a pending notice
//   - the handlers books and tax, which the owner finance applied
//   - the listener laptop, a finished erasure of evt_2, and a running erasure of evt_1
const (
	schema48Admin  = "inboxd_c5j8c-5bvhnZ6nF3XGIcBrBKBAHGhthL2krF44cDa3U"
	schema48Pull   = "inboxd_6tYFIB1EGU4JKxk74yPjAbb7acJjxqy43wGIDlzprtI"
	schema48Claim  = "0efee9ca-4f1e-4cd8-b359-a9f4fb28c6f3"               // on the delivery 3.4
	schema48Worker = "whsec_KM7QDCUE4nbD4eA0+nvz1YeGUEXsG0L3cNj1jYwjE5w=" // signs for the handler worker
	schema48Slim   = "whsec_CZ0v3KPhLJ0jeKRg/69lQOZVLkcHF+JonW15Z3K/qJ4=" // signs for the handler slim
	schema48APIKey = "rk_test_upgrade"
	schema48Host   = "127.0.0.1:46785" // of the handlers and of Stripe's event list
)

// TestUpgradeSchema48 is TestUpgrade for the release whose schema is 48.
func TestUpgradeSchema48(t *testing.T) {
	t.Parallel()
	url, _ := released.MigrateDump(t, "../testdata/upgrade/schema48.sql",
		// schema34.sql has rows of these.
		"breaker", "handler_pace", "inbox_biz_key", "job", "job_delivery", "lane", "last_delivered", "outbox_state",
		"queue_state", "session", "unregistered_path",
		// These get rows only from a broker, a recovery, a message without a handler, retention or a job.
		"queue_lease", "queue_gap", "sequence_jump", "unrouted", "partition_expiry", "job_skipped")
	var received sync.Map // the first body, by path
	others := rig.NewDownstream(t, func(w http.ResponseWriter, r *http.Request, body []byte) {
		switch r.URL.Path {
		case "/slim":
			if err := receiver.Verify(r.Header, body, schema48Slim); err != nil {
				t.Errorf("Verify of a delivery to slim = %v", err)
			}
		case "/v1/events":
			body = []byte(r.Header.Get("Authorization"))
			fmt.Fprint(w, `{"object": "list", "has_more": false, "data": []}`)
		}
		received.LoadOrStore(r.URL.Path, string(body))
	})
	wantReceived := func(path, want string) {
		t.Helper()
		var got any
		rig.Eventually(t, path+" gets a request", func() (ok bool) { got, ok = received.Load(path); return ok })
		if !strings.Contains(got.(string), want) {
			t.Errorf("%s got %s, want %s in it", path, got, want)
		}
	}

	// The addresses become those of this test. The claim and the listener must last while it runs.
	w := rig.WorldAt(t, url)
	host := strings.TrimPrefix(others.URL, "http://")
	w.Exec(t, `UPDATE handler SET url = replace(url, $1, $2) WHERE format = ''`, schema48Host, host)
	w.Exec(t, `UPDATE source SET api_key_for = replace(api_key_for, $1, $2)`, schema48Host, host)
	w.Exec(t, `UPDATE delivery SET lease_until = now() + '1 hour' WHERE status = 'PROCESSING'`)
	w.Exec(t, `UPDATE listener SET polled_at = now() + '1 hour'`)
	withSheet := func(cfg *gateway.Config) { cfg.Settings.ProvidersDir = eventstest.SheetsDir(t, "stripe", others.URL) }
	w.Token = schema48Admin

	// An instance without background work shows the data as it was.
	i := w.Start(t, withSheet, rig.OnlyAdmin)
	w.CheckClean(t)
	for _, path := range []string{
		"/messages", "/deliveries", "/attempts", "/outcomes", "/quarantine", "/audit", "/sources", "/handlers",
		"/tokens", "/stats", "/system", "/findings", "/gaps",
	} {
		var answer any
		i.Call(t, http.MethodGet, path, nil, &answer)
	}
	i.Expect(t, 0, "listeners", "laptop")
	i.Expect(t, 0, "erasures list", "ticket 4711", "ticket 4712", "running")
	i.Expect(t, 0, "gaps get shop", "evt_7", "evt_8", "evt_9")
	i.Expect(t, 0, "messages timeline evt_2", "message.erase by admin")
	i.Expect(t, 0, "deliveries request 3.3", `{"charge":"ch_3"}`)
	i.Expect(t, 4, "replay evt_2 --to-handler books --reason test", "erased")
	if got, want := unsealedURL(t, url, "oncall"), "http://"+schema48Host+"/oncall/secret-path"; got != want {
		t.Errorf("the sealed URL is %q, want %q", got, want)
	}

	// The owner's next apply prunes its own handler, and no other.
	file := rig.TempFile(t, "handlers: [{name: books, url: '"+others.URL+"/books', sources: [shop], ordering: key}]")
	i.Expect(t, 0, "apply --owner finance --prune --discard-unfinished "+file, "handler tax", "1 deleted")
	if err := i.Stop(); err != nil {
		t.Fatal(err)
	}

	// The worker finishes its claim and pulls the rest.
	i = w.Start(t, withSheet)
	puller := &rig.Worker{URL: i.Admin, Token: schema48Pull, Secret: schema48Worker}
	puller.Report(t, "done", client.PulledDelivery{ID: "3.4", ClaimToken: schema48Claim})
	pulled := puller.Pull(t, 1)[0]
	err := receiver.Verify(rig.HeaderOf(pulled), pulled.Body, puller.Secret)
	if err != nil || !bytes.Contains(pulled.Body, []byte("evt_4")) {
		t.Errorf("the worker pulled %s, and Verify = %v; want evt_4", pulled.Body, err)
	}
	puller.Report(t, "done", pulled)

	// The transform, the format and the API key still work. The sealed URL can't be rewritten, so it is replaced.
	wantReceived("/slim", `{"charge":"ch_4"}`)
	i.Command(t, 0, "handlers", "change", "oncall", "--to-file", rig.TempFile(t, others.URL+"/oncall"))
	i.Command(t, 0, "handlers", "resume", "oncall")
	wantReceived("/oncall", `"blocks"`)
	i.Command(t, 0, "gaps", "check", "shop", "--since", "1h", "--dry-run", "--detach")
	wantReceived("/v1/events", "Bearer "+schema48APIKey)

	rig.Eventually(t, "the erasure and all deliveries are done", func() bool {
		return w.Count(t, `SELECT count(*) FROM erasure WHERE status <> 'done'`) == 0 &&
			w.Count(t, `SELECT count(*) FROM delivery`) == 0
	})
	if n := w.Count(t, `SELECT count(*) FROM erased_message WHERE id IN (1, 2)`); n != 2 {
		t.Errorf("%d of the messages evt_1 and evt_2 are erased, want both", n)
	}
	for _, id := range []string{"evt_2", "evt_3"} { // an erased message, and a stored one
		body := `{"id": "` + id + `", "object": "event", "type": "charge.captured", "data": {"object": {"id": "ch"}}}`
		status, header := rig.PostStripe(t, i, "shop", upgradeStripeSecret, []byte(body))
		if status != http.StatusOK || header.Get("Inbox-Duplicate") != "true" {
			t.Errorf("the repeated %s is answered %d, %v, want a duplicate", id, status, header)
		}
	}
	w.CheckClean(t)
}

// unsealedURL returns the complete URL of a handler, which the API never shows.
func unsealedURL(t *testing.T, database, handler string) string {
	t.Helper()
	keys, err := seal.Parse(rig.SecretKeys)
	if err != nil {
		t.Fatal(err)
	}
	db, err := postgres.Open(t.Context(), database, 1, postgres.WithSecrets(postgres.Secrets{Keys: keys}))
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	h, err := db.Handler(t.Context(), handler)
	if err != nil {
		t.Fatal(err)
	}
	return h.SecretURL.Reveal()
}
