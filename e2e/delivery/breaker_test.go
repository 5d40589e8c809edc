//go:build system

package delivery_test

import (
	"fmt"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// TestBreakerOpensAndCloses: a handler goes down and recovers without any operator action. Its messages keep their
// retries, and other handlers continue. A second handler stays down.
func TestBreakerOpensAndCloses(t *testing.T) {
	t.Parallel()
	const orders = 60
	w := rig.NewWorld(t)
	i := w.Start(t)
	rig.RegisterShop(t, i)
	var down atomic.Bool
	down.Store(true)
	stock := rig.NewDownstream(t, func(rw http.ResponseWriter, _ *http.Request, _ []byte) {
		if down.Load() {
			rw.WriteHeader(http.StatusBadGateway)
		}
	})
	mail := rig.NewDownstream(t, nil)
	areOpen := func(names string) bool {
		return w.Count(t, `
SELECT count(*) WHERE $1 = (SELECT string_agg(name, ' ' ORDER BY name) FROM breaker JOIN handler ON id = handler_id)`,
			names) == 1
	}
	rig.RegisterHandler(t, i, "mail", mail.URL, nil)
	books := rig.NewDownstream(t, func(rw http.ResponseWriter, _ *http.Request,
		_ []byte,
	) {
		rw.WriteHeader(http.StatusBadGateway)
	})
	for name, url := range map[string]string{"stock": stock.URL, "books": books.URL} {
		rig.RegisterHandler(t, i, name, url, map[string]any{
			"concurrency": 4, "max_retry_count": 2, "backoff_base": "1h", "backoff_cap": "1h",
			"breaker_failures": 2, "breaker_pause": "1s",
		})
	}
	for n := range orders {
		i.Post(t, fmt.Sprint("order ", n))
	}
	rig.Eventually(t, "both breakers are open", func() bool { return areOpen("books stock") })
	rig.Eventually(t, "the other handler has everything", func() bool { return mail.Distinct() == orders })
	var shown client.HandlerView
	i.Call(t, http.MethodGet, "/handlers/stock", nil, &shown)
	if shown.Breaker == nil || shown.Breaker.Reason != "answered 502" {
		t.Errorf("the API shows %+v, want a breaker that is open for 502", shown.Breaker)
	}
	if open := i.Metric(t, `inboxd_breaker_open{handler="stock"}`); open != 1 {
		t.Errorf("inboxd_breaker_open = %v, want 1", open)
	}
	before := w.Count(t, `SELECT count(*) FROM attempt`)
	rig.Eventually(t, "it is tried now and then", func() bool {
		return w.Count(t, `SELECT count(*) FROM attempt`) >= before+2
	})

	down.Store(false)
	rig.Eventually(t, "everything is done, and one breaker has closed", func() bool {
		return w.Count(t, `SELECT count(*) FROM outcome AS o JOIN handler AS h ON h.id = o.handler_id WHERE h.name = 'stock'
		  AND o.result = 'DONE'`) == orders && areOpen("books")
	})
	shown = client.HandlerView{}
	i.Call(t, http.MethodGet, "/handlers/stock", nil, &shown)
	if shown.Breaker != nil {
		t.Errorf("the API still shows %+v", shown.Breaker)
	}
	w.CheckClean(t)
}

// TestHandlersRate: two instances together send a handler no more than it may get.
func TestHandlersRate(t *testing.T) {
	t.Parallel()
	const (
		orders = 150
		rate   = 50
	)
	w := rig.NewWorld(t)
	i := w.Start(t)
	w.Start(t)
	rig.RegisterShop(t, i)
	books := rig.NewDownstream(t, nil)
	rig.RegisterHandler(t, i, "books", books.URL, map[string]any{"rate_limit": rate, "paused": true})
	for n := range orders {
		i.Post(t, fmt.Sprint("order ", n))
	}
	i.Call(t, http.MethodPost, "/handlers/books/resume", nil, nil)
	rig.Eventually(t, "the handler has everything", func() bool {
		return w.Count(t, `SELECT count(*) FROM outcome`) == orders
	})
	// A rate is an upper limit: a slow machine can only take longer. A burst of a quarter of a second is allowed.
	took := time.Duration(w.Count(t,
		`SELECT (extract(epoch FROM max(claimed_at) - min(claimed_at)) * 1000)::int FROM outcome`)) * time.Millisecond
	if least := (orders - rate/4 - 2) * time.Second / rate; took < least {
		t.Errorf("%d attempts took %s, want at least %s", orders, took, least)
	}
	t.Logf("%d attempts in %s", orders, took)
}
