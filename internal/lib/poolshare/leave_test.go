package poolshare_test

import (
	"context"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/lib/poolshare"
	"github.com/inboxd/inboxd/internal/testing/exampledb"
)

func TestEveryUseFreesItsSlot(t *testing.T) {
	pool, drop := exampledb.Open()
	defer drop()
	ctx := t.Context()
	share := poolshare.New(pool).Limited(1)
	canceled, cancel := context.WithCancel(ctx)
	cancel()
	var n int
	for name, use := range map[string]func(context.Context, string){
		"Exec":     func(ctx context.Context, sql string) { _, _ = share.Exec(ctx, sql) },
		"QueryRow": func(ctx context.Context, sql string) { _ = share.QueryRow(ctx, sql).Scan(&n) },
		"Query, closed": func(ctx context.Context, sql string) {
			rows, _ := share.Query(ctx, sql)
			rows.Close()
		},
		"Query, only read": func(ctx context.Context, sql string) {
			for rows, _ := share.Query(ctx, sql); rows.Next() && rows.Scan(&n) == nil; {
				continue
			}
		},
		"SendBatch": func(ctx context.Context, sql string) {
			batch := &pgx.Batch{}
			batch.Queue(sql)
			_ = share.SendBatch(ctx, batch).Close()
		},
		"BeginTx": func(ctx context.Context, sql string) {
			_ = pgx.BeginTxFunc(ctx, share, pgx.TxOptions{}, func(tx pgx.Tx) error {
				return tx.QueryRow(ctx, sql).Scan(&n)
			})
		},
		"Acquire": func(ctx context.Context, _ string) {
			if _, release, err := share.Acquire(ctx); err == nil {
				release()
			}
		},
	} {
		for _, sql := range []string{"SELECT 1", "SELECT 'no number'", "SELECT 1 / (random() * 0)", "no statement"} {
			for _, ctx := range []context.Context{ctx, canceled} {
				use(ctx, sql)
				if share.InUse() > 0 {
					t.Fatalf("%s keeps its slot after %q; its context: %v", name, sql, ctx.Err())
				}
			}
		}
	}
}
