package outbox_test

import (
	"context"
	"database/sql"
	"errors"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/stdlib"

	"github.com/inboxd/inboxd/internal/testing/pgtest"
	"github.com/inboxd/inboxd/outbox"
)

func connect(t *testing.T) *pgx.Conn {
	t.Helper()
	conn, err := pgx.Connect(t.Context(), pgtest.New(t).URL)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close(context.Background()) })
	return conn
}

// both runs f in a transaction of each kind.
func both(t *testing.T, f func(t *testing.T, conn *pgx.Conn, tx any, commit, rollback func() error)) {
	t.Run("pgx", func(t *testing.T) {
		t.Parallel()
		conn := connect(t)
		own, err := pgx.ConnectConfig(t.Context(), conn.Config())
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = own.Close(context.Background()) })
		tx, err := own.Begin(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		f(t, conn, tx, func() error { return tx.Commit(t.Context()) }, func() error { return tx.Rollback(t.Context()) })
	})
	t.Run("database/sql", func(t *testing.T) {
		t.Parallel()
		conn := connect(t)
		db := stdlib.OpenDB(*conn.Config())
		t.Cleanup(func() { _ = db.Close() })
		tx, err := db.BeginTx(t.Context(), &sql.TxOptions{})
		if err != nil {
			t.Fatal(err)
		}
		f(t, conn, tx, tx.Commit, tx.Rollback)
	})
}

func TestWrite(t *testing.T) {
	t.Parallel()
	both(t, func(t *testing.T, conn *pgx.Conn, tx any, commit, _ func() error) {
		ctx := t.Context()
		out := outbox.In(`Shop "A"`)
		if err := out.Migrate(ctx, tx); err != nil {
			t.Fatal(err)
		}
		if err := out.Migrate(ctx, tx); err != nil {
			t.Fatalf("a second time: %v", err)
		}
		later := time.Now().Add(time.Hour).Truncate(time.Microsecond)
		events := []outbox.Event{
			{
				Type: "order.paid", BizKey: "payment-1", OrderingKey: "order-1", Headers: map[string]string{"X-Tenant": "7"},
				ContentType: "text/plain", Body: []byte("a\x00\xff"), NotBefore: later,
			},
			{},
		}
		for _, e := range events {
			if err := out.Write(ctx, tx, e); err != nil {
				t.Fatal(err)
			}
		}
		if err := out.Write(ctx, tx, events[0]); !errors.Is(err, outbox.ErrDuplicate) {
			t.Errorf("the same business fact again: %v, want ErrDuplicate", err)
		}
		if err := commit(); err != nil {
			t.Fatalf("after a duplicate: %v", err)
		}
		var (
			full, empty int
			ids         int
			path        string
		)
		err := conn.QueryRow(ctx, `
SELECT count(*) FILTER (WHERE message_type = 'order.paid' AND biz_key = 'payment-1' AND ordering_key = 'order-1'
  AND headers = '{"X-Tenant": "7"}'
                          AND content_type = 'text/plain' AND body = '\x6100ff' AND next_retry_time = $1
                            AND status = 'INIT'),
       count(*) FILTER (WHERE message_type = '' AND biz_key IS NULL AND ordering_key IS NULL AND headers = '{}'
         AND content_type = 'application/json'
                          AND body = '' AND next_retry_time <= clock_timestamp()), count(DISTINCT message_id),
                                 current_setting('search_path')
FROM "Shop ""A""".outbox_task`, later).Scan(&full, &empty, &ids, &path)
		if err != nil || full != 1 || empty != 1 || ids != 2 {
			t.Errorf("%d full and %d empty events are as they were written, with %d ids, %v; want 1, 1 and 2", full, empty, ids,
				err)
		}
	})
}

func TestRollbackLeavesNoEvent(t *testing.T) {
	t.Parallel()
	both(t, func(t *testing.T, conn *pgx.Conn, tx any, _, rollback func() error) {
		if err := pgx.BeginFunc(t.Context(), conn,
			func(tx pgx.Tx) error { return outbox.Migrate(t.Context(), tx) }); err != nil {
			t.Fatal(err)
		}
		if err := outbox.Write(t.Context(), tx, outbox.Event{Type: "order.paid"}); err != nil {
			t.Fatal(err)
		}
		if err := rollback(); err != nil {
			t.Fatal(err)
		}
		var n int
		if err := conn.QueryRow(t.Context(), `SELECT count(*) FROM outbox_task`).Scan(&n); err != nil || n != 0 {
			t.Errorf("%d events, %v; want none", n, err)
		}
	})
}

