//go:build system

package plans_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/internal/testing/eventstest"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
)

// handlers stand beside that of connect. Together they have a backlog in each status, and use each feature that has
// statements of its own.
var handlers = map[string]string{
	"parking": unordered + "--max-retry-count 0 --late mark --rate-limit 10000",
	"states": unordered +
		"--latest-only --type payment_intent.created --tenant-rate 10000 --backoff-base 1h --transform body",
	"deleted": "--ordering key",
}

// unordered are the flags of a handler without lanes, extra attempts and a breaker.
const unordered = "--ordering none --pass-rejected=false "

// TestSuddenBacklog judges every statement that an instance runs, while the statistics say that the tables are empty.
func TestSuddenBacklog(t *testing.T) {
	t.Parallel()
	// Without pages, the planner guesses the rows from a table's current size, so only its cached plans are wrong. With
	// pages but no rows, as the leader's VACUUM leaves them, it expects one row however large the table gets.
	for name, test := range map[string]struct{ pages, pooler bool }{
		"new tables":      {},
		"emptied tables":  {pages: true},
		"behind a pooler": {pages: true, pooler: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			server := pgtest.Cluster(t, explainAll)
			world := rig.WorldAt(t, server.URL(""))
			world.Stranded = true
			if test.pooler {
				world.URL = rig.StartPooler(t, world.URL)
			}
			vendor := eventstest.New(t, "stripe")
			s := newShop(t, world, world.Start(t, rig.WithSheets(vendor), func(cfg *gateway.Config) {
				cfg.Settings.Spool, cfg.Settings.Archive = "file://"+t.TempDir(), "file://"+t.TempDir()
			}))
			s.run(`sources change stripe --settings {"biz_key":{"types":["payment_intent.succeeded"]}}`)
			s.run("handlers change stripe --concurrency 200 --backoff-base 1h")
			for name, flags := range handlers {
				s.run("handlers create " + name + " --source stripe --concurrency 200 --to " + s.app + " " + flags)
			}
			s.run("handlers create oncall --source inboxd --type *,delivery.parked --to " + s.app)
			for n := range 20 { // a statement must not read the backlog again for each of them
				rig.RegisterHandler(t, s.Instance, fmt.Sprint("idle", n), s.app,
					map[string]any{"message_types": []string{"none"}, "ordering": "key"})
			}
			if test.pages {
				s.postPayments(2)
				s.awaitNone("delivery")
				s.raise("delivery_pkey", "lane_pkey")
			} else {
				s.raise("lane_review")
			}
			s.exec(`VACUUM (ANALYZE, TRUNCATE false)`)
			for range 6 { // PostgreSQL may keep a statement's sixth plan
				s.postPayments(1)
				s.runTasks()
			}
			s.fillAndDrain(vendor)
			if err := s.Stop(); err != nil {
				t.Fatal(err)
			}
			judge(t, readExecutions(t, world, server.LogFile()))
		})
	}
}

// largestLookup is above the handlers' concurrency, which limits a claim, and below the lanes of one handler.
const largestLookup = 3 * objects / 4

// searches identify the statements that search an index by design, although they run under pg.KeepPlans.
var searches = []string{
	"WITH suspect AS",           // for stranded deliveries
	"claimed_at > statement_",   // for claims with a time in the future
	"min(claimed_at)",           // for the oldest claim, whose outcome may still commit
	"ROWS WITH TIES",            // for a page of the latest outcomes
	"$1 AND review_at <= now()", // for a page of due lanes, past the locked ones
}

// judge lets a statement read the backlog a few times, but not once for each row or handler. A statement under
// pg.KeepPlans may run for each message, so it must not read the backlog at all.
func judge(t *testing.T, all []execution) {
	t.Helper()
	deliveries := float64((1 + len(handlers)) * events)
	wantAtMost(t, all, 4*deliveries, "rows in one step", (*step).handled)
	kept := slices.DeleteFunc(all, func(e execution) bool {
		isIn := func(text string) bool { return strings.Contains(e.Text, text) }
		return !e.keepsPlan() || slices.ContainsFunc(searches, isIn)
	})
	if len(kept) == 0 {
		t.Fatal("the server has logged no statement with a cached plan")
	}
	wantAtMost(t, kept, largestLookup, "rows in one lookup of a cached plan", (*step).scanned)
}

// raise makes indexes cost one level more. A planner that expects few rows chooses the index with the fewest levels,
// and each connection remembers the levels that it last saw. So the plans would depend on which connection has used
// which index. A partial index of delivery with more levels is left to the leader's VACUUM, which is off here.
//
// A level costs 0.125, and a lookup about 8.3. The planner treats total costs within 1% as equal, and then prefers
// fewer levels. So the index's page must cost at least 0.21 more than the default of 4.
func (s *shop) raise(indexes ...string) {
	s.exec(`CREATE TABLESPACE higher LOCATION '' WITH (random_page_cost = 4.25)`)
	for _, index := range indexes {
		s.exec(`ALTER INDEX ` + index + ` SET TABLESPACE higher`)
	}
}

