//go:build system

package queues_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
	"github.com/inboxd/inboxd/internal/testing/storetest"
	"github.com/inboxd/inboxd/outbox"
)

// checkOrders verifies that each order's events are in the inbox once and in order, and that inboxd check passes.
func checkOrders(t *testing.T, w *rig.World, shop *rig.ShopDatabase) {
	t.Helper()
	rows, _ := shop.Query(t.Context(), `SELECT id, version FROM shop_order`)
	want := make(map[int]int)
	var order, version int
	if _, err := pgx.ForEachRow(rows, []any{&order, &version},
		func() error { want[order] = version; return nil }); err != nil {
		t.Fatal(err)
	}
	checkVersions(t, w, want)
}

// checkVersions verifies that each order's events up to its version are in the inbox once and in order.
func checkVersions(t *testing.T, w *rig.World, want map[int]int) {
	t.Helper()
	var order, version int
	rows, _ := w.Pool.Query(t.Context(), `
SELECT convert_from(body, 'UTF8') FROM inbox_message WHERE message_type = 'order.changed' ORDER BY id`)
	got := make(map[int]int)
	var body string
	if _, err := pgx.ForEachRow(rows, []any{&body}, func() error {
		if _, err := fmt.Sscanf(body, "%d/%d", &order, &version); err != nil {
			return err
		}
		got[order]++
		if got[order] != version {
			t.Errorf("order %d: version %d is event %d", order, version, got[order])
		}
		return nil
	}); err != nil {
		t.Fatal(err)
	}
	for order, version := range want {
		if got[order] != version {
			t.Errorf("order %d has %d events, want %d", order, got[order], version)
		}
	}
	w.CheckClean(t)
}

// Transactions commit out of order and some are rolled back, while two instances relay. A handler that wants the order,
// and fails now and then, gets each order's events one after the other.
func TestOutbox(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	shop := rig.OpenShop(t, pgtest.New(t).URL)
	one := w.Start(t)
	w.Start(t)
	rig.RegisterOutbox(t, one, "orders", shop.URL)
	one.Call(t, http.MethodPatch, "/sources/orders", map[string]any{"lookup_keys": []string{"{json:order}"}}, nil)
	var (
		mu    sync.Mutex
		taken = make(map[int]int) // by order: the latest version
	)
	stock := rig.NewDownstream(t, func(rw http.ResponseWriter, _ *http.Request, body []byte) {
		if rand.IntN(10) == 0 {
			rw.WriteHeader(http.StatusInternalServerError)
			return
		}
		mu.Lock()
		defer mu.Unlock()
		var order, version int
		if _, err := fmt.Sscanf(string(body), "%d/%d", &order, &version); err != nil || version != taken[order]+1 {
			t.Errorf("the handler got %q, %v, after version %d", body, err, taken[order])
		}
		taken[order] = version
	})
	rig.RegisterHandler(t, one, "stock", stock.URL, map[string]any{
		"sources": []string{"orders"}, "message_types": []string{"order.changed"}, "ordering": "key", "max_retry_count": 100,
		"backoff_base": "5ms", "backoff_cap": "20ms",
	})

	var writers sync.WaitGroup
	for range 16 {
		writers.Go(func() {
			for range 40 {
				order := rand.IntN(8)
				commit := rand.IntN(5) > 0
				if _, err := shop.Change(t.Context(), order, func() { time.Sleep(rand.N(2 * time.Millisecond)) },
					commit); err != nil {
					t.Error(err)
				}
				err := pgx.BeginFunc(t.Context(), shop, func(tx pgx.Tx) error {
					return outbox.Write(t.Context(), tx, outbox.Event{Type: "plain", Body: []byte(`{"order": 7}`)})
				})
				if err != nil {
					t.Error(err)
				}
			}
		})
	}
	writers.Wait()
	shop.Relayed(t)
	checkOrders(t, w, shop)
	if n := w.Count(t, `SELECT count(*) FROM inbox_message WHERE message_type = 'plain'`); n != 16*40 {
		t.Errorf("%d plain events, want %d", n, 16*40)
	}
	if n := w.Count(t, `SELECT count(*) FROM lookup_value WHERE value = '7'`); n != 16*40 {
		t.Errorf("%d events have the value of the lookup key, want %d", n, 16*40)
	}
	rig.Eventually(t, "every delivery is DONE", func() bool { return w.Count(t, `SELECT count(*) FROM delivery`) == 0 })
	if done, want := w.Count(t, `SELECT count(*) FROM outcome WHERE result = 'DONE'`),
		w.Count(t, `SELECT count(*) FROM inbox_message WHERE message_type = 'order.changed'`); done != want {
		t.Errorf("the handler took %d of %d events", done, want)
	}
}

