//go:build system

package faults_test

import (
	"context"
	"net/http"
	"net/url"
	"strconv"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/lib/devpg"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
)

// Fault tests of the servers that the database is on: a standby takes over, a disk is full.

// replicated is a primary that acknowledges nothing before its standby has it, and a world on whichever of the two can
// be written to.
func replicated(t *testing.T) (w *rig.World, primary, standby *devpg.Cluster) {
	t.Helper()
	primary = pgtest.Cluster(t, map[string]string{"synchronous_standby_names": "*"})
	standby = pgtest.Standby(t, primary)
	return rig.WorldAt(t, eitherHost(primary.URL(""), standby.URL(""))), primary, standby
}

// eitherHost is the URL of two servers with the same roles, of which that one counts that can be written to.
func eitherHost(one, other string) string {
	a, errA := pgconn.ParseConfig(one)
	b, errB := pgconn.ParseConfig(other)
	if errA != nil || errB != nil {
		panic("the URLs of test servers can't be read")
	}
	both := url.URL{
		Scheme: "postgres", User: url.UserPassword(a.User, a.Password), Path: "/" + a.Database,
		RawQuery: url.Values{
			"host": {a.Host + "," + b.Host}, "port": {strconv.Itoa(int(a.Port)) + "," + strconv.Itoa(int(b.Port))},
			"target_session_attrs": {"read-write"}, "sslmode": {"disable"},
		}.Encode(),
	}
	return both.String()
}

// promote makes the standby the server that is written to.
func promote(t *testing.T, standby *devpg.Cluster) {
	t.Helper()
	conn, err := pgconn.Connect(t.Context(), standby.URL(""))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(context.WithoutCancel(t.Context()))
	if err := conn.Exec(t.Context(), `SELECT pg_promote()`).Close(); err != nil {
		t.Fatal(err)
	}
}

// TestPromotedReplica: the primary dies under load, its standby is promoted, and work goes on there with all that was
// acknowledged.
func TestPromotedReplica(t *testing.T) {
	t.Parallel()
	w, primary, standby := replicated(t)
	handler := rig.NewDownstream(t, nil)
	i := w.Start(t)
	rig.RegisterShop(t, i)
	rig.RegisterHandler(t, i, "books", handler.URL, map[string]any{"timeout": "1s"})
	load := rig.StartLoad(8, func() string { return i.Public })
	defer load.Stop()
	more := func(what string) {
		t.Helper()
		before := load.Count()
		rig.Eventually(t, "messages are acknowledged "+what, func() bool { return load.Count() > before+200 })
	}
	more("by the primary")
	if err := primary.Kill(); err != nil {
		t.Fatal(err)
	}
	rig.Eventually(t, "/readyz says no", func() bool { return i.Probe("/readyz") == http.StatusServiceUnavailable })
	promote(t, standby)
	more("by the promoted standby")
	load.Stop()

	w.Pool.Reset()
	if lost := load.Missing(t, w); len(lost) > 0 {
		t.Errorf("%d of %d acknowledged messages have no row", len(lost), load.Count())
	}
	// Claims on the old primary whose results were lost are reclaimed when their 16 s leases expire.
	rig.Eventually(t, "every delivery is DONE", func() bool { return w.Count(t, `SELECT count(*) FROM delivery`) == 0 })
	if stored := w.Count(t, `SELECT count(*) FROM inbox_message`); handler.Distinct() < stored {
		t.Errorf("the handler saw %d of %d messages", handler.Distinct(), stored)
	}
	w.CheckClean(t)
}

// TestDuplicateWaitsForTheStandby: a message whose commit the standby never confirmed is still a row on the primary.
// The provider's retry must not get a 200 for that row, because a failover would lose it.
func TestDuplicateWaitsForTheStandby(t *testing.T) {
	t.Parallel()
	w, _, standby := replicated(t)
	i := w.Start(t, func(cfg *gateway.Config) { cfg.Settings.CommitTimeout = 500 * time.Millisecond })
	rig.RegisterShop(t, i)
	if err := standby.Pause(); err != nil {
		t.Fatal(err)
	}
	client := &http.Client{}
	refused := func() {
		t.Helper()
		if status, _, err := rig.PostShop(t.Context(), client, i.Public, "m1",
			[]byte("{}")); status != http.StatusServiceUnavailable {
			t.Errorf("%d, %v, want 503: the standby doesn't have it", status, err)
		}
	}
	refused()
	rig.Eventually(t, "the primary has the message", func() bool {
		return w.Count(t, `SELECT count(*) FROM inbox_message`) == 1
	})
	refused()
	if err := standby.Resume(); err != nil {
		t.Fatal(err)
	}
	rig.Eventually(t, "the message is a duplicate", func() bool {
		status, header, _ := rig.PostShop(t.Context(), client, i.Public, "m1", []byte("{}"))
		return status == http.StatusOK && header.Get("Inbox-Duplicate") == "true"
	})
	w.CheckClean(t)
}

