//go:build system

package faults_test

import (
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/ingest"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/internal/testing/long"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
)

// Fault tests: every acknowledged message is stored and reaches its handler, whichever process dies. Names in brackets
// refer to the public incident reports that a test reproduces.

// TestKilledUnderLoad: of two instances one is killed and comes back, then the other.
func TestKilledUnderLoad(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	handler := rig.NewDownstream(t, nil)
	addresses := rig.FreeAddresses(t, 4)
	instances := []*rig.Process{
		w.StartProcess(t, addresses[0], addresses[1]), w.StartProcess(t, addresses[2], addresses[3]),
	}
	rig.RegisterShop(t, &instances[0].Instance)
	rig.RegisterHandler(t, &instances[0].Instance, "books", handler.URL, map[string]any{"timeout": "1s"})

	load := rig.StartLoad(16, func() string { return "http://" + addresses[2*rand.IntN(2)] })
	for n, p := range instances {
		before := load.Count()
		rig.Eventually(t, "200 more messages are acknowledged", func() bool { return load.Count() > before+200 })
		p.Kill()
		w.StartProcess(t, addresses[2*n], addresses[2*n+1])
	}
	before := load.Count()
	rig.Eventually(t, "work goes on", func() bool { return load.Count() > before+200 })
	load.Stop()

	if lost := load.Missing(t, w); len(lost) > 0 {
		t.Errorf("%d of %d acknowledged messages have no row: %v", len(lost), load.Count(), lost[:min(5, len(lost))])
	}
	// The claims of the killed processes are reclaimed when their 16 s leases expire.
	rig.Eventually(t, "every delivery is DONE", func() bool {
		return w.Count(t, `SELECT count(*) FROM delivery`) == 0
	})
	messages := w.Count(t, `SELECT count(*) FROM inbox_message`)
	if done := w.Count(t, `SELECT count(*) FROM outcome WHERE result = 'DONE'`); done != messages {
		t.Errorf("%d of %d messages are DONE", done, messages)
	}
	if got := handler.Distinct(); got != messages {
		t.Errorf("the handler saw %d of %d messages", got, messages)
	}
	// Claims that were lost are attempts, under a new token each time.
	expired := w.Count(t, `SELECT count(*) FROM attempt WHERE class = 'lease_expired'`)
	tokens := w.Count(t, `SELECT count(DISTINCT (id, handler_id, claim_token)) FROM attempt WHERE class = 'lease_expired'`)
	if expired != tokens {
		t.Errorf("%d expired leases under %d tokens", expired, tokens)
	}
	t.Logf("%d messages, %d leases ran out", messages, expired)
	w.CheckClean(t)
}

// TestOnlyInstanceDown: the only instance dies with claims, and restarts after all its leases have expired.
func TestOnlyInstanceDown(t *testing.T) {
	t.Parallel()
	const orders, slots = 30, 20
	w := rig.NewWorld(t)
	var back atomic.Bool
	held := make(chan struct{})
	defer close(held)
	handler := rig.NewDownstream(t, func(http.ResponseWriter, *http.Request, []byte) {
		if !back.Load() {
			<-held
		}
	})
	addresses := rig.FreeAddresses(t, 2)
	p := w.StartProcess(t, addresses[0], addresses[1])
	rig.RegisterShop(t, &p.Instance)
	rig.RegisterHandler(t, &p.Instance, "books", handler.URL, map[string]any{"concurrency": slots, "timeout": "60s"})
	for n := range orders {
		p.Post(t, fmt.Sprint("order ", n))
	}
	rig.Eventually(t, "its hands are full", func() bool { return handler.Distinct() == slots })
	p.Kill()
	if n := w.Count(t, `SELECT count(*) FROM delivery WHERE status = 'PROCESSING'`); n != slots {
		t.Fatalf("%d deliveries are claimed, want %d", n, slots)
	}
	w.Exec(t, `UPDATE delivery SET claimed_at = claimed_at - interval '1 hour',
	       lease_until = lease_until - interval '1 hour' WHERE status = 'PROCESSING'`)
	back.Store(true)
	w.StartProcess(t, addresses[0], addresses[1])
	rig.Eventually(t, "every delivery is DONE", func() bool {
		return w.Count(t, `SELECT count(*) FROM outcome WHERE result = 'DONE'`) == orders
	})
	if n := w.Count(t, `SELECT count(*) FROM attempt WHERE class = 'lease_expired'`); n != slots {
		t.Errorf("%d leases count as failed attempts, want %d", n, slots)
	}
	w.CheckClean(t)
}

