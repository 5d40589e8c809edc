package main

import (
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/testing/pgtest"
	"github.com/inboxd/inboxd/receiver"
)

// A service writes nothing for an event of another type, even if its handler subscribes to that type.
func TestOtherTypeIsIgnored(t *testing.T) {
	t.Parallel()
	events := map[string]*receiver.Delivery{
		"payments": {
			MessageType: "payment_intent.payment_failed",
			Body: []byte(`{"type": "payment_intent.payment_failed",
				"data": {"object": {"metadata": {"order": "1"}}}}`),
		},
		"orders": {MessageType: "order.cancelled", Body: []byte(`{"order": 1, "customer": "Ada", "article": "cup"}`)},
	}
	for name, service := range services {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ctx := t.Context()
			conn, err := pgx.Connect(ctx, pgtest.New(t).URL)
			if err != nil {
				t.Fatal(err)
			}
			defer conn.Close(ctx)
			if _, err := conn.Exec(ctx, service.schema); err != nil {
				t.Fatal(err)
			}
			err = pgx.BeginTxFunc(ctx, conn, pgx.TxOptions{AccessMode: pgx.ReadOnly}, func(tx pgx.Tx) error {
				return service.act(ctx, tx, events[service.source])
			})
			if err != nil {
				t.Errorf("in a read-only transaction: %v, want no error", err)
			}
		})
	}
}
