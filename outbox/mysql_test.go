//go:build system

package outbox_test

import (
	"context"
	"database/sql"
	"errors"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/stdlib"

	"github.com/inboxd/inboxd/internal/testing/mysqltest"
	"github.com/inboxd/inboxd/outbox"
)

// eachMySQL runs f with a database in MariaDB and one in MySQL, which have the tables.
func eachMySQL(t *testing.T, f func(t *testing.T, db *mysqltest.DB)) {
	for _, server := range mysqltest.Servers {
		t.Run(server.Name, func(t *testing.T) {
			t.Parallel()
			db := server.New(t)
			for range 2 {
				if err := outbox.MigrateMySQL(t.Context(), db.DB); err != nil {
					t.Fatal(err)
				}
			}
			f(t, db)
		})
	}
}

func begin(t *testing.T, db *sql.DB) *sql.Tx {
	t.Helper()
	tx, err := db.BeginTx(t.Context(), nil)
	if err != nil {
		t.Fatal(err)
	}
	return tx
}

func TestWriteMySQL(t *testing.T) {
	t.Parallel()
	eachMySQL(t, func(t *testing.T, db *mysqltest.DB) {
		db.SetMaxIdleConns(0) // session settings must not carry over
		ctx := t.Context()
		later := time.Now().Add(time.Hour).Truncate(time.Microsecond)
		full := outbox.Event{
			Type: `order\'paid`, BizKey: "payment-1", OrderingKey: "Zoë 😀",
			Headers: map[string]string{"X-Tenant": `"7"`}, ContentType: "text/plain",
			Body: []byte("a\x00\xff"), NotBefore: later,
		}
		// Neither session settings nor driver settings affect the written row.
		for _, set := range []string{
			"time_zone = '+05:00'", "sql_mode = 'ANSI,NO_BACKSLASH_ESCAPES'", "NAMES latin1",
		} {
			tx := begin(t, db.DB)
			if _, err := tx.ExecContext(ctx, "SET "+set); err != nil {
				t.Fatal(err)
			}
			other := full
			other.BizKey = strings.ToUpper(full.BizKey)
			for _, e := range []outbox.Event{full, {}, {}, other} {
				if err := outbox.WriteMySQL(ctx, tx, e); err != nil {
					t.Fatalf("%s: %v", set, err)
				}
			}
			if err := outbox.WriteMySQL(ctx, tx, full); !errors.Is(err, outbox.ErrDuplicate) {
				t.Errorf("%s: the same business fact again: %v, want ErrDuplicate", set, err)
			}
			if err := tx.Commit(); err != nil {
				t.Fatalf("after a duplicate: %v", err)
			}
			var whole, empty, ids int
			err := db.QueryRowContext(ctx, `
SELECT coalesce(sum(message_type = 'order\\''paid' AND biz_key = 'payment-1' AND ordering_key = 'Zoë 😀'
                    AND json_unquote(json_extract(headers, '$."X-Tenant"')) = '"7"' AND content_type = 'text/plain'
                    AND body = x'6100ff' AND next_retry_time = ? AND status = 'INIT'), 0),
       coalesce(sum(message_type = '' AND biz_key IS NULL AND ordering_key IS NULL AND json_length(headers) = 0
                    AND content_type = 'application/json' AND body = ''
                    AND next_retry_time BETWEEN utc_timestamp(6) - INTERVAL 1 HOUR AND utc_timestamp(6)), 0),
       count(DISTINCT message_id)
FROM outbox_task`, later).Scan(&whole, &empty, &ids)
			if err != nil || whole != 1 || empty != 2 || ids != 4 {
				t.Errorf("%s: %d full and %d empty events are as they were written, with %d ids, %v; want 1, 2 and 4",
					set, whole, empty, ids, err)
			}
			if _, err := db.ExecContext(ctx, `DELETE FROM outbox_task`); err != nil {
				t.Fatal(err)
			}
		}
	})
}

func TestMySQLRollbackLeavesNoEvent(t *testing.T) {
	t.Parallel()
	eachMySQL(t, func(t *testing.T, db *mysqltest.DB) {
		tx := begin(t, db.DB)
		if err := outbox.WriteMySQL(t.Context(), tx, outbox.Event{Type: "order.paid"}); err != nil {
			t.Fatal(err)
		}
		if err := tx.Rollback(); err != nil {
			t.Fatal(err)
		}
		var n int
		if err := db.QueryRowContext(t.Context(), `SELECT count(*) FROM outbox_task`).Scan(&n); err != nil || n != 0 {
			t.Errorf("%d events, %v; want none", n, err)
		}
	})
}

