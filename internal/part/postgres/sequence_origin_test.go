//go:build system

package postgres_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/devpg"
	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/internal/testing/installed"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// history is an installation on its own server, with the highest number and fence that its handler has seen.
type history struct {
	*fixture
	server        *devpg.Cluster
	number, fence int64
}

func newHistory(t *testing.T, settings map[string]string) *history {
	t.Helper()
	h := &history{server: pgtest.Cluster(t, settings)}
	h.fixture = fixtureAt(t, h.server.URL(""))
	h.Exec(t, `UPDATE sequence_guard SET keep_numbers = false, writer = xid(pg_current_xact_id())`) // as in production
	h.deliver(t)
	return h
}

// deliver delivers a new message, whose number and fence must be above all earlier ones.
func (h *history) deliver(t *testing.T) {
	t.Helper()
	number, fence := h.deliverNew(t, fmt.Sprint("after ", h.number))
	if number <= h.number || fence <= h.fence || max(number, fence) >= exactInJavaScript {
		t.Fatalf("number %d and fence %d follow %d and %d", number, fence, h.number, h.fence)
	}
	h.number = number
	h.fence = fence
}

// moveTo continues the history in another database.
func (h *history) moveTo(t *testing.T, url string) {
	t.Helper()
	pool, err := pgxpool.New(t.Context(), url)
	must(t, err)
	t.Cleanup(pool.Close)
	h.fixture = &fixture{
		&storetest.Fixture{Pool: pool, SourceID: h.SourceID, HandlerID: h.HandlerID, Version: h.Version},
	}
	h.reopen(t, url)
}

func (h *history) restart(t *testing.T) {
	t.Helper()
	must(t, h.server.Restart(t.Context()))
	h.reopen(t, h.server.URL(""))
}

// keepUnloggedTables makes the guard survive every recovery, as on Aurora.
func (h *history) keepUnloggedTables(t *testing.T) {
	t.Helper()
	h.Exec(t, `ALTER TABLE sequence_guard SET LOGGED`)
	h.Exec(t, `UPDATE sequence_guard SET writer = xid(pg_current_xact_id())`)
}

// restoreFiles copies the files of the server, which must be down. It loses a message, and moves to the copy.
func (h *history) restoreFiles(t *testing.T) {
	t.Helper()
	must(t, h.server.Stop(t.Context()))
	must(t, os.RemoveAll(filepath.Join(h.server.Dir(), "data", "postmaster.pid")))
	//nolint:usetesting // under root, the server runs as another user, who can't enter t.TempDir
	dir, err := os.MkdirTemp(filepath.Dir(h.server.Dir()), "own-")
	must(t, err)
	restored, err := devpg.Start(t.Context(), devpg.Options{
		Dir: dir, From: h.server.Dir(), Settings: map[string]string{"fsync": "off", "shared_buffers": "16MB"},
	})
	must(t, err)
	t.Cleanup(func() {
		ctx := context.WithoutCancel(t.Context())
		must(t, errors.Join(restored.Kill(), restored.Stop(ctx), devpg.Remove(ctx, dir)))
	})
	h.restart(t)
	h.deliver(t)
	h.moveTo(t, restored.URL(""))
}

// failOver loses a message, and moves to a promoted standby.
func (h *history) failOver(t *testing.T) {
	t.Helper()
	standby := pgtest.Standby(t, h.server)
	must(t, standby.Stop(t.Context()))
	h.reopen(t, h.server.URL(""))
	h.deliver(t)
	must(t, errors.Join(h.server.Kill(), standby.Restart(t.Context())))
	h.moveTo(t, standby.URL(""))
	h.Exec(t, `SELECT pg_promote(true, 600)`)
}

// await polls until the query returns true. It ignores errors, because the server may be recovering.
func (h *history) await(t *testing.T, query string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	for holds := false; !holds; time.Sleep(10 * time.Millisecond) {
		if err := h.Pool.QueryRow(ctx, query).Scan(&holds); ctx.Err() != nil {
			t.Fatalf("%s never became true: %v", query, err)
		}
	}
}

// shadow replaces one of PostgreSQL's functions in the fixture's database.
func (f *fixture) shadow(t *testing.T, signature, body string) {
	t.Helper()
	f.Exec(t, `CREATE OR REPLACE FUNCTION public.`+signature+` LANGUAGE plpgsql AS $$ BEGIN `+body+`; END $$`)
	f.Exec(t, `ALTER DATABASE `+f.Pool.Config().ConnConfig.Database+` SET search_path = public, pg_catalog`)
	f.reopen(t, f.Pool.Config().ConnString())
}