// killInTurn kills and restarts each of two processes twice while events are relayed.
func killInTurn(t *testing.T, w *rig.World, processes []*rig.Process, addresses []string, killed func()) {
	t.Helper()
	for round := range 4 {
		before := w.Count(t, `SELECT count(*) FROM inbox_message`)
		rig.Eventually(t, "events are relayed", func() bool {
			return w.Count(t, `SELECT count(*) FROM inbox_message`) > before+100
		})
		n := round % 2
		processes[n].Kill()
		killed()
		processes[n] = w.StartProcess(t, addresses[2*n], addresses[2*n+1])
	}
}

func TestRelayKilledUnderLoad(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	shop := rig.OpenShop(t, pgtest.New(t).URL)
	addresses := rig.FreeAddresses(t, 4)
	processes := []*rig.Process{
		w.StartProcess(t, addresses[0], addresses[1]), w.StartProcess(t, addresses[2], addresses[3]),
	}
	rig.RegisterOutbox(t, &processes[0].Instance, "orders", shop.URL)

	ctx, stop := context.WithCancel(t.Context())
	var writers sync.WaitGroup
	for range 4 {
		writers.Go(func() {
			for ctx.Err() == nil {
				if _, err := shop.Change(t.Context(), rand.IntN(8), func() {}, true); err != nil {
					t.Error(err)
				}
			}
		})
	}
	killInTurn(t, w, processes, addresses, func() { shop.ExpireClaims(t) })
	stop()
	writers.Wait()
	shop.Relayed(t)
	checkOrders(t, w, shop)
}

// The relay is killed after the event is in the inbox, and before its task is finished.
func TestRelayKilledBeforeSuccess(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	shop := rig.OpenShop(t, pgtest.New(t).URL)
	addresses := rig.FreeAddresses(t, 2)
	p := w.StartProcess(t, addresses[0], addresses[1])
	rig.RegisterOutbox(t, &p.Instance, "orders", shop.URL)
	// This lock blocks finishing a task, but not claiming one.
	storetest.Exec(t, shop.Pool, `
CREATE FUNCTION hold() RETURNS trigger LANGUAGE plpgsql
AS $$ BEGIN PERFORM pg_advisory_xact_lock(1); RETURN old; END $$;
CREATE TRIGGER hold BEFORE DELETE ON outbox_task FOR EACH ROW EXECUTE FUNCTION hold()`)
	lock, err := shop.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if _, err := lock.Exec(t.Context(), `SELECT pg_advisory_xact_lock(1)`); err != nil {
		t.Fatal(err)
	}
	if _, err := shop.Change(t.Context(), 1, func() {}, true); err != nil {
		t.Fatal(err)
	}
	rig.Eventually(t, "the event is in the inbox", func() bool {
		return w.Count(t, `SELECT count(*) FROM inbox_message`) == 1
	})
	p.Kill()
	if _, err := shop.Exec(t.Context(), `
SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE application_name = 'inboxd'
  AND datname = current_database()`); err != nil {
		t.Fatal(err)
	}
	if err := lock.Rollback(t.Context()); err != nil {
		t.Fatal(err)
	}
	var status string
	if err := shop.QueryRow(t.Context(), `SELECT status FROM outbox_task`).Scan(&status); err != nil ||
		status != "PROCESSING" {
		t.Fatalf("the task is %q, %v, want it to be PROCESSING still", status, err)
	}
	shop.ExpireClaims(t)
	i := w.Start(t)
	shop.Relayed(t)
	checkOrders(t, w, shop)
	if n := i.Metric(t, `inboxd_messages_duplicate_total{body="same",source="orders"}`); n != 1 {
		t.Errorf("%v duplicates, want 1", n)
	}
}

