//go:build system

package faults_test

import (
	"bytes"
	"fmt"
	"net/http"
	"os"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
)

// startShop returns an instance with the source shop, when the spool and the database know of each other.
func (w *spoolWorld) startShop(t *testing.T, change ...func(*gateway.Config)) *rig.Instance {
	t.Helper()
	i := w.Start(t, append(change, spoolIn(w.folder))...)
	rig.RegisterShop(t, i)
	w.awaitCopy(t, 1)
	rig.Eventually(t, "the spool has an owner and a row", func() bool {
		_, err := os.Stat(w.folder + "/owner/database")
		return err == nil && w.Count(t, `SELECT count(*) FROM spool WHERE in_use`) == 1
	})
	return i
}

// at returns the world at another URL, without writing to its database.
func (w *spoolWorld) at(t *testing.T, url string) *rig.World {
	t.Helper()
	pool, err := pgxpool.New(t.Context(), url)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(pool.Close)
	return &rig.World{URL: url, Token: w.Token, Pool: pool}
}

// dumpTo restores a dump into a new database on the same server.
func (w *spoolWorld) dumpTo(t *testing.T, name string) *rig.World {
	t.Helper()
	w.Exec(t, `CREATE DATABASE `+name)
	w.CopyTo(t, w.server.URL(name))
	return w.at(t, w.server.URL(name))
}

// closeDatabase ends all connections to one database of the server, and refuses new ones.
func (w *spoolWorld) closeDatabase(t *testing.T, name string) {
	t.Helper()
	server := w.at(t, w.server.URL("postgres"))
	server.Exec(t, `ALTER DATABASE `+name+` ALLOW_CONNECTIONS false`)
	rig.Eventually(t, "its sessions have ended", func() bool {
		return server.Count(t, `SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE datname = $1`, name) == 0
	})
}

func (w *spoolWorld) database() string { return w.Pool.Config().ConnConfig.Database }

func awaitStored(t *testing.T, w *rig.World, id string) {
	t.Helper()
	rig.Eventually(t, id+" is taken in", func() bool {
		return w.Count(t, `SELECT count(*) FROM inbox_key WHERE message_id = $1`, id) == 1
	})
}

func stop(t *testing.T, i *rig.Instance) {
	t.Helper()
	if err := i.Stop(); err != nil {
		t.Fatal(err)
	}
}

// TestCopyLeavesTheSpoolAlone: staging runs on a dump of production, on the same server and with the same settings.
func TestCopyLeavesTheSpoolAlone(t *testing.T) {
	t.Parallel()
	w := newSpoolWorld(t)
	production := w.startShop(t)
	copied := w.dumpTo(t, "staging")
	w.closeDatabase(t, w.database())
	mustSpool(t, production, "shop", "paid", "{}")
	sources := rig.ReadFile(t, w.folder+"/sources")

	staging := copied.Start(t, spoolIn(w.folder))
	registerLikeShop(t, staging, "trial", "{header:X-Id}")
	staging.FindingWith(t, "instance_failing", "inboxd spool adopt")
	flags := []string{"--database-url", copied.URL, "--spool", "file://" + w.folder, "--secret-keys", rig.SecretKeys}
	rig.WantTexts(t, "rekey", rig.Local(t, 1, append([]string{"secrets", "rekey"}, flags...)...), "another database")
	rig.Eventually(t, "an incident is open", func() bool {
		return copied.Count(t, `SELECT count(*) FROM incident AS i WHERE i::text LIKE '%another database%'`) == 1
	})
	w.closeDatabase(t, "staging")
	if status, _ := postTo(t, staging, "shop", "made-up", "{}"); status != http.StatusServiceUnavailable {
		t.Errorf("without its database, the copy answers %d, so production would get its request", status)
	}
	if len(filesIn(t, w.folder+"/requests")) != 1 || !bytes.Equal(sources, rig.ReadFile(t, w.folder+"/sources")) {
		t.Fatal("the copy has changed the spool")
	}

	w.at(t, w.server.URL("postgres")).Exec(t, `ALTER DATABASE staging ALLOW_CONNECTIONS true`)
	copied.Pool.Reset()
	rig.WantTexts(t, "adopt", rig.Local(t, 0, append([]string{"spool", "adopt"}, flags...)...), "has 1 request")
	awaitStored(t, copied, "paid")
	w.awaitCopy(t, 2)
}

