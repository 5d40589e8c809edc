//go:build system

package delivery_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"reflect"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd"
	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/testing/contract"
	"github.com/inboxd/inboxd/receiver"
)

// failByID fails as the message's id says.
func failByID(d *receiver.Delivery) error {
	private := errors.New("PRIVATE")
	switch {
	case d.MessageID == "never":
		return fmt.Errorf("book: %w", receiver.Permanent(private))
	case d.MessageID == "later":
		return fmt.Errorf("book: %w", receiver.RetryAfter(72*time.Hour, private))
	case d.MessageID == "failing" && d.Attempt == 1:
		return private
	case d.MessageID == "wild" && d.Attempt == 1:
		panic("PRIVATE")
	}
	return nil
}

// TestOneFunction: a function gets the same deliveries and causes the same outcomes if it is pushed to, if it pulls,
// and if it is embedded. The pushed and pulled requests match openapi.yaml.
func TestOneFunction(t *testing.T) {
	t.Parallel()
	document, err := contract.Parse(inboxd.OpenAPI)
	if err != nil {
		t.Fatal(err)
	}
	var (
		mu  sync.Mutex
		got = map[string]map[string]receiver.Delivery{"pushed": {}, "worker": {}, "embedded": {}}
	)
	function := func(handler string) func(context.Context, *receiver.Delivery) error {
		return func(_ context.Context, d *receiver.Delivery) error {
			if handler != "embedded" {
				err := document.CheckWebhook("delivery", d.Header, d.Body,
					"X-Id", "X-Type", "X-Signature", "User-Agent", "Accept-Encoding")
				if err != nil {
					t.Errorf("%s: %v", handler, err)
				}
			}
			same := *d
			same.Fence = 0    // each delivery has its own
			same.Header = nil // TestPulledRequestEqualsPushedOne compares them
			mu.Lock()
			defer mu.Unlock()
			got[handler][fmt.Sprint(d.ID, " ", d.Attempt)] = same
			return failByID(d)
		}
	}

	w := rig.NewWorld(t)
	embedded := func(ctx context.Context, _ pgx.Tx, d *receiver.Delivery) error { return function("embedded")(ctx, d) }
	i := w.Start(t, func(cfg *gateway.Config) { cfg.Functions = map[string]gateway.Function{"book": embedded} })
	rig.RegisterShop(t, i)
	rig.RegisterHandler(t, i, "embedded", "func:book", nil)

	service := httptest.NewUnstartedServer(nil)
	t.Cleanup(service.Close)
	var pushed client.CreatedHandler
	i.Call(t, http.MethodPost, "/handlers", map[string]any{
		"name": "pushed", "url": "http://" + service.Listener.Addr().String(), "sources": []string{"shop"},
		"backoff_base": "100ms",
	}, &pushed)
	if service.Config.Handler, err = receiver.NewHandler(function("pushed"), pushed.Secret); err != nil {
		t.Fatal(err)
	}
	service.Start()

	puller := registerWorker(t, i, nil)
	worker := receiver.Worker{URL: puller.URL, Token: puller.Token, Handler: "worker", Secrets: []string{puller.Secret}}
	var running sync.WaitGroup
	t.Cleanup(running.Wait)
	running.Go(func() {
		if err := worker.Run(t.Context(), function("worker")); err != nil {
			t.Error(err)
		}
	})

	// Both services still have only the old secret.
	i.Expect(t, 0, "handlers secrets rotate pushed")
	i.Expect(t, 0, "handlers secrets rotate worker")
	i.Expect(t, 0, "handlers ping pushed", "204")

	plain := i.MustPost(t, "plain", `{"order": 1}`)
	i.Post(t, "never", "later", "failing", "wild")
	done := func() int { return w.Count(t, `SELECT count(*) FROM outcome WHERE result = 'DONE'`) }
	rig.Eventually(t, "each handler has three done, one parked and one postponed", func() bool {
		parked := w.Count(t, `SELECT count(*) FROM delivery WHERE status = 'MANUAL_REQUIRED'`)
		postponed := w.Count(t, `SELECT count(*) FROM delivery
			WHERE status = 'FAILED' AND next_retry_time BETWEEN now() + '71 h' AND now() + '73 h'`)
		return done() == 9 && parked == 3 && postponed == 3
	})
	if n := w.Count(t, `SELECT count(*) FROM attempt WHERE class = 'result'`); n != 4 {
		t.Errorf("%d attempts have the class result, want never and later of the pushed and of the pulled", n)
	}
	leaks := w.Count(t, `SELECT count(*) FROM attempt WHERE response_status = 500
		AND (error LIKE '%PRIVATE%' OR position('PRIVATE' IN response_body) > 0)`)
	if leaks != 0 {
		t.Errorf("%d responses have the error's text", leaks)
	}

	i.Call(t, http.MethodPost, "/messages/"+plain+"/replay", map[string]any{}, nil)
	const attempts = 8 // five messages, two retries and the replay
	rig.Eventually(t, "each function has had the replay", func() bool {
		mu.Lock()
		defer mu.Unlock()
		return len(got["pushed"])+len(got["worker"])+len(got["embedded"]) >= 3*attempts
	})
	mu.Lock()
	defer mu.Unlock()
	for handler, deliveries := range got {
		if len(deliveries) != attempts || !reflect.DeepEqual(deliveries, got["worker"]) {
			t.Errorf("%s got\n%+v, want %d like the worker's\n%+v", handler, deliveries, attempts, got["worker"])
		}
	}
}
