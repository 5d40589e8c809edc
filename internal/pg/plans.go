package pg

import (
	"context"

	"github.com/jackc/pgx/v5"
)

// Planned makes PostgreSQL plan a statement each time it runs. A plan that was cached while a table was empty would
// scan the whole table later.
const Planned = pgx.QueryExecModeCacheDescribe

// KeepPlansSettings is the statement with which KeepPlans begins.
const KeepPlansSettings = `SELECT set_config('enable_seqscan', 'off', true), ` + FlushThis

// KeepPlans runs statements with cached plans, because planning takes longer than processing a few rows.
//
// PostgreSQL may plan them while the table delivery is empty, so an index lookup must be the only way to reach its
// rows. KeepPlans disables sequential scans. The statements also join by id = ANY (ARRAY [r.id]), which forces a
// lookup. A plain id = r.id would allow a merge join that reads the whole primary key for each result.
func KeepPlans(ctx context.Context, conn Conn, queue func(*pgx.Batch)) error {
	batch := &pgx.Batch{}
	batch.Queue(KeepPlansSettings)
	queue(batch)
	if _, inTx := conn.(pgx.Tx); inTx { // outside a transaction, SET LOCAL logs a warning
		batch.Queue(`SET LOCAL enable_seqscan TO DEFAULT`)
	}
	return conn.SendBatch(ctx, batch).Close()
}