// TestCancelledWaitsThenFailover: a standby is down, and the commits that wait for it are cancelled. PostgreSQL
// reports them as successful. Then the primary dies and the standby is promoted. It has every acknowledged message.
func TestCancelledWaitsThenFailover(t *testing.T) {
	t.Parallel()
	w, primary, standby := replicated(t)
	handler := rig.NewDownstream(t, nil)
	i := w.Start(t, func(cfg *gateway.Config) { cfg.Settings.CommitTimeout = rig.Patience }) // it doesn't end the waits
	rig.RegisterShop(t, i)
	rig.RegisterHandler(t, i, "books", handler.URL, map[string]any{"timeout": "1s"})
	load := rig.StartLoad(8, func() string { return i.Public })
	defer load.Stop()
	rig.Eventually(t, "messages are acknowledged by both", func() bool { return load.Count() > 200 })
	if err := standby.Kill(); err != nil {
		t.Fatal(err)
	}
	cancelled := 0
	rig.Eventually(t, "commits are cancelled", func() bool {
		cancelled += w.Count(t, `
SELECT count(*) FILTER (WHERE pg_cancel_backend(pid)) FROM pg_stat_activity WHERE wait_event = 'SyncRep'`)
		return cancelled > 50
	})
	if err := primary.Kill(); err != nil {
		t.Fatal(err)
	}
	if err := standby.Restart(t.Context()); err != nil {
		t.Fatal(err)
	}
	promote(t, standby)
	before := load.Count()
	rig.Eventually(t, "messages are acknowledged by the promoted standby", func() bool {
		return load.Count() > before+200
	})
	load.Stop()
	w.Pool.Reset()
	if lost := load.Missing(t, w); len(lost) > 0 {
		t.Errorf("%d of %d acknowledged messages have no row", len(lost), load.Count())
	}
	rig.Eventually(t, "every delivery is DONE", func() bool { return w.Count(t, `SELECT count(*) FROM delivery`) == 0 })
	w.CheckClean(t)
}

// TestHungDatabase: the database stops responding for some seconds, with its connections open. All loops recover, and
// metrics show how long they were stalled.
func TestHungDatabase(t *testing.T) {
	t.Parallel()
	cluster := pgtest.Cluster(t, nil)
	w := rig.WorldAt(t, cluster.URL(""))
	handler := rig.NewDownstream(t, nil)
	i := w.Start(t)
	rig.RegisterShop(t, i)
	rig.RegisterHandler(t, i, "books", handler.URL, map[string]any{"timeout": "1s"}) // so that leases are short
	idle := func(loop string) time.Duration {
		at := i.Metric(t, "inboxd_"+loop+"_turn_timestamp_seconds")
		return time.Since(time.UnixMilli(int64(1000 * at)))
	}
	loops := []string{"claim", "leader"}
	turning := func(loop string) func() bool {
		return func() bool { return idle(loop) < 7*time.Second } // the leader counts every 5 s
	}
	for _, loop := range loops {
		rig.Eventually(t, loop+" turns", turning(loop))
	}
	if err := cluster.Pause(); err != nil {
		t.Fatal(err)
	}
	for _, loop := range loops {
		rig.Eventually(t, "the metric says that "+loop+" doesn't turn", func() bool { return idle(loop) > 8*time.Second })
	}
	if err := cluster.Resume(); err != nil {
		t.Fatal(err)
	}
	for _, loop := range loops {
		rig.Eventually(t, loop+" turns again", turning(loop))
	}
	rig.Eventually(t, "a message is taken", func() bool {
		status, _, _ := rig.PostShop(t.Context(), http.DefaultClient, i.Public, "m1", []byte("{}"))
		return status == http.StatusOK
	})
	rig.Eventually(t, "and delivered", func() bool { return handler.Distinct() == 1 })
	i.Call(t, http.MethodPatch, "/sources/shop", map[string]any{"enabled": false}, nil)
	w.Exec(t, `UPDATE source SET enabled = true`)
	rig.Eventually(t, "what psql has changed is known", func() bool {
		status, _, _ := rig.PostShop(t.Context(), http.DefaultClient, i.Public, "m2", []byte("{}"))
		return status == http.StatusOK
	})
	w.CheckClean(t)
}

// TestStuckNotify: a commit with a NOTIFY takes a lock that all such commits need. While another session keeps that
// lock, 32 writers and the deliveries continue.
func TestStuckNotify(t *testing.T) {
	t.Parallel()
	// A commit that waits for a standby that there isn't, and others that don't wait.
	cluster := pgtest.Cluster(t, map[string]string{"synchronous_standby_names": "nobody", "synchronous_commit": "local"})
	w := rig.WorldAt(t, cluster.URL(""))
	handler := rig.NewDownstream(t, nil)
	i := w.Start(t)
	rig.RegisterShop(t, i)
	rig.RegisterHandler(t, i, "books", handler.URL, nil)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	stuck := make(chan error, 1)
	go func() {
		_, err := w.Pool.Exec(ctx,
			`SET synchronous_commit = on; SELECT pg_logical_emit_message(true, '', ''); NOTIFY inboxd_ready`)
		stuck <- err
	}()
	rig.Eventually(t, "the commit is stuck", func() bool {
		return w.Count(t, `SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep'`) == 1
	})
	load := rig.StartLoad(32, func() string { return i.Public })
	rig.Eventually(t, "messages are acknowledged", func() bool { return load.Count() > 1000 })
	load.Stop()
	rig.Eventually(t, "every delivery is DONE", func() bool { return w.Count(t, `SELECT count(*) FROM delivery`) == 0 })
	if n := w.Count(t, `SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'SyncRep'`); n != 1 {
		t.Errorf("%d commits are stuck, want the one", n)
	}
	cancel()
	if err := <-stuck; err == nil {
		t.Error("the stuck commit ended by itself")
	}
	w.CheckClean(t)
}
