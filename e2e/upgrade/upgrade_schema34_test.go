//go:build system

package upgrade_test

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/released"
	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/part/queue/nats/natstest"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
	"github.com/inboxd/inboxd/receiver"
)

// The values that schema34.sql and outbox34.sql were created with. The build of 3f09551699a7 filled them through its
// commands and listeners, with the rig's keys, and was killed during a replay and two attempts. They contain:
//
//   - sources for webhooks, a queue and an outbox, with sealed, rotated and referred secrets, and a deleted one
//   - handlers with order, a breaker, a rate limit, an expression, credentials and a queue, paused and deleted ones
//   - deliveries and outcomes of every status, business keys, jobs, refused requests and a held message
//   - tokens with a scope, a revoked one, and a person's session
const (
	schema34Admin    = "inboxd_TCdDDIT3JqRbZL598KVs88jxfexhv6ddrgWPBWJMpsA"
	schema34Team     = "inboxd_bSffLqwCqbKuXenKojWJfYLXzapb05XiP0_CICwicuo" // for shop* and books
	schema34Revoked  = "inboxd_k1t8qCt0BVY_pEiEbw-R8_1vAB89I8sdKvfL2DKr0QY"
	schema34Session  = "QHS3OHLEPXT7HT5KHFT4H3IEZJ"
	schema34Books    = "whsec_snrlWcIvN4o3alefgtvqMIZO3ly3j1IUAWOXa/kR6gc=" // signs for the handler books
	schema34Handlers = "http://127.0.0.1:38979"                             // also the OpenID provider
	schema34Broker   = "127.0.0.1:45131"
)

