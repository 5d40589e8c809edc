//go:build system

package database_test

import (
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
)

// TestBehindPooler: instances whose transactions get any session of PostgreSQL take messages, deliver them, read
// outboxes, and lose nothing when a server crashes whose commits don't wait for the disk.
func TestBehindPooler(t *testing.T) {
	t.Parallel()
	cluster := pgtest.Cluster(t, map[string]string{
		"synchronous_commit": "off", "wal_writer_delay": "10s", "wal_writer_flush_after": "1GB",
	})
	pooled := rig.StartPooler(t, cluster.URL(""))
	direct := rig.WorldAt(t, cluster.URL(""))
	if err := postgres.Migrate(t.Context(), pooled); err != nil {
		t.Fatalf("nothing is to be done: %v", err)
	}
	if _, err := direct.Pool.Exec(t.Context(), `CREATE DATABASE fresh`); err != nil {
		t.Fatal(err)
	}
	fresh := strings.Replace(pooled, "/inboxd?", "/fresh?", 1)
	if err := postgres.Migrate(t.Context(), fresh); err == nil || !strings.Contains(err.Error(), "PostgreSQL itself") {
		t.Fatalf("migrations that nothing holds together: %v", err)
	}
	w := &rig.World{URL: pooled, Token: direct.Token, Pool: direct.Pool}
	handler := rig.NewDownstream(t, nil)
	instances := []*rig.Instance{w.Start(t), w.Start(t)}
	rig.RegisterShop(t, instances[0])
	rig.RegisterHandler(t, instances[0], "books", handler.URL, map[string]any{"timeout": "1s"})
	var turn atomic.Int64
	load := rig.StartLoad(8, func() string { return instances[turn.Add(1)%2].Public })
	defer load.Stop()
	rig.Eventually(t, "messages are acknowledged", func() bool { return load.Count() > 200 })
	if err := cluster.Kill(); err != nil {
		t.Fatal(err)
	}
	if err := cluster.Restart(t.Context()); err != nil {
		t.Fatal(err)
	}
	before := load.Count()
	rig.Eventually(t, "work goes on", func() bool { return load.Count() > before+20 })
	load.Stop()
	w.Pool.Reset()
	if lost := load.Missing(t, w); len(lost) > 0 {
		t.Errorf("%d of %d acknowledged messages have no row", len(lost), load.Count())
	}
	shop := rig.OpenShop(t, cluster.URL(""))
	rig.RegisterOutbox(t, instances[0], "orders", pooled)
	for order := range 20 {
		if _, err := shop.Change(t.Context(), order%5, func() {}, true); err != nil {
			t.Fatal(err)
		}
	}
	rig.Eventually(t, "the outbox is empty", func() bool {
		return w.Count(t, `SELECT count(*) FROM outbox_task`) == 0 &&
			w.Count(t, `SELECT count(*) FROM inbox_message WHERE message_type = 'order.changed'`) == 20
	})
	rig.Eventually(t, "every delivery is DONE", func() bool { return w.Count(t, `SELECT count(*) FROM delivery`) == 0 })
	for _, i := range instances {
		if i.Probe("/readyz") != http.StatusOK {
			t.Error("an instance isn't ready")
		}
	}
	w.CheckClean(t)
}
