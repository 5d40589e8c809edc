package ledgertest_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/feature/orderbreak"
	"github.com/inboxd/inboxd/internal/inbox"
)

// slowPool lets each batch take four seconds of a bubble's time. Its batches use a connection of that bubble.
type slowPool struct {
	pg.Pool
	conn *pgx.Conn
}

func (p slowPool) SendBatch(ctx context.Context, batch *pgx.Batch) pgx.BatchResults {
	time.Sleep(4 * time.Second)
	return p.conn.SendBatch(ctx, batch)
}

func (p slowPool) Query(ctx context.Context, sql string, args ...any) (pgx.Rows, error) {
	return p.conn.Query(ctx, sql, args...)
}

func (p slowPool) QueryRow(ctx context.Context, sql string, args ...any) pgx.Row {
	return p.conn.QueryRow(ctx, sql, args...)
}

func (p slowPool) Exec(ctx context.Context, sql string, args ...any) (pgconn.CommandTag, error) {
	return p.conn.Exec(ctx, sql, args...)
}

func TestTheSearchPausesBrieflyWhileSuspectsRemain(t *testing.T) {
	l := newLedger(t)
	var keys strings.Builder
	for n := range 300 { // a page and a half
		fmt.Fprint(&keys, n, " ")
	}
	l.deliver(keys.String())
	l.RunJob(t, l.startReplay(), 500)
	l.acceptAll()

	synctest.Test(t, func(t *testing.T) {
		conn, err := pgx.ConnectConfig(t.Context(), l.Pool.Config().ConnConfig)
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close(t.Context())

		leader := orderbreak.NewSearch(slowPool{conn: conn}, nil, func() *inbox.Snapshot { return &inbox.Snapshot{} })
		for turn, want := range []time.Duration{10 * time.Second, time.Minute} {
			if pause, err := leader.Turn(t.Context()); pause != want || err != nil {
				t.Errorf("after turn %d, Turn = %v, %v, want %v", turn+1, pause, err, want)
			}
			if _, err := conn.Exec(t.Context(), `UPDATE order_sweep SET swept_to = now()`); err != nil {
				t.Fatal(err)
			}
		}
	})
}
