package pg

import (
	"cmp"
	"context"

	"github.com/jackc/pgx/v5"
)

// QueryKept runs one query as KeepPlans does.
func QueryKept(ctx context.Context, conn Conn, sql string, args pgx.StrictNamedArgs) (pgx.Rows, error) {
	return BatchRows(SendKept(ctx, conn, func(batch *pgx.Batch) { batch.Queue(sql, args) }))
}

// BatchRows returns the rows of a batch's next query, which must be its last.
func BatchRows(results pgx.BatchResults) (pgx.Rows, error) {
	rows, err := results.Query()
	all := &batchRows{Rows: rows, results: results}
	if err != nil {
		all.Close()
	}
	return all, err
}

// batchRows are the rows of a batch's last query. Closing them waits for the batch's commit.
type batchRows struct {
	pgx.Rows
	results pgx.BatchResults // nil once closed
	err     error
}

func (r *batchRows) Next() bool {
	if r.Rows.Next() {
		return true
	}
	r.Close()
	return false
}

func (r *batchRows) Close() {
	if r.results != nil {
		r.Rows.Close()
		r.err = r.results.Close()
		r.results = nil
	}
}

func (r *batchRows) Err() error { return cmp.Or(r.Rows.Err(), r.err) }
