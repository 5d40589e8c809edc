package delivery_test

import (
	"errors"
	"net/url"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/lib/dsn"
	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/internal/testing/pgstats"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// TestReclaimBesideAnOldSnapshot: while an old snapshot is open, ended claims stay in the index. Reclaim runs every
// second and must not scan all of them each time.
func TestReclaimBesideAnOldSnapshot(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	holder, err := f.Pool.BeginTx(t.Context(), pgx.TxOptions{IsoLevel: pgx.RepeatableRead})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = holder.Rollback(t.Context()) }()
	if _, err := holder.Exec(t.Context(), `SELECT FROM delivery`); err != nil {
		t.Fatal(err)
	}
	to, err := url.Parse(f.Pool.Config().ConnString())
	if err != nil {
		t.Fatal(err)
	}
	query := to.Query()
	query.Set("application_name", "reader")
	to.RawQuery = dsn.Query(query)
	// reads returns how many blocks of deliveries the reader's session reads. The count is complete once the session
	// ends.
	reads := func(do func() error) int64 {
		t.Helper()
		const blocks = `SELECT heap_blks_read + heap_blks_hit FROM pg_statio_user_tables WHERE relname = 'delivery'`
		before := f.Value(t, blocks)
		if err := do(); err != nil {
			t.Fatal(err)
		}
		pgstats.Await(t, f.Pool.Config().ConnString(), "reader")
		return f.Value(t, blocks) - before
	}
	reads(func() error {
		conn, err := pgx.Connect(t.Context(), to.String())
		if err != nil {
			return err
		}
		_, err = conn.Exec(t.Context(), `
INSERT INTO delivery (id, handler_id, source_id, received_at, next_retry_time, max_retry_count, status, `+
			`claim_token, claimed_at, lease_until)
SELECT n, 1, 1, now(), now(), 5, 'PROCESSING', gen_random_uuid(), now(), now() - interval '1 min' `+
			`FROM generate_series(1, 30000) AS n`)
		if err == nil {
			_, err = conn.Exec(t.Context(), `DELETE FROM delivery`)
		}
		return errors.Join(err, conn.Close(t.Context()))
	})
	looks := func(n int) func() error {
		return func() error {
			db, err := postgres.Open(t.Context(), to.String(), 1)
			if err != nil {
				return err
			}
			defer db.Close()
			for range n {
				if _, err := db.Reclaim(t.Context(), storetest.Owner, 100, func(int64, int) time.Duration {
					return 0
				}); err != nil {
					return err
				}
			}
			return nil
		}
	}
	one := reads(looks(1))
	ten := reads(looks(10))
	if one < 100 || ten > 2*one {
		t.Errorf("the first look reads %d blocks, and ten read %d; want hardly more", one, ten)
	}
}

// TestExtremeTimesBlockNothing: a delivery whose times can't be subtracted keeps the leader neither from taking back
// claims nor from counting.
func TestExtremeTimesBlockNothing(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.MustInsert(t, f.NewMessage("claimed"), f.NewMessage("odd"))
	for _, at := range []string{"infinity", "-infinity", "4713-01-01 BC", "294276-12-31"} {
		f.Exec(t, `UPDATE delivery SET next_retry_time = now()`)
		if n := len(f.MustClaim(t, 2)); n != 2 {
			t.Fatalf("%s: %d claims, want 2", at, n)
		}
		f.Exec(t, `UPDATE delivery SET lease_until = now() - interval '1 s', retry_count = 0`)
		f.Exec(t, `UPDATE delivery SET received_at = $1::text::timestamptz WHERE id = 2`, at)
		if n := len(f.MustReclaim(t)); n != 2 {
			t.Errorf("%s: %d claims were taken back, want 2", at, n)
		}
		f.Exec(t, `UPDATE delivery SET next_retry_time = $1::text::timestamptz WHERE id = 2`, at)
		backlogs, err := f.Backlogs(t.Context(), 10)
		if err != nil || backlogs[0].Pending != 2 || backlogs[0].OldestAge < 0 {
			t.Errorf("%s: Backlogs = %+v, %v, want 2 pending", at, backlogs, err)
		}
	}
}
