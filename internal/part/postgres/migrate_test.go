package postgres_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"testing/fstest"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// emptyDatabase returns the URL of a database without any table, and a connection to it.
func emptyDatabase(t *testing.T) (string, *pgx.Conn) {
	t.Helper()
	db := pgtest.New(t)
	conn, err := pgx.Connect(t.Context(), db.URL)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close(context.Background()) })
	if _, err := conn.Exec(t.Context(), `DROP SCHEMA public CASCADE; CREATE SCHEMA public`); err != nil {
		t.Fatal(err)
	}
	return db.URL, conn
}

// tables counts the tables in the schema.
func tables(t *testing.T, conn *pgx.Conn) int {
	t.Helper()
	var n int
	err := conn.QueryRow(t.Context(),
		`SELECT count(*) FROM pg_class WHERE relnamespace = 'public'::regnamespace AND relkind IN ('r', 'p')`).Scan(&n)
	if err != nil {
		t.Fatal(err)
	}
	return n
}

// applied returns the versions that goose has recorded.
func applied(t *testing.T, conn *pgx.Conn) []int64 {
	t.Helper()
	rows, err := conn.Query(t.Context(), `SELECT version_id FROM goose_db_version WHERE version_id > 0 ORDER BY id`)
	if err != nil {
		t.Fatal(err)
	}
	versions, err := pgx.CollectRows(rows, pgx.RowTo[int64])
	if err != nil {
		t.Fatal(err)
	}
	return versions
}

func TestMigrateAtOnce(t *testing.T) {
	t.Parallel()
	url, conn := emptyDatabase(t)
	var wg sync.WaitGroup
	for range 6 {
		wg.Go(func() {
			if err := postgres.Migrate(t.Context(), url); err != nil {
				t.Errorf("Migrate = %v", err)
			}
		})
	}
	wg.Wait()
	status, err := postgres.MigrationStatus(t.Context(), url)
	if err != nil {
		t.Fatalf("MigrationStatus = %v", err)
	}
	if got := applied(t, conn); len(got) != len(status) {
		t.Errorf("applied %v, want each of %d once", got, len(status))
	}
	for _, m := range status {
		if m.Pending() {
			t.Errorf("%s is pending", m.Name)
		}
	}
}

func TestMigrateInterrupted(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		name      string
		interrupt func(t *testing.T, cancel context.CancelFunc, conn *pgx.Conn, pid int32)
	}{
		{"by its context", func(_ *testing.T, cancel context.CancelFunc, _ *pgx.Conn, _ int32) { cancel() }},
		{"by the end of its session", func(t *testing.T, _ context.CancelFunc, conn *pgx.Conn, pid int32) {
			if _, err := conn.Exec(t.Context(), `SELECT pg_terminate_backend($1)`, pid); err != nil {
				t.Fatal(err)
			}
		}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			url, conn := emptyDatabase(t)
			// The first migration's last statement needs this lock to create partitions, so it blocks there.
			if _, err := conn.Exec(t.Context(),
				`SELECT pg_advisory_lock(hashtextextended('inboxd.make_partition', 0))`); err != nil {
				t.Fatal(err)
			}
			ctx, cancel := context.WithCancel(t.Context())
			defer cancel()
			done := make(chan error, 1)
			go func() { done <- postgres.Migrate(ctx, url) }()
			tt.interrupt(t, cancel, conn, waiter(t, conn))
			if err := <-done; err == nil {
				t.Fatal("Migrate = nil, want an error")
			}
			if n := tables(t, conn); n > 1 { // goose's own
				t.Errorf("an interrupted migration left %d tables", n)
			}
			if _, err := conn.Exec(t.Context(), `SELECT pg_advisory_unlock_all()`); err != nil {
				t.Fatal(err)
			}
			if err := postgres.Migrate(t.Context(), url); err != nil {
				t.Errorf("Migrate once more = %v", err)
			}
			if n := tables(t, conn); n < 10 {
				t.Errorf("%d tables, want all", n)
			}
		})
	}
}

