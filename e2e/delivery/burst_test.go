//go:build system

package delivery_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// TestBursts uses the delay, latest_only and the tenant rate through the command line, with a worker that keeps order.
func TestBursts(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	rig.RegisterOrders(t, i)
	worker := registerWorker(t, i, map[string]any{"ordering": "key"})
	take := func(want ...string) {
		t.Helper()
		pulled := worker.Pull(t, len(want))
		var got []string
		for _, d := range pulled {
			got = append(got, string(d.Body))
		}
		slices.Sort(got)
		if !slices.Equal(got, want) {
			t.Fatalf("the worker got %q, want %q", got, want)
		}
		worker.Report(t, "done", pulled...)
	}
	post := func(body string) string {
		t.Helper()
		rig.PostToShop(t, i, body, body)
		return body
	}

	i.Expect(t, 2, "handlers change worker --latest-only", "two part refunds")
	i.Expect(t, 0, "handlers change worker --type paid --latest-only --delay 1h --tenant-rate 0.001 --tenant-burst 1",
		"none of the handler's sources has a tenant key")
	i.Expect(t, 0, "sources change shop --tenant-key {json:shop}")
	i.Expect(t, 0, "export", "delay: 1h", "latest_only: true", "tenant_rate: 0.001", "tenant_burst: 1", "{json:shop}")

	// The newest state replaces the older one, and waits for the end of the delay.
	older := post(`{"order":"a","state":1}`)
	newest := post(`{"order":"a","state":2}`)
	var deliveries client.DeliveryList
	i.Call(t, http.MethodGet, "/deliveries", nil, &deliveries)
	waits, replaced := deliveries.Items[0], deliveries.Items[1]
	if replaced.Status != client.DeliveryStatusDISCARDED || waits.NextRetryTime == nil ||
		waits.NextRetryTime.Sub(replaced.ReceivedAt).Hours() != 1 {
		t.Fatalf("the deliveries are %+v", deliveries.Items)
	}
	i.Expect(t, 0, "deliveries list", "PENDING, due ", "superseded by message "+waits.Message)
	var timeline client.Timeline
	i.Call(t, http.MethodGet, "/messages/"+replaced.Message+"/timeline", nil, &timeline)
	if last := timeline.Events[len(timeline.Events)-1]; rig.OrEmpty(last.SupersededBy) != waits.Message {
		t.Errorf("the timeline ends with %+v", last)
	}
	w.Exec(t, `UPDATE delivery SET next_retry_time = now()`)
	take(newest)
	i.Call(t, http.MethodPost, "/messages/"+replaced.Message+"/replay", nil, nil)
	take(older) // without the delay
	take(newest)

	// A tenant above its rate waits while another passes it, until it is released.
	i.Expect(t, 0, "handlers change worker --delay 0s")
	first := post(`{"order":"b","shop":"big"}`)
	second := post(`{"order":"c","shop":"big"}`)
	take(first, post(`{"order":"d","shop":"small"}`))
	if listed := i.Command(t, 0, "handlers", "tenants", "worker"); !strings.Contains(listed, "big") ||
		strings.Contains(listed, "small") {
		t.Errorf("the tenants that wait are:\n%s", listed)
	}
	i.Expect(t, 0, "handlers release worker big --reason wanted")
	take(second)
	i.Expect(t, 0, "audit --action handler.release", "wanted")

	var messages client.MessageList
	i.Call(t, http.MethodGet, "/messages?tenant=small", nil, &messages)
	if len(messages.Items) != 1 || rig.OrEmpty(messages.Items[0].Tenant) != "small" {
		t.Errorf("the messages of a tenant are %+v", messages.Items)
	}
	i.Expect(t, 0, "deliveries list --tenant small", messages.Items[0].ID+".")
	w.CheckClean(t)
}
