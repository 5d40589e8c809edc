//go:build system

package upgrade_test

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/e2e/internal/released"
	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/program"
)

const (
	dump87  = "../testdata/upgrade/schema87.sql"
	state87 = "../testdata/upgrade/setup87/state"
)

// blockedUpgrade is a database of schema 87, in which an open transaction has run a statement.
type blockedUpgrade struct {
	*rig.World
	blocker pgx.Tx
	named   string // how inboxd names the blocker's session
}

func newBlockedUpgrade(t *testing.T, statement string) *blockedUpgrade {
	t.Helper()
	w := rig.NewWorld(t)
	rig.RestoreDump(t, w.URL, dump87)
	w.Exec(t, `UPDATE handler SET paused = true`)
	return block(t, w, statement)
}

func block(t *testing.T, w *rig.World, statement string) *blockedUpgrade {
	t.Helper()
	tx, err := w.Pool.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = tx.Rollback(context.WithoutCancel(t.Context())) })
	if _, err := tx.Exec(t.Context(), `SET LOCAL application_name = 'pg_dump'; `+statement); err != nil {
		t.Fatal(err)
	}
	return &blockedUpgrade{w, tx, fmt.Sprintf(`the session %d (application "pg_dump"`, tx.Conn().PgConn().PID())}
}

// command is an inboxd command that runs in the background.
type command struct {
	output rig.LockedBuffer
	ended  chan struct{}
	status int
}

func (u *blockedUpgrade) start(t *testing.T, args ...string) *command {
	t.Helper()
	c := &command{ended: make(chan struct{})}
	go func() {
		defer close(c.ended)
		c.status = program.Run(t.Context(), append(args, "--database-url", u.URL), &c.output, &c.output, nil)
	}()
	t.Cleanup(func() {
		<-c.ended
		if t.Failed() {
			t.Logf("inboxd %s printed:\n%s", args[0], &c.output)
		}
	})
	return c
}

func (u *blockedUpgrade) serve(t *testing.T, args ...string) (*rig.Instance, *command) {
	t.Helper()
	at := rig.FreeAddresses(t, 2)
	c := u.start(t, append([]string{
		"serve", "--migrate", "--listen", at[0], "--admin-listen", at[1], "--drain-delay=0s",
		"--secret-keys", strings.TrimSpace(string(rig.ReadFile(t, state87+"/secret-keys"))),
	}, args...)...)
	i := &rig.Instance{Public: "http://" + at[0], Admin: "http://" + at[1]}
	rig.Eventually(t, "/healthz answers", func() bool { return i.Probe("/healthz") == http.StatusOK })
	return i, c
}

// timesNamed counts how often the command has named the blocker, in a log or in plain text.
func (u *blockedUpgrade) timesNamed(c *command) int {
	return strings.Count(strings.ReplaceAll(c.output.String(), `\"`, `"`), u.named)
}

// TestUpgradeDuringBackup takes the lock that pg_dump takes, and upgrades with the spool of the earlier release.
func TestUpgradeDuringBackup(t *testing.T) {
	t.Parallel()
	u := newBlockedUpgrade(t, `LOCK TABLE source IN ACCESS SHARE MODE`)
	spool := t.TempDir()
	released.CopySpool(t, state87+"/spool", spool, dump87, string(rig.ReadFile(t, state87+"/secret-keys")))
	if err := os.RemoveAll(filepath.Join(spool, "owner")); err != nil { // it names the address of the dump's database
		t.Fatal(err)
	}
	const messages = `SELECT count(*) FROM inbox_message`
	before := u.Count(t, messages)

	i, serve := u.serve(t, "--spool", "file://"+spool)
	up := u.start(t, "migrate", "up")
	for n := 6; n <= 9; n++ {
		released.PostOrderState(t, i, schema87Shops, n, "north", 57)
	}
	rig.Eventually(t, "both commands name the backup", func() bool { return u.timesNamed(serve)*u.timesNamed(up) > 0 })
	if status, stored := i.Probe("/readyz"), u.Count(t, messages)-before; status != http.StatusOK || stored != 0 {
		t.Errorf("during the backup /readyz answers %d, and %d messages were stored; want 200 and none", status, stored)
	}

	if err := u.blocker.Rollback(t.Context()); err != nil {
		t.Fatal(err)
	}
	<-up.ended
	if up.status != 0 {
		t.Errorf("migrate up ended with %d", up.status)
	}
	var states []int
	rig.Eventually(t, "the requests are stored", func() bool {
		rows, _ := u.Pool.Query(t.Context(), `
SELECT substring(convert_from(body, 'UTF8') FROM '"n": *(\d+)')::int FROM inbox_message
WHERE source_id = (SELECT id FROM source WHERE name = 'shops') ORDER BY id`)
		var err error
		states, err = pgx.CollectRows(rows, pgx.RowTo[int])
		return err == nil && len(states) >= 9
	})
	if want := []int{1, 2, 3, 4, 5, 6, 7, 8, 9}; !slices.Equal(states, want) {
		t.Errorf("the states were stored as %v, want %v", states, want)
	}
	if a, b := u.timesNamed(serve), u.timesNamed(up); a != 1 || b != 1 {
		t.Errorf("serve named the backup %d times, and migrate up %d times; want once each", a, b)
	}
}

