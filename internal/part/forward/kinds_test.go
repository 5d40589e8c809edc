package forward

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/queue"
)

func TestEveryKindHasTarget(t *testing.T) {
	for kind, target := range New(Config{}).targets {
		if target == nil {
			t.Errorf("the kind %d has no target", kind)
		}
	}
}

func TestQueueDriverByScheme(t *testing.T) {
	f := New(Config{Queues: map[string]queue.Driver{"amqp": nil, "own": nil}})
	for url, want := range map[string]target{
		"amqp://broker/": f.queues["amqp"],
		"own://broker/":  f.queues["own"], // not one of inbox.QueueSchemes
		"nats://broker/": f.http,          // no driver
	} {
		if got := f.target(&inbox.Handler{URL: url}); got != want {
			t.Errorf("target(%s) = %T at %[2]p, want %T at %[3]p", url, got, want)
		}
	}
}

// TestEveryKindHasJitter: deliveries that have failed together must not all be retried together.
func TestEveryKindHasJitter(t *testing.T) {
	t.Parallel()
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusInternalServerError)
	}))
	defer srv.Close()

	failure := errors.New("the order is locked")
	broker := &fakeBroker{}
	broker.says(failure)
	fail := func(context.Context, string, inbox.Result, *inbox.Message) error { return failure }
	f := newForwarder(t, Config{
		Queues: map[string]queue.Driver{"amqp": broker}, Functions: map[string]Function{"pay": fail},
	})

	chat := newAlertRig(t, "slack")
	chat.handler.URL = srv.URL
	notice := chat.store(inbox.NoticeParked, 1)

	for kind, h := range map[string]*inbox.Handler{
		"HTTP": handlerAt(srv.URL), "queue": handlerAt("amqp://host/?routing_key=bus"),
		"function": handlerAt("func:pay"), "alert": chat.handler,
	} {
		h.Backoff = inbox.Backoff{Base: time.Hour, Cap: time.Hour, Jitter: 0.1}
		r := f.Forward(t.Context(), h, "", inbox.Claim{}, notice)
		if r.Verdict != inbox.VerdictRetry || r.Delay <= time.Hour || r.Delay > 66*time.Minute {
			t.Errorf("%s: Forward = %s, want a retry after an hour and up to a tenth more", kind, show(r))
		}
	}
}