// fetchEvents gives work to a gap check and a relay.
func (s *shop) fetchEvents(vendor *eventstest.Fake) {
	source := rig.ListedSource(vendor, "listed")
	source["gap_types"] = []string{"*"}
	s.Call(s.t, http.MethodPost, "/sources", source, nil)
	vendor.Add(events, time.Now().Add(-2*time.Hour), time.Second, "")
	check := map[string]any{"since": time.Now().Add(-3 * time.Hour)}
	s.Call(s.t, http.MethodPost, "/sources/listed/gaps/checks", check, nil)
	s.awaitNone("gap_check WHERE finished_at IS NULL")

	service := rig.OpenShop(s.t, s.world.Pool.Config().ConnString())
	const write = `INSERT INTO outbox_task (ordering_key, biz_key, body)
		SELECT nullif(n %% 3, 0), n, '{}' FROM generate_series(1, %d) AS n`
	s.exec(fmt.Sprintf(write, 1) + `; DELETE FROM outbox_task`)
	s.exec(`VACUUM (ANALYZE, TRUNCATE false) outbox_task`)
	s.exec(fmt.Sprintf(write, events))
	rig.RegisterOutbox(s.t, s.Instance, "orders", service.URL)
	s.awaitNone("outbox_task WHERE status <> 'SUCCESS'")
	s.run(`sources change orders --settings {"keep":"0s"}`)
	s.awaitNone("outbox_task")
}

// fillAndDrain runs the background tasks at each stage of a backlog, and gives them work.
func (s *shop) fillAndDrain(vendor *eventstest.Fake) {
	s.rejects.Store(true)
	s.run("handlers change deleted --delay 2h")
	s.run("handlers pause stripe")
	s.postBacklog()
	s.fetchEvents(vendor)
	s.runTasks()
	s.exec(`UPDATE lane SET next = 1e18 WHERE handler_id = (SELECT id FROM handler WHERE name = 'stripe')`)
	s.runTask("lane_repair")
	s.expireClaims()
	s.run("handlers resume stripe")
	s.postPayments(3)
	s.awaitNone("delivery WHERE status IN ('PENDING', 'PROCESSING') AND next_retry_time <= now()")
	s.endHold()
	s.run("handlers change deleted --delay 1h --tenant-rate 10000")
	s.run("sources index stripe")
	s.runTasks()
	s.run("handlers delete deleted --discard-unfinished")
	s.runTasks()
	s.rejects.Store(false)
	s.run("deliveries retry --all")
	s.awaitNone("delivery")
	s.run("handlers pause stripe")
	s.run("messages replay --handler stripe")
	s.runTasks()
	s.run("sources create other --provider stripe --mock --message-days 0 --outcome-days 0 --key-days 0")
	s.run("sources change stripe --message-days 30 --outcome-days 30 --key-days 30")
	s.age()
	s.runTasks() // retention deletes rows, because the other source keeps the day
	s.run("sources change other --message-days 30 --outcome-days 30 --key-days 30")
	s.exec(`DELETE FROM partition_expiry`)
	s.runTask("retention")
	s.run("messages erase --source stripe --discard-unfinished --yes --reason test")
	s.runTasks()
}

// endHold lets each lane check its failed head, and try the deliveries behind it.
func (s *shop) endHold() {
	s.exec(`UPDATE delivery SET first_failed_at = first_failed_at - interval '1 min',
		last_failed_at = last_failed_at - interval '1 min' WHERE status = 'FAILED'`)
	s.exec(`UPDATE lane SET review_at = now() WHERE review_at IS NOT NULL`)
	s.runTasks()
	s.awaitNone("delivery WHERE first_failed_at IS NULL AND handler_id = (SELECT id FROM handler WHERE name = 'stripe')")
}

// expireClaims does what the leader does after an instance has crashed with many claims. A new leader would wait first.
func (s *shop) expireClaims() {
	ctx := s.t.Context()
	db, err := postgres.Open(ctx, s.world.URL, 2)
	if err != nil {
		s.t.Fatal(err)
	}
	defer db.Close()
	handler := int64(s.world.Count(s.t, `SELECT id FROM handler WHERE name = 'stripe'`))
	want := []inbox.Want{{HandlerID: handler, Free: objects / 2, Lease: time.Microsecond}}
	if claims, _, err := db.Claim(ctx, "crashed", inbox.Token{1}, want); len(claims) != objects/2 {
		s.t.Fatalf("Claim = %d claims, %v, want %d", len(claims), err, objects/2)
	}
	if _, err := db.Reclaim(ctx, "test", objects, func(int64, int) time.Duration { return 0 }); err != nil {
		s.t.Fatal(err)
	}
}

// age makes all messages older than their retention.
func (s *shop) age() {
	const then = `'2020-01-01 12:00Z'`
	script := `SELECT make_partition(p, '2020-01-01') FROM unnest('{inbox_message, outcome, attempt}'::text[]) AS p;
		UPDATE source SET created_at = ` + then + `; UPDATE attempt SET finished_at = ` + then + `;
		UPDATE outcome SET finished_at = ` + then + `; UPDATE job SET finished_at = ` + then
	for _, table := range []string{
		"inbox_message", "inbox_key", "inbox_biz_key", "delivery", "outcome", "lookup_value", "sent_body", "latest_state",
	} {
		script += "; UPDATE " + table + " SET received_at = " + then
	}
	s.exec(script)
}
