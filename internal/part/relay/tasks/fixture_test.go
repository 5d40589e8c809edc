package tasks_test

import (
	"context"
	"database/sql"
	"regexp"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/jackc/pgx/v5/stdlib"

	"github.com/inboxd/inboxd/internal/testing/pgtest"
	"github.com/inboxd/inboxd/outbox"
)

// service is a service's database with its outbox.
type service struct {
	*pgxpool.Pool // of PostgreSQL alone
	db            *sql.DB
	url, schema   string
	inMySQL       bool
	another       func(t *testing.T) *service // in the same kind of database
}

// databases has the kinds of database. The tag system adds MySQL and MariaDB.
var databases = map[string]func(*testing.T) *service{"PostgreSQL": newService}

// everywhere runs a test against every kind of database.
func everywhere(t *testing.T, test func(t *testing.T, s *service)) {
	t.Parallel()
	for name, open := range databases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t, open(t))
		})
	}
}

func newService(t *testing.T) *service {
	t.Helper()
	return openService(t, pgtest.New(t).URL)
}

func openService(t *testing.T, url string) *service {
	t.Helper()
	pool, err := pgxpool.New(t.Context(), url)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(pool.Close)
	s := &service{Pool: pool, db: stdlib.OpenDBFromPool(pool), url: url, schema: "shop", another: newService}
	s.in(t, func(tx pgx.Tx) error { return outbox.In("shop").Migrate(t.Context(), tx) })
	return s
}

// in runs f in a transaction of PostgreSQL.
func (s *service) in(t *testing.T, f func(pgx.Tx) error) {
	t.Helper()
	if err := pgx.BeginFunc(t.Context(), s, f); err != nil {
		t.Fatal(err)
	}
}

func (s *service) begin(t *testing.T) *sql.Tx {
	t.Helper()
	tx, err := s.db.BeginTx(t.Context(), nil)
	if err != nil {
		t.Fatal(err)
	}
	return tx
}

// event writes an event in a transaction.
func (s *service) event(t *testing.T, tx *sql.Tx, e outbox.Event) {
	t.Helper()
	write := outbox.WriteMySQL
	if !s.inMySQL {
		write = func(ctx context.Context, tx *sql.Tx, e outbox.Event) error {
			return outbox.In("shop").Write(ctx, tx, e)
		}
	}
	if err := write(t.Context(), tx, e); err != nil {
		t.Fatal(err)
	}
}

// write writes events, each in a transaction of its own.
func (s *service) write(t *testing.T, key string, kinds ...string) {
	t.Helper()
	for _, kind := range kinds {
		s.events(t, outbox.Event{Type: kind, OrderingKey: key, Body: []byte(kind)})
	}
}

func (s *service) events(t *testing.T, events ...outbox.Event) {
	t.Helper()
	tx := s.begin(t)
	for _, e := range events {
		s.event(t, tx, e)
	}
	if err := tx.Commit(); err != nil {
		t.Fatal(err)
	}
}

// dialect translates the tests' PostgreSQL statements for MySQL.
var dialect = []struct {
	from *regexp.Regexp
	to   string
}{
	{regexp.MustCompile(`'(-infinity|[^']* BC)'`), `'0000-00-00'`},
	{regexp.MustCompile(`'(infinity|294276-12-31)'`), `'9999-12-31'`},
	{regexp.MustCompile(`'epoch'`), `'1970-01-01'`},
	{regexp.MustCompile(`gen_random_uuid\(\)`), `unhex(replace(uuid(), '-', ''))`},
	{regexp.MustCompile(`(clock_timestamp|now)\(\)`), `utc_timestamp(6)`},
	{regexp.MustCompile(`([+-]) (?:interval )?'(\d+) ms'`), `$1 interval ${2}000 microsecond`},
	{regexp.MustCompile(`([+-]) (?:interval )?'(\d+) s'`), `$1 interval $2 second`},
	{regexp.MustCompile(`([+-]) (?:interval )?'(\d+) min'`), `$1 interval $2 minute`},
	{regexp.MustCompile(`([+-]) (?:interval )?'(\d+) (?:h|hours?)'`), `$1 interval $2 hour`},
	{regexp.MustCompile(`([+-]) (?:interval )?'(\d+) year'`), `$1 interval $2 year`},
	{regexp.MustCompile(`1e999`), `1e99`}, // more it doesn't take
	{regexp.MustCompile(`jsonb_build_object`), `json_object`},
	{regexp.MustCompile(`E'`), `'`},
	{regexp.MustCompile(`OVERRIDING SYSTEM VALUE`), ``},
	{regexp.MustCompile(`\$\d`), `?`},
}

// statement is that of PostgreSQL, on the tables of shop, as this database takes it.
func (s *service) statement(text string) string {
	if s.inMySQL {
		for _, word := range dialect {
			text = word.from.ReplaceAllString(text, word.to)
		}
	}
	return strings.ReplaceAll(text, "shop.", s.schema+".")
}

// run runs a statement.
func (s *service) run(t *testing.T, statement string, args ...any) {
	t.Helper()
	if _, err := s.db.ExecContext(t.Context(), s.statement(statement), args...); err != nil {
		t.Fatalf("%s: %v", s.statement(statement), err)
	}
}

// tasks returns an expression of each task, in the order of their numbers.
func (s *service) tasks(t *testing.T, expression string) string {
	t.Helper()
	rows, err := s.db.QueryContext(t.Context(), s.statement(`SELECT `+expression+` FROM shop.outbox_task ORDER BY id`))
	if err != nil {
		t.Fatal(err)
	}
	defer rows.Close()
	var all []string
	for rows.Next() {
		var one string
		if err := rows.Scan(&one); err != nil {
			t.Fatal(err)
		}
		all = append(all, one)
	}
	if err := rows.Err(); err != nil {
		t.Fatal(err)
	}
	return strings.Join(all, ", ")
}