// waiter returns the session of this database that waits for an advisory lock. It polls, because there is no
// notification.
func waiter(t *testing.T, conn *pgx.Conn) int32 {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	tick := time.NewTicker(5 * time.Millisecond)
	defer tick.Stop()
	for {
		var pid int32
		err := conn.QueryRow(ctx, `
SELECT l.pid FROM pg_locks AS l JOIN pg_database AS d ON d.oid = l.database
WHERE l.locktype = 'advisory' AND NOT l.granted AND d.datname = current_database()`).Scan(&pid)
		if err == nil {
			return pid
		}
		if !errors.Is(err, pgx.ErrNoRows) {
			t.Fatal(err)
		}
		<-tick.C
	}
}

// next returns a migration that a later release might add.
func next(statements string) fstest.MapFS {
	return fstest.MapFS{"90001_next.sql": {Data: []byte(statements)}}
}

// TestMigrateBesideWork: while a backup reads the tables that a migration changes, messages are still ingested and
// delivered. The same is true on the new schema.
func TestMigrateBesideWork(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	work := func(id string) {
		t.Helper()
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute) // while the reader lasts, which is for ever
		defer cancel()
		if _, err := f.Insert(ctx, f.Version, []inbox.Message{f.NewMessage(id)}); err != nil {
			t.Fatalf("%s: Insert = %v", id, err)
		}
		f.MustRecord(t, storetest.Done(f.MustClaim(t, 1)[0]))
	}
	work("before")
	reader, err := f.Pool.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = reader.Rollback(context.WithoutCancel(t.Context())) }()
	// as pg_dump does
	if _, err := reader.Exec(t.Context(), `LOCK TABLE inbox_message, delivery, outcome IN ACCESS SHARE MODE`); err != nil {
		t.Fatal(err)
	}
	migrated := make(chan error, 1)
	go func() {
		migrated <- postgres.MigrateFrom(t.Context(), f.Pool.Config().ConnString(), next(`-- +goose Up
ALTER TABLE inbox_message ADD COLUMN next integer;
ALTER TABLE delivery ADD COLUMN next integer NOT NULL DEFAULT 1;
ALTER TABLE outcome ADD COLUMN next integer;`))
	}()
	const waits = `SELECT count(*) FROM pg_stat_activity WHERE datname = current_database()
	  AND application_name = 'inboxd migrate' AND wait_event_type = 'Lock'`
	for n := range 3 {
		for f.Value(t, waits) == 0 {
			if len(migrated) > 0 {
				t.Fatalf("Migrate = %v while somebody reads", <-migrated)
			}
		}
		work(fmt.Sprint("beside it ", n))
	}
	if err := reader.Rollback(t.Context()); err != nil {
		t.Fatal(err)
	}
	for n := 0; len(migrated) == 0; n++ {
		work(fmt.Sprint("under load ", n))
	}
	if err := <-migrated; err != nil {
		t.Fatalf("Migrate = %v", err)
	}
	work("after")
	f.CheckClean(t)
}

// TestMigrationsAndLocks: a migration that lifts the lock timeout doesn't lift it for the next one, and a migration
// that loses a deadlock runs again.
func TestMigrationsAndLocks(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	files := next(`-- +goose NO TRANSACTION
-- +goose Up
SET lock_timeout = 0;
CREATE SEQUENCE tries;`)
	files["90002_after.sql"] = &fstest.MapFile{Data: []byte(`-- +goose Up
CREATE TABLE seen AS SELECT current_setting('lock_timeout') AS lock_timeout;`)}
	files["90003_victim.sql"] = &fstest.MapFile{Data: []byte(`-- +goose Up
DO $$ BEGIN IF nextval('tries') = 1 THEN RAISE deadlock_detected; END IF; END $$;`)}
	if err := postgres.MigrateFrom(t.Context(), f.Pool.Config().ConnString(), files); err != nil {
		t.Errorf("Migrate = %v", err)
	}
	if got := f.Texts(t, `SELECT lock_timeout FROM seen`)[0]; got != "250ms" {
		t.Errorf("the lock timeout of the next migration is %s, want 250ms", got)
	}
}

