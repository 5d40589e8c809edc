package e2e

import (
	"net/http"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/gateway"
)

// The rules change after sources and handlers were registered.
func TestEgressOfQueuesAndOutboxes(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	before := w.start(t, func(c *gateway.Config) { c.Settings.Roles = []string{"admin"} })
	address := freeAddresses(t, 1)[0]
	queues := map[string]string{"amqp": "routing_key=a", "kafka": "topic=a", "nats": "subject=a"}
	for scheme, query := range queues {
		registerHandler(t, before, scheme, scheme+"://"+address+"/?"+query, nil)
	}
	before.ask(t, http.StatusCreated, http.MethodPost, "/sources",
		`{"name": "in", "provider": "queue", "queue": "amqp://`+address+`/?queue=a"}`)

	i := w.start(t, func(c *gateway.Config) {
		c.Settings.Roles, c.Settings.EgressDeny = []string{"admin"}, []string{"private"}
	})
	for scheme := range queues {
		answer := i.ask(t, http.StatusOK, http.MethodPost, "/handlers/"+scheme+"/ping", "")
		if !strings.Contains(answer, `"class":"refused"`) {
			t.Errorf("a ping of a forbidden queue = %s", answer)
		}
	}
	i.ask(t, http.StatusOK, http.MethodPatch, "/sources/in", `{"enabled": false}`)
	i.ask(t, http.StatusUnprocessableEntity, http.MethodPatch, "/sources/in", `{"enabled": true}`)

	// An outbox is not under the rules. It can be disabled after its secret has gone.
	i.call(t, http.MethodPost, "/sources",
		map[string]any{"name": "out", "provider": "outbox", "secrets": []string{w.url}}, nil)
	w.exec(t, `UPDATE source SET secrets = '{env:NO_SUCH_VARIABLE}' WHERE name = 'out'`)
	i.ask(t, http.StatusOK, http.MethodPatch, "/sources/out", `{"enabled": false}`)
}
