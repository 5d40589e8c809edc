package main

import (
	"context"
	"encoding/json"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
	"github.com/inboxd/inboxd/program"
	"github.com/inboxd/inboxd/receiver"
)

// TestPayment follows a payment from its provider into the books and on to shipping.
func TestPayment(t *testing.T) {
	ctx := t.Context()
	database := pgtest.New(t).URL
	err := transact(ctx, database, func(tx pgx.Tx) error {
		if err := books.Migrate(ctx, tx); err != nil {
			return err
		}
		_, err := tx.Exec(ctx, `CREATE TABLE books.payment (order_id text PRIMARY KEY, total numeric NOT NULL)`)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	public := freeAddress(t)
	admin := freeAddress(t)
	key := "--secret-keys=" + inboxd(t, "secrets", "key")
	token := inboxd(t, "tokens", "create", "operator", "--role=admin", "--database-url="+database)
	t.Setenv("PAYMENTS_SECRET", "whsec_dGhpcyBwcm90ZWN0cyBub3RoaW5n")
	t.Setenv("BOOKS_DATABASE_URL", database)
	serve(t, "--apply=inboxd.yaml", "--database-url="+database, key, "--listen="+public, "--admin-listen="+admin)
	api, err := client.New("http://"+admin, token)
	if err != nil {
		t.Fatal(err)
	}
	await(t, "inboxd answers", func() bool {
		_, err := client.Read[client.System](api.GetSystem(ctx))
		return err == nil
	})

	// The file has the sources and the function. Another service registers its handler through the API.
	told := make(chan string, 1)
	shipping := httptest.NewUnstartedServer(nil)
	made := read[client.CreatedHandler](t)(api.CreateHandler(ctx, client.NewHandler{
		Name: "shipping", URL: "http://" + shipping.Listener.Addr().String(),
		Sources: []string{"books"}, MessageTypes: []string{"order.*"},
	}))
	shipping.Config.Handler = ship(t, made.Secret, told)
	shipping.Start()
	defer shipping.Close()

	inboxd(t, "send", "payments", "--yes", "--to=http://"+public, "--database-url="+database, key)
	if order := <-told; order != "1001" {
		t.Errorf("shipping was told of order %q, want 1001", order)
	}
	await(t, "payment and event are DONE", func() bool {
		done := client.StatusDONE
		list := read[client.MessageList](t)(api.ListMessages(ctx, &client.ListMessagesParams{Status: &done}))
		return len(list.Items) == 2
	})
	operate(t, "http://"+admin, token)
}

// TestFailedPayment: the function writes nothing for another type, even if its handler subscribes to that type.
func TestFailedPayment(t *testing.T) {
	t.Parallel()
	failed := &receiver.Delivery{MessageType: "payment.failed", Body: []byte(`{"data": {"order": "1", "total": "42"}}`)}
	err := transact(t.Context(), pgtest.New(t).URL, func(tx pgx.Tx) error { return enter(t.Context(), tx, failed) })
	if err != nil {
		t.Errorf("in a database without the books, enter = %v, want nil", err)
	}
}

// ship is another service, with a database of its own. It acts on each event once, however often the event comes.
func ship(t *testing.T, secret string, told chan<- string) http.Handler {
	t.Helper()
	database := pgtest.New(t).URL
	err := transact(t.Context(), database, func(tx pgx.Tx) error {
		_, err := tx.Exec(t.Context(), receiver.Schema)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	handler, err := receiver.NewHandler(func(ctx context.Context, d *receiver.Delivery) error {
		return transact(ctx, database, func(tx pgx.Tx) error {
			seen, err := receiver.Once(ctx, tx, d.ID, d.Fence)
			if seen == receiver.First {
				var p payment
				err = json.Unmarshal(d.Body, &p)
				told <- p.Data.Order
			}
			return err
		})
	}, secret)
	if err != nil {
		t.Fatal(err)
	}
	return handler
}

// inboxd runs a command of the program, as operators do in a shell, and returns its output.
func inboxd(t *testing.T, args ...string) string {
	t.Helper()
	var out strings.Builder
	if status := program.Run(t.Context(), args, &out, t.Output(), functions); status != 0 {
		t.Fatalf("inboxd %s ended with %d", args[0], status)
	}
	return strings.TrimSpace(out.String())
}

// serve runs the gateway until the test ends.
func serve(t *testing.T, flags ...string) {
	ctx, stop := context.WithCancel(context.WithoutCancel(t.Context()))
	ended := make(chan int)
	go func() {
		args := append([]string{"serve", "--log-level=error", "--drain-delay=0s"}, flags...)
		ended <- program.Run(ctx, args, t.Output(), t.Output(), functions)
	}()
	t.Cleanup(func() {
		stop()
		if status := <-ended; status != 0 {
			t.Errorf("inboxd ended with %d", status)
		}
	})
}

// read is client.Read for a call that must not fail.
func read[T any](t *testing.T) func(*http.Response, error) T {
	t.Helper()
	return func(response *http.Response, err error) T {
		t.Helper()
		answer, err := client.Read[T](response, err)
		if err != nil {
			t.Fatal(err)
		}
		return answer
	}
}

func transact(ctx context.Context, database string, do func(pgx.Tx) error) error {
	conn, err := pgx.Connect(ctx, database)
	if err != nil {
		return err
	}
	defer conn.Close(ctx)
	return pgx.BeginFunc(ctx, conn, do)
}

func freeAddress(t *testing.T) string {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	return listener.Addr().String()
}

// await polls until the condition is true.
func await(t *testing.T, what string, holds func() bool) {
	t.Helper()
	for start := time.Now(); !holds(); time.Sleep(10 * time.Millisecond) {
		if time.Since(start) > 2*time.Minute {
			t.Fatalf("not yet: %s", what)
		}
	}
}
