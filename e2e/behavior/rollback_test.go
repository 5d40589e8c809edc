//go:build behavior

package behavior

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
)

// TestRollback: the old version delivers what the new one has stored for handlers with a delay, latest_only and a
// tenant rate. With order and late arrivals, it also runs its other statements on the new columns.
func TestRollback(t *testing.T) {
	before := build(t, *oldVersion)
	after := build(t, *newVersion)
	r := newRun(t, "rollback", facts{})
	r.program = after
	r.variables["KEY"] = strings.TrimSpace(r.exit("secrets key").text)
	r.exit("migrate up")
	r.variables["TOKEN"] = strings.TrimSpace(r.exit("tokens create admin --role admin").text)
	r.serve("--roles ingest,admin")
	r.create("source", `shop --provider none --no-path-token --tenant-key {json:shop} `+
		`--settings {"message_id":["{json:id}"],`+
		`"message_type":["{json:type}"],"ordering_key":"{json:product}","event_time":{"from":"{json:at}","unit":"s"}}`)
	const paced = " --source shop --type updated --delay 1s --latest-only --tenant-rate 100"
	r.create("handler", "plain --to http://$HANDLERS/plain"+paced)
	r.create("handler", "ordered --to http://$HANDLERS/ordered --ordering key --late mark"+paced)
	for n, product := range []string{"a", "a", "b", "c"} {
		body := fmt.Sprintf(`{"id": "m%d", "type": "updated", "shop": "s", "product": %q, "at": 100000000%[1]d}`, n, product)
		if res, _ := r.request(http.MethodPost, "http://$PUBLIC/in/shop", body); res.status != http.StatusOK {
			t.Fatalf("%s got %d", body, res.status)
		}
	}
	r.stop()

	r.program = before
	r.serve("")
	r.await("six deliveries are done", func() bool { return len(r.peek("/deliveries?status=DONE").items()) == 6 })
	for _, handler := range []string{"plain", "ordered"} {
		var got []string
		for _, d := range r.handlers.at(handler) {
			got = append(got, d.get("inbox-message-id"))
		}
		slices.Sort(got)
		if !slices.Equal(slices.Compact(got), []string{"m1", "m2", "m3"}) {
			t.Errorf("%s got %v", handler, got)
		}
	}
	r.stop()
}
