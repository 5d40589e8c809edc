package forward

import (
	"testing"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/queue"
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
