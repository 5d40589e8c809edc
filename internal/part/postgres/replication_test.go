package postgres_test

import (
	"testing"

	"github.com/inboxd/inboxd/internal/part/postgres"
)

// TestReplicaIdentity: PostgreSQL refuses to update or delete rows of a published table that has no replica identity.
// A new table needs a primary key, or REPLICA IDENTITY FULL.
func TestReplicaIdentity(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	if made, err := f.MakePartitions(t.Context(), 5); err != nil || made == 0 {
		t.Fatalf("MakePartitions = %d, %v", made, err)
	}
	without := f.Texts(t, `
SELECT relname::text FROM pg_class AS c
WHERE relkind IN ('r', 'p') AND relnamespace = 'public'::regnamespace AND relreplident <> 'f'
  AND NOT EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid
                  AND (indisreplident OR indisprimary AND indimmediate AND c.relreplident = 'd'))`)
	if len(without) > 0 {
		t.Errorf("these tables have no replica identity: %v", without)
	}
	f.Exec(t, `CREATE PUBLICATION everything FOR ALL TABLES`)
	f.MustInsert(t, f.NewMessage("m1"))
	f.Park(t)
	f.Exec(t, `UPDATE attempt SET response_body = ''; DELETE FROM outcome`) // as erasure and quarantine verify do
}

// rewindSequences leaves the sequences as logical replication does.
func (f *fixture) rewindSequences(t *testing.T) {
	t.Helper()
	f.Exec(t, `SELECT setval(oid, 1, false) FROM pg_class WHERE relkind = 'S'`)
}

// TestSequencesBehind: after a move by logical replication, the first write already gets a free id.
func TestSequencesBehind(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.AddHandler(t, "second")
	f.rewindSequences(t)
	if id := f.AddHandler(t, "moved"); id != f.Value(t, `SELECT max(id) + 1 FROM handler WHERE name <> 'moved'`) {
		t.Errorf("the new handler has the id %d, which doesn't follow the others", id)
	}

	f.Exec(t, `SELECT setval('handler_id_seq', 1000)`)
	if id := f.AddHandler(t, "ahead"); id != 1001 {
		t.Errorf("a sequence that was at 1000 gives the id %d", id)
	}

	// A new table with a generated id needs the trigger too. The listed sequences are repaired in other ways.
	without := f.Texts(t, `
SELECT s.relname::text FROM pg_class AS s
WHERE s.relkind = 'S' AND s.relname NOT IN ('inbox_message_id', 'claim_fence', 'goose_db_version_id_seq')
  AND NOT EXISTS (SELECT FROM pg_trigger WHERE tgname = 'advance_sequence'
                  AND pg_get_serial_sequence(tgrelid::regclass::text, 'id')::regclass = s.oid)`)
	if len(without) > 0 {
		t.Errorf("nothing advances these sequences: %v", without)
	}
}

// TestMigrateWithSequencesBehind: the list of applied migrations has a sequence too.
func TestMigrateWithSequencesBehind(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.rewindSequences(t)
	files := next("-- +goose Up\nSELECT 1;")
	if err := postgres.MigrateFrom(t.Context(), f.Pool.Config().ConnString(), files); err != nil {
		t.Fatal(err)
	}
}