func TestQueue(t *testing.T) {
	t.Parallel()
	paid := outbox.Event{
		Type: "order.paid", BizKey: "payment-1", OrderingKey: "order-1",
		Headers: map[string]string{"X-Tenant": "7"}, Body: []byte("{}"),
	}
	refused := outbox.Event{Type: "order\x00paid"}
	for _, test := range []struct {
		name     string
		events   []outbox.Event
		then     string // a statement behind the events
		rollback bool
		wantErr  func(error) bool // of Close; nil for none
		commits  bool
	}{
		{"committed", []outbox.Event{paid, {}}, `SELECT 1`, false, nil, true},
		{"rolled back", []outbox.Event{paid}, `SELECT 1`, true, nil, false},
		{
			"told before",
			[]outbox.Event{paid, paid},
			`SELECT 1`, false,
			func(err error) bool { return errors.Is(err, outbox.ErrDuplicate) }, true,
		},
		{"refused by the database", []outbox.Event{paid, refused}, `SELECT 1`, false, func(err error) bool {
			pgErr, ok := errors.AsType[*pgconn.PgError](err)
			return ok && pgErr.Code == "22021"
		}, false},
		{
			"told before, and then a failure",
			[]outbox.Event{paid, paid},
			`SELECT 1/0`, false,
			func(err error) bool { return errors.Is(err, outbox.ErrDuplicate) }, false,
		},
	} {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			ctx := t.Context()
			conn := connect(t)
			out := outbox.In("shop")
			if err := pgx.BeginFunc(ctx, conn, func(tx pgx.Tx) error { return out.Migrate(ctx, tx) }); err != nil {
				t.Fatal(err)
			}
			if _, err := conn.Exec(ctx, `CREATE TABLE shop.paid (id integer)`); err != nil {
				t.Fatal(err)
			}
			tx, err := conn.Begin(ctx)
			if err != nil {
				t.Fatal(err)
			}
			batch := &pgx.Batch{}
			batch.Queue(`INSERT INTO shop.paid VALUES ($1)`, 1)
			for _, e := range test.events {
				out.Queue(batch, e)
			}
			batch.Queue(test.then)
			err = tx.SendBatch(ctx, batch).Close()
			if (test.wantErr == nil && err != nil) || (test.wantErr != nil && !test.wantErr(err)) {
				t.Errorf("the batch ends with %v", err)
			}

			// A caller that ignores the error must not be able to commit a partial write.
			end := tx.Commit
			if test.rollback {
				end = tx.Rollback
			}
			if err := end(ctx); (err == nil) != (test.commits || test.rollback) {
				t.Errorf("the transaction ends with %v", err)
			}
			var changes, events int
			if err := conn.QueryRow(ctx,
				`SELECT (SELECT count(*) FROM shop.paid), (SELECT count(*) FROM shop.outbox_task)`).Scan(&changes,
				&events); err != nil {
				t.Fatal(err)
			}
			if (changes > 0) != test.commits || (events > 0) != test.commits {
				t.Errorf("there are %d changes and %d events; committed: %v", changes, events, test.commits)
			}
		})
	}
}

// A batch that is sent outside a transaction runs as its own transaction.
func TestQueueWithoutATransaction(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	conn := connect(t)
	if _, err := conn.Exec(ctx, outbox.Schema); err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct {
		then string
		want int
	}{{`SELECT 1/0`, 0}, {`SELECT 1`, 1}} {
		batch := &pgx.Batch{}
		outbox.Queue(batch, outbox.Event{Type: "order.paid"})
		batch.Queue(test.then)
		err := conn.SendBatch(ctx, batch).Close()
		var n int
		if err := conn.QueryRow(ctx, `SELECT count(*) FROM outbox_task`).Scan(&n); err != nil {
			t.Fatal(err)
		}
		if n != test.want || (err == nil) != (test.want == 1) {
			t.Errorf("with %s behind it the batch ends with %v and leaves %d events, want %d", test.then, err, n, test.want)
		}
	}
}

func TestWriteNeedsATransaction(t *testing.T) {
	t.Parallel()
	if err := outbox.Write(t.Context(), connect(t), outbox.Event{}); err == nil {
		t.Error("an event was written without a transaction")
	}
}
