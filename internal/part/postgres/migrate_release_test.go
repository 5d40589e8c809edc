package postgres_test

import (
	"context"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/fstest"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/lib/periodic"
	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/migrations"
)

// oldDatabase is a database whose migrations end at an earlier schema.
type oldDatabase struct {
	url  string
	conn *pgx.Conn
}

func newOldDatabase(t *testing.T, schema int) oldDatabase {
	t.Helper()
	names, err := fs.Glob(migrations.FS, "*.sql")
	must(t, err)
	files := fstest.MapFS{}
	for _, name := range names {
		if name < fmt.Sprintf("%05d", schema+1) {
			text, err := fs.ReadFile(migrations.FS, name)
			must(t, err)
			files[name] = &fstest.MapFile{Data: text}
		}
	}

	url, conn := emptyDatabase(t)
	must(t, postgres.MigrateFrom(t.Context(), url, files))
	return oldDatabase{url, conn}
}

func (db oldDatabase) exec(t *testing.T, statements string) {
	t.Helper()
	_, err := db.conn.Exec(t.Context(), statements)
	must(t, err)
}

func (db oldDatabase) want(t *testing.T, query string, want ...string) {
	t.Helper()
	rows, _ := db.conn.Query(t.Context(), query)
	got, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("%s\n= %q, %v, want %q", query, got, err, want)
	}
}

// run repeats a heartbeat, as a running instance does, until stop is called.
func (db oldDatabase) run(t *testing.T, heartbeat string) (stop func()) {
	t.Helper()
	db.exec(t, heartbeat)
	conn, err := pgx.Connect(t.Context(), db.url)
	must(t, err)

	ctx, cancel := context.WithCancel(t.Context())
	uncancelled := context.WithoutCancel(ctx)
	var wg sync.WaitGroup
	wg.Go(func() {
		defer conn.Close(uncancelled)
		for periodic.Sleep(ctx, 100*time.Millisecond) {
			if _, err := conn.Exec(uncancelled, heartbeat); err != nil {
				t.Errorf("the heartbeat fails: %v", err)
			}
		}
	})
	stop = func() {
		cancel()
		wg.Wait()
	}
	t.Cleanup(stop)
	return stop
}

func (db oldDatabase) migrateConcurrently(t *testing.T) {
	t.Helper()
	var wg sync.WaitGroup
	for range 3 {
		wg.Go(func() {
			if err := postgres.Migrate(t.Context(), db.url); err != nil {
				t.Errorf("Migrate = %v", err)
			}
		})
	}
	wg.Wait()
}

const (
	oldLease  = `UPDATE leader SET owner = 'old-1', expires_at = now() + interval '15 s'`
	oldReport = `INSERT INTO instance VALUES ('old-1', now(), '{}') ON CONFLICT (name) DO UPDATE SET reported_at = now()`
	newReport = `
INSERT INTO instance VALUES ('new-1', now(), '{"sheet_keys": true}')
ON CONFLICT (name) DO UPDATE SET reported_at = now()`
)

func TestMigrateRefusesBesideOlderInstances(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		schema            int
		heartbeat, killed string
	}{
		"0.0.1 has only a lease": {21, oldLease, `UPDATE leader SET expires_at = now() - interval '18 s'`},
		"0.4.5 reports":          {91, oldReport, `UPDATE instance SET reported_at = now() - interval '18 s'`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			db := newOldDatabase(t, test.schema)
			before := applied(t, db.conn)
			stop := db.run(t, test.heartbeat)

			err := postgres.Migrate(t.Context(), db.url)
			if got := fmt.Sprint(err); !strings.Contains(got, "(old-1)") || !strings.Contains(got, "Stop them first") {
				t.Errorf("Migrate = %v, want a refusal that names the instance", err)
			}
			if got := applied(t, db.conn); !slices.Equal(got, before) {
				t.Errorf("after the refusal, the migrations %v are applied, want %v", got, before)
			}

			stop()
			db.exec(t, test.killed)
			db.migrateConcurrently(t)
		})
	}
}

