package pg

import (
	"context"

	"github.com/jackc/pgx/v5"
)

// Planned makes PostgreSQL plan a statement each time it runs. A plan that was cached while a table was empty would
// scan the whole table later.
const Planned = pgx.QueryExecModeCacheDescribe

// KeepPlansSettings is the statement with which KeepPlans begins.
var KeepPlansSettings = Evaluate(`
       set_config('enable_seqscan', 'off', true), set_config('plan_cache_mode', 'force_generic_plan', true),` +
	FlushThis)

// endKeepPlans names the mode that inboxd's sessions have, because the server's default may be another. NULL resets a
// parameter.
var endKeepPlans = Evaluate(`set_config('enable_seqscan', NULL, true), set_config('plan_cache_mode', 'auto', true)`)

// KeepPlans runs statements with cached plans, because planning takes longer than processing a few rows. It forces
// generic plans. PostgreSQL would otherwise plan each execution once the tables are larger than at the first ones.
//
// PostgreSQL may plan them while the table delivery is empty, so an index lookup must be the only way to reach its
// rows. KeepPlans disables sequential scans. The statements also join by id = ANY (ARRAY [r.id]), which forces a
// lookup. A plain id = r.id would allow a merge join that reads the whole primary key for each result. For
// the same reason, both columns of the key must come from one relation, and no condition may match a partial index.
// Appending an empty string to the status hides it from those indexes.
func KeepPlans(ctx context.Context, conn Conn, queue func(*pgx.Batch)) error {
	return SendKept(ctx, conn, queue).Close()
}

var (
	forbidSort = Evaluate(`set_config('enable_sort', 'off', true)`)
	allowSort  = Evaluate(`set_config('enable_sort', NULL, true)`)
)

// QueueInIndexOrder queues a statement that must get its ORDER BY from an index. While PostgreSQL expects few rows, it
// would take any index with fewer levels, read all that this one finds, and sort it.
func QueueInIndexOrder(batch *pgx.Batch, sql string, args ...any) *pgx.QueuedQuery {
	batch.Queue(forbidSort)
	query := batch.Queue(sql, args...)
	batch.Queue(allowSort)
	return query
}

// SendKept is like KeepPlans, but leaves it to the caller to read and close the results of its statements.
func SendKept(ctx context.Context, conn Conn, queue func(*pgx.Batch)) pgx.BatchResults {
	batch := &pgx.Batch{}
	batch.Queue(KeepPlansSettings)
	queue(batch)
	if _, inTx := conn.(pgx.Tx); inTx {
		batch.Queue(endKeepPlans)
	}
	results := conn.SendBatch(ctx, batch)
	_, _ = results.Exec() // results returns any error again on the next read
	return results
}
