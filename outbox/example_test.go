package outbox_test

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/stdlib"

	"github.com/inboxd/inboxd/internal/testing/exampledb"
	"github.com/inboxd/inboxd/outbox"
)

// An order and its event are committed together, or not at all.
func Example() {
	ctx := context.Background()
	db, drop := exampledb.Open(outbox.Schema, `CREATE TABLE orders (id text)`) // your service's *pgxpool.Pool
	defer drop()

	placeOrder := func(id string, charge func() error) error {
		return pgx.BeginFunc(ctx, db, func(tx pgx.Tx) error {
			if _, err := tx.Exec(ctx, `INSERT INTO orders VALUES ($1)`, id); err != nil {
				return err
			}
			event := outbox.Event{Type: "order.placed", OrderingKey: id, Body: []byte(`{"total": 4200}`)}
			if err := outbox.Write(ctx, tx, event); err != nil {
				return err
			}
			return charge()
		})
	}
	fmt.Println("1001:", placeOrder("1001", func() error { return nil }))
	fmt.Println("1002:", placeOrder("1002", func() error { return errors.New("card declined") }))

	var orders []string
	if err := db.QueryRow(ctx, `SELECT array_agg(ordering_key) FROM outbox_task`).Scan(&orders); err != nil {
		panic(err)
	}
	fmt.Println("orders with an event:", orders)
	// Output:
	// 1001: <nil>
	// 1002: card declined
	// orders with an event: [1001]
}

// With a business key, a fact is published once, even if the code runs twice.
func ExampleWrite_businessKey() {
	ctx := context.Background()
	db, drop := exampledb.Open(outbox.Schema) // your service's *pgxpool.Pool
	defer drop()

	event := outbox.Event{Type: "order.paid", BizKey: "payment-77", Body: []byte(`{"order": "1001"}`)}
	for range 2 {
		err := pgx.BeginFunc(ctx, db, func(tx pgx.Tx) error { return outbox.Write(ctx, tx, event) })
		switch {
		case errors.Is(err, outbox.ErrDuplicate):
			fmt.Println("already published")
		case err != nil:
			panic(err)
		default:
			fmt.Println("published")
		}
	}
	// Output:
	// published
	// already published
}

// Write also takes a transaction of database/sql.
func ExampleWrite_databaseSQL() {
	ctx := context.Background()
	pool, drop := exampledb.Open(outbox.Schema)
	defer drop()
	db := stdlib.OpenDBFromPool(pool) // your service's *sql.DB
	defer db.Close()

	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		panic(err)
	}
	defer func() { _ = tx.Rollback() }() // does nothing after the commit
	if err := outbox.Write(ctx, tx, outbox.Event{Type: "order.paid", Body: []byte(`{"order": "1001"}`)}); err != nil {
		panic(err)
	}
	if err := tx.Commit(); err != nil {
		panic(err)
	}

	var events int
	if err := db.QueryRowContext(ctx, `SELECT count(*) FROM outbox_task`).Scan(&events); err != nil {
		panic(err)
	}
	fmt.Println("events in the outbox:", events)
	// Output: events in the outbox: 1
}

// A batch sends the change and its event in one round trip, and runs as one transaction.
func ExampleQueue() {
	ctx := context.Background()
	db, drop := exampledb.Open(outbox.Schema, `CREATE TABLE orders (id text)`) // your service's *pgxpool.Pool
	defer drop()

	batch := &pgx.Batch{}
	batch.Queue(`INSERT INTO orders VALUES ($1)`, "1001")
	outbox.Queue(batch, outbox.Event{Type: "order.placed", OrderingKey: "1001", Body: []byte(`{"total": 4200}`)})
	if err := db.SendBatch(ctx, batch).Close(); err != nil {
		panic(err)
	}

	var events int
	if err := db.QueryRow(ctx, `SELECT count(*) FROM outbox_task`).Scan(&events); err != nil {
		panic(err)
	}
	fmt.Println("events in the outbox:", events)
	// Output: events in the outbox: 1
}

// A service creates the outbox in a schema of its own when it starts, and then writes to it.
func ExampleIn() {
	ctx := context.Background()
	db, drop := exampledb.Open() // your service's *pgxpool.Pool
	defer drop()

	const billing = outbox.In("billing")
	err := pgx.BeginFunc(ctx, db, func(tx pgx.Tx) error { return billing.Migrate(ctx, tx) })
	if err != nil {
		panic(err)
	}
	err = pgx.BeginFunc(ctx, db, func(tx pgx.Tx) error {
		return billing.Write(ctx, tx, outbox.Event{Type: "invoice.sent", Body: []byte(`{"invoice": 7}`)})
	})
	if err != nil {
		panic(err)
	}

	var events int
	if err := db.QueryRow(ctx, `SELECT count(*) FROM billing.outbox_task`).Scan(&events); err != nil {
		panic(err)
	}
	fmt.Println("events in the outbox:", events)
	// Output: events in the outbox: 1
}
