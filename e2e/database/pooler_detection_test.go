//go:build system

package database_test

import (
	"context"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
)

// poolerClient opens a connection of another application.
func poolerClient(t *testing.T, url string) *pgconn.PgConn {
	t.Helper()
	conn, err := pgconn.Connect(t.Context(), url)
	noError(t, err)
	t.Cleanup(func() { _ = conn.Close(context.Background()) })
	return conn
}

// seenAsPooled opens a pool, uses it, and reports whether it has taken the URL for a pooler in transaction mode.
func seenAsPooled(t *testing.T, url string) bool {
	t.Helper()
	db, err := postgres.Open(t.Context(), url, 2)
	noError(t, err)
	defer db.Close()
	noError(t, db.Ready(t.Context()))
	condition, err := db.Condition(t.Context())
	noError(t, err)
	return condition.Pooled
}

// TestBusyPooler: a pooler in transaction mode is detected however its other clients use the sessions, and they never
// get inboxd's settings.
func TestBusyPooler(t *testing.T) {
	t.Parallel()
	for _, setting := range []string{"server_round_robin = 0", "server_round_robin = 1"} {
		t.Run(setting, func(t *testing.T) {
			t.Parallel()
			pooled := rig.StartPooler(t, pgtest.New(t).URL, setting, "default_pool_size = 3") + "&connect_timeout=60"
			var load sync.WaitGroup
			defer load.Wait()
			running, stop := context.WithCancel(t.Context())
			defer stop()
			for range 3 {
				conn := poolerClient(t, pooled)
				load.Go(func() {
					for running.Err() == nil {
						const query = `SELECT current_setting('row_security'), pg_sleep(random() / 1000)`
						results, err := conn.Exec(t.Context(), query).ReadAll()
						if err != nil || string(results[0].Rows[0][0]) != "on" {
							t.Errorf("another client has inboxd's settings, or fails: %v", err)
							return
						}
					}
				})
			}
			for run := range 30 {
				if !seenAsPooled(t, pooled) {
					t.Fatalf("run %d didn't detect the pooler", run)
				}
			}
		})
	}
}

// TestPoolMode: the URL's pool_mode replaces the detection.
func TestPoolMode(t *testing.T) {
	t.Parallel()
	direct := pgtest.New(t).URL
	session := rig.StartPooler(t, direct, "pool_mode = session") + "&connect_timeout=60"
	if seenAsPooled(t, session) {
		t.Error("a pooler in session mode is taken for one in transaction mode")
	}
	if !seenAsPooled(t, session+"&pool_mode=transaction") {
		t.Error("pool_mode=transaction has no effect")
	}
	// Detection would need a second session.
	single := rig.StartPooler(t, direct, "pool_mode = session", "default_pool_size = 1") + "&connect_timeout=60"
	rig.Local(t, 0, "migrate", "up", "--database-url", single+"&pool_mode=session")
	said := rig.Local(t, 1, "check", "--database-url", session+"&pool_mode=s3cret")
	if !strings.Contains(said, "pool_mode must be session or transaction") || strings.Contains(said, "s3cret") {
		t.Errorf("an unknown mode is reported as %q", said)
	}
}

// TestDoctorNamesAFullPool: a pooler accepts a client for which it has no session, and lets it wait.
func TestDoctorNamesAFullPool(t *testing.T) {
	t.Parallel()
	for name, settings := range map[string][]string{
		"session":      {"pool_mode = session"},
		"transaction":  nil,
		"wait timeout": {"pool_mode = session", "query_wait_timeout = 1"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			pooled := rig.StartPooler(t, pgtest.New(t).URL, append(settings, "default_pool_size = 1")...)
			noError(t, poolerClient(t, pooled).Exec(t.Context(), "BEGIN").Close())
			found := rig.Findings(t, "--api", "http://"+rig.FreeAddresses(t, 1)[0], "--database-url", pooled)
			if !slices.Contains(rig.Kinds(found), "pool_full") {
				t.Errorf("it finds %+v", found)
			}
		})
	}
}
