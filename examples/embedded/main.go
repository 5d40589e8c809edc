// Command embedded is inboxd with a handler function, which books payments and notifies other services:
//
//	payment provider ──▶ inboxd with func:books ──outbox──▶ inboxd ──▶ shipping, a service
//
// The program has all commands of inboxd. It is a module of its own, as yours is. e2e/embedded tests it.
package main

import (
	"context"
	"encoding/json"
	"errors"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/outbox"
	"github.com/inboxd/inboxd/program"
	"github.com/inboxd/inboxd/receiver"
)

func main() { program.Main(functions) }

// functions are the handlers inside: the one whose URL is func:books calls enter.
var functions = map[string]program.HandlerFunc{"books": enter}

// books is a schema in inboxd's database, with the table payment and an outbox.
const books = outbox.In("books")

// payment is what the provider sends.
type payment struct {
	Data struct{ Order, Total string }
}

// enter enters a payment. The entry, the event and the delivery's DONE commit together.
func enter(ctx context.Context, tx pgx.Tx, d *receiver.Delivery) error {
	if d.MessageType != "order.paid" { // a failed payment names its order too
		return nil
	}
	var p payment
	if json.Unmarshal(d.Body, &p) != nil || p.Data.Order == "" {
		return receiver.Permanent(errors.New("the payment names no order"))
	}
	if _, err := tx.Exec(ctx, `INSERT INTO books.payment VALUES ($1, $2)`, p.Data.Order, p.Data.Total); err != nil {
		return err
	}
	return books.Write(ctx, tx, outbox.Event{Type: "order.booked", OrderingKey: p.Data.Order, Body: d.Body})
}
