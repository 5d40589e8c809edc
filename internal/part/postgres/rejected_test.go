package postgres_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// TestRejectedStatement: an error of a running server isn't called unavailability, and doesn't blame the message.
func TestRejectedStatement(t *testing.T) {
	t.Parallel()
	for _, test := range []struct{ more, code, want string }{
		{"", "P0001", "the database rejected a statement: the server reports an error"},
		{"", "55000", "the database rejected a statement: the server reports an error"},
		{"", "XX000", "the database rejected a statement: the server reports an error"},
		{"", "2200H", "the database rejected a statement: a sequence has reached its maximum"},
		{", CONSTRAINT = 'delivery_pkey'", "23505", "the database rejected a statement: delivery_pkey: a generated id"},
		{"", "53100", "the database is unavailable: the server's disk is full"},
		{"", "25006", "the database is unavailable: the server is read-only"},
	} {
		t.Run(test.code, func(t *testing.T) {
			t.Parallel()
			f := storetest.New(t)
			f.Exec(t, `CREATE FUNCTION fail() RETURNS trigger LANGUAGE plpgsql
AS $$ BEGIN RAISE 's3cret' USING ERRCODE = '`+test.code+`'`+test.more+`; END $$`)
			f.Exec(t, `CREATE TRIGGER fail BEFORE INSERT ON inbox_key EXECUTE FUNCTION fail()`)
			_, err := f.Insert(t.Context(), f.Version, []inbox.Message{f.NewMessage("m1")})
			if !errors.Is(err, inbox.ErrUnavailable) || errors.Is(err, inbox.ErrRefused) {
				t.Fatalf("Insert = %v, want an error after which the sender retries", err)
			}
			if text := err.Error(); !strings.Contains(text, test.want) || !strings.Contains(text, test.code) ||
				strings.Contains(text, "s3cret") {
				t.Errorf("Insert = %v, want %q", err, test.want)
			}
		})
	}
}

// TestOnlyARowIsRefusedForGood: these states of the database fail every message, with codes that can also blame a row.
func TestOnlyARowIsRefusedForGood(t *testing.T) {
	t.Parallel()
	trigger := func(statement string) string {
		return `
CREATE TABLE log (name varchar(1) CHECK (name <> 'x'));
CREATE FUNCTION log() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN ` + statement + `; RETURN NULL; END $$;
CREATE TRIGGER log AFTER INSERT ON inbox_key EXECUTE FUNCTION log()`
	}
	for name, change := range map[string]string{
		"a new column without a default": `TRUNCATE inbox_key; ALTER TABLE inbox_key ADD COLUMN region text NOT NULL`,
		"a new unique index":             `CREATE UNIQUE INDEX one_delivery ON delivery (source_id)`,
		"a new foreign key": `
CREATE TABLE known (id bigint PRIMARY KEY);
ALTER TABLE inbox_key ADD FOREIGN KEY (source_id) REFERENCES known NOT VALID`,
		"a trigger with a long value":  trigger(`INSERT INTO log (name) VALUES (TG_TABLE_NAME)`),
		"a trigger that fails a check": trigger(`INSERT INTO log (name) VALUES ('x')`),
		"a trigger that divides by 0":  trigger(`PERFORM 1 / count(*) FROM log`),
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := storetest.New(t)
			f.MustInsert(t, f.NewMessage("m1"))
			f.Exec(t, change)

			_, err := f.Insert(t.Context(), f.Version, []inbox.Message{f.NewMessage("m2")})
			if !errors.Is(err, inbox.ErrUnavailable) || errors.Is(err, inbox.ErrRefused) {
				t.Errorf("Insert = %v, want an error after which the sender retries", err)
			}
		})
	}
}

// TestOneRowCanFailAnothersRule: if that counted as an outage, the row would block the spool and fail its whole batch.
func TestOneRowCanFailAnothersRule(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]string{
		"a unique index": `CREATE UNIQUE INDEX one_body ON inbox_message (md5(body), received_at)`,
		"a trigger": `
CREATE FUNCTION log() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN PERFORM NEW.message_id::integer; RETURN NEW; END $$;
CREATE TRIGGER log BEFORE INSERT ON inbox_key FOR EACH ROW WHEN (NEW.message_id = 'm2') EXECUTE FUNCTION log()`,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := storetest.New(t)
			f.Exec(t, change)

			batch := []inbox.Message{f.NewMessage("m1"), f.NewMessage("m2")}
			batch[1].Body = batch[0].Body
			if _, err := f.Insert(t.Context(), f.Version, batch); !errors.Is(err, inbox.ErrRefused) {
				t.Errorf("Insert = %v, want ErrRefused", err)
			}
			f.MustInsert(t, batch[0])
			if n := f.Value(t, `SELECT count(*) FROM inbox_key`); n != 1 {
				t.Errorf("%d messages are stored, want only m1", n)
			}
		})
	}
}

// TestWrongSettingBlamesNoRow: PostgreSQL refuses the connection with a code for an invalid value.
func TestWrongSettingBlamesNoRow(t *testing.T) {
	t.Parallel()
	config, err := pgx.ParseConfig(pgtest.New(t).URL)
	if err != nil {
		t.Fatal(err)
	}
	config.RuntimeParams["TimeZone"] = "Nowhere/Land"

	_, err = pgx.ConnectConfig(t.Context(), config)
	if err := pg.MapError(err); !errors.Is(err, inbox.ErrUnavailable) {
		t.Errorf("MapError = %v, want an error after which the sender retries", err)
	}
}