// TestRollingRestart: instances are replaced one by one behind a load balancer, and no request fails.
func TestRollingRestart(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	handler := rig.NewDownstream(t, nil)
	addresses := rig.FreeAddresses(t, 4)
	flags := []string{"--drain-delay=10s"} // time for the balancer to see that an instance isn't ready
	instances := []*rig.Process{
		w.StartProcess(t, addresses[0], addresses[1], flags...), w.StartProcess(t, addresses[2], addresses[3], flags...),
	}
	rig.RegisterShop(t, &instances[0].Instance)
	rig.RegisterHandler(t, &instances[0].Instance, "books", handler.URL, nil)
	client := &http.Client{}
	rig.Eventually(t, "the source is known everywhere", func() bool {
		status, _, err := rig.PostShop(t.Context(), client, instances[1].Public, "first", []byte("{}"))
		return err == nil && status == http.StatusOK
	})

	// A load balancer, which sends requests only to ready instances.
	var ready [2]atomic.Bool
	var mu sync.Mutex // guards instances
	balancing, stopBalancing := context.WithCancel(t.Context())
	var balancer sync.WaitGroup
	defer balancer.Wait()
	defer stopBalancing()
	balancer.Go(func() {
		for balancing.Err() == nil {
			mu.Lock()
			now := [2]*rig.Process{instances[0], instances[1]}
			mu.Unlock()
			for i, p := range now {
				ready[i].Store(p.Probe("/readyz") == http.StatusOK)
			}
			time.Sleep(50 * time.Millisecond)
		}
	})
	rig.Eventually(t, "both are ready", func() bool { return ready[0].Load() && ready[1].Load() })
	var turn atomic.Int64
	load := rig.StartLoad(16, func() string {
		mu.Lock()
		defer mu.Unlock()
		for range 2 {
			if i := turn.Add(1) % 2; ready[i].Load() {
				return instances[i].Public
			}
		}
		return ""
	})
	for i := range instances {
		before := load.Count()
		rig.Eventually(t, "200 more messages are acknowledged", func() bool { return load.Count() > before+200 })
		old := instances[i]
		old.Signal(syscall.SIGTERM)
		rig.Eventually(t, "the process ends", func() bool { return !old.Running() })
		if !old.Cmd.ProcessState.Success() {
			t.Errorf("the process ended with %s", old.Cmd.ProcessState)
		}
		next := w.StartProcess(t, addresses[2*i], addresses[2*i+1], flags...)
		mu.Lock()
		instances[i] = next
		mu.Unlock()
	}
	load.Stop()
	for _, err := range load.Errors {
		t.Errorf("a request had no answer: %v", err)
	}
	for status, n := range load.Statuses {
		if status != http.StatusOK && status != 0 {
			t.Errorf("%d requests were answered %d", n, status)
		}
	}
	if lost := load.Missing(t, w); len(lost) > 0 {
		t.Errorf("%d acknowledged messages have no row", len(lost))
	}
	rig.Eventually(t, "every delivery is DONE", func() bool {
		return w.Count(t, `SELECT count(*) FROM delivery`) == 0
	})
	if reclaimed := w.Count(t, `SELECT count(*) FROM attempt WHERE class = 'lease_expired'`); reclaimed > 0 {
		t.Errorf("%d claims ran out: a process that stops in order gives them back", reclaimed)
	}
	w.CheckClean(t)
}

