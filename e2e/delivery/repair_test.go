//go:build system

package delivery_test

import (
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// TestAWorkerGetsTheNewestStateAgain lets Stripe send three subscriptions' creation after their update. One is then
// cancelled while its repair waits, and the worker refuses the repairs of another.
func TestAWorkerGetsTheNewestStateAgain(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	const secret = "whsec_repair"
	source := map[string]any{"name": "shop", "provider": "stripe", "secrets": []string{secret}}
	i.Call(t, http.MethodPost, "/sources", source, nil)
	worker := registerWorker(t, i, map[string]any{"ordering": "key", "breaker_failures": 1})

	now := time.Now().Unix()
	post := func(subscription, change string) {
		rig.PostStripe(t, i, "shop", secret, fmt.Appendf(nil, `{"id": "evt_%[1]s_%[2]s", "created": %[3]d,
"type": "customer.subscription.%[2]s",
"data": {"object": {"object": "subscription", "id": "%[1]s", "customer": "cus_%[1]s"}}}`, subscription, change, now))
	}
	pull := func(want string) client.PulledDelivery {
		t.Helper()
		d := worker.Pull(t, 1)[0]
		if got := rig.HeaderOf(d).Get("inbox-message-id"); got != want {
			t.Fatalf("the worker gets %s, want %s", got, want)
		}
		return d
	}
	// turn runs the leader's task as if a minute had passed.
	turn := func() {
		w.Exec(t, `
UPDATE outcome SET finished_at = finished_at - interval '1 min';
UPDATE repair SET created_at = created_at - interval '1 min', ended_at = ended_at - interval '1 min';
UPDATE order_sweep SET repairs_from = now() - interval '1 h', keys_swept_to = now() - interval '1 h';
UPDATE stale_key SET due_at = now()`)
		if err := i.RunTask(t, "order_breaks"); err != nil {
			t.Fatal(err)
		}
	}
	swap := func(subscription string) {
		for _, change := range []string{"updated", "created"} {
			post(subscription, change)
			worker.Report(t, "done", pull("evt_"+subscription+"_"+change))
		}
		turn()
	}

	swap("paid")
	worker.Report(t, "done", pull("evt_paid_updated"))

	swap("cancelled")
	post("cancelled", "deleted")
	worker.Report(t, "done", pull("evt_cancelled_deleted"))

	swap("known")
	for range 3 {
		worker.Report(t, "retry", pull("evt_known_updated"))
		turn()
	}

	i.Finding(t, "order_swapped")
	for _, f := range i.Findings(t) {
		if rig.OrEmpty(f.Handler) == "worker" && f.Kind != "order_swapped" {
			t.Errorf("the handler has the finding %s", f.Kind)
		}
	}
	for result, want := range map[string]float64{"accepted": 1, "withdrawn": 1, "failed": 3} {
		if got := i.Metric(t, `inboxd_repairs_total{handler="worker",result="`+result+`"}`); got != want {
			t.Errorf("the metric has %v repairs that are %s, want %v", got, result, want)
		}
	}
	if n := w.Count(t, `SELECT count(*) FROM delivery_status WHERE status <> 'DONE'`); n > 0 {
		t.Errorf("%d deliveries aren't DONE", n)
	}
	w.CheckClean(t)
}