// TestSpoolFollowsItsDatabase: in each case, a new instance takes in a request without an operator.
func TestSpoolFollowsItsDatabase(t *testing.T) {
	t.Parallel()
	takeIn := func(t *testing.T, w *spoolWorld, url string) {
		t.Helper()
		next := w.at(t, url)
		next.Start(t, spoolIn(w.folder))
		awaitStored(t, next, "paid")
	}
	t.Run("through a pooler", func(t *testing.T) {
		t.Parallel()
		w := newSpoolWorld(t)
		i := w.startShop(t)
		w.closeDatabase(t, w.database())
		mustSpool(t, i, "shop", "paid", "{}")
		stop(t, i)
		w.at(t, w.server.URL("postgres")).Exec(t, `ALTER DATABASE `+w.database()+` ALLOW_CONNECTIONS true`)
		w.at(t, rig.StartPooler(t, w.URL)).Start(t, spoolIn(w.folder))
		awaitStored(t, w.at(t, w.URL), "paid")
	})
	t.Run("after a restore in place", func(t *testing.T) {
		t.Parallel()
		w := newSpoolWorld(t)
		i := w.startShop(t)
		rig.Local(t, 0, "check", "--database-url", w.dumpTo(t, "restored").URL)
		server := w.at(t, w.server.URL("postgres"))
		server.Exec(t, `DROP DATABASE `+w.database()+` WITH (FORCE)`)
		mustSpool(t, i, "shop", "paid", "{}")
		stop(t, i)
		server.Exec(t, `ALTER DATABASE restored RENAME TO `+w.database())
		takeIn(t, w, w.URL)
	})
	t.Run("after a failover to a new address", func(t *testing.T) {
		t.Parallel()
		w := newSpoolWorld(t)
		standby := w.at(t, pgtest.Standby(t, w.server).URL(""))
		w.Pool.Reset()
		i := w.startShop(t)
		rig.Eventually(t, "the standby follows", func() bool { return standby.Count(t, `SELECT count(*) FROM spool`) == 1 })
		if err := w.server.Stop(t.Context()); err != nil {
			t.Fatal(err)
		}
		mustSpool(t, i, "shop", "paid", "{}")
		stop(t, i)
		standby.Exec(t, `SELECT pg_promote()`)
		takeIn(t, w, standby.URL)
	})
}

// TestSpoolIsNotForgotten: an instance is stopped during an outage, and comes back without its spool.
func TestSpoolIsNotForgotten(t *testing.T) {
	t.Parallel()
	w := newSpoolWorld(t)
	log := &rig.LockedBuffer{}
	i := w.startShop(t, func(c *gateway.Config) { c.Log = zerolog.New(log) })
	w.stopDatabase(t, 1)
	for n := range 3 {
		mustSpool(t, i, "shop", fmt.Sprint("m", n), "{}")
	}
	stop(t, i)
	rig.WantTexts(t, "the log", log.String(), `"requests":3`, "left in the spool", w.folder)

	w.startDatabase(t)
	const aDayLater = `UPDATE spool SET measured_at = measured_at - interval '1 day'`
	w.Exec(t, aDayLater)
	without := w.Start(t)
	id := string(rig.ReadFile(t, w.folder+"/id"))
	rig.WantTexts(t, "the finding", fmt.Sprint(without.Finding(t, "spool_unwatched")), w.folder, "spool dismiss '"+id)
	without.Expect(t, 1, "messages erase --text grace@example.org --reason ticket --yes", "still in the spool")
	rig.Local(t, 1, "spool", "dismiss", "unknown", "--database-url", w.URL)
	rig.Local(t, 0, "spool", "dismiss", id, "--database-url", w.URL)
	without.AwaitNoFinding(t, "spool_unwatched")
	without.Expect(t, 0, "audit --action spool.dismiss", w.folder)

	// A spool that its last instance leaves empty is no finding.
	i = w.Start(t, spoolIn(w.folder))
	awaitStored(t, w.World, "m2")
	rig.Eventually(t, "the spool is empty", func() bool { return len(filesIn(t, w.folder+"/requests")) == 0 })
	stop(t, i)
	w.Exec(t, aDayLater)
	without.AwaitNoFinding(t, "spool_unwatched")
}