// While a service's database is down or read-only, its relay waits and reports that. Other relays continue.
func TestOutboxDown(t *testing.T) {
	t.Parallel()
	cluster := pgtest.Cluster(t, nil)
	w := rig.NewWorld(t)
	shop := rig.OpenShop(t, cluster.URL(""))
	other := rig.OpenShop(t, pgtest.New(t).URL)
	i := w.Start(t)
	rig.RegisterOutbox(t, i, "orders", shop.URL)
	rig.RegisterOutbox(t, i, "others", other.URL)
	event := func(s *rig.ShopDatabase) {
		t.Helper()
		order := 1
		if s == other {
			order = 1001
		}
		if _, err := s.Change(t.Context(), order, func() {}, true); err != nil {
			t.Fatal(err)
		}
	}
	event(shop)
	shop.Relayed(t)

	waits := func(why string) {
		t.Helper()
		rig.Eventually(t, "the relay says that it waits: "+why, func() bool {
			status, text := rig.Get(t, i.Admin+"/readyz") // which stays ready
			return status == http.StatusOK && strings.Contains(text, "source orders waits") && strings.Contains(text, why) &&
				i.Metric(t, `inboxd_outbox_up{source="orders"}`) == 0
		})
		if _, text := rig.Get(t, i.Public+"/readyz"); strings.Contains(text, "orders") {
			t.Errorf("the public listener says %q", text)
		}
		event(other)
		other.Relayed(t)
	}
	resumes := func() {
		t.Helper()
		event(shop)
		shop.Relayed(t)
		rig.Eventually(t, "the relay says that it works", func() bool {
			_, text := rig.Get(t, i.Admin+"/readyz")
			return text == "ready\n" && i.Metric(t, `inboxd_outbox_up{source="orders"}`) == 1
		})
	}

	if err := cluster.Kill(); err != nil {
		t.Fatal(err)
	}
	waits("no connection")
	rig.Eventually(t, "the statistics say so", func() bool {
		var stats struct {
			Parking []struct{ Place, Source string }
		}
		i.Call(t, http.MethodGet, "/stats", nil, &stats)
		return len(stats.Parking) > 0 && stats.Parking[0].Place == "outbox_away" && stats.Parking[0].Source == "orders"
	})
	if err := cluster.Restart(t.Context()); err != nil {
		t.Fatal(err)
	}
	shop = rig.OpenShop(t, cluster.URL(""))
	resumes()

	event(shop)
	readOnly := func(on string) {
		t.Helper()
		conn, err := pgx.Connect(t.Context(), shop.URL)
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close(context.Background())
		for _, sql := range []string{
			`SET default_transaction_read_only = off`, `ALTER SYSTEM SET default_transaction_read_only = ` + on,
			`SELECT pg_reload_conf()`,
		} {
			if _, err := conn.Exec(t.Context(), sql); err != nil {
				t.Fatal(err)
			}
		}
	}
	readOnly("on")
	waits("read-only")
	readOnly("off")
	rig.Eventually(t, "the service can write again", func() bool {
		_, err := shop.Change(t.Context(), 2, func() {}, true)
		return err == nil
	})
	resumes()
	checkOrders(t, w, shop)
}

