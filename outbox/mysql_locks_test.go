//go:build system

package outbox_test

import (
	"database/sql"
	"errors"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/go-sql-driver/mysql"

	"github.com/inboxd/inboxd/internal/testing/mysqltest"
	"github.com/inboxd/inboxd/outbox"
)

func run(t *testing.T, tx *sql.Tx, statement string) {
	t.Helper()
	if _, err := tx.ExecContext(t.Context(), statement); err != nil {
		t.Fatalf("%s: %v", statement, err)
	}
}

// writeByRecipe writes an event with the statements that the manual gives for a business key.
func writeByRecipe(t *testing.T, tx *sql.Tx, e outbox.Event) error {
	t.Helper()
	page, err := os.ReadFile("../docs/outbox.md")
	if err != nil {
		t.Fatal(err)
	}
	recipe := regexp.MustCompile("(?s)\n```sql mysql\n(.*?);\n(.*?);\n```").FindStringSubmatch(string(page))
	if recipe == nil {
		t.Fatal("the manual has no recipe for a business key in MySQL")
	}
	values := strings.NewReplacer("order.paid", e.Type, "'17'", "'"+e.BizKey+"'", "?", "'{}'")
	run(t, tx, values.Replace(recipe[1]))
	_, err = tx.ExecContext(t.Context(), values.Replace(recipe[2]))
	if myErr, ok := errors.AsType[*mysql.MySQLError](err); ok && myErr.Number == 1062 {
		return outbox.ErrDuplicate
	}
	return err
}

// TestMySQLDuplicateBlocksNobody: while a transaction that met a duplicate stays open, others write events, and the
// relay changes the event that has the key.
func TestMySQLDuplicateBlocksNobody(t *testing.T) {
	t.Parallel()
	writers := map[string]func(*testing.T, *sql.Tx, outbox.Event) error{
		"WriteMySQL": func(t *testing.T, tx *sql.Tx, e outbox.Event) error { return outbox.WriteMySQL(t.Context(), tx, e) },
		"recipe":     writeByRecipe,
	}
	eachMySQL(t, func(t *testing.T, db *mysqltest.DB) {
		for name, write := range writers {
			for _, level := range []sql.IsolationLevel{sql.LevelReadCommitted, sql.LevelRepeatableRead} {
				t.Run(name+"/"+level.String(), func(t *testing.T) {
					taken := outbox.Event{Type: t.Name(), BizKey: "50"}
					late, err := db.BeginTx(t.Context(), &sql.TxOptions{Isolation: level})
					if err != nil {
						t.Fatal(err)
					}
					run(t, late, `SELECT count(*) FROM outbox_task`) // its snapshot doesn't have the key
					first := begin(t, db.DB)
					if err := errors.Join(write(t, first, taken), first.Commit()); err != nil {
						t.Fatal(err)
					}
					var id int64
					if err := db.QueryRowContext(t.Context(), `SELECT max(id) FROM outbox_task`).Scan(&id); err != nil {
						t.Fatal(err)
					}
					if err := write(t, late, taken); !errors.Is(err, outbox.ErrDuplicate) {
						t.Fatalf("the same key again: %v, want ErrDuplicate", err)
					}

					other := begin(t, db.DB)
					run(t, other, `SET innodb_lock_wait_timeout = 1`)
					for _, e := range []outbox.Event{
						{},
						{Type: "z"},
						{Type: taken.Type},
						{Type: taken.Type, BizKey: "49"},
						{Type: taken.Type, BizKey: "5"},
						{Type: taken.Type, BizKey: "500"},
						{Type: taken.Type, BizKey: "51"},
					} {
						if err := outbox.WriteMySQL(t.Context(), other, e); err != nil {
							t.Errorf("with the key %q: %v", e.BizKey, err)
						}
					}
					run(t, other, fmt.Sprintf(`UPDATE outbox_task SET status = 'FAILED' WHERE id = %d`, id))
					if err := errors.Join(other.Rollback(), late.Commit()); err != nil {
						t.Fatal(err)
					}
					var events string
					err = db.QueryRowContext(t.Context(), `
SELECT group_concat(biz_key, ' ', place) FROM outbox_task WHERE message_type = ? AND status <> 'SUCCESS'`,
						taken.Type).Scan(&events)
					if err != nil || events != "50 1" {
						t.Errorf("the events are %q, %v, want one with the key 50 that is ready", events, err)
					}
				})
			}
		}
	})
}