func TestMigrateBesideInstancesThatMayRun(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		schema    int
		heartbeat string
	}{
		"the previous release":       {92, oldReport},
		"this release, as it starts": {91, newReport + "; " + strings.ReplaceAll(oldLease, "old", "new")},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			db := newOldDatabase(t, test.schema)
			db.run(t, test.heartbeat)
			db.migrateConcurrently(t)
		})
	}
}

// An instance that starts without --migrate must not look like the leader of an old release.
func TestNoLeaderInTheOldestSchemas(t *testing.T) {
	t.Parallel()
	db, err := postgres.Open(t.Context(), newOldDatabase(t, 21).url, 1)
	must(t, err)
	defer db.Close()
	if term, err := db.Lead(t.Context(), "new-1", time.Minute); term != 0 || err != nil {
		t.Errorf("Lead = %d, %v, want 0", term, err)
	}
}

func TestAHeartbeatFromTheFutureDoesNotBlockTheMigration(t *testing.T) {
	t.Parallel()
	db := newOldDatabase(t, 21)
	db.exec(t, `UPDATE leader SET owner = 'old-1', expires_at = now() + interval '1 year'`)
	if err := postgres.CheckStopped(t.Context(), db.conn, time.Second); err != nil {
		t.Errorf("CheckStopped = %v, want nil", err)
	}
}

// TestMigrationConvertsOldRows: 0.4.7 has yet to convert the rows that 0.4.1 wrote for a paused handler.
func TestMigrationConvertsOldRows(t *testing.T) {
	t.Parallel()
	db := newOldDatabase(t, 92)
	db.exec(t, `
INSERT INTO handler (name, url, transform, check_answer, deleted_at, sources, message_types, secrets, concurrency,
                     timeout, max_retry_count, backoff_base, backoff_cap)
SELECT h.*, '{*}', '{*}', '{s}', 1, '1 s', 3, '1 s', '1 s'
FROM (VALUES ('plain', 'https://a.example', '', false, NULL), ('transformed', 'https://b.example', '{}', false, NULL),
             ('checked', 'func:books', '', true, NULL), ('deleted', 'https://d.example', '{}', false, now())) AS h;
INSERT INTO delivery (id, handler_id, source_id, received_at, status, next_retry_time, max_retry_count, ordering_key,
                      type_hash)
SELECT id, handler, 1, now(), 'FAILED', now(), 3, key, hash
FROM (VALUES (1, 1, 'negative', -7), (2, 1, 'zero', 0), (3, 1, 'positive', 7), (4, 1, NULL, 7), (5, 1, 'seen', 1),
             (6, 1, 'unseen', NULL), (7, 1, 'queued', 1), (1, 2, 'negative', NULL)) AS d (id, handler, key, hash);
INSERT INTO lane (handler_id, source_id, ordering_key, head, review_at)
SELECT handler_id, source_id, ordering_key, id, 'infinity' FROM delivery WHERE ordering_key IS NOT NULL;
UPDATE lane SET review_at = NULL WHERE ordering_key = 'zero';
UPDATE lane SET turn_order = now(), turn_urgent = true WHERE ordering_key = 'queued'`)
	db.want(t, `SELECT name FROM handler WHERE starts_with(url, 'func:(upgrade)') ORDER BY id`,
		"transformed", "checked", "deleted")

	for range 2 { // an interrupted migration runs again
		must(t, postgres.Migrate(t.Context(), db.url))
		db.want(t, `SELECT url FROM handler ORDER BY id`,
			"https://a.example", "https://b.example", "func:books", "https://d.example")
		db.want(t, `SELECT coalesce(type_hash::text, 'NULL') FROM delivery ORDER BY handler_id, id`,
			"1", "1", "1", "1", "1", "NULL", "1", "NULL")
		db.want(t, `SELECT handler_id || ' ' || ordering_key FROM lane WHERE review_at <= now() ORDER BY head`,
			"1 negative", "1 zero", "1 positive", "1 queued")
		db.want(t, `SELECT ordering_key FROM lane WHERE turn_order IS NOT NULL`)
		db.exec(t, `
DELETE FROM goose_db_version WHERE version_id >= 99;
ALTER TABLE attempt DROP cause;
ALTER TABLE breaker DROP cause;
ALTER TABLE outbox_state DROP second_reader`)
	}
}
