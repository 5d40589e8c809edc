//go:build system

package faults_test

import (
	"fmt"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/testing/long"
)

// Tests of an instance's use of memory, connections and the database.

// blackHole is an address that accepts connections and never responds.
func blackHole(t *testing.T) string {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	return listener.Addr().String()
}

// TestUnreachableAtStart: an instance starts and works although a handler and a service's database can't be reached, be
// it that they refuse or that they never answer.
func TestUnreachableAtStart(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	first := w.Start(t)
	rig.RegisterShop(t, first)
	books := rig.NewDownstream(t, nil)
	rig.RegisterHandler(t, first, "books", books.URL, nil)
	for name, address := range map[string]string{"refuses": rig.FreeAddresses(t, 1)[0], "silent": blackHole(t)} {
		rig.RegisterHandler(t, first, name, "http://"+address, map[string]any{"timeout": "1s"})
		rig.RegisterOutbox(t, first, "outbox-"+name, "postgres://postgres@"+address+"/shop")
	}
	first.Post(t, "order 1")
	if err := first.Stop(); err != nil {
		t.Fatal(err)
	}
	second := w.Start(t) // which waits until it is ready
	second.Post(t, "order 2")
	rig.Eventually(t, "the other handler has both", func() bool { return books.Distinct() == 2 })
	w.CheckClean(t)
}

// TestFailuresLeaveNothingBehind: after many attempts that failed in each way, a process has no more goroutines and no
// more memory than after some.
func TestFailuresLeaveNothingBehind(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	addresses := rig.FreeAddresses(t, 2)
	p := w.StartProcess(t, addresses[0], addresses[1])
	rig.RegisterShop(t, &p.Instance)
	handlers := map[string]string{
		"refuses": "http://" + rig.FreeAddresses(t, 1)[0],
		"silent":  "http://" + blackHole(t),
		"breaks": rig.NewDownstream(t, func(http.ResponseWriter, *http.Request, []byte) {
			panic(http.ErrAbortHandler)
		}).URL,
		"fails": rig.NewDownstream(t, func(rw http.ResponseWriter, _ *http.Request, _ []byte) {
			rw.WriteHeader(http.StatusInternalServerError)
			_, _ = rw.Write(make([]byte, 100_000))
		}).URL,
	}
	for name, url := range handlers {
		rig.RegisterHandler(t, &p.Instance, name, url, map[string]any{
			"timeout": "1s", "backoff_base": "1ms", "backoff_cap": "1ms", "max_retry_count": 100, "paused": true,
		})
	}
	for n := range 60 {
		p.Post(t, fmt.Sprint("order ", n))
	}
	// work has the handlers fail so often, and comes to rest.
	work := func(attempts int) {
		t.Helper()
		for name := range handlers {
			p.Call(t, http.MethodPost, "/handlers/"+name+"/resume", nil, nil)
		}
		before := w.Count(t, `SELECT count(*) FROM attempt`)
		rig.Eventually(t, "attempts fail", func() bool {
			return w.Count(t, `SELECT count(*) FROM attempt`) >= before+attempts
		})
		for name := range handlers {
			p.Call(t, http.MethodPost, "/handlers/"+name+"/pause", nil, nil)
		}
		rig.Eventually(t, "nothing is under way", func() bool {
			return w.Count(t, `SELECT count(*) FROM delivery WHERE status = 'PROCESSING'`) == 0
		})
	}
	has := func() (goroutines, heap float64) {
		return p.Metric(t, "go_goroutines"), p.Metric(t, "go_memstats_heap_alloc_bytes")
	}
	work(300)
	goroutines, heap := has()
	for range 50 { // each check allocates, so some run just after a collection
		g, h := has()
		goroutines = min(goroutines, g)
		heap = min(heap, h)
	}
	work(1500)
	rig.Eventually(t, fmt.Sprintf("it has no more than %v goroutines and %.1f MB again, and a little", goroutines,
		heap/1e6),
		func() bool {
			g, h := has()
			return g <= goroutines+20 && h <= heap+10e6
		})
	w.CheckClean(t)
}

// TestConnectionsToOneHandler: thousands of messages go over few connections.
func TestConnectionsToOneHandler(t *testing.T) {
	t.Parallel()
	const slots = 20
	w := rig.NewWorld(t)
	i := w.Start(t)
	rig.RegisterShop(t, i)
	var (
		connections atomic.Int64
		seen        sync.Map // their other ends
	)
	handler := rig.NewDownstream(t, func(_ http.ResponseWriter, r *http.Request, _ []byte) {
		if _, known := seen.LoadOrStore(r.RemoteAddr, true); !known {
			connections.Add(1)
		}
	})
	rig.RegisterHandler(t, i, "books", handler.URL, map[string]any{"concurrency": slots})
	load := rig.StartLoad(16, func() string { return i.Public })
	rig.Eventually(t, "many are delivered", func() bool {
		return min(load.Count(), handler.Distinct()) >= long.Or(1000, 3000)
	})
	load.Stop()
	// Idle connections are closed after some seconds and reopened, which happens more often on a slow machine.
	if n := int(connections.Load()); n > handler.Distinct()/5 {
		t.Errorf("%d connections for %d messages, %d at a time", n, handler.Distinct(), slots)
	}
	t.Logf("%d messages over %d connections", handler.Distinct(), connections.Load())
	w.CheckClean(t)
}

// TestIdle: an idle instance sends few queries, and reads no finished rows.
func TestIdle(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	w.Exec(t, `INSERT INTO outcome (id, handler_id, source_id, received_at, finished_at, claim_seq, result)
SELECT n, 1, 1, now(), now(), n, 'DONE' FROM generate_series(1, 100000) AS n`)
	started := time.Now()
	i := w.Start(t)
	rig.RegisterShop(t, i)
	rig.RegisterHandler(t, i, "books", rig.NewDownstream(t, nil).URL, nil)
	i.Reported(t, "it leads", func() bool { return i.Metric(t, "inboxd_leader_turn_timestamp_seconds") > 0 })

	// Asked from another database, so that the questions aren't among the answers.
	cfg := w.Pool.Config()
	name := cfg.ConnConfig.Database
	cfg.ConnConfig.Database = "postgres"
	outside, err := pgxpool.NewWithConfig(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	defer outside.Close()
	w.Pool.Reset()
	// Sessions report their statistics late and in bursts, so the rate between two readings can be too high. The count
	// since the instance's start can't, however slow the machine is.
	var transactions, rows int64
	rig.Eventually(t, "the instance has made many more transactions than its start needs", func() bool {
		err := outside.QueryRow(t.Context(), `SELECT xact_commit + xact_rollback, tup_returned FROM pg_stat_database
		WHERE datname = $1`, name).Scan(&transactions, &rows)
		if err != nil {
			t.Fatal(err)
		}
		return transactions >= 700
	})
	rate := float64(transactions) / time.Since(started).Seconds()
	t.Logf("%.1f transactions a second, which read %d rows each", rate, rows/transactions)
	if rate > 40 {
		t.Errorf("%.0f transactions a second while there is nothing to do", rate)
	}
	if each := rows / transactions; each > 1000 {
		t.Errorf("%d rows are read by each transaction, with 100000 that are done", each)
	}
}
