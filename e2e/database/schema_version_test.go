//go:build system

package database_test

import (
	"bytes"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
	"github.com/inboxd/inboxd/program"
)

// TestDatabaseOfANewerRelease: this release keeps working on a database that a newer release has migrated, and reports
// that to operators.
func TestDatabaseOfANewerRelease(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	var log rig.LockedBuffer
	i := w.Start(t, func(cfg *gateway.Config) { cfg.Log = zerolog.New(&log) })
	rig.RegisterShop(t, i)
	w.Exec(t, `INSERT INTO goose_db_version (version_id, is_applied) VALUES (9999, true)`)

	const want = "a newer release of inboxd has migrated the database to schema 9999"
	var out bytes.Buffer
	status := program.Run(t.Context(), []string{"migrate", "up", "--database-url", w.URL}, &out, &out, nil)
	if status != 0 || !strings.Contains(out.String(), want) {
		t.Errorf("migrate up ended with %d and said %q", status, out.String())
	}
	rig.Eventually(t, "/readyz tells of it, and says that the instance is ready", func() bool {
		response, err := http.Get(i.Admin + "/readyz")
		if err != nil {
			t.Fatal(err)
		}
		defer response.Body.Close()
		text, err := io.ReadAll(response.Body)
		return err == nil && response.StatusCode == http.StatusOK && strings.Contains(string(text), want)
	})
	if n := strings.Count(log.String(), want); n != 1 {
		t.Errorf("the log tells of it %d times:\n%s", n, log.String())
	}
	if status, _, err := rig.PostShop(t.Context(), http.DefaultClient, i.Public, "m1",
		[]byte("{}")); status != http.StatusOK {
		t.Errorf("a message is answered %d, %v", status, err)
	}
	another := w.Start(t)
	status, _, err := rig.PostShop(t.Context(), http.DefaultClient, another.Public, "m2", []byte("{}"))
	if status != http.StatusOK {
		t.Errorf("an instance that starts then answers %d, %v", status, err)
	}
}

// TestMigrateNeedsTheSchemaVersion: without the version, an upgrade couldn't warn about the order of messages.
func TestMigrateNeedsTheSchemaVersion(t *testing.T) {
	t.Parallel()
	url := pgtest.New(t).URL
	holder := poolerClient(t, url)
	noError(t, holder.Exec(t.Context(), "BEGIN; LOCK goose_db_version").Close())
	var out strings.Builder
	ended := make(chan int, 1)
	go func() {
		ended <- program.Run(t.Context(), []string{"migrate", "up", "--database-url", url}, &out, &out, nil)
	}()
	const endReader = `SELECT pg_terminate_backend(pid, 60000) FROM pg_locks
		WHERE NOT granted AND pg_backend_pid() = ANY (pg_blocking_pids(pid))`
	rig.Eventually(t, "the read of the version is interrupted", func() bool {
		results, err := holder.Exec(t.Context(), endReader).ReadAll()
		noError(t, err)
		return len(results[0].Rows) > 0
	})
	noError(t, holder.Exec(t.Context(), "COMMIT").Close())
	if status := <-ended; status != 1 || !strings.Contains(out.String(), "read the schema's version") {
		t.Errorf("migrate up ended with %d and said %q", status, out.String())
	}
}
