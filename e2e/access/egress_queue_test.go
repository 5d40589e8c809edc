//go:build system

package access_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
)

// The rules change after sources and handlers were registered.
func TestEgressOfQueuesAndOutboxes(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	before := w.Start(t, func(c *gateway.Config) { c.Settings.Roles = []string{"admin"} })
	address := rig.FreeAddresses(t, 1)[0]
	queues := map[string]string{"amqp": "routing_key=a", "kafka": "topic=a", "nats": "subject=a"}
	for scheme, query := range queues {
		rig.RegisterHandler(t, before, scheme, scheme+"://"+address+"/?"+query, nil)
	}
	askAPI(t, before, http.StatusCreated, http.MethodPost, "/sources",
		`{"name": "in", "provider": "queue", "queue": "amqp://`+address+`/?queue=a"}`)

	i := w.Start(t, func(c *gateway.Config) {
		c.Settings.Roles, c.Settings.EgressDeny = []string{"admin"}, []string{"private"}
	})
	for scheme := range queues {
		answer := askAPI(t, i, http.StatusOK, http.MethodPost, "/handlers/"+scheme+"/ping", "")
		if !strings.Contains(answer, `"class":"refused"`) {
			t.Errorf("a ping of a forbidden queue = %s", answer)
		}
	}
	askAPI(t, i, http.StatusOK, http.MethodPatch, "/sources/in", `{"enabled": false}`)
	askAPI(t, i, http.StatusUnprocessableEntity, http.MethodPatch, "/sources/in", `{"enabled": true}`)

	// An outbox is not under the rules. It can be disabled after its secret has gone.
	i.Call(t, http.MethodPost, "/sources",
		map[string]any{"name": "out", "provider": "outbox", "secrets": []string{w.URL}}, nil)
	w.Exec(t, `UPDATE source SET secrets = '{env:NO_SUCH_VARIABLE}' WHERE name = 'out'`)
	askAPI(t, i, http.StatusOK, http.MethodPatch, "/sources/out", `{"enabled": false}`)
}
