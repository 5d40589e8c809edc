package delivery_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"

	"github.com/inboxd/inboxd/internal/core/delivery"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// TestClaimsBesideAnOldSnapshot: while an old transaction prevents the removal of dead rows, a claim from its lower
// bound reads no more than usual.
func TestClaimsBesideAnOldSnapshot(t *testing.T) {
	t.Parallel()
	f := storetest.New(t)
	old, err := f.Pool.BeginTx(t.Context(), pgx.TxOptions{IsoLevel: pgx.RepeatableRead})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = old.Rollback(t.Context()) }()
	if _, err := old.Exec(t.Context(), `SELECT FROM delivery`); err != nil {
		t.Fatal(err)
	}

	// read returns how many blocks the claim of one delivery reads.
	read := func(from pgtype.Timestamptz) int {
		t.Helper()
		var explained []struct {
			Plan struct {
				Rows float64 `json:"Actual Rows"` // has decimals since PostgreSQL 18
				Hit  int     `json:"Shared Hit Blocks"`
				Read int     `json:"Shared Read Blocks"`
			}
		}
		err := f.Pool.QueryRow(t.Context(), `EXPLAIN (ANALYZE, BUFFERS, FORMAT JSON) `+delivery.ClaimReady,
			pgx.QueryExecModeCacheDescribe, pgx.StrictNamedArgs{
				"handlers": []int64{f.HandlerID}, "free": []int32{1}, "bounds": []pgtype.Timestamptz{from},
				"leases": []time.Duration{storetest.Lease},
				"token":  pgtype.UUID{Bytes: storetest.NewToken(), Valid: true}, "owner": storetest.Owner,
			}).Scan(&explained)
		if err != nil || explained[0].Plan.Rows != 1 {
			t.Fatalf("claim: %+v, %v", explained, err)
		}
		return explained[0].Plan.Hit + explained[0].Plan.Read
	}
	fromTheBeginning := pgtype.Timestamptz{InfinityModifier: pgtype.NegativeInfinity, Valid: true}
	f.MustInsert(t, f.NewMessage("first"))
	fresh := read(fromTheBeginning)

	const batch = 250
	for round := range 20 {
		messages := make([]inbox.Message, batch)
		for i := range messages {
			messages[i] = f.NewMessage(fmt.Sprint(round, "-", i))
		}
		f.MustInsert(t, messages...)
		f.MustRecord(t, storetest.DoneAll(f.MustClaim(t, batch))...)
	}
	var bound time.Time
	if err := f.Pool.QueryRow(t.Context(), `SELECT now()`).Scan(&bound); err != nil {
		t.Fatal(err)
	}
	f.MustInsert(t, f.NewMessage("one"), f.NewMessage("another"))

	bounded := read(pgtype.Timestamptz{Time: bound, Valid: true})
	unbounded := read(fromTheBeginning)
	t.Logf("%d blocks in an empty table, then %d from the bound and %d from the beginning", fresh, bounded, unbounded)
	if bounded > 2*fresh {
		t.Errorf("a claim reads %d blocks, and read %d when nothing was dead", bounded, fresh)
	}
	if unbounded < 2*bounded {
		t.Errorf("a claim without a bound reads %d blocks: there are no dead rows to pass", unbounded)
	}
}

// TestLookAheadBesideRetries: the leader checks twice a minute for timestamps in the future. The cost of that check
// doesn't grow with the retries of a handler that is down.
func TestLookAheadBesideRetries(t *testing.T) {
	t.Parallel()
	f := storetest.New(t)
	read := func(from, to int) int {
		t.Helper()
		f.Exec(t, fmt.Sprintf(`
INSERT INTO delivery (id, handler_id, source_id, received_at, next_retry_time, retry_count, max_retry_count, status)
SELECT n, h.id, 1, now(), now() + n * interval '1 s', 1, 12, 'FAILED'
FROM handler AS h, generate_series(%d, %d) AS n`, from, to))
		f.Exec(t, `VACUUM ANALYZE delivery`)
		var explained []struct {
			Plan struct {
				Hit  int `json:"Shared Hit Blocks"`
				Read int `json:"Shared Read Blocks"`
			}
		}
		err := pgx.BeginFunc(t.Context(), f.Pool, func(tx pgx.Tx) error {
			if _, err := tx.Exec(t.Context(), `SET LOCAL enable_seqscan = off`); err != nil { // as the leader does
				return err
			}
			explain := `EXPLAIN (ANALYZE, BUFFERS, FORMAT JSON) ` + delivery.ResetFuturePending
			return tx.QueryRow(t.Context(), explain).Scan(&explained)
		})
		if err != nil {
			t.Fatal(err)
		}
		return explained[0].Plan.Hit + explained[0].Plan.Read
	}
	few := read(10, 1000)
	if many := read(1001, 20_000); many > 2*few {
		t.Errorf("beside 20,000 retries it reads %d blocks, and %d beside 1000", many, few)
	}
}
