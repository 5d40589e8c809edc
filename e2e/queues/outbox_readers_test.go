//go:build system

package queues_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/feature/outboxreader"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// publish writes n events, half of them ordered, and waits until they are relayed.
func publish(t *testing.T, shop *rig.ShopDatabase, n int) {
	t.Helper()
	storetest.Exec(t, shop.Pool, `
INSERT INTO outbox_task (ordering_key, body) SELECT nullif(n % 2, 0), '{}' FROM generate_series(1, $1) AS n`, n)
	shop.Relayed(t)
}

func storedBy(t *testing.T, w *rig.World, source string) int {
	t.Helper()
	return w.Count(t, `SELECT count(*) FROM inbox_message JOIN source AS s ON s.id = source_id WHERE name = $1`, source)
}

func wantStoredBy(t *testing.T, w *rig.World, source string, want int) {
	t.Helper()
	if got := storedBy(t, w, source); got != want {
		t.Errorf("the source %s has %d events, want %d", source, got, want)
	}
}

func stopInstance(t *testing.T, i *rig.Instance) {
	t.Helper()
	if err := i.Stop(); err != nil {
		t.Fatal(err)
	}
}

func TestOnlyTheOldestSourceReadsAnOutbox(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	shop := rig.OpenShop(t, pgtest.New(t).URL)
	i := w.Start(t)
	rig.RegisterOutbox(t, i, "first", shop.URL)
	publish(t, shop, 2)
	rig.RegisterOutbox(t, i, "second", shop.URL+"&application_name=second")
	const standsBy = outboxreader.Standby + ", namely first"
	i.FindingWith(t, "outbox_away", standsBy)
	publish(t, shop, 14)
	stopInstance(t, i)
	i = w.Start(t)
	publish(t, shop, 14)
	wantStoredBy(t, w, "first", 30)

	i.Expect(t, 0, "sources change first --no-enabled")
	i.AwaitNoFinding(t, "outbox_away")
	publish(t, shop, 4)
	wantStoredBy(t, w, "second", 4)

	i.Expect(t, 0, "sources change first --enabled")
	i.FindingWith(t, "outbox_away", standsBy)
	publish(t, shop, 30)
	wantStoredBy(t, w, "first", 60)
	i.Expect(t, 1, "doctor", "inboxd sources change second --no-enabled")
}

// newCopy starts production with an outbox, and restores a dump of its database. Both have two events.
func newCopy(t *testing.T) (w, copied *rig.World, production *rig.Instance, shop *rig.ShopDatabase) {
	t.Helper()
	w, shop = rig.NewWorld(t), rig.OpenShop(t, pgtest.New(t).URL)
	production = w.Start(t)
	rig.RegisterOutbox(t, production, "orders", shop.URL)
	publish(t, shop, 2)
	copied = rig.NewWorld(t)
	copied.Exec(t, `DROP SCHEMA public CASCADE; CREATE SCHEMA public`)
	w.CopyTo(t, copied.URL)
	copied.Token = w.Token
	return w, copied, production, shop
}

func TestCopyLeavesTheOutboxToProduction(t *testing.T) {
	t.Parallel()
	w, copied, production, shop := newCopy(t)
	drill := copied.Start(t)
	publish(t, shop, 10)
	if f := drill.FindingWith(t, "outbox_away", outboxreader.Held); !strings.Contains(f.Effect, "leave the source off") {
		t.Errorf("the finding advises: %s", f.Effect)
	}

	stopInstance(t, production)
	stopInstance(t, drill)
	drill = copied.Start(t)
	file := "sources:\n- {name: orders, provider: outbox, enabled: %t}\n"
	for _, enabled := range []bool{false, true} {
		drill.Expect(t, 0, "apply "+rig.YAMLFile(t, "orders.yaml", fmt.Sprintf(file, enabled)))
	}
	rig.Eventually(t, "the copy stays off while production restarts", func() bool {
		return fmt.Sprint(drill.RunTask(t, "outbox/orders")) == outboxreader.Held
	})
	production = w.Start(t)
	publish(t, shop, 10)
	wantStoredBy(t, w, "orders", 2+20)
	production.AwaitNoFinding(t, "outbox_away")

	stopInstance(t, production)
	drill.Expect(t, 0, "sources change orders --enabled")
	publish(t, shop, 4)
	wantStoredBy(t, copied, "orders", 2+4)
	drill.AwaitNoFinding(t, "outbox_away")
}

// A copy that starts while production is stopped looks like a real restore.
func TestProductionReturnsToACopyAtWork(t *testing.T) {
	t.Parallel()
	w, copied, production, shop := newCopy(t)
	stopInstance(t, production)
	drill := copied.Start(t)
	publish(t, shop, 4)
	wantStoredBy(t, copied, "orders", 2+4)

	production = w.Start(t)
	production.FindingWith(t, "outbox_away", outboxreader.Shared)
	rig.Eventually(t, "production gets an ordered event", func() bool {
		if _, err := shop.Change(t.Context(), 1, func() {}, true); err != nil {
			t.Fatal(err)
		}
		return storedBy(t, w, "orders") > 2
	})
	drill.FindingWith(t, "outbox_away", outboxreader.Shared)
}

// After a disaster, the old instances may still run when the new ones start.
func TestRestoreReadsBesideInstancesWithoutADatabase(t *testing.T) {
	t.Parallel()
	w, restored, old, shop := newCopy(t)
	name := w.Pool.Config().ConnConfig.Database
	restored.Exec(t, `ALTER DATABASE `+name+` ALLOW_CONNECTIONS false`)
	defer restored.Exec(t, `ALTER DATABASE `+name+` ALLOW_CONNECTIONS true`)
	restored.Exec(t, `SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_activity WHERE datname = $1`, name)
	if err := old.RunTask(t, "outbox/orders"); err != nil {
		t.Fatal(err)
	}
	restored.Start(t)
	publish(t, shop, 4)
	wantStoredBy(t, restored, "orders", 2+4)
}

func TestNewSourceLeavesAMySQLOutboxToProduction(t *testing.T) {
	inMySQL(t, func(t *testing.T, shop mysqlShop) {
		w := rig.NewWorld(t)
		rig.RegisterOutbox(t, w.Start(t), "orders", shop.relay)
		shop.change(t, 1)
		rig.Eventually(t, "production reads", func() bool { return storedBy(t, w, "orders") == 1 })
		staging := rig.NewWorld(t).Start(t)
		rig.RegisterOutbox(t, staging, "orders", shop.relay)
		staging.FindingWith(t, "outbox_away", outboxreader.Held)
		for range 20 {
			shop.run(t, `INSERT INTO outbox_task (body) VALUES ('{}')`)
		}
		rig.Eventually(t, "production has all events", func() bool { return storedBy(t, w, "orders") == 1+20 })
	})
}
