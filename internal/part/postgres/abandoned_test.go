package postgres_test

import (
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// TestAbandonedSessionSettings: inboxd's sessions limit idle transactions and watch their client, and keep the
// operator's other timeouts.
func TestAbandonedSessionSettings(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	// On a Unix socket the TCP settings always read as 0, so the test counts those that the session has set.
	const read = `
SELECT concat_ws(' ', current_setting('idle_in_transaction_session_timeout'), current_setting('statement_timeout'),
                 (SELECT count(*) FROM pg_settings WHERE name LIKE 'tcp%' AND source = 'session'))`
	database := f.Pool.Config().ConnConfig.Database
	f.Exec(t, `ALTER DATABASE `+pgx.Identifier{database}.Sanitize()+` SET statement_timeout = '1h'`)
	for configured, idle := range map[string]string{"1000ms": "5s", "7s": "7s", "1d": "10s", "0": "10s"} {
		f.Exec(t, `ALTER DATABASE `+pgx.Identifier{database}.Sanitize()+
			` SET idle_in_transaction_session_timeout = '`+configured+`'`)
		db, err := postgres.Open(t.Context(), f.Pool.Config().ConnString(), 1)
		if err != nil {
			t.Fatal(err)
		}
		var got string
		err = db.InLane(t.Context(), inbox.Lane{HandlerID: f.HandlerID, SourceID: f.SourceID, OrderingKey: "k"},
			func(tx pgx.Tx) error { return tx.QueryRow(t.Context(), read).Scan(&got) })
		db.Close()
		if want := idle + " 1h 4"; err != nil || got != want {
			t.Errorf("with %s, the settings are %q, %v; want %q", configured, got, err, want)
		}
	}
}

// TestFunctionMayIdle: an embedded function may wait as long as the database allows. The limit begins before inboxd
// locks its own rows.
func TestFunctionMayIdle(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.Exec(t, `
CREATE TABLE seen (value text);
CREATE FUNCTION see() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN INSERT INTO seen VALUES (current_setting('idle_in_transaction_session_timeout')); RETURN NULL; END $$;
CREATE TRIGGER see AFTER DELETE ON delivery EXECUTE FUNCTION see()`)
	f.MustInsert(t, f.NewMessage("a"))
	db, err := postgres.Open(t.Context(), f.Pool.Config().ConnString(), 1, postgres.ForFunctions())
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	var during, after string
	err = db.FinishWith(t.Context(), storetest.Done(f.MustClaim(t, 1)[0]), func(tx pgx.Tx) error {
		return tx.QueryRow(t.Context(), `
SELECT string_agg(setting, ' ') FROM pg_settings
WHERE name = 'idle_in_transaction_session_timeout' OR name = 'tcp_user_timeout' AND source = 'session'`).Scan(&during)
	})
	if err == nil {
		err = f.Pool.QueryRow(t.Context(), `SELECT value FROM seen`).Scan(&after)
	}
	if err != nil || during != "0" || after != "10s" {
		t.Errorf("the timeout is %q in the function and %q after it, %v; want 0 and 10s", during, after, err)
	}
}