// A *sql.Tx doesn't reveal its kind of database. If the caller uses the wrong function, the error names the right one.
func TestTheOtherDatabase(t *testing.T) {
	t.Parallel()
	ctx := context.Background()
	told := func(t *testing.T, err error, want string) {
		t.Helper()
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("the error is %v, want it to name %s", err, want)
		}
	}
	eachMySQL(t, func(t *testing.T, db *mysqltest.DB) {
		tx := begin(t, db.DB)
		defer func() { _ = tx.Rollback() }()
		told(t, outbox.Write(ctx, tx, outbox.Event{}), "outbox.WriteMySQL")
		told(t, outbox.Migrate(ctx, tx), "outbox.MigrateMySQL")
		told(t, outbox.In("shop").Write(ctx, tx, outbox.Event{}), "outbox.WriteMySQL")
	})
	db := stdlib.OpenDB(*connect(t).Config())
	defer func() { _ = db.Close() }()
	tx := begin(t, db)
	told(t, outbox.WriteMySQL(ctx, tx, outbox.Event{}), "outbox.Write ")
	if err := tx.Rollback(); err != nil {
		t.Fatal(err)
	}
	told(t, outbox.MigrateMySQL(ctx, db), "outbox.Migrate ")
}

// The SQL that the manual shows for services in other languages behaves like the package.
func TestMySQLRecipes(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../docs/outbox.md")
	if err != nil {
		t.Fatal(err)
	}
	recipe := regexp.MustCompile("(?s)\n```(java|php) mysql\n.*?(INSERT INTO outbox_task [^\"]*).*?\n```")
	blocks := recipe.FindAllSubmatch(page, -1)
	if len(blocks) != 2 {
		t.Fatalf("the manual has %d recipes for MySQL, want Java and PHP", len(blocks))
	}
	eachMySQL(t, func(t *testing.T, db *mysqltest.DB) {
		event := outbox.Event{Type: "order.paid", OrderingKey: "order-17", Body: []byte(`{"name": "Zoë \\"}`)}
		tx := begin(t, db.DB)
		if err := outbox.WriteMySQL(t.Context(), tx, event); err != nil {
			t.Fatal(err)
		}
		for _, block := range blocks {
			_, err := tx.ExecContext(t.Context(), string(block[2]), event.Type, event.OrderingKey, event.Body)
			if err != nil {
				t.Errorf("%s, %s: %v", block[2], block[1], err)
			}
		}
		var events, kinds int
		err := tx.QueryRowContext(t.Context(), `
SELECT count(*), count(DISTINCT message_type, ordering_key, cast(headers AS char), content_type, body, status, place)
FROM outbox_task`).Scan(&events, &kinds)
		if err != nil || events != 3 || kinds != 1 {
			t.Errorf("%d events of %d kinds, %v; want 3 that are alike", events, kinds, err)
		}
		if err := tx.Commit(); err != nil {
			t.Fatal(err)
		}
	})
}

func TestMySQLShownStatementsKeepTheBody(t *testing.T) {
	t.Parallel()
	_, statements := shownInserts(t)
	eachMySQL(t, func(t *testing.T, db *mysqltest.DB) {
		for _, statement := range statements {
			for _, body := range awkwardBodies {
				var stored string
				sql, args := withBody(statement, body)
				_, err := db.ExecContext(t.Context(), sql, args...)
				if err == nil {
					err = db.QueryRowContext(t.Context(), `SELECT body FROM outbox_task ORDER BY id DESC`).Scan(&stored)
				}
				if err != nil || stored != body {
					t.Errorf("%s\nstores %s, %v; want %s", sql, stored, err, body)
				}
			}
		}
	})
}

// The system test TestTraceThroughOutboxAndQueue covers Write.
func TestWriteMySQLContinuesTheTrace(t *testing.T) {
	t.Parallel()
	eachMySQL(t, func(t *testing.T, db *mysqltest.DB) {
		tx := begin(t, db.DB)
		if err := errors.Join(outbox.WriteMySQL(inSpan(t.Context()), tx, outbox.Event{}), tx.Commit()); err != nil {
			t.Fatal(err)
		}
		const read = `SELECT coalesce(json_unquote(json_extract(headers, '$.traceparent')), '') FROM outbox_task`
		var got string
		if err := db.QueryRowContext(t.Context(), read).Scan(&got); err != nil || got != traceparent {
			t.Errorf("traceparent = %q, %v; want %s", got, err, traceparent)
		}
	})
}