// TestPostgresRestarts: while PostgreSQL is stopped or killed, providers get 503. inboxd resumes by itself when
// PostgreSQL is back.
func TestPostgresRestarts(t *testing.T) {
	t.Parallel()
	cluster := pgtest.Cluster(t, nil)
	w := rig.WorldAt(t, cluster.URL(""))
	handler := rig.NewDownstream(t, nil)
	addresses := rig.FreeAddresses(t, 2)
	p := w.StartProcess(t, addresses[0], addresses[1])
	rig.RegisterShop(t, &p.Instance)
	rig.RegisterHandler(t, &p.Instance, "books", handler.URL, map[string]any{"timeout": "1s"})
	load := rig.StartLoad(8, func() string { return p.Public })

	for round := range long.Or(4, 10) {
		before := load.Count()
		rig.Eventually(t, "messages are acknowledged", func() bool { return load.Count() > before+50 })
		if round%2 == 0 {
			if err := cluster.Stop(t.Context()); err != nil {
				t.Fatal(err)
			}
		} else if err := cluster.Kill(); err != nil {
			t.Fatal(err)
		}
		down := time.Now()
		// Refused, with the advice to come again; not ready, but alive.
		status, header, err := rig.PostShop(t.Context(), http.DefaultClient, p.Public, fmt.Sprint("probe-", round),
			[]byte("{}"))
		if err != nil || status != http.StatusServiceUnavailable || header.Get("Retry-After") == "" {
			t.Errorf("round %d: %d, %v, Retry-After %q, want 503 with Retry-After", round, status, err,
				header.Get("Retry-After"))
		}
		rig.Eventually(t, "/readyz says no", func() bool { return p.Probe("/readyz") == http.StatusServiceUnavailable })
		if alive := p.Probe("/healthz"); alive != http.StatusOK {
			t.Errorf("round %d: /healthz says %d", round, alive)
		}
		for round < 2 && time.Since(down) < 5*time.Second {
			time.Sleep(50 * time.Millisecond) // a long outage of either kind, as pauses between tries grow; the others are short
		}
		if err := cluster.Restart(t.Context()); err != nil {
			t.Fatal(err)
		}
		before = load.Count()
		rig.Eventually(t, "messages are acknowledged again", func() bool { return load.Count() > before })
		rig.Eventually(t, "/readyz says yes", func() bool { return p.Probe("/readyz") == http.StatusOK })
		if !p.Running() {
			t.Fatalf("round %d: the process has ended", round)
		}
	}
	load.Stop()
	for status := range load.Statuses {
		if status != http.StatusOK && status != http.StatusServiceUnavailable {
			t.Errorf("answers were %v, want 200 and 503 alone; %v", load.Statuses, load.Errors)
		}
	}
	for _, header := range load.Refusals {
		if header.Get("Retry-After") == "" {
			t.Error("a 503 without Retry-After")
			break
		}
	}
	w.Pool.Reset()
	if lost := load.Missing(t, w); len(lost) > 0 {
		t.Errorf("%d of %d acknowledged messages have no row", len(lost), load.Count())
	}
	// Results that couldn't be recorded during the outage are recorded now, or their deliveries are reclaimed.
	rig.Eventually(t, "every delivery is DONE", func() bool {
		return w.Count(t, `SELECT count(*) FROM delivery`) == 0
	})
	w.CheckClean(t)
}