// TestMySQLFailedWriteLeavesNoEvent: a caller may commit after an error.
func TestMySQLFailedWriteLeavesNoEvent(t *testing.T) {
	t.Parallel()
	eachMySQL(t, func(t *testing.T, db *mysqltest.DB) {
		e := outbox.Event{BizKey: "17"}
		first := begin(t, db.DB)
		second := begin(t, db.DB)
		if err := outbox.WriteMySQL(t.Context(), first, e); err != nil {
			t.Fatal(err)
		}
		run(t, second, `SET innodb_lock_wait_timeout = 1`)
		if err := outbox.WriteMySQL(t.Context(), second, e); err == nil || errors.Is(err, outbox.ErrDuplicate) {
			t.Errorf("while another transaction has the key: %v, want a timeout", err)
		}
		if err := errors.Join(first.Rollback(), second.Commit()); err != nil {
			t.Fatal(err)
		}
		var n int
		err := db.QueryRowContext(t.Context(), `SELECT count(*) FROM outbox_task WHERE status <> 'SUCCESS'`).Scan(&n)
		if err != nil || n != 0 {
			t.Errorf("%d events, %v, want none", n, err)
		}
	})
}

// TestMySQLCutsNothing: without a strict sql_mode the server would cut a text in silence.
func TestMySQLCutsNothing(t *testing.T) {
	t.Parallel()
	eachMySQL(t, func(t *testing.T, db *mysqltest.DB) {
		tx := begin(t, db.DB)
		defer func() { _ = tx.Rollback() }()
		run(t, tx, `SET sql_mode = ''`)
		longest := strings.Repeat("é", 384)
		for _, test := range []struct {
			e    outbox.Event
			want string
		}{
			{outbox.Event{Type: longest, BizKey: longest}, "<nil>"},
			{outbox.Event{Type: longest, BizKey: longest}, outbox.ErrDuplicate.Error()},
			{outbox.Event{Type: longest, BizKey: longest[:len(longest)-2] + "e"}, "<nil>"},
			{outbox.Event{Type: longest, BizKey: longest + "e"}, "BizKey has more than 384 characters"},
			{outbox.Event{Type: longest + "e"}, "Type has more than 384 characters"},
			{outbox.Event{OrderingKey: longest + longest}, "OrderingKey has more than 512 characters"},
			{outbox.Event{ContentType: longest}, "ContentType has more than 255 characters"},
			{outbox.Event{BizKey: "a\xffb"}, "BizKey is not valid UTF-8"},
		} {
			if err := outbox.WriteMySQL(t.Context(), tx, test.e); !strings.Contains(fmt.Sprint(err), test.want) {
				t.Errorf("WriteMySQL = %.100v, want %q", err, test.want)
			}
		}
	})
}

func BenchmarkWriteMySQL(b *testing.B) {
	for _, server := range mysqltest.Servers {
		for _, keyed := range []bool{false, true} {
			b.Run(fmt.Sprintf("%s/key=%t", server.Name, keyed), func(b *testing.B) {
				db := server.New(b)
				if err := outbox.MigrateMySQL(b.Context(), db.DB); err != nil {
					b.Fatal(err)
				}
				e := outbox.Event{Type: "order.paid", Body: make([]byte, 1000)}
				for n := 0; b.Loop(); n++ {
					if keyed {
						e.BizKey = fmt.Sprint(n)
					}
					tx, err := db.BeginTx(b.Context(), nil)
					if err != nil {
						b.Fatal(err)
					}
					if err := errors.Join(outbox.WriteMySQL(b.Context(), tx, e), tx.Commit()); err != nil {
						b.Fatal(err)
					}
				}
			})
		}
	}
}
