//go:build system

package delivery_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
)

const taken = `SELECT count(*) FROM outcome WHERE result = 'DONE'`

// TestGoneIsARejection: an app answers 410 to its very first event, which is about a customer whom it has deleted.
func TestGoneIsARejection(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	rig.RegisterShop(t, i)
	url, _ := rig.Answers(t, func(id string) int {
		if id == "deleted" {
			return http.StatusGone
		}
		return http.StatusNoContent
	})
	rig.RegisterHandler(t, i, "orders", url, map[string]any{"max_retry_count": 2, "backoff_base": "100ms"})

	i.MustPost(t, "deleted", `{}`)
	const paused = `SELECT count(*) FROM handler WHERE paused`
	const parked = `SELECT count(*) FROM delivery WHERE status = 'MANUAL_REQUIRED' AND retry_count = 2`
	rig.Eventually(t, "the event is parked after its retries, or the handler is paused", func() bool {
		return w.Count(t, parked)+w.Count(t, paused) > 0
	})
	if w.Count(t, paused) != 0 {
		t.Fatal("a 410 has paused the handler")
	}

	for n := range 20 {
		i.MustPost(t, fmt.Sprint("m", n), `{}`)
	}
	rig.Eventually(t, "the other events have arrived", func() bool { return w.Count(t, taken) == 20 })
}

// TestPauseOfAnEarlierRelease: a handler that 0.4.7 has paused after a 410 says why, and waits for an operator.
func TestPauseOfAnEarlierRelease(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	rig.RegisterShop(t, i)
	url, requests := rig.Answers(t, func(string) int { return http.StatusNoContent })
	rig.RegisterHandler(t, i, "orders", url, map[string]any{"paused": true})
	const reason = "it answered 410 to message 1"
	w.Exec(t, `UPDATE handler SET pause_reason = '`+reason+`', updated_at = now()`)
	i.MustPost(t, "waits", `{}`)

	var h client.HandlerView
	i.Call(t, http.MethodGet, "/handlers/orders", nil, &h)
	if !h.Paused || h.PauseReason == nil || *h.PauseReason != reason || requests.Load() != 0 {
		t.Errorf("paused = %t with the reason %v and %d requests", h.Paused, h.PauseReason, requests.Load())
	}

	var resumed client.HandlerView
	i.Call(t, http.MethodPost, "/handlers/orders/resume", nil, &resumed)
	if resumed.Paused || resumed.PauseReason != nil {
		t.Errorf("after resuming, paused = %t with the reason %v", resumed.Paused, resumed.PauseReason)
	}
	rig.Eventually(t, "the event has arrived", func() bool { return w.Count(t, taken) == 1 })
	w.CheckClean(t)
}
