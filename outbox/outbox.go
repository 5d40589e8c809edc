// Package outbox lets a service write an event in the same transaction as its own data, so that either both are
// committed or neither is. inboxd, with the service's database registered as a source, reads the event from there.
//
//	err := pgx.BeginFunc(ctx, db, func(tx pgx.Tx) error {
//		if err := markPaid(ctx, tx, order); err != nil {
//			return err
//		}
//		return outbox.Write(ctx, tx, outbox.Event{Type: "order.paid", OrderingKey: order.ID, Body: body})
//	})
//
// A transaction is a pgx.Tx or a *sql.Tx. With pgx, Queue saves the event's round trip to the database. Use WriteMySQL
// for MySQL and MariaDB.
package outbox

import (
	"context"
	"crypto/rand"
	"database/sql"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgtype"
)

// Schema is the SQL that creates the outbox tables in the first schema of the connection's search_path. It is safe to
// run again. Migrate runs it.
//
//go:embed schema.sql
var Schema string

// ErrDuplicate means that an event with this type and business key already exists. The transaction can continue.
var ErrDuplicate = errors.New("outbox: an event with this type and business key already exists")

// Event is a message that a service publishes through its outbox.
type Event struct {
	Type        string            // such as order.paid; handlers subscribe to it
	BizKey      string            // identifies the business fact (such as a payment id) to publish it once; optional
	OrderingKey string            // events with the same key are relayed in the order of writing; optional
	Headers     map[string]string // passed to handlers; names and values that HTTP can't carry are escaped
	ContentType string            // "" means application/json
	Body        []byte
	NotBefore   time.Time // delays the event, and sets its place in the order of its key; optional
}

// In names the schema that contains the outbox tables. "" uses the connection's search_path.
type In string

// Write inserts an event in the caller's transaction, with a single INSERT. It returns ErrDuplicate if another event
// has the same type and business key, and is either unfinished or was relayed within the source's "keep" setting (one
// day by default). If ctx has an OpenTelemetry span, the event continues its trace; see Event.WithTrace.
func Write(ctx context.Context, tx any, e Event) error { return In("").Write(ctx, tx, e) }

// Queue adds the INSERT of an event to a batch, so that it is sent together with the caller's own statements:
//
//	batch := &pgx.Batch{}
//	batch.Queue(`UPDATE orders SET status = 'PAID' WHERE id = $1`, order.ID)
//	outbox.Queue(batch, outbox.Event{Type: "order.paid", OrderingKey: order.ID, Body: body})
//	err := tx.SendBatch(ctx, batch).Close()
//
// Close returns the error that Write would have returned, unless an earlier statement failed. After ErrDuplicate, all
// other statements of the batch have run, but the callbacks queued after the event were not called. A batch that is
// sent outside a transaction runs as its own transaction, and is committed even after ErrDuplicate.
func Queue(batch *pgx.Batch, e Event) { In("").Queue(batch, e) }

// Migrate creates the outbox tables in the caller's transaction, or upgrades the tables of an earlier release.
func Migrate(ctx context.Context, tx any) error { return In("").Migrate(ctx, tx) }

const (
	insertInto = `INSERT INTO `

	// Omitted values are passed as NULL and replaced by the columns' defaults; greatest ignores NULL. The id is generated
	// in Go, because generating a random id in PostgreSQL takes longer than updating an index.
	insertTask = `outbox_task (message_id, message_type, biz_key, ordering_key,
    headers, content_type, body, next_retry_time)
VALUES ($1, $2, $3, $4, coalesce($5::jsonb, '{}'), coalesce($6, 'application/json'), $7,
        greatest($8::timestamptz, clock_timestamp()))
ON CONFLICT (message_type, biz_key) WHERE biz_key IS NOT NULL DO NOTHING`
)

// Write is like the function Write, but uses the tables in this schema.
func (in In) Write(ctx context.Context, tx any, e Event) error {
	e = e.WithTrace(ctx)
	written, err := exec(ctx, tx, in.insert(), e.args()...)
	return e.written(written, err)
}

// Queue is like the function Queue, but uses the tables in this schema.
func (in In) Queue(batch *pgx.Batch, e Event) {
	batch.Queue(in.insert(), e.args()...).Fn = func(results pgx.BatchResults) error {
		tag, err := results.Exec()
		return e.written(tag.RowsAffected(), err)
	}
}

func (in In) insert() string { return insertInto + in.prefix() + insertTask }

// args returns the parameters of insertTask.
func (e *Event) args() []any {
	var notBefore *time.Time
	if !e.NotBefore.IsZero() {
		notBefore = &e.NotBefore
	}
	body := e.Body
	if body == nil {
		body = []byte{}
	}
	return []any{
		newID(), e.Type, orNull(e.BizKey), orNull(e.OrderingKey), e.headers(), orNull(e.ContentType), body, notBefore,
	}
}

func newID() pgtype.UUID {
	id := pgtype.UUID{Valid: true}
	_, _ = rand.Read(id.Bytes[:]) // documented never to fail
	id.Bytes[6] = id.Bytes[6]&0x0f | 0x40
	id.Bytes[8] = id.Bytes[8]&0x3f | 0x80
	return id
}

// headers returns the headers as a JSON object, or nil if there are none.
func (e *Event) headers() *string {
	if len(e.Headers) == 0 {
		return nil
	}
	text, _ := json.Marshal(e.Headers) // a map of strings always encodes
	return new(string(text))
}

// written converts the result of the INSERT to the error for the caller.
func (e *Event) written(rows int64, err error) error {
	if err != nil {
		return fmt.Errorf("outbox: write an event of type %q: %w", e.Type, err)
	}
	if rows == 0 {
		return ErrDuplicate
	}
	return nil
}

// Migrate is like the function Migrate, but uses this schema, and creates it if it doesn't exist.
func (in In) Migrate(ctx context.Context, tx any) error {
	// The lock is needed because two instances of a service may start at the same time.
	statements := []string{`SELECT pg_advisory_xact_lock(hashtextextended('inboxd.outbox', 0))`, Schema}
	if in != "" {
		name := pgx.Identifier{string(in)}.Sanitize()
		statements = []string{
			statements[0], `CREATE SCHEMA IF NOT EXISTS ` + name,
			`SELECT set_config('outbox.search_path', current_setting('search_path'), true)`,
			`SET LOCAL search_path = ` + name,
			Schema,
			`SELECT set_config('search_path', current_setting('outbox.search_path'), true)`,
		}
	}
	for _, statement := range statements {
		if _, err := exec(ctx, tx, statement); err != nil {
			return fmt.Errorf("outbox: create the tables: %w", err)
		}
	}
	return nil
}

func (in In) prefix() string {
	if in == "" {
		return ""
	}
	return pgx.Identifier{string(in)}.Sanitize() + "."
}

// exec runs a statement and returns how many rows it wrote.
func exec(ctx context.Context, tx any, statement string, args ...any) (int64, error) {
	switch tx := tx.(type) {
	case pgx.Tx:
		tag, err := tx.Exec(ctx, statement, args...)
		return tag.RowsAffected(), err
	case *sql.Tx:
		result, err := tx.ExecContext(ctx, hintMySQL+statement, args...)
		if err != nil {
			return 0, err
		}
		return result.RowsAffected()
	}
	return 0, fmt.Errorf("%T is neither a pgx.Tx nor a *sql.Tx", tx)
}

func orNull(s string) *string {
	if s == "" {
		return nil
	}
	return &s
}