// TestNumbersAreNeverReused: whatever happens to the database, numbers and fences continue above those that a handler
// has seen. Only a recovery is reported.
func TestNumbersAreNeverReused(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		name     string
		settings map[string]string
		happen   func(t *testing.T, h *history)
		notices  int
	}{
		{"set up again on an empty database", nil, func(t *testing.T, h *history) {
			h.Exec(t, `CREATE DATABASE empty`)
			must(t, postgres.Migrate(t.Context(), h.server.URL("empty")))
			h.fixture = fixtureAt(t, h.server.URL("empty"))
		}, 0},
		{"restart", nil, func(t *testing.T, h *history) { h.restart(t) }, 0},
		{"restart after a reset of the statistics", nil, func(t *testing.T, h *history) {
			h.Exec(t, `SELECT pg_stat_reset_shared('archiver')`)
			h.restart(t)
		}, 0},
		{"restart that empties unlogged tables", nil, func(t *testing.T, h *history) {
			h.Exec(t, `TRUNCATE sequence_guard`)
			h.restart(t)
		}, 0},
		{"restart on Neon", map[string]string{"neon.timeline_id": "a1"}, func(t *testing.T, h *history) {
			crash(t, h.server) // loses unlogged tables and statistics
			h.reopen(t, h.server.URL(""))
		}, 0},
		{"restore on Neon", map[string]string{"neon.timeline_id": "a1"}, func(t *testing.T, h *history) {
			h.Exec(t, `ALTER DATABASE inboxd SET neon.timeline_id = 'b2'`)
			h.restart(t)
		}, 1},
		{"crash", nil, func(t *testing.T, h *history) {
			crash(t, h.server)
			h.reopen(t, h.server.URL(""))
		}, 1},
		{"crash, then a restart", nil, func(t *testing.T, h *history) {
			crash(t, h.server)
			h.restart(t)
		}, 1},
		{"crash of one server process", nil, func(t *testing.T, h *history) {
			must(t, syscall.Kill(int(h.Value(t, `SELECT pg_backend_pid()`)), syscall.SIGKILL))
			h.await(t, `SELECT NOT EXISTS (SELECT FROM sequence_guard)`)
			h.reopen(t, h.server.URL(""))
		}, 1},
		{"failover", nil, func(t *testing.T, h *history) { h.failOver(t) }, 1},
		{"failover that keeps unlogged tables", nil, func(t *testing.T, h *history) {
			h.keepUnloggedTables(t)
			h.failOver(t)
		}, 1},
		{"copy of a stopped server without WAL functions", nil, func(t *testing.T, h *history) {
			h.shadow(t, `pg_current_wal_lsn() RETURNS pg_lsn`, `RAISE 'not supported'`)
			h.restoreFiles(t)
		}, 0},
		{"copy of a stopped server", nil, func(t *testing.T, h *history) { h.restoreFiles(t) }, 0},
		{"snapshot of a running server that keeps unlogged tables", nil, func(t *testing.T, h *history) {
			h.keepUnloggedTables(t)
			must(t, h.server.Kill())
			h.restoreFiles(t)
		}, 1},
		{"point-in-time recovery", nil, func(t *testing.T, h *history) {
			h.keepUnloggedTables(t)
			restored := pgtest.Standby(t, h.server)
			h.moveTo(t, restored.URL(""))
			h.Exec(t, `ALTER SYSTEM SET recovery_target_name = 'good'`)
			h.Exec(t, `ALTER SYSTEM SET recovery_target_action = 'promote'`)
			must(t, restored.Stop(t.Context()))
			h.moveTo(t, h.server.URL(""))
			h.deliver(t)
			h.Exec(t, `SELECT pg_create_restore_point('good')`)
			h.deliver(t)
			must(t, restored.Restart(t.Context()))
			h.moveTo(t, restored.URL(""))
			h.await(t, `SELECT NOT pg_is_in_recovery()`)
		}, 1},
		{"copy of a template, under the same name", nil, func(t *testing.T, h *history) {
			h.moveTo(t, h.server.URL("postgres"))
			admin := h.fixture
			admin.Exec(t, `SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = 'inboxd'`)
			admin.Exec(t, `CREATE DATABASE backup TEMPLATE inboxd`)
			h.moveTo(t, h.server.URL(""))
			h.deliver(t)
			admin.Exec(t, `DROP DATABASE inboxd WITH (FORCE)`)
			admin.Exec(t, `ALTER DATABASE backup RENAME TO inboxd`)
			h.moveTo(t, h.server.URL(""))
		}, 1},
		{"dump that is restored into the same database", nil, func(t *testing.T, h *history) {
			installed.Program(t, "pg_dump")
			dump, err := exec.CommandContext(t.Context(), "pg_dump", "-Fc", "--dbname", h.server.URL("")).Output()
			must(t, err)
			h.deliver(t)
			h.Exec(t, `DROP SCHEMA public CASCADE; CREATE SCHEMA public`)
			restore := exec.CommandContext(t.Context(), "pg_restore", "--dbname", h.server.URL(""))
			restore.Stdin = bytes.NewReader(dump)
			if out, err := restore.CombinedOutput(); err != nil {
				t.Fatalf("pg_restore: %v: %s", err, out)
			}
			h.reopen(t, h.server.URL(""))
		}, 1},
		{"logical replication", map[string]string{"wal_level": "logical"}, func(t *testing.T, h *history) {
			const tables = `source, handler, snapshot_version, inbox_key, inbox_message, sequence_jump, sequence_origin`
			h.Exec(t, `CREATE PUBLICATION move FOR TABLE `+tables)
			h.moveTo(t, pgtest.Cluster(t, map[string]string{"wal_retrieve_retry_interval": "10ms"}).URL(""))
			h.Exec(t, `TRUNCATE `+tables+` CASCADE`)
			h.Exec(t, `CREATE SUBSCRIPTION move CONNECTION '`+h.server.URL("")+`' PUBLICATION move`)
			h.await(t, `SELECT bool_and(srsubstate IN ('s', 'r')) FROM pg_subscription_rel`)
			h.Exec(t, `DROP SUBSCRIPTION move`)
			// An erasure reads the sequence without drawing from it.
			must(t, h.CreateErasure(t.Context(), storetest.Operator, &inbox.Erasure{}))
			if top := h.Value(t, `SELECT top FROM erasure`); top <= h.number {
				t.Errorf("an erasure ends at number %d, before message %d", top, h.number)
			}
		}, 1},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			h := newHistory(t, test.settings)
			test.happen(t, h)
			h.deliver(t)
			jumped := h.number
			h.deliver(t)
			if h.number != jumped+1 {
				t.Errorf("number %d follows %d, although nothing has happened", h.number, jumped)
			}
			if notices, err := h.ReportJumps(t.Context()); err != nil || len(notices) != test.notices {
				t.Errorf("ReportJumps = %v, %v, want %d notices", notices, err, test.notices)
			}
		})
	}
}

