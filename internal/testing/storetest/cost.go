package storetest

import (
	"context"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
)

// NewAlone returns a fixture on a server of its own, for a test that counts the rows read. On the shared server,
// another test's open transaction would keep dead index entries, which count too.
func NewAlone(t *testing.T) *Fixture {
	t.Helper()
	return Open(t, pgtest.Cluster(t, map[string]string{"autovacuum": "off"}).URL(""))
}

// Cost is what some reading has cost the database.
type Cost struct {
	Statements int
	Rows       int64 // that scans of tables and indexes have returned
}

// countRowsRead omits the small tables that PostgreSQL scans to look up a name.
const countRowsRead = `
SELECT sum(pg_stat_get_xact_tuples_returned(oid))::bigint FROM pg_class
WHERE relnamespace = current_schema()::regnamespace AND relname NOT IN ('source', 'handler')`

// CostOf calls read with a pool that measures its queries. read must not use that pool concurrently.
func (f *Fixture) CostOf(t *testing.T, read func(pg.Pool) error) Cost {
	t.Helper()
	var before, after int64
	pool := &meteredPool{}
	err := pgx.BeginFunc(t.Context(), f.Pool, func(tx pgx.Tx) error {
		pool.tx = tx
		// The counts lack what parallel workers read.
		if _, err := tx.Exec(t.Context(), `SET LOCAL max_parallel_workers_per_gather = 0`); err != nil {
			return err
		}
		if err := tx.QueryRow(t.Context(), countRowsRead).Scan(&before); err != nil {
			return err
		}
		if err := read(pool); err != nil {
			return err
		}
		return tx.QueryRow(t.Context(), countRowsRead).Scan(&after)
	})
	if err != nil {
		t.Fatal(err)
	}
	return Cost{Statements: pool.statements, Rows: after - before}
}

// meteredPool runs all queries in one transaction, and counts them.
type meteredPool struct {
	pg.Pool    // nil, because reading needs no other method
	tx         pgx.Tx
	statements int
}

func (p *meteredPool) Query(ctx context.Context, sql string, args ...any) (pgx.Rows, error) {
	p.statements++
	return p.tx.Query(ctx, sql, args...)
}

// Begin counts as one statement, whatever the transaction runs.
func (p *meteredPool) Begin(ctx context.Context) (pgx.Tx, error) {
	p.statements++
	return p.tx.Begin(ctx)
}

func (p *meteredPool) QueryRow(ctx context.Context, sql string, args ...any) pgx.Row {
	p.statements++
	return p.tx.QueryRow(ctx, sql, args...)
}

// SendBatch counts as one statement.
func (p *meteredPool) SendBatch(ctx context.Context, batch *pgx.Batch) pgx.BatchResults {
	p.statements++
	return p.tx.SendBatch(ctx, batch)
}
