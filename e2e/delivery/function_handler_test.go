//go:build system

package delivery_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/program"
	"github.com/inboxd/inboxd/receiver"
)

// A handler function writes and finishes its delivery in one transaction. A failed call leaves no writes.
func TestHandlerFunction(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	w.Exec(t, `CREATE TABLE paid (message_id text, attempt integer)`)
	book := func(ctx context.Context, tx pgx.Tx, d *receiver.Delivery) error {
		if _, err := tx.Exec(ctx, `INSERT INTO paid VALUES ($1, $2)`, d.MessageID, d.Attempt); err != nil {
			return err
		}
		switch {
		case d.MessageID == "late" && d.Attempt == 1:
			return program.RetryAfter(10*time.Millisecond, errors.New("not yet"))
		case d.MessageID == "wild" && d.Attempt == 1:
			panic("PAYLOAD")
		case d.MessageID == "never":
			return program.Permanent(errors.New("no such order"))
		}
		return nil
	}
	// Only one of the instances has the function. The other one leaves its deliveries alone.
	w.Start(t)
	i := w.Start(t, func(cfg *gateway.Config) { cfg.Functions = map[string]gateway.Function{"book": book} })
	rig.RegisterShop(t, i)
	i.Call(t, http.MethodPost, "/handlers", map[string]any{
		"name": "books", "url": "func:book", "sources": []string{"shop"}, "message_types": []string{"*"},
		"backoff_base": "100ms", "max_retry_count": 2,
	}, nil)
	for _, id := range []string{"plain", "late", "wild", "never"} {
		if status, _, err := rig.PostShop(t.Context(), http.DefaultClient, i.Public, id,
			[]byte("{}")); status != http.StatusOK {
			t.Fatalf("%d %v", status, err)
		}
	}
	rig.Eventually(t, "three are DONE and one is parked", func() bool {
		return w.Count(t, `SELECT count(*) FROM outcome WHERE result = 'DONE'`) == 3 &&
			w.Count(t, `SELECT count(*) FROM delivery WHERE status = 'MANUAL_REQUIRED'`) == 1
	})
	if n := w.Count(t, `SELECT count(*) FROM paid`); n != 3 {
		t.Errorf("the function left %d rows, want those of the 3 that are DONE", n)
	}
	if n := w.Count(t, `SELECT count(*) FROM paid WHERE attempt = 2 AND message_id IN ('late', 'wild')`); n != 2 {
		t.Errorf("%d rows are of a second attempt, want 2", n)
	}
	var parked client.DeliveryList
	i.Call(t, http.MethodGet, "/deliveries?status=MANUAL_REQUIRED", nil, &parked)
	if len(parked.Items) != 1 || !strings.Contains(*parked.Items[0].LastError, "no such order") {
		t.Errorf("parked: %+v", parked.Items)
	}
	if n := w.Count(t, `SELECT count(*) FROM attempt WHERE error LIKE '%PAYLOAD%'`); n != 0 {
		t.Error("a panic's text was kept")
	}
	w.CheckClean(t)
}

// TestLateArrivalAtAFunction: a handler function learns that an event is older than one it has already handled. It
// also sees the provider's headers.
func TestLateArrivalAtAFunction(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	told := make(chan string, 2)
	note := func(_ context.Context, _ pgx.Tx, d *receiver.Delivery) error {
		told <- fmt.Sprintf("%s late:%s id:%s", d.MessageID, d.Late, d.Header.Get("X-Id"))
		return nil
	}
	i := w.Start(t, func(cfg *gateway.Config) { cfg.Functions = map[string]gateway.Function{"note": note} })
	registerTimedOrders(t, i)
	i.Call(t, http.MethodPost, "/handlers", map[string]any{
		"name": "books", "url": "func:note", "sources": []string{"shop"}, "message_types": []string{"*"}, "late": "mark",
		"ordering": "key",
	}, nil)
	newer := postOrderAt(t, i, "newer", 10)
	rig.Eventually(t, "the newer one is done", func() bool { return w.Count(t, `SELECT count(*) FROM outcome`) == 1 })
	postOrderAt(t, i, "older", 0)
	for _, want := range []string{"newer late: id:newer", "older late:msg_" + newer + " id:older"} {
		if got := <-told; got != want {
			t.Errorf("the function was told %q, want %q", got, want)
		}
	}
	rig.Eventually(t, "both are done", func() bool { return w.Count(t, `SELECT count(*) FROM outcome`) == 2 })
	w.CheckClean(t)
}

// TestFunctionThatHangs: however many of its calls never come back, messages are stored and other handlers get theirs.
func TestFunctionThatHangs(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	hang := func(ctx context.Context, _ pgx.Tx, _ *receiver.Delivery) error {
		<-ctx.Done()
		return ctx.Err()
	}
	note := func(context.Context, pgx.Tx, *receiver.Delivery) error { return nil }
	i := w.Start(t, func(cfg *gateway.Config) {
		cfg.Functions = map[string]gateway.Function{"hang": hang, "note": note}
		cfg.Settings.Drain = time.Millisecond
	})
	rig.RegisterShop(t, i)
	for _, name := range []string{"hang", "note"} {
		i.Call(t, http.MethodPost, "/handlers", map[string]any{
			"name": name, "url": "func:" + name, "sources": []string{"shop"}, "message_types": []string{"*"}, "concurrency": 50,
			"timeout": "60s",
		}, nil)
	}
	const messages = 50 // more than there are connections
	for n := range messages {
		if status, _, err := rig.PostShop(t.Context(), http.DefaultClient, i.Public, fmt.Sprint("m", n),
			[]byte("{}")); status != http.StatusOK {
			t.Fatalf("message %d: %d %v", n, status, err)
		}
	}
	rig.Eventually(t, "the other function has had all", func() bool {
		return w.Count(t, `SELECT count(*) FROM outcome WHERE result = 'DONE'`) == messages
	})
}
