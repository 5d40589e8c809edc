package main

import (
	"context"
	"errors"
	"fmt"
	"io"
)

// books are counts that must all be equal, each with the database to query.
var books = []struct{ name, database, count string }{
	{"orders", "orders", `SELECT count(*) FROM customer_order`},
	{"orders paid", "orders", `SELECT count(*) FROM customer_order WHERE status = 'PAID'`},
	{"events written", "orders", `SELECT count(*) FROM outbox_task`}, // having a biz_key, they stay there for a day
	{"events arrived", "inboxd", `SELECT count(*) FROM inbox_message WHERE message_type = 'order.paid'`},
	// A customer's events are numbered. One that is lost, comes twice or out of order, or was rolled back, is out of
	// its place.
	{"  in their order", "inboxd", `
SELECT count(*) FILTER (WHERE nth = place)
FROM (SELECT (convert_from(body, 'UTF8')::json ->> 'nth')::integer AS nth,
             row_number() OVER (PARTITION BY ordering_key ORDER BY id) AS place
      FROM inbox_message WHERE message_type = 'order.paid') AS event`},
	{"stock moved", "stock", `SELECT sum(sold) FROM stock`},
	{"notifications sent", "notifications", `SELECT count(*) FROM notification`},
	{"invoices written", "invoices", `SELECT count(*) FROM invoice`},
}

// balance waits until only parked deliveries are left, prints the counts, and fails if they differ.
func (s *stage) balance(ctx context.Context, w io.Writer) error {
	// Check the stages in order, from payments to notifications, so that no message is missed between two of them.
	for _, left := range []struct{ database, count string }{
		{"inboxd", `SELECT count(*) FROM delivery WHERE status <> 'MANUAL_REQUIRED'`},
		{"orders", `SELECT count(*) FROM outbox_task WHERE status NOT IN ('SUCCESS', 'MANUAL_REQUIRED')`},
		{"inboxd", `SELECT count(*) FROM delivery WHERE status <> 'MANUAL_REQUIRED'`},
	} {
		for n := -1; n != 0; {
			var err error
			if n, err = s.count(ctx, left.database, left.count); err != nil {
				return err
			}
			if err := pause(ctx); err != nil {
				return fmt.Errorf("%d of %s are unfinished: %w", n, left.database, err)
			}
		}
	}

	for {
		queue, err := s.stream.Info(ctx)
		if err != nil {
			return err
		}
		if queue.State.Msgs == 0 {
			break
		}
		if err := pause(ctx); err != nil {
			return fmt.Errorf("%d messages are still in the queue: %w", queue.State.Msgs, err)
		}
	}

	counts := make(map[int]bool)
	for _, book := range books {
		n, err := s.count(ctx, book.database, book.count)
		if err != nil {
			return err
		}
		counts[n] = true
		fmt.Fprintf(w, "%-20s%6d\n", book.name, n)
	}
	duplicates := int(s.repeated.Load())
	for name := range services {
		n, err := s.count(ctx, name, `SELECT coalesce(sum(times - 1), 0) FROM inbox_seen`)
		if err != nil {
			return err
		}
		duplicates += n
	}
	fmt.Fprintf(w, "%-20s%6d\n\n", "duplicates met", duplicates)
	if len(counts) > 1 {
		return errors.New("the books don't balance")
	}
	fmt.Fprintln(w, "The books balance.")
	return nil
}

func (s *stage) count(ctx context.Context, database, query string) (n int, err error) {
	if err := s.databases[database].QueryRow(ctx, query).Scan(&n); err != nil {
		return 0, fmt.Errorf("count in the database of %s: %w", database, err)
	}
	return n, nil
}
