package e2e

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/inboxd/inboxd/client"
)

const taken = `SELECT count(*) FROM outcome WHERE result = 'DONE'`

// answers creates a handler that responds to each message with the given status, and counts the requests.
func answers(t *testing.T, status func(id string) int) (url string, requests *atomic.Int64) {
	requests = &atomic.Int64{}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		requests.Add(1)
		w.WriteHeader(status(r.Header.Get("Inbox-Message-Id")))
	}))
	t.Cleanup(server.Close)
	return server.URL, requests
}

// TestHandlerGone: a handler that responds with 410 is paused with a reason. Its deliveries keep their retries, and
// are sent when an operator resumes it.
func TestHandlerGone(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	i := w.start(t)
	registerShop(t, i)
	var status atomic.Int64
	status.Store(http.StatusGone)
	url, requests := answers(t, func(string) int { return int(status.Load()) })
	told := newDownstream(t, nil)
	i.call(t, http.MethodPost, "/handlers", map[string]any{
		"name": "team", "url": told.URL, "sources": []string{"inboxd"}, "message_types": []string{"handler.paused"},
	}, nil)
	registerHandler(t, i, "gone", url, map[string]any{"max_retry_count": 1})
	post := func(id string) {
		t.Helper()
		got, _, err := postShop(t.Context(), http.DefaultClient, i.public, id, []byte(`{}`))
		if err != nil || got != http.StatusOK {
			t.Fatalf("%s was answered %d, %v", id, got, err)
		}
	}
	post("m1")
	var h client.HandlerView
	eventually(t, "the handler is paused", func() bool {
		i.call(t, http.MethodGet, "/handlers/gone", nil, &h)
		return h.Paused
	})
	if h.PauseReason == nil || !strings.Contains(*h.PauseReason, "410") {
		t.Errorf("it is paused since %v, want it to say 410", h.PauseReason)
	}
	for n := range 20 {
		post(fmt.Sprint("waits", n))
	}
	eventually(t, "operators are told", func() bool { return told.distinct() == 1 })
	if n := requests.Load(); n != 1 {
		t.Errorf("the handler got %d requests, want 1", n)
	}
	status.Store(http.StatusNoContent)
	var resumed client.HandlerView
	i.call(t, http.MethodPost, "/handlers/gone/resume", nil, &resumed)
	if resumed.Paused || resumed.PauseReason != nil {
		t.Errorf("resumed, it is paused: %t, %v", resumed.Paused, resumed.PauseReason)
	}
	eventually(t, "all have arrived", func() bool { return w.count(t, taken) >= 21 })
	w.checkClean(t)
}

// TestOneMessageGone: a handler that takes its messages may answer 410 for one of them. That one fails as ever, and
// the others go on.
func TestOneMessageGone(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	i := w.start(t)
	registerShop(t, i)
	url, _ := answers(t, func(id string) int {
		if id == "deleted" {
			return http.StatusGone
		}
		return http.StatusNoContent
	})
	registerHandler(t, i, "orders", url, map[string]any{"max_retry_count": 2, "backoff_base": "1s"})
	stop := make(chan struct{})
	posted := make(chan struct{})
	go func() {
		defer close(posted)
		for n := 0; ; n++ {
			select {
			case <-stop:
				return
			default:
				_, _, _ = postShop(t.Context(), http.DefaultClient, i.public, fmt.Sprint("m", n), []byte(`{}`))
			}
		}
	}()
	eventually(t, "some have arrived", func() bool { return w.count(t, taken) > 0 })
	got, _, err := postShop(t.Context(), http.DefaultClient, i.public, "deleted", []byte(`{}`))
	if err != nil || got != http.StatusOK {
		t.Fatalf("posted %d, %v", got, err)
	}
	eventually(t, "the one is parked", func() bool {
		return w.count(t, `SELECT count(*) FROM delivery WHERE status = 'MANUAL_REQUIRED' AND retry_count = 2`) == 1
	})
	close(stop)
	<-posted
	if w.count(t, `SELECT count(*) FROM handler WHERE paused`) != 0 {
		t.Error("the handler was paused for one message")
	}
}

// TestOneMessageGoneWithoutTraffic: the same without other traffic. The handler still gets later messages.
func TestOneMessageGoneWithoutTraffic(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	i := w.start(t)
	registerShop(t, i)
	url, requests := answers(t, func(id string) int {
		if id == "deleted" {
			return http.StatusGone
		}
		return http.StatusNoContent
	})
	registerHandler(t, i, "orders", url, map[string]any{"backoff_base": "100ms"})
	i.mustPost(t, "evening", `{}`)
	eventually(t, "the first is taken", func() bool { return w.count(t, taken) == 1 })
	i.mustPost(t, "deleted", `{}`)
	eventually(t, "the deleted one is parked, or the handler paused", func() bool {
		return w.count(t, `SELECT (SELECT count(*) FROM delivery WHERE status = 'MANUAL_REQUIRED')
			+ (SELECT count(*) FROM handler WHERE paused)`) == 1
	})
	if n := requests.Load(); n != 3 {
		t.Errorf("the handler got %d requests, want 3", n)
	}
	if w.count(t, `SELECT count(*) FROM handler WHERE paused`) != 0 {
		t.Fatal("the handler was paused for one message")
	}
	i.mustPost(t, "morning", `{}`)
	eventually(t, "the next is taken", func() bool { return w.count(t, taken) == 2 })
}