// TestIndexBuildInterrupted: a concurrent index build is restarted if its session ended.
func TestIndexBuildInterrupted(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	url := f.Pool.Config().ConnString()
	files := next(`-- +goose NO TRANSACTION
-- +goose Up
SET lock_timeout = 0;
DROP INDEX CONCURRENTLY IF EXISTS delivery_next;
CREATE INDEX CONCURRENTLY delivery_next ON delivery (source_id);`)
	writer, err := f.Pool.Begin(t.Context()) // for whose end the build has to wait
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = writer.Rollback(context.WithoutCancel(t.Context())) }()
	if _, err := writer.Exec(t.Context(), `LOCK TABLE delivery IN ROW EXCLUSIVE MODE`); err != nil {
		t.Fatal(err)
	}
	migrated := make(chan error, 1)
	go func() { migrated <- postgres.MigrateFrom(t.Context(), url, files) }()
	const invalid = `SELECT count(*) FROM pg_index WHERE NOT indisvalid`
	for f.Value(t, invalid) == 0 {
		if len(migrated) > 0 {
			t.Fatalf("Migrate = %v before the index was there", <-migrated)
		}
	}
	f.Exec(t, `SELECT pg_terminate_backend(pid) FROM pg_stat_activity `+
		`WHERE datname = current_database() AND application_name = 'inboxd migrate'`)
	if err := <-migrated; err == nil {
		t.Fatal("Migrate = nil, want an error")
	}
	if n := f.Value(t, invalid); n != 1 {
		t.Fatalf("%d indexes are half built, want 1", n)
	}
	if err := writer.Rollback(t.Context()); err != nil {
		t.Fatal(err)
	}
	if err := postgres.MigrateFrom(t.Context(), url, files); err != nil {
		t.Fatalf("Migrate once more = %v", err)
	}
	if n := f.Value(t,
		`SELECT count(*) FROM pg_index WHERE indisvalid AND indexrelid = 'delivery_next'::regclass`); n != 1 ||
		f.Value(t, invalid) != 0 {
		t.Error("the index is not whole")
	}
}

func TestMigrationStatus(t *testing.T) {
	t.Parallel()
	url, conn := emptyDatabase(t)
	status, err := postgres.MigrationStatus(t.Context(), url)
	if err != nil {
		t.Fatalf("MigrationStatus = %v", err)
	}
	if len(status) == 0 || status[0].Version != 1 || status[0].Name != "00001_core.sql" || !status[0].Pending() {
		t.Errorf("MigrationStatus of an empty database = %+v, want all pending, 00001_core.sql first", status)
	}
	if n := tables(t, conn); n != 0 {
		t.Errorf("MigrationStatus made %d tables", n)
	}

	if err := postgres.Migrate(t.Context(), url); err != nil {
		t.Fatalf("Migrate = %v", err)
	}
	// A newer release has been here.
	if _, err := conn.Exec(t.Context(),
		`INSERT INTO goose_db_version (version_id, is_applied) VALUES (90000, true)`); err != nil {
		t.Fatal(err)
	}
	if err := postgres.Migrate(t.Context(), url); err != nil {
		t.Errorf("Migrate of a newer database = %v", err)
	}
	if status, err = postgres.MigrationStatus(t.Context(), url); err != nil {
		t.Fatalf("MigrationStatus = %v", err)
	}
	last := status[len(status)-1]
	if last.Version != 90000 || last.Name != "" {
		t.Errorf("the last migration = %+v, want 90000 without a name", last)
	}
	for _, m := range status {
		if age := time.Since(m.AppliedAt); age < -time.Minute || age > time.Hour {
			t.Errorf("migration %d was applied at %s", m.Version, m.AppliedAt)
		}
	}
}

func TestMigrateErrors(t *testing.T) {
	t.Parallel()
	for _, url := range []string{"postgres://me:hush@localhost:port/db", "postgres://me:hush@127.0.0.1:1/db"} {
		err := postgres.Migrate(t.Context(), url)
		if err == nil || strings.Contains(err.Error(), "hush") {
			t.Errorf("Migrate(%s) = %v, want an error without the password", url, err)
		}
		_, err = postgres.MigrationStatus(t.Context(), url)
		if err == nil || strings.Contains(err.Error(), "hush") {
			t.Errorf("MigrationStatus(%s) = %v, want an error without the password", url, err)
		}
	}
}

// TestMigrationTakesItsTime: the role's statements may have a limit, which an index of a large table would never meet.
func TestMigrationTakesItsTime(t *testing.T) {
	t.Parallel()
	url := pgtest.New(t).URL + "&statement_timeout=1min"
	if err := postgres.MigrateFrom(t.Context(), url, next(`-- +goose Up
-- +goose StatementBegin
DO $$ BEGIN ASSERT current_setting('statement_timeout') = '0', 'a migration is cut short'; END $$;
-- +goose StatementEnd`)); err != nil {
		t.Error(err)
	}
}
