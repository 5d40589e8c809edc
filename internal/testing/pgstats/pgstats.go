// Package pgstats lets a test read complete counts from PostgreSQL's statistics views.
package pgstats

import (
	"context"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
)

// Await waits until the database's sessions with the application_name have ended, and the statistics views show all
// that they did. The caller closes those sessions first.
func Await(t testing.TB, url, application string) {
	t.Helper()
	conn, err := pgx.Connect(t.Context(), url)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = conn.Close(context.WithoutCancel(t.Context())) }()
	holds := func(query string, args ...any) (yes bool) {
		t.Helper()
		if err := conn.QueryRow(t.Context(), query, args...).Scan(&yes); err != nil {
			t.Fatal(err)
		}
		return yes
	}
	const pollInterval = 10 * time.Millisecond
	for holds(`SELECT EXISTS (SELECT FROM pg_stat_activity
		WHERE datname = current_database() AND application_name = $1 AND pid <> pg_backend_pid())`, application) {
		time.Sleep(pollInterval)
	}
	if holds(`SELECT current_setting('server_version_num')::int >= 150000`) {
		return // a session writes its counts to shared memory before it ends
	}

	// In PostgreSQL 14, a session sends its counts to a collector, and the views show an older copy of them. The
	// collector works in order, so a copy that has a later count also has the earlier ones.
	if _, err := conn.Exec(t.Context(), `CREATE TEMPORARY TABLE marker ()`); err != nil {
		t.Fatal(err)
	}
	for !holds(`INSERT INTO marker DEFAULT VALUES RETURNING pg_stat_get_tuples_inserted('marker'::regclass) > 0`) {
		time.Sleep(pollInterval)
	}
}
