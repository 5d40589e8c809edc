package delivery_test

import (
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// An ANALYZE during a large INSERT sees many pages and no rows. A claim must still read only the head of the index,
// not the backlog.
func TestClaimAfterAnalyzeDuringInsert(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	const backlog = `INSERT INTO delivery (id, handler_id, source_id, received_at, next_retry_time, status,
	       max_retry_count)
SELECT n, $1, $2, now(), now(), 'PENDING', 2 FROM generate_series(1, 30000) AS n`
	f.Exec(t, backlog, f.HandlerID, f.SourceID)
	f.Exec(t, `ANALYZE delivery`)
	f.Exec(t, `TRUNCATE delivery`)
	err := pgx.BeginFunc(t.Context(), f.Pool, func(tx pgx.Tx) error {
		_, err := tx.Exec(t.Context(), backlog, f.HandlerID, f.SourceID)
		f.Exec(t, `ANALYZE delivery`)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	if claims := f.MustClaim(t, 10); len(claims) != 10 {
		t.Fatalf("%d claims, want 10", len(claims))
	}
	f.Close()
	for read := int64(0); read == 0; { // a connection reports its statistics on close
		read = f.Value(t, `SELECT sum(idx_tup_read)::bigint FROM pg_stat_user_indexes WHERE relname = 'delivery'`)
		if read > 100 {
			t.Errorf("a claim of 10 deliveries read %d entries of indexes", read)
		}
	}
}

// closeAndCount closes the store, and returns how many rows and index entries of delivery were read.
func (f *fixture) closeAndCount(t *testing.T) int64 {
	t.Helper()
	f.CloseSessions(t)
	return f.Value(t, `
SELECT (SELECT seq_tup_read FROM pg_stat_user_tables WHERE relname = 'delivery') + sum(idx_tup_read)::bigint
FROM pg_stat_user_indexes WHERE relname = 'delivery'`)
}

// The leader checks for deliveries of deleted handlers every five seconds, without reading other handlers' backlogs.
func TestOrphansAreLookedUp(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	for handler, n := range map[int64]int{f.HandlerID: 30_000, f.AddHandler(t, "gone"): 10} {
		f.Exec(t,
			`INSERT INTO delivery (id, handler_id, source_id, received_at, next_retry_time, status, max_retry_count)
SELECT n, $1, $2, now(), now(), 'PENDING', 2 FROM generate_series(1, $3::bigint) AS n`, handler, f.SourceID, n)
	}
	f.Exec(t, `UPDATE handler SET deleted_at = now() WHERE name = 'gone'`)
	for _, want := range []int{10, 0} {
		if n, err := f.DiscardOrphans(t.Context(), 100); n != want || err != nil {
			t.Errorf("DiscardOrphans = %d, %v, want %d", n, err, want)
		}
	}
	if read := f.closeAndCount(t); read < 10 || read > 1000 {
		t.Errorf("10 deliveries were discarded, and %d rows and entries read", read)
	}
}

// After a VACUUM of an empty table, the planner assumes that the table is still empty. Claims and results must still
// read only their own deliveries, and not the backlog that has built up since.
func TestBacklogAfterVacuumOfNothing(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.MustInsert(t, f.NewMessage("first"))
	f.MustRecord(t, storetest.Done(f.MustClaim(t, 1)[0]))
	f.Exec(t, `VACUUM (TRUNCATE false) delivery`)
	for _, id := range []string{"second", "third"} {
		m := f.NewMessage(id)
		m.OrderingKey = "cart"
		m.Routes[0].InOrder = true
		f.MustInsert(t, m)
	}
	f.Exec(t, `INSERT INTO delivery (id, handler_id, source_id, received_at, next_retry_time, status, max_retry_count)
SELECT n, $1, $2, now(), now(), 'PENDING', 2 FROM generate_series(1001, 30000) AS n`, f.HandlerID, f.SourceID)
	for _, result := range []func(inbox.Claim) inbox.Result{storetest.Done, storetest.Failed, storetest.Release} {
		claims := f.MustClaim(t, 10)
		results := make([]inbox.Result, len(claims))
		for i, c := range claims {
			results[i] = result(c)
		}
		f.MustRecord(t, results...)
	}
	read := f.closeAndCount(t)
	if read < 30 || read > 1000 {
		t.Errorf("30 deliveries were claimed and recorded, and %d rows and entries read", read)
	}
}