// TestWrongClock: with any clock, two new databases get different numbers, and many restarts don't use up the numbers.
func TestWrongClock(t *testing.T) {
	t.Parallel()
	const right = "+0 s"
	for _, offset := range []string{"-60 years", "-1 hour", "10 years", "500 years"} {
		t.Run(offset, func(t *testing.T) {
			t.Parallel()
			setClock := func(f *fixture, offset string) {
				f.shadow(t, `clock_timestamp() RETURNS timestamptz`,
					`RETURN pg_catalog.clock_timestamp() + interval '`+offset+`'`)
			}
			h := &history{fixture: newFixture(t)}
			other := &history{fixture: newFixture(t)}
			for _, h := range []*history{h, other} {
				setClock(h.fixture, offset)
				h.Exec(t, `DELETE FROM sequence_guard`)
				h.deliver(t)
			}
			if h.number == other.number {
				t.Errorf("two new databases begin with the number %d", h.number)
			}
			for _, offset := range []string{right, offset, right} {
				setClock(h.fixture, offset)
				h.Exec(t, `DELETE FROM sequence_guard`)
				h.deliver(t)
			}
			before := h.number
			for range 10 {
				h.Exec(t, `DELETE FROM sequence_guard`)
				h.deliver(t)
			}
			if used := h.number - before; used > time.Hour.Microseconds() {
				t.Errorf("ten restarts have used %d numbers", used)
			}
		})
	}
}

// TestKeepNumbers: inboxd dev keeps its small numbers through a restart, but not through a crash.
func TestKeepNumbers(t *testing.T) {
	t.Parallel()
	h := &history{server: pgtest.Cluster(t, nil)}
	h.fixture = fixtureAt(t, h.server.URL(""))
	h.deliver(t)
	h.restart(t)
	must(t, postgres.KeepNumbers(t.Context(), h.server.URL("")))
	h.deliver(t)
	if h.number != 2 {
		t.Errorf("the number after a restart is %d, want 2", h.number)
	}
	crash(t, h.server)
	h.reopen(t, h.server.URL(""))
	must(t, postgres.KeepNumbers(t.Context(), h.server.URL("")))
	const shortestJump = 1e9 // a longer one depends on the date
	h.deliver(t)
	if h.number < shortestJump {
		t.Errorf("the number after a crash is %d, want a jump", h.number)
	}
}
