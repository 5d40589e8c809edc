//go:build system

package faults_test

import (
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
)

// TestWraparound: PostgreSQL refuses all writes, because another database can't be vacuumed. The requests wait in the
// spool or get 503, doctor names the cause, and all that was acknowledged arrives after the vacuum.
func TestWraparound(t *testing.T) {
	t.Parallel()
	server := pgtest.Cluster(t, map[string]string{"autovacuum": "on", "autovacuum_naptime": "1s"})
	w := &spoolWorld{rig.WorldAt(t, server.URL("")), server, t.TempDir()}
	spooling := w.Start(t, spoolIn(w.folder))
	rig.RegisterShop(t, spooling)
	books := rig.NewDownstream(t, func(http.ResponseWriter, *http.Request, []byte) {})
	rig.RegisterHandler(t, spooling, "books", books.URL, nil)
	bare := w.Start(t)
	w.awaitCopy(t, 1)

	repair := w.reachWraparound(t)
	rig.Eventually(t, "doctor names the wraparound", func() bool {
		status, _ := postTo(t, bare, "shop", "bare", "{}")
		if status != http.StatusServiceUnavailable {
			t.Fatalf("without a spool the answer is %d, want 503", status)
		}
		found := rig.Findings(t, "--api", bare.Admin, "--token", bare.Token, "--database-url", w.URL)
		return slices.ContainsFunc(found, func(f client.Finding) bool { return strings.Contains(f.Problem, "wraparound") })
	})
	const events = 40
	for n := range events {
		mustSpool(t, spooling, "shop", fmt.Sprint("m", n), "{}")
	}

	repair()
	rig.Eventually(t, "the app has all events", func() bool { return books.Distinct() == events })
}

// reachWraparound restarts the server beyond the last transaction id that it assigns. A missing file keeps the vacuum
// from ending that, until repair is called.
func (w *spoolWorld) reachWraparound(t *testing.T) (repair func()) {
	t.Helper()
	w.Exec(t, `CREATE DATABASE other`)
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	other, err := pgx.Connect(t.Context(), w.server.URL("other"))
	must(err)
	_, err = other.Exec(t.Context(), `CREATE TABLE broken AS SELECT 1`)
	must(err)

	var data, table, programs string
	var oldest int64
	must(other.QueryRow(t.Context(), `
SELECT current_setting('data_directory'), pg_relation_filepath('broken'),
       (SELECT setting FROM pg_config WHERE name = 'BINDIR'),
       (SELECT relfrozenxid::text::bigint FROM pg_class WHERE relname = 'broken')`,
	).Scan(&data, &table, &programs, &oldest))
	must(other.Close(t.Context()))

	must(w.server.Stop(t.Context()))
	table = filepath.Join(data, table)
	must(os.Rename(table, table+".away"))

	// The server stops three million ids before the wraparound. A file of pg_xact has two bits for each of 2^20 ids.
	next := oldest + 1<<31 - 2_900_000
	owner := rig.OwnerOf(t, data)
	segment := filepath.Join(data, "pg_xact", fmt.Sprintf("%04X", next>>20))
	must(os.WriteFile(segment, make([]byte, 1<<18), 0o600))
	program := filepath.Join(programs, "pg_resetwal")
	reset := exec.CommandContext(t.Context(), program, "-x", strconv.FormatInt(next, 10), data)
	reset.Dir = data
	if os.Geteuid() == 0 {
		must(os.Chown(segment, int(owner.Uid), int(owner.Gid)))
		reset.SysProcAttr = &syscall.SysProcAttr{Credential: owner}
	}
	if output, err := reset.CombinedOutput(); err != nil {
		t.Fatalf("pg_resetwal: %v\n%s", err, output)
	}
	w.startDatabase(t)

	return func() { must(os.Rename(table+".away", table)) }
}
