//go:build system

// The test of examples/embedded, which is a module of its own and so can import only what users can.
package embedded_test

import (
	"context"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
	"github.com/inboxd/inboxd/outbox"
	"github.com/inboxd/inboxd/receiver"
)

// TestPayment follows a payment from its provider into the books and on to shipping.
func TestPayment(t *testing.T) {
	ctx := t.Context()
	database := pgtest.New(t).URL
	err := transact(ctx, database, func(tx pgx.Tx) error {
		if err := outbox.In("books").Migrate(ctx, tx); err != nil {
			return err
		}
		_, err := tx.Exec(ctx, `CREATE TABLE books.payment (order_id text PRIMARY KEY, total numeric NOT NULL)`)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	addresses := rig.FreeAddresses(t, 2)
	public, admin := addresses[0], addresses[1]
	example := build(t)
	key := "--secret-keys=" + example.run(t, "secrets", "key")
	token := example.run(t, "tokens", "create", "operator", "--role=admin", "--database-url="+database)
	t.Setenv("PAYMENTS_SECRET", "whsec_dGhpcyBwcm90ZWN0cyBub3RoaW5n")
	t.Setenv("BOOKS_DATABASE_URL", database)
	example.serve(t, "--apply=inboxd.yaml", "--database-url="+database, key, "--listen="+public, "--admin-listen="+admin)
	api, err := client.New("http://"+admin, token)
	if err != nil {
		t.Fatal(err)
	}
	rig.Eventually(t, "inboxd answers", func() bool {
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

	example.run(t, "send", "payments", "--yes", "--to=http://"+public, "--database-url="+database, key)
	if order := <-told; order != "1001" {
		t.Errorf("shipping was told of order %q, want 1001", order)
	}
	rig.Eventually(t, "payment and event are DONE", func() bool {
		done := client.StatusDONE
		list := read[client.MessageList](t)(api.ListMessages(ctx, &client.ListMessagesParams{Status: &done}))
		return len(list.Items) == 2
	})
	operate(t, "http://"+admin, token)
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
				var p struct{ Data struct{ Order string } }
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

const folder = "../../examples/embedded"

// program is the path of the example's binary.
type program string

func build(t *testing.T) program {
	t.Helper()
	binary := filepath.Join(t.TempDir(), "embedded")
	program("go").run(t, "build", "-buildvcs=false", "-o", binary)
	return program(binary)
}

func (p program) command(t *testing.T, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(t.Context(), string(p), args...)
	cmd.Dir = folder
	cmd.Stderr = t.Output()
	return cmd
}

// run runs a command of the program, as operators do in a shell, and returns its output.
func (p program) run(t *testing.T, args ...string) string {
	t.Helper()
	out, err := p.command(t, args...).Output()
	if err != nil {
		t.Fatalf("the command %s: %v", args[0], err)
	}
	return strings.TrimSpace(string(out))
}

// serve runs the gateway until the test ends.
func (p program) serve(t *testing.T, flags ...string) {
	t.Helper()
	cmd := p.command(t, append([]string{"serve", "--log-level=error", "--drain-delay=0s"}, flags...)...)
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := cmd.Wait(); !cmd.ProcessState.Success() {
			t.Errorf("serve ended with %v", err)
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