// TestKilledServerThatFlushesLate: this server is configured to commit asynchronously. Acknowledged messages survive
// its crash anyway.
func TestKilledServerThatFlushesLate(t *testing.T) {
	t.Parallel()
	cluster := pgtest.Cluster(t, map[string]string{
		"synchronous_commit": "off", "wal_writer_delay": "10s", "wal_writer_flush_after": "1GB",
	})
	w := rig.WorldAt(t, cluster.URL(""))
	handler := rig.NewDownstream(t, nil)
	i := w.Start(t)
	rig.RegisterShop(t, i)
	rig.RegisterHandler(t, i, "books", handler.URL, map[string]any{"timeout": "1s"})
	load := rig.StartLoad(8, func() string { return i.Public })
	defer load.Stop()
	for range 3 {
		before := load.Count()
		rig.Eventually(t, "messages are acknowledged", func() bool { return load.Count() > before+100 })
		if err := cluster.Kill(); err != nil {
			t.Fatal(err)
		}
		if err := cluster.Restart(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	before := load.Count()
	rig.Eventually(t, "work goes on", func() bool { return load.Count() > before })
	load.Stop()
	w.Pool.Reset()
	if lost := load.Missing(t, w); len(lost) > 0 {
		t.Errorf("%d of %d acknowledged messages have no row", len(lost), load.Count())
	}
	rig.Eventually(t, "every delivery is DONE", func() bool { return w.Count(t, `SELECT count(*) FROM delivery`) == 0 })
	w.CheckClean(t)
}

// TestReadOnlyAndFailover: a read-only database refuses messages. When the name of the database leads to another
// server, inboxd follows.
func TestReadOnlyAndFailover(t *testing.T) {
	t.Parallel()
	old := pgtest.Cluster(t, nil)
	next := pgtest.Cluster(t, nil)
	name := newSwitch(t, old.URL(""))
	w := rig.WorldAt(t, old.URL(""))
	addresses := rig.FreeAddresses(t, 2)
	named := &rig.World{URL: name.url(old.URL("")), Token: w.Token, Pool: w.Pool}
	p := named.StartProcess(t, addresses[0], addresses[1])
	rig.RegisterShop(t, &p.Instance)
	load := rig.StartLoad(8, func() string { return p.Public })

	acknowledged := func(what string) {
		t.Helper()
		before := load.Count()
		rig.Eventually(t, "messages are acknowledged "+what, func() bool { return load.Count() > before+20 })
	}
	refused := func() {
		t.Helper()
		rig.Eventually(t, "messages are refused with 503", func() bool {
			status, header, _ := rig.PostShop(t.Context(), http.DefaultClient, p.Public, "probe", []byte("{}"))
			return status == http.StatusServiceUnavailable && header.Get("Retry-After") != ""
		})
		rig.Eventually(t, "/readyz says no", func() bool { return p.Probe("/readyz") == http.StatusServiceUnavailable })
	}
	readOnly := func(on string) {
		t.Helper()
		conn, err := w.Pool.Acquire(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Release()
		for _, sql := range []string{
			`SET default_transaction_read_only = off`, `ALTER SYSTEM SET default_transaction_read_only = ` + on,
			`SELECT pg_reload_conf()`,
		} {
			if _, err := conn.Exec(t.Context(), sql); err != nil {
				t.Fatalf("%s: %v", sql, err)
			}
		}
	}

	acknowledged("at first")
	readOnly("on")
	refused()
	readOnly("off")
	acknowledged("when it can be written to again")

	// Failover: the old primary turns read-only, and the name leads to another server.
	readOnly("on")
	refused()
	after := rig.WorldAt(t, next.URL(""))
	after.Exec(t, `INSERT INTO source (name, provider, settings, secrets) VALUES ('shop', 'hmac', $1, $2)`,
		`{"signature": {"in": "header:X-Signature"}, "message_id": ["{header:X-Id}"], "message_type": ["{header:X-Type}"]}`,
		[]string{rig.ShopSecret})
	name.lead(next.URL(""))
	acknowledged("at the new primary")
	rig.Eventually(t, "/readyz says yes", func() bool { return p.Probe("/readyz") == http.StatusOK })
	load.Stop()
	if n := after.Count(t, `SELECT count(*) FROM inbox_message`); n == 0 {
		t.Error("the new primary has no messages")
	}
	after.CheckClean(t)
}

// dbSwitch is a name of a database: connections made to it lead to where it points at the time.
type dbSwitch struct {
	listener net.Listener
	network  atomic.Pointer[[2]string]
}

func newSwitch(t *testing.T, databaseURL string) *dbSwitch {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	s := &dbSwitch{listener: listener}
	s.lead(databaseURL)
	var wg sync.WaitGroup
	t.Cleanup(func() { _ = listener.Close(); wg.Wait() })
	wg.Go(func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			wg.Go(func() {
				defer client.Close()
				to := *s.network.Load()
				server, err := net.Dial(to[0], to[1])
				if err != nil {
					return
				}
				defer server.Close()
				go func() { _, _ = io.Copy(server, client); _ = server.Close() }()
				_, _ = io.Copy(client, server)
			})
		}
	})
	return s
}

// lead makes new connections lead to another server.
func (s *dbSwitch) lead(databaseURL string) {
	to := networkOf(databaseURL)
	s.network.Store(&to)
}

// url returns the server's URL with the switch's address.
func (s *dbSwitch) url(databaseURL string) string {
	return viaHost(databaseURL, s.listener.Addr().(*net.TCPAddr))
}

// TestAnswerWaitsForCommit: a provider has no answer before its message is committed.
func TestAnswerWaitsForCommit(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	rig.RegisterShop(t, i)
	release := w.HoldCommits(t)
	answered := make(chan int, 1)
	go func() {
		status, _, _ := rig.PostShop(context.Background(), &http.Client{}, i.Public, "m1", []byte("{}"))
		answered <- status
	}()
	rig.Eventually(t, "the commit waits for the lock", func() bool {
		return w.Count(t,
			`SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'
AND wait_event = 'advisory'`) == 1
	})
	select {
	case status := <-answered:
		t.Errorf("answered %d before the commit", status)
	default:
	}
	release()
	if status := <-answered; status != http.StatusOK {
		t.Errorf("answered %d after the commit, want 200", status)
	}
	if n := w.Count(t, `SELECT count(*) FROM inbox_message`); n != 1 {
		t.Errorf("%d rows, want 1", n)
	}
	w.CheckClean(t)
}

// lossyStore commits, and then reports that the outcome is unknown.
type lossyStore struct {
	ingest.Store
	lose atomic.Bool
}

func (s *lossyStore) Insert(ctx context.Context, version int64, batch []inbox.Message) ([]inbox.Stored, error) {
	stored, err := s.Store.Insert(ctx, version, batch)
	if err == nil && s.lose.Load() {
		return nil, fmt.Errorf("the connection broke at COMMIT: %w", inbox.ErrUnavailable)
	}
	return stored, err
}

// TestLostCommitAnswer: if the outcome of a commit is unknown, the provider gets a 503.
func TestLostCommitAnswer(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	db, err := postgres.Open(t.Context(), w.URL, 4)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	store := &lossyStore{Store: db}
	store.lose.Store(true)
	i := w.Start(t, func(cfg *gateway.Config) { cfg.Store = store })
	rig.RegisterShop(t, i)
	client := &http.Client{}
	if status, header, err := rig.PostShop(t.Context(), client, i.Public, "m1",
		[]byte("{}")); status != http.StatusServiceUnavailable || header.Get("Retry-After") == "" {
		t.Errorf("%d, %v, want 503 with Retry-After: nobody knows", status, err)
	}
	store.lose.Store(false)
	status, header, err := rig.PostShop(t.Context(), client, i.Public, "m1", []byte("{}"))
	if status != http.StatusOK || header.Get("Inbox-Duplicate") != "true" {
		t.Errorf("sent again: %d, duplicate %q, %v, want 200 and a duplicate", status, header.Get("Inbox-Duplicate"), err)
	}
	if n := w.Count(t, `SELECT count(*) FROM inbox_message`); n != 1 {
		t.Errorf("%d rows, want 1", n)
	}
	w.CheckClean(t)
}

// TestInsertFailsAfterTheKey: a statement that fails halfway leaves no key behind, so the next try is no duplicate.
func TestInsertFailsAfterTheKey(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	rig.RegisterShop(t, i)
	w.Exec(t, `CREATE FUNCTION fail() RETURNS trigger LANGUAGE plpgsql
	AS $$ BEGIN RAISE 'a fault' USING ERRCODE = 'XX000'; END $$`)
	w.Exec(t, `CREATE TRIGGER fail BEFORE INSERT ON inbox_message FOR EACH ROW EXECUTE FUNCTION fail()`)
	client := &http.Client{}
	if status, _, err := rig.PostShop(t.Context(), client, i.Public, "m1",
		[]byte("{}")); status != http.StatusServiceUnavailable {
		t.Errorf("%d, %v, want 503", status, err)
	}
	w.Exec(t, `DROP TRIGGER fail ON inbox_message`)
	status, header, err := rig.PostShop(t.Context(), client, i.Public, "m1", []byte("{}"))
	if status != http.StatusOK || header.Get("Inbox-Duplicate") != "" {
		t.Errorf("sent again: %d, duplicate %q, %v, want 200 and stored", status, header.Get("Inbox-Duplicate"), err)
	}
	if n := w.Count(t, `SELECT count(*) FROM inbox_message`); n != 1 {
		t.Errorf("%d rows, want 1", n)
	}
	w.CheckClean(t)
}

// TestPausedProcessorWritesBackLate: a processor is paused until its claim is lost. Its late result changes
// nothing, and is recorded as stale.
func TestPausedProcessorWritesBackLate(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	var calls atomic.Int64
	handler := rig.NewDownstream(t, nil)
	addresses := rig.FreeAddresses(t, 4)
	slow := w.StartProcess(t, addresses[0], addresses[1])
	rig.RegisterShop(t, &slow.Instance)
	reached := make(chan struct{})
	resume := make(chan struct{})
	handler.Answer = func(http.ResponseWriter, *http.Request, []byte) {
		if calls.Add(1) == 1 {
			close(reached)
			<-resume // the first attempt is answered only when the processor has been paused and woken again
		}
	}
	t.Cleanup(sync.OnceFunc(func() {
		select {
		case <-resume:
		default:
			close(resume)
		}
	}))
	// the attempt must not end before the pause
	rig.RegisterHandler(t, &slow.Instance, "books", handler.URL, map[string]any{"timeout": "60s"})
	if status, _, err := rig.PostShop(t.Context(), &http.Client{}, slow.Public, "m1",
		[]byte("{}")); status != http.StatusOK {
		t.Fatalf("%d, %v", status, err)
	}
	<-reached
	slow.Signal(syscall.SIGSTOP)

	// Another instance becomes the leader, reclaims the delivery when its lease expires, and delivers it.
	w.Exec(t, `UPDATE delivery SET lease_until = now() - interval '1 s'`)
	w.Exec(t, `UPDATE leader SET expires_at = now() - interval '1 s'`)
	other := w.StartProcess(t, addresses[2], addresses[3])
	rig.Eventually(t, "the other instance delivers", func() bool {
		return w.Count(t, `SELECT count(*) FROM outcome WHERE result = 'DONE'`) == 1
	})
	var before string
	row := `SELECT (o.claim_seq, o.claim_token, o.finished_at)::text FROM outcome AS o`
	if err := w.Pool.QueryRow(t.Context(), row).Scan(&before); err != nil {
		t.Fatal(err)
	}
	close(resume)
	slow.Signal(syscall.SIGCONT)
	rig.Eventually(t, "the late write-back is recorded as stale", func() bool {
		return w.Count(t, `SELECT count(*) FROM attempt WHERE stale`) == 1
	})
	rig.Eventually(t, "and counted", func() bool { return slow.Metric(t, "inboxd_stale_writebacks_total") == 1 })
	var after string
	if err := w.Pool.QueryRow(t.Context(), row).Scan(&after); err != nil {
		t.Fatal(err)
	}
	if before != after {
		t.Errorf("the outcome was %s and is now %s", before, after)
	}
	if n := w.Count(t, `SELECT count(*) FROM attempt WHERE class = 'lease_expired'`); n != 1 {
		t.Errorf("%d expired leases, want 1", n)
	}
	_ = other
	w.CheckClean(t)
}

func TestDatabaseDownAtStart(t *testing.T) {
	t.Parallel()
	cluster := pgtest.Cluster(t, nil)
	w := rig.WorldAt(t, cluster.URL(""))
	first := w.Start(t)
	rig.RegisterShop(t, first)
	w.Exec(t, `SELECT make_partition(t, (now() AT TIME ZONE 'UTC')::date + d)
FROM unnest(ARRAY ['inbox_message', 'outcome', 'attempt']) AS t,
     generate_series(0, 14) AS d`) // a leader takes its time
	if err := first.Stop(); err != nil {
		t.Fatal(err)
	}
	if err := cluster.Stop(t.Context()); err != nil {
		t.Fatal(err)
	}
	cfg := rig.DefaultConfig(w.URL)
	settings := &cfg.Settings
	settings.Listen = "127.0.0.1:0"
	settings.AdminListen = "127.0.0.1:0"
	settings.DrainDelay = 0
	settings.SecretKeys = rig.SecretKeys
	ctx, cancel := context.WithCancel(context.Background())
	g, err := gateway.New(ctx, cfg)
	if err != nil {
		cancel()
		t.Fatal(err)
	}
	ended := make(chan error, 1)
	go func() { ended <- g.Run(ctx) }()
	defer func() {
		cancel()
		if err := <-ended; err != nil {
			t.Errorf("the gateway ended with %v", err)
		}
	}()
	public := g.PublicURL()
	// Unknown sources are not known to be unknown: 503, never 404.
	if status, _, err := rig.PostShop(t.Context(), &http.Client{}, public, "m1",
		[]byte("{}")); status != http.StatusServiceUnavailable {
		t.Errorf("%d, %v, want 503", status, err)
	}
	i := &rig.Instance{Admin: g.AdminURL()}
	if text := rig.Scrape(t, i); !strings.Contains(text, "\ninboxd_ready 0\n") {
		t.Error("the metrics don't say that the instance is not ready")
	}
	if err := cluster.Restart(t.Context()); err != nil {
		t.Fatal(err)
	}
	rig.Eventually(t, "the source is known", func() bool {
		status, _, err := rig.PostShop(t.Context(), &http.Client{}, public, "m1", []byte("{}"))
		return err == nil && status == http.StatusOK
	})
	rig.Eventually(t, "the metrics say that it is ready, though nobody has probed it",
		func() bool { return i.Metric(t, "inboxd_ready") == 1 })
	rig.Eventually(t, "a leader's turn is done", func() bool {
		return i.Metric(t, "inboxd_leader_turn_timestamp_seconds") > 0
	})
	rig.Eventually(t, "there are partitions for 14 days", func() bool {
		return time.Until(time.Unix(int64(i.Metric(t, "inboxd_partitions_until_timestamp_seconds")), 0)) >= 14*24*time.Hour
	})
	w.CheckClean(t)
}

// networkOf returns where a database URL leads, as net.Dial wants it.
func networkOf(databaseURL string) [2]string {
	cfg, err := pgconn.ParseConfig(databaseURL)
	if err != nil {
		panic(err)
	}
	network, address := pgconn.NetworkAddress(cfg.Host, cfg.Port)
	return [2]string{network, address}
}

// viaHost returns the database URL with another address.
func viaHost(databaseURL string, address *net.TCPAddr) string {
	cfg, err := pgconn.ParseConfig(databaseURL)
	if err != nil {
		panic(err)
	}
	via := url.URL{
		Scheme: "postgres", User: url.UserPassword(cfg.User, cfg.Password), Host: address.String(), Path: "/" + cfg.Database,
		RawQuery: "sslmode=disable",
	}
	return via.String()
}