// TestUpgradeWithANewSpool has no copy of the sources, so they must be readable in the earlier schema.
func TestUpgradeWithANewSpool(t *testing.T) {
	t.Parallel()
	u := newBlockedUpgrade(t, `LOCK TABLE source IN ACCESS SHARE MODE`)
	i, _ := u.serve(t, "--spool", "file://"+t.TempDir())
	rig.Eventually(t, "the instance is ready", func() bool { return i.Probe("/readyz") == http.StatusOK })
	released.PostOrderState(t, i, schema87Shops, 6, "north", 57)
	if err := u.blocker.Rollback(t.Context()); err != nil {
		t.Fatal(err)
	}
	rig.Eventually(t, "the request is stored", func() bool {
		return u.Count(t, `SELECT count(*) FROM inbox_message WHERE position('"n": 6' IN body) > 0`) == 1
	})
}

// TestMigrationFailsAfterWaiting: the blocker adds the column that migration 90 wants to add.
func TestMigrationFailsAfterWaiting(t *testing.T) {
	t.Parallel()
	u := newBlockedUpgrade(t, `ALTER TABLE delivery ADD COLUMN excused boolean`)
	i, serve := u.serve(t, "--spool", "file://"+t.TempDir())
	i.Token = u.Token
	i.Expect(t, 1, "doctor", "until --migrate and --apply have ended")

	if err := u.blocker.Commit(t.Context()); err != nil {
		t.Fatal(err)
	}
	<-serve.ended
	if serve.status != 1 || !strings.Contains(serve.output.String(), "apply migration 90") {
		t.Errorf("serve ended with %d, want 1 and the migration's error", serve.status)
	}
}

// TestWebhooksWaitWithoutASpool: GitHub and WooCommerce never resend after a 503.
func TestWebhooksWaitWithoutASpool(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	first := w.Start(t)
	rig.RegisterShop(t, first)
	_ = first.Stop()
	u := block(t, w, `LOCK TABLE goose_db_version`)
	at := rig.FreeAddresses(t, 2)
	serve := u.start(t, "serve", "--migrate", "--listen", at[0], "--admin-listen", at[1], "--drain-delay=0s",
		"--secret-keys", rig.SecretKeys, "--commit-timeout=1m")
	rig.Eventually(t, "serve names the blocker", func() bool { return u.timesNamed(serve) > 0 })

	answered := make(chan int, 1)
	go func() {
		status, _, _ := rig.PostShop(t.Context(), http.DefaultClient, "http://"+at[0], "m1", []byte("{}"))
		answered <- status
	}()
	up := u.start(t, "migrate", "up") // by the time that it names the blocker, an instance with a spool would answer
	rig.Eventually(t, "migrate up names the blocker", func() bool { return u.timesNamed(up) > 0 })
	if err := u.blocker.Rollback(t.Context()); err != nil {
		t.Fatal(err)
	}
	if status := <-answered; status != http.StatusOK {
		t.Errorf("the webhook got %d, want 200 after the migration", status)
	}
}

// TestHiddenSessionsAreNamedAsTheCause runs as a built-in role that is no superuser.
func TestHiddenSessionsAreNamedAsTheCause(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	w.Exec(t, `REVOKE SELECT ON pg_stat_activity FROM PUBLIC; GRANT SELECT ON goose_db_version TO PUBLIC`)
	u := block(t, w, `LOCK TABLE goose_db_version`)
	u.URL += "&role=pg_signal_backend"
	up := u.start(t, "migrate", "up")
	rig.Eventually(t, "migrate up reports its wait", func() bool {
		return strings.Contains(up.output.String(), "can't find out why")
	})
	if said := up.output.String(); !strings.Contains(said, "may not read PostgreSQL's lists of sessions") {
		t.Errorf("migrate up names a wrong cause: %s", said)
	}
}
