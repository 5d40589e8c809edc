//go:build system

package queues_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
)

// TestInvalidEvents: an invalid outbox row is reported with its cause. All other events are relayed in order.
func TestInvalidEvents(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	shop := rig.OpenShop(t, pgtest.New(t).URL)
	rig.RegisterOutbox(t, i, "orders", shop.URL)
	write := func(columns, values string) {
		t.Helper()
		if _, err := shop.Exec(t.Context(), `INSERT INTO outbox_task (`+columns+`) VALUES (`+values+`)`); err != nil {
			t.Fatalf("%s: %v", columns, err)
		}
	}
	longType := strings.Repeat("t", 513)
	parked := map[string]string{ // the expected error, by event type
		"status":  "unknown status 'PENDING'",
		longType:  "message_type has more than 512 bytes",
		"body":    "larger than the source's body limit",
		"headers": "its headers have more than 1 MiB",
	}
	for _, key := range []string{"NULL", "'order-1'"} {
		write("message_type, ordering_key, body", "'first', "+key+", '{}'")
		write("message_type, ordering_key, body, next_retry_time", "'second', "+key+", '{}', '-infinity'")
		write("message_type, ordering_key, body, created_at", "'third', "+key+", '{}', 'infinity'")
		write("message_type, ordering_key, body, status", "'status', "+key+", '{}', 'PENDING'")
		write("message_type, ordering_key, body, biz_key",
			"'third', "+key+", '{}', repeat('x', 600) || coalesce("+key+", '')")
		write("message_type, ordering_key, body", "'"+longType+"', "+key+", '{}'")
		write("message_type, ordering_key, body", "'body', "+key+", convert_to(repeat('x', 5000000), 'UTF8')")
		write("message_type, ordering_key, body, headers", "'headers', "+key+
			", '{}', (SELECT jsonb_object_agg(n, md5(n::text)) FROM generate_series(1, 50000) AS n)")
		write("message_type, ordering_key, body, retry_count, next_retry_time",
			"'fourth', "+key+", '{}', 2147483647, clock_timestamp() - interval '15 s'")
		write("message_type, ordering_key, body", "'last', "+key+", '{}'")
	}
	rig.Eventually(t, "all others are in the inbox", func() bool {
		return w.Count(t, `SELECT count(*) FROM inbox_message WHERE message_type = 'last'`) == 2
	})
	var order string
	err := w.Pool.QueryRow(t.Context(), `
SELECT string_agg(message_type, ' ' ORDER BY id) FROM inbox_message WHERE ordering_key = 'order-1'`).Scan(&order)
	if err != nil || order != "first second third third fourth last" {
		t.Errorf("the events of order-1 came as %q, %v", order, err)
	}
	rig.Eventually(t, "the odd ones are parked", func() bool {
		var list client.TaskList
		i.Call(t, http.MethodGet, "/sources/orders/tasks", nil, &list)
		for _, task := range list.Items {
			if !strings.Contains(task.LastError, parked[task.MessageType]) {
				t.Errorf("%s is parked since %q, want it to say %q", task.MessageType, task.LastError, parked[task.MessageType])
			}
		}
		return len(list.Items) == 2*len(parked)
	})
	w.CheckClean(t)
}