// A source is disabled, enabled, led to another database, and deleted, while its relay runs.
func TestOutboxSourceChanges(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	shop := rig.OpenShop(t, pgtest.New(t).URL)
	next := rig.OpenShop(t, pgtest.New(t).URL)
	i := w.Start(t)
	rig.RegisterOutbox(t, i, "orders", shop.URL)
	write := func(s *rig.ShopDatabase, order int) {
		t.Helper()
		if _, err := s.Change(t.Context(), order, func() {}, true); err != nil {
			t.Fatal(err)
		}
	}
	up := func() bool { return strings.Contains(rig.Scrape(t, i), `inboxd_outbox_up{source="orders"} 1`) }
	stays := func(s *rig.ShopDatabase, why string) {
		t.Helper()
		rig.Eventually(t, "the relay ends: "+why, func() bool { return !up() })
		write(s, 1)
		var status string
		if err := s.QueryRow(t.Context(), `SELECT status FROM outbox_task`).Scan(&status); err != nil || status != "INIT" {
			t.Errorf("%s: the task is %q, %v, want INIT", why, status, err)
		}
	}
	write(shop, 1)
	shop.Relayed(t)
	if status, _ := rig.Get(t, i.Public+"/in/orders"); status != http.StatusNotFound {
		t.Errorf("a request to the source is answered %d, want 404", status)
	}
	for _, flag := range []string{
		"--from=127.0.0.1", "--rate-limit=5", "--rate-burst=5", "--answer-deadline=1s",
		"--public-url=https://hooks.example/orders",
	} {
		i.Command(t, rig.ExitUsage, "sources", "change", "orders", flag) // it accepts no requests
	}
	i.Call(t, http.MethodPatch, "/sources/orders", map[string]any{"enabled": false}, nil)
	stays(shop, "disabled")
	i.Call(t, http.MethodPatch, "/sources/orders", map[string]any{"enabled": true}, nil)
	shop.Relayed(t)
	i.Call(t, http.MethodPost, "/sources/orders/secrets/rotate", map[string]any{"secret": next.URL}, nil)
	write(next, 2)
	next.Relayed(t)
	i.Call(t, http.MethodDelete, "/sources/orders", nil, nil)
	stays(next, "deleted")
	checkOrders(t, w, shop)
}

// An event that the inbox refuses is parked, and the others of its batch are not. Operators find it, and end it.
func TestRefusedEvent(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	shop := rig.OpenShop(t, pgtest.New(t).URL)
	err := pgx.BeginFunc(t.Context(), shop, func(tx pgx.Tx) error {
		for _, kind := range []string{"t", strings.Repeat("t", inbox.MaxKey+1), "t"} {
			if err := outbox.Write(t.Context(), tx, outbox.Event{Type: kind, OrderingKey: "a"}); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	i := w.Start(t)
	rig.RegisterOutbox(t, i, "orders", shop.URL)
	var stats struct {
		Outboxes []struct {
			Source string
			Parked struct{ Count int }
		}
		Parking []struct {
			Place, Source string
			Count         struct{ Count int }
			Find          []string
		}
	}
	rig.Eventually(t, "the parked task is counted", func() bool {
		i.Call(t, http.MethodGet, "/stats", nil, &stats)
		return len(stats.Outboxes) == 1 && stats.Outboxes[0].Parked.Count == 1
	})
	if n := w.Count(t, `SELECT count(*) FROM inbox_message WHERE message_type = 't'`); n != 2 {
		t.Errorf("%d events are in the inbox, want the 2 others", n)
	}
	if p := stats.Parking[0]; p.Place != "outbox_parked" || p.Source != "orders" || p.Count.Count != 1 ||
		!slices.Equal(p.Find, []string{"/api/v1/sources/orders/tasks"}) {
		t.Errorf("the parking place is %+v", p)
	}
	if n := i.Metric(t, `inboxd_outbox_parked{source="orders"}`); n != 1 {
		t.Errorf("the metric counts %v, want 1", n)
	}
	if list := i.Command(t, 0, "sources", "tasks", "list", "orders"); !strings.Contains(list,
		"the inbox can't store the event") {
		t.Errorf("the list has no reason:\n%s", list)
	}
	i.Command(t, rig.ExitUsage, "sources", "tasks", "retry", "orders")
	i.Command(t, 0, "sources", "tasks", "retry", "orders", "--all")
	if n := w.Count(t, `SELECT count(*) FROM audit WHERE action = 'task.retry' AND object = 'orders/2'`); n != 1 {
		t.Errorf("%d tasks were retried, want the one that is parked", n)
	}
	rig.Eventually(t, "it is parked again", func() bool {
		return strings.Contains(i.Command(t, 0, "sources", "tasks", "list", "orders"), "the inbox can't store the event")
	})
	i.Expect(t, 1, "sources tasks retry orders 2 --wait", "Task 2 is parked again: the inbox can't store the event")
	i.Command(t, 0, "sources", "tasks", "discard", "orders", "2", "--reason", "nobody needs it")
	i.Command(t, 3, "sources", "tasks", "retry", "orders", "2")
	if n := w.Count(t, `SELECT count(*) FROM audit WHERE action = 'task.discard' AND object = 'orders/2'
	  AND reason = 'nobody needs it'`); n != 1 {
		t.Errorf("%d audit entries, want 1", n)
	}
	shop.Relayed(t)
}
