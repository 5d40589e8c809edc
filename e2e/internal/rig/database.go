package rig

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/testing/installed"
)

// ShiftClock sets the database's clock forward, or back; to it, the instances' are off by as much the other way.
func ShiftClock(t *testing.T, w *World, by time.Duration) {
	t.Helper()
	w.Exec(t, `CREATE SCHEMA shifted`)
	for _, clock := range []string{"now() RETURNS timestamptz STABLE", "clock_timestamp() RETURNS timestamptz VOLATILE"} {
		name, _, _ := strings.Cut(clock, " ")
		w.Exec(t, fmt.Sprintf(`CREATE FUNCTION shifted.%s LANGUAGE sql AS $$ SELECT pg_catalog.%s + interval '%d s' $$`,
			clock, name, int(by.Seconds())))
	}
	// Names are looked for in this order from now on. Defaults keep the function that they were made with, so they are
	// made again.
	w.Exec(t, `DO $$
DECLARE c record;
BEGIN
    EXECUTE format('ALTER DATABASE %I SET search_path = shifted, public, pg_catalog', current_database());
    SET LOCAL search_path = shifted, public, pg_catalog;
    FOR c IN SELECT adrelid::regclass AS tab, attname AS col FROM pg_attrdef JOIN pg_attribute
    ON (attrelid, attnum) = (adrelid, adnum)
             WHERE pg_get_expr(adbin, adrelid) LIKE '%now()' LOOP
        EXECUTE format('ALTER TABLE %s ALTER %I SET DEFAULT now()', c.tab, c.col);
    END LOOP;
END $$`)
	w.Pool.Reset()
}

// HoldCommits makes each commit of a new message wait until release is called.
func (w *World) HoldCommits(t *testing.T) (release func()) {
	t.Helper()
	// A deferred trigger runs inside COMMIT, so taking its lock blocks the commit.
	w.Exec(t, `CREATE OR REPLACE FUNCTION hold() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN PERFORM pg_advisory_xact_lock(42); RETURN NULL; END $$`)
	w.Exec(t, `DROP TRIGGER IF EXISTS hold ON inbox_key`)
	w.Exec(t, `CREATE CONSTRAINT TRIGGER hold AFTER INSERT ON inbox_key DEFERRABLE INITIALLY DEFERRED
FOR EACH ROW EXECUTE FUNCTION hold()`)
	tx, err := w.Pool.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if _, err := tx.Exec(t.Context(), `SELECT pg_advisory_xact_lock(42)`); err != nil {
		t.Fatal(err)
	}
	return func() {
		t.Helper()
		if err := tx.Rollback(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
}

// Dump returns every row of every table as text, with bytea decoded.
func (w *World) Dump(t *testing.T) string {
	t.Helper()
	rows, _ := w.Pool.Query(t.Context(), `SELECT quote_ident(tablename) FROM pg_tables WHERE schemaname = 'public'`)
	tables, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil {
		t.Fatal(err)
	}
	var text strings.Builder
	for _, table := range append(tables, `(SELECT encode(headers, 'escape'), encode(body, 'escape') FROM inbox_message)`) {
		rows, _ := w.Pool.Query(t.Context(), `SELECT t::text FROM `+table+` AS t`)
		lines, err := pgx.CollectRows(rows, pgx.RowTo[string])
		if err != nil {
			t.Fatalf("%s: %v", table, err)
		}
		fmt.Fprintln(&text, table, strings.Join(lines, "\n"))
	}
	return text.String()
}

// CopyTo restores a dump of the world's database into the empty database at url.
func (w *World) CopyTo(t *testing.T, url string) {
	t.Helper()
	installed.Program(t, "pg_dump")
	const script = `pg_dump --format=custom --dbname="$0" | pg_restore --dbname="$1"`
	if out, err := exec.CommandContext(t.Context(), "sh", "-c", script, w.URL, url).CombinedOutput(); err != nil {
		t.Fatalf("copy the database: %v: %s", err, out)
	}
}

// RestoreDump makes the database at url be the one that was dumped. It moves the dump's times to the day before
// yesterday, so that no test depends on the dump's age.
func RestoreDump(t *testing.T, url, file string) {
	t.Helper()
	dump, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	// A connection of its own: a dump changes the settings of its session.
	conn, err := pgx.Connect(t.Context(), url)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = conn.Close(context.WithoutCancel(t.Context())) }()
	statements := "DROP SCHEMA public CASCADE; CREATE SCHEMA public; " + ShiftOf(t, file).Text(string(dump))
	var hasLZ4 bool
	const lz4 = `SELECT 'lz4' = ANY (enumvals) FROM pg_settings WHERE name = 'default_toast_compression'`
	if err := conn.QueryRow(t.Context(), lz4).Scan(&hasLZ4); err != nil {
		t.Fatal(err)
	}
	if !hasLZ4 { // on such a server, the migrations leave the default too
		statements = strings.ReplaceAll(statements, " SET COMPRESSION lz4;", " SET COMPRESSION default;")
	}
	if _, err := conn.PgConn().Exec(t.Context(), statements).ReadAll(); err != nil {
		t.Fatalf("restore %s: %v", file, err)
	}
}
