package postgres_test

import (
	"errors"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// TestFailover: connections to a server that has become read-only are dropped by any operation that detects it,
// including claims.
func TestFailover(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.MustInsert(t, f.NewMessage("m1"))
	db, err := postgres.Open(t.Context(), f.Pool.Config().ConnString(), 2)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	claim := func() (int, error) {
		claims, _, err := db.Claim(t.Context(), storetest.Owner, storetest.NewToken(), []inbox.Want{
			{HandlerID: f.HandlerID, Free: 1, Lease: time.Minute},
		})
		return len(claims), err
	}
	var name string
	if err := f.Pool.QueryRow(t.Context(), `SELECT current_database()`).Scan(&name); err != nil {
		t.Fatal(err)
	}
	database := `ALTER DATABASE ` + pgx.Identifier{name}.Sanitize()

	f.Exec(t, database+` SET default_transaction_read_only = on`) // of new connections
	for range 2 {
		if n, err := claim(); n != 0 || !errors.Is(err, inbox.ErrUnavailable) {
			t.Errorf("Claim at a read-only server = %d, %v", n, err)
		}
	}
	if err := db.Ready(t.Context()); !errors.Is(err, inbox.ErrUnavailable) {
		t.Errorf("Ready at a read-only server = %v", err)
	}
	f.Exec(t, database+` RESET default_transaction_read_only`) // as if the name led to another server
	if err := db.Ready(t.Context()); err != nil {
		t.Errorf("Ready at the next one = %v", err)
	}
	if n, err := claim(); n != 1 || err != nil {
		t.Errorf("Claim at the next one = %d, %v, want one", n, err)
	}
}

// TestOneConnectionIsEnough: statements that follow each other go on when the database takes no new connections.
func TestOneConnectionIsEnough(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	db, err := postgres.Open(t.Context(), f.Pool.Config().ConnString(), 4)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	if err := db.Ready(t.Context()); err != nil {
		t.Fatal(err)
	}
	f.Exec(t, `UPDATE pg_database SET datallowconn = false WHERE datname = current_database()`)
	defer f.Exec(t, `UPDATE pg_database SET datallowconn = true WHERE datname = current_database()`)
	for n := range 100 {
		if err := db.Ready(t.Context()); err != nil {
			t.Fatalf("statement %d: %v", n, err)
		}
	}
}

func TestConnectTimeout(t *testing.T) {
	t.Parallel()
	for url, want := range map[string]time.Duration{
		"postgres://127.0.0.1/inboxd": 3 * time.Second, "postgres://127.0.0.1/inboxd?connect_timeout=20": 20 * time.Second,
	} {
		db, err := postgres.Open(t.Context(), url, 1)
		if err != nil {
			t.Fatal(err)
		}
		if got := db.ConnectTimeout(); got != want {
			t.Errorf("%s: %s, want %s", url, got, want)
		}
		db.Close()
	}
}