// TestUpgradeSchema34 is TestUpgrade for the release whose schema is 34.
func TestUpgradeSchema34(t *testing.T) {
	t.Parallel()
	// Those two get rows only when days expire, and when a delivery changes while a job moves it.
	url, before := released.MigrateDump(t, "../testdata/upgrade/schema34.sql", "partition_expiry", "job_skipped")
	shop := pgtest.New(t).URL
	rig.RestoreDump(t, shop, "../testdata/upgrade/outbox34.sql")
	broker := natstest.New(t, nil)
	streams := map[string]jetstream.Stream{}
	for _, name := range []string{"stock", "bus"} {
		stream, err := broker.JS.CreateStream(t.Context(), jetstream.StreamConfig{Name: name, Subjects: []string{name}})
		streams[name] = stream
		if err != nil {
			t.Fatal(err)
		}
	}
	var booked atomic.Int64
	handlers := rig.NewDownstream(t, func(_ http.ResponseWriter, r *http.Request, body []byte) {
		if r.URL.Path != "/books" {
			return
		}
		booked.Add(1)
		err := receiver.Verify(r.Header, body, schema34Books)
		if shown := r.Header.Get("Authorization"); err != nil || shown != "Bearer books-token" {
			t.Errorf("a delivery to books has the credentials %q, and Verify = %v", shown, err)
		}
	})

	// Only addresses and the session's end are changed, to those of this test.
	w := rig.WorldAt(t, url)
	w.Exec(t, `UPDATE handler SET url = replace(replace(url, $1, $2), $3, $4)`,
		schema34Handlers, handlers.URL, schema34Broker, broker.Addr)
	w.Exec(t, `UPDATE source SET queue = replace(queue, $1, $2)`, schema34Broker, broker.Addr)
	w.Exec(t, `UPDATE source SET secrets = ARRAY[$1] WHERE name = 'orders'`, shop)
	w.Exec(t, `UPDATE session SET expires_at = now() + '1 hour'`)
	w.Exec(t, `UPDATE token SET subject = replace(subject, $1, $2), expires_at = now() + '1 hour' WHERE subject <> ''`,
		schema34Handlers, handlers.URL)
	i := w.Start(t, func(cfg *gateway.Config) {
		s := &cfg.Settings
		s.AdminURL = "http://127.0.0.1"
		s.OIDCIssuer = handlers.URL
		s.OIDCClientID = "inboxd"
		s.OIDCRoles = []string{"ops=operate"}
	})
	i.Token = schema34Admin
	w.CheckClean(t)

	for _, path := range []string{
		"/messages", "/deliveries", "/attempts", "/outcomes", "/quarantine", "/quarantine/reasons", "/parked", "/jobs",
		"/audit", "/sources", "/handlers", "/tokens", "/stats", "/stats/history", "/system", "/findings",
		"/sources/shop/secrets", "/handlers/ordered/blocked",
	} {
		var answer any
		i.Call(t, http.MethodGet, path, nil, &answer)
	}
	for _, row := range before["inbox_message"] {
		var m struct{ ID json.Number }
		if err := json.Unmarshal([]byte(row), &m); err != nil {
			t.Fatal(err)
		}
		i.Call(t, http.MethodGet, "/messages/"+m.ID.String()+"/timeline", nil, &client.Timeline{})
	}

	for _, test := range []struct {
		token, path string
		want        int
	}{
		{schema34Team, "/handlers/books", http.StatusOK},
		{schema34Team, "/handlers/failing", http.StatusNotFound},
		{schema34Revoked, "/handlers/books", http.StatusUnauthorized},
	} {
		caller := rig.Operators{URL: i.Admin, Token: test.token}
		if status, err := caller.Call(t.Context(), http.MethodGet, test.path, nil, nil); status != test.want {
			t.Errorf("GET %s = %d, %v, want %d", test.path, status, err, test.want)
		}
	}
	send := func(method, url, body string, prepare func(*http.Request)) {
		t.Helper()
		r, err := http.NewRequestWithContext(t.Context(), method, url, strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		prepare(r)
		response, err := http.DefaultClient.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		_ = response.Body.Close()
		if response.StatusCode != http.StatusOK {
			t.Errorf("%s %s: %s, want 200", method, url, response.Status)
		}
	}
	send(http.MethodGet, i.Admin+"/api/v1/handlers", "", func(r *http.Request) {
		r.AddCookie(&http.Cookie{Name: "inboxd_session", Value: schema34Session})
	})
	send(http.MethodPost, i.Public+upgradeParcels, `{"parcel":4}`, func(r *http.Request) {
		r.SetBasicAuth("carrier", "pass-word-1")
	})

	// Ids and business keys of before are still known.
	event := func(id, kind, object string) []byte {
		return []byte(`{"id": "` + id + `", "object": "event", "created": 1766300000, "type": "` + kind +
			`", "data": {"object": {"id": "` + object + `"}}}`)
	}
	status, header := rig.PostStripe(t, i, "shop", upgradeStripeSecret, event("evt_1", "charge.captured", "ch_1"))
	if status != http.StatusOK || header.Get("Inbox-Duplicate") != "true" {
		t.Errorf("an event of before is answered %d, %v", status, header)
	}
	rig.PostStripe(t, i, "shop", upgradeStripeSecret, event("evt_7", "payment_intent.succeeded", "pi_1"))
	var duplicates client.MessageList
	i.Call(t, http.MethodGet, "/messages?source=shop&message_id=evt_7&status=DUPLICATE", nil, &duplicates)
	if len(duplicates.Items) != 1 {
		t.Error("a business key of before is not recognised")
	}

	// The queue is read with its sealed credentials, and the quarantined message can still be accepted.
	for _, id := range []string{"stock-1", "stock-2"} {
		if _, err := broker.JS.Publish(t.Context(), "stock", []byte(`{"id":"`+id+`"}`)); err != nil {
			t.Fatal(err)
		}
	}
	messagesOf := func(source string) int {
		return w.Count(t, `
SELECT count(*) FROM inbox_message AS m JOIN source AS s ON s.id = m.source_id WHERE s.name = $1`, source)
	}
	rig.Eventually(t, "the queue is read", func() bool {
		return w.Count(t, `SELECT count(*) FROM inbox_key WHERE message_id = 'stock-2'`) == 1
	})
	i.Command(t, 0, "sources", "change", "stock", "--settings", `{"message_id": ["{json:id}", "{json:no}"]}`)
	i.Command(t, 0, "quarantine", "verify", "--held")
	if n := messagesOf("stock"); n != 3 {
		t.Errorf("the queue's source has %d messages, want 3: one of before, the held one and a new one", n)
	}

	// All unfinished work comes to its end.
	rig.Eventually(t, "the outbox's events are messages", func() bool { return messagesOf("orders") == 4 })
	i.Command(t, 0, "handlers", "change", "down", "--breaker-pause", "1s")
	i.Command(t, 0, "handlers", "resume", "idle")
	i.Command(t, 0, "handlers", "resume", "bus")
	i.Call(t, http.MethodPost, "/jobs", map[string]any{"action": "retry", "filter": map[string]any{"all": true}}, nil)
	rig.Eventually(t, "all jobs and deliveries are done", func() bool {
		w.Exec(t, `UPDATE delivery SET next_retry_time = now() WHERE status = 'FAILED' AND next_retry_time > now()`)
		return w.Count(t, `SELECT count(*) FROM job WHERE status <> 'done'`) == 0 &&
			w.Count(t, `SELECT count(*) FROM delivery`) == 0
	})
	info, err := streams["bus"].Info(t.Context())
	if err != nil || info.State.Msgs == 0 || booked.Load() == 0 {
		t.Errorf("books got %d deliveries, and the queue has %+v, %v", booked.Load(), info, err)
	}
	var sources client.SourceList
	i.Call(t, http.MethodGet, "/sources", nil, &sources)
	if at := slices.IndexFunc(sources.Items, func(s client.Source) bool {
		return s.Enabled && (s.SecretError != nil || s.SecretWarning != nil)
	}); at >= 0 {
		t.Errorf("the secrets of %s don't open as they did", sources.Items[at].Name)
	}
	w.CheckClean(t)
}
