// Package storetest has the helpers that the tests of package postgres and of the features share. They work on a real
// database through postgres.DB, and fail the test on an error.
//
// A helper must not hide a method of postgres.DB, so the one that calls Insert is named MustInsert. A helper that only
// one package needs stays in the tests of that package.
package storetest

import (
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/seal"
	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/internal/testing/pgstats"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
)

// Fixture is a database with one source and one handler that subscribes to everything.
type Fixture struct {
	*postgres.DB
	Pool      *pgxpool.Pool // for the test's own SQL
	SourceID  int64
	HandlerID int64
	Version   int64 // of the snapshot, as ReadVersion last read it
}

// Owner and Lease are the owner and the lease of the claims in tests.
const (
	Owner = "test"
	Lease = time.Hour
)

// NewKeys returns a ring with one random key.
func NewKeys(t *testing.T) *seal.Keyring {
	t.Helper()
	entry, err := seal.NewKey("test")
	if err != nil {
		t.Fatal(err)
	}
	keys, err := seal.Parse(entry)
	if err != nil {
		t.Fatal(err)
	}
	return keys
}

// New returns a fixture in a new database, which is removed when the test ends.
func New(t *testing.T) *Fixture {
	t.Helper()
	return Open(t, pgtest.New(t).URL)
}

// Open returns a fixture in the migrated database at url. It adds the source "shop" and the handler "books".
func Open(t *testing.T, url string) *Fixture {
	t.Helper()
	db, err := postgres.Open(t.Context(), url, 8, postgres.WithSecrets(postgres.Secrets{Keys: NewKeys(t)}))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(db.Close)
	pool, err := pgxpool.New(t.Context(), url)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(pool.Close)
	f := &Fixture{DB: db, Pool: pool}
	f.SourceID = f.AddSource(t, "shop")
	f.HandlerID = f.AddHandler(t, "books")
	f.ReadVersion(t)
	return f
}

// Operator is the actor for the changes in these tests.
var Operator = inbox.Actor{Name: "test"}

// AddSource adds a source that verifies nothing, and returns its id. Call ReadVersion before the next insert.
func (f *Fixture) AddSource(t testing.TB, name string) int64 {
	t.Helper()
	return f.Value(t, `INSERT INTO source (name, provider) VALUES ($1, 'none') RETURNING id`, name)
}

// AddHandler adds a handler that subscribes to everything, and returns its id. Call ReadVersion before the next
// insert.
func (f *Fixture) AddHandler(t testing.TB, name string) int64 {
	t.Helper()
	return f.Value(t, `
INSERT INTO handler (name, url, sources, message_types, secrets, concurrency, timeout, max_retry_count, `+
		`backoff_base, backoff_cap)
VALUES ('`+name+`', 'http://127.0.0.1:1', '{*}', '{*}', '{whsec_c2VjcmV0}', 10, '5 s', 2, '1 s', '1 h') RETURNING id`)
}

// ReadVersion updates Version after a change of sources or handlers.
func (f *Fixture) ReadVersion(t testing.TB) {
	t.Helper()
	f.Version = f.Value(t, `SELECT version FROM snapshot_version`)
}

// CheckClean reports each invariant that the stored data breaks.
func (f *Fixture) CheckClean(t *testing.T) {
	t.Helper()
	_, violations, err := f.Check(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for _, v := range violations {
		t.Errorf("invariant broken: %s: %d rows, %v", v.Invariant, v.Rows, v.Examples)
	}
}

// CloseSessions closes the store, and waits until its sessions have ended and so have reported their statistics.
func (f *Fixture) CloseSessions(t *testing.T) {
	t.Helper()
	f.Close()
	pgstats.Await(t, f.Pool.Config().ConnString(), "inboxd")
}
