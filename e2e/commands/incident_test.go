//go:build system

package commands_test

import (
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// TestIncident follows an operator through an incident. One of three handlers is down, and its deliveries of 500
// messages are parked. The operator finds a customer's order, reads its timeline, fixes the handler, previews a retry,
// and runs it at a limited rate while new messages arrive. Then some messages are replayed to another handler. In the
// end the counts match, and the audit log has each action with its actor and reason.
func TestIncident(t *testing.T) {
	t.Parallel()
	const (
		orders  = 400 // each is paid
		refunds = 100 // the number of orders to send
		pace    = 250
	)
	w := rig.NewWorld(t)
	i := w.Start(t)
	var created client.CreatedToken
	i.Call(t, http.MethodPost, "/tokens", map[string]any{"name": "ann", "role": "operate"}, &created)
	ann := *i
	ann.Token = created.Secret

	var down atomic.Bool
	down.Store(true)
	handlers := map[string]*rig.Downstream{
		"books": rig.NewDownstream(t, nil), "mail": rig.NewDownstream(t, nil),
		"stock": rig.NewDownstream(t, func(rw http.ResponseWriter, _ *http.Request, _ []byte) {
			if down.Load() {
				rw.WriteHeader(http.StatusServiceUnavailable)
				_, _ = rw.Write([]byte("the stock is being moved"))
			}
		}),
	}
	i.Call(t, http.MethodPost, "/sources", map[string]any{
		"name": "shop", "provider": "hmac", "secrets": []string{rig.ShopSecret},
		"settings": map[string]any{
			"signature":    map[string]any{"in": "header:X-Signature"},
			"message_id":   []string{"{header:X-Id}"},
			"message_type": []string{"{json:type}"},
			"ordering_key": []string{"{json:order}"},
			"biz_key":      map[string]any{"types": []string{"*"}, "from": []string{"{json:order}"}},
		},
	}, nil)
	for name, d := range handlers {
		rig.RegisterHandler(t, i, name, d.URL, map[string]any{
			"timeout": "20s", "max_retry_count": 1, "backoff_base": "10ms", "backoff_cap": "20ms",
		})
	}

	// The night: everything is taken, and one handler's part is parked.
	shop := newShop(i)
	shop.send(t, "paid", 0, orders)
	shop.send(t, "refunded", 0, refunds)
	all := shop.sent()
	places := func() map[string]int { // how many deliveries are parked, by handler
		var stats client.Stats
		ann.Call(t, http.MethodGet, "/stats", nil, &stats)
		parked := make(map[string]int)
		for _, p := range stats.Parking {
			if p.Place == "parked" {
				parked[*p.Handler] = int(p.Count.Count)
			}
		}
		return parked
	}
	done := func(handler string) int {
		return w.Count(t, `SELECT count(*) FROM outcome AS o JOIN handler AS h ON h.id = o.handler_id WHERE h.name = $1
		  AND o.result = 'DONE'`, handler)
	}
	rig.Eventually(t, "two handlers have everything, and the third's is parked", func() bool {
		return done("books") == all && done("mail") == all && places()["stock"] == all
	})

	// The call: "where is my order?"
	var found client.FoundList
	ann.Call(t, http.MethodGet, "/lookup?key=order-7", nil, &found)
	if len(found.Items) != 2 {
		t.Fatalf("the order has %d messages, want its payment and its refund", len(found.Items))
	}
	payment := found.Items[1] // the list is newest first
	if payment.Message.MessageType != "paid" || *payment.Message.BizKey != "order-7" ||
		payment.Message.Status != "MANUAL_REQUIRED" || len(payment.Deliveries) != 3 {
		t.Errorf("the payment is %+v", payment)
	}
	for _, d := range payment.Deliveries {
		if want := map[bool]client.DeliveryStatus{
			true:  "MANUAL_REQUIRED",
			false: "DONE",
		}[d.Handler == "stock"]; d.Status != want {
			t.Errorf("at %s it is %s, want %s", d.Handler, d.Status, want)
		}
	}
	story := rig.TimelineOf(t, &ann, payment.Message.ID)
	if n := story.Count(func(e client.Event) bool {
		return e.Kind == "failed" && *e.Handler == "stock" && *e.ResponseStatus == 503 &&
			*e.ResponseBody == "the stock is being moved"
	}); n != 2 || story.Of("routed") != 3 || story.Of("done") != 2 || story.Of("parked") != 1 {
		t.Errorf("the timeline is %s", story)
	}

	// The handler is fixed, as a ping shows. New messages arrive.
	down.Store(false)
	var ping client.Ping
	ann.Call(t, http.MethodPost, "/handlers/stock/ping", nil, &ping)
	if !ping.OK {
		t.Errorf("the ping is %+v", ping)
	}
	stopLive := shop.live(t)

	// A dry run selects the right deliveries and changes nothing.
	retry := map[string]any{
		"action": "retry", "filter": map[string]any{"handler": "stock", "response_status": 503}, "pace": pace,
		"reason": "the stock is moved", "note": "call 17", "dry_run": true,
	}
	var plan client.JobPlan
	ann.Call(t, http.MethodPost, "/jobs", retry, &plan)
	groups := make(map[string]int)
	for _, g := range plan.Groups {
		groups[g.Handler+" "+g.MessageType] = g.Deliveries
	}
	if plan.Deliveries != all || len(groups) != 2 || groups["stock paid"] != orders ||
		groups["stock refunded"] != refunds {
		t.Errorf("the plan is %+v", plan)
	}
	if n := places()["stock"]; n != all {
		t.Errorf("%d are parked after the dry run, want %d", n, all)
	}

	// The retry, at a pace.
	before := shop.sent()
	retry["dry_run"] = false
	retried := runJob(t, &ann, retry)
	if int(retried.Moved) != all || int(retried.Selected) != all || retried.Skipped != 0 || retried.By != "ann" {
		t.Errorf("the job is %+v, want %d moved", retried, all)
	}
	// A rate is an upper limit: a slow machine can only take longer. A burst of one second is allowed.
	if took, least := retried.FinishedAt.Sub(retried.CreatedAt), time.Duration(all/pace-1)*time.Second; took < least {
		t.Errorf("the job took %s, want at least %s", took, least)
	}
	rig.Eventually(t, "what was parked is done, and so are new messages", func() bool {
		return len(places()) == 0 && shop.sent() > before && done("stock") > all
	})
	stopLive()
	everything := shop.sent()
	rig.Eventually(t, "every message is done everywhere", func() bool {
		return done("books") == everything && done("mail") == everything && done("stock") == everything
	})

	// New messages didn't wait behind the retry, compared with the other handlers. `inboxd bench replay` measures this.
	var beside, alone float64
	if err := w.Pool.QueryRow(t.Context(), `
SELECT percentile_cont(0.95) WITHIN GROUP (ORDER BY took) FILTER (WHERE name = 'stock'), percentile_cont(0.95) WITHIN
GROUP (ORDER BY took) FILTER (WHERE name <> 'stock')
FROM (SELECT h.name, extract(epoch FROM o.finished_at - o.received_at) AS took FROM outcome AS o JOIN handler AS h
ON h.id = o.handler_id
      WHERE o.received_at BETWEEN $1 AND $2) AS live`, retried.CreatedAt, retried.FinishedAt).Scan(&beside,
		&alone); err != nil {
		t.Fatal(err)
	}
	t.Logf("from receipt to the end, p95: %.0f ms beside the retry, %.0f ms elsewhere", 1000*beside, 1000*alone)
	if beside > 2*alone+0.5 { // half a second is a busy machine's
		t.Errorf("live messages took %.3f s beside the retry, and %.3f s elsewhere", beside, alone)
	}

	// The mail about refunds had a wrong text. Replay those messages to that handler only, without later ones.
	replayed := runJob(t, &ann, map[string]any{
		"action": "replay", "filter": map[string]any{
			"handler": "mail", "message_type": "refunded", "status": "DONE",
		}, "reason": "a wrong text",
	})
	if int(replayed.Moved) != refunds || replayed.Skipped != 0 {
		t.Errorf("the replay is %+v, want %d moved", replayed, refunds)
	}
	rig.Eventually(t, "the mail is sent again", func() bool { return done("mail") == everything+refunds })

	// The ledger balances: each message is DONE at each handler once, and once more where it was replayed.
	for sql, want := range map[string]int{
		`SELECT count(*) FROM inbox_message`: everything,
		`SELECT count(*) FROM delivery`:      0,
		`SELECT count(*) FROM outcome`:       3*everything + refunds,
		`SELECT count(*) FROM (SELECT FROM outcome WHERE result = 'DONE' AND replay_no = 0 GROUP BY id,
		       handler_id HAVING count(*) = 1) AS once`: 3 * everything,
		`SELECT count(*) FROM (SELECT FROM outcome AS o JOIN inbox_message AS m USING (id) JOIN handler AS h
		ON h.id = o.handler_id
			WHERE o.result = 'DONE' AND o.replay_no = 1 AND h.name = 'mail' AND m.message_type = 'refunded'
			GROUP BY o.id HAVING count(*) = 1) AS again`: refunds,
	} {
		if got := w.Count(t, sql); got != want {
			t.Errorf("%s: %d, want %d", sql, got, want)
		}
	}
	for name, d := range handlers {
		if got := d.Distinct(); got != everything+map[string]int{"stock": 1}[name] { // the ping is one
			t.Errorf("%s got %d messages of %d", name, got, everything)
		}
	}
	w.CheckClean(t)

	// The audit log and the timeline show the actor, the reason and the parameters.
	var audit client.AuditList
	i.Call(t, http.MethodGet, "/audit?actor=ann&message="+payment.Message.ID, nil, &audit)
	if len(audit.Items) != 1 || audit.Items[0].Action != "delivery.retry" ||
		*audit.Items[0].Reason != "the stock is moved" ||
		*audit.Items[0].Note != "call 17" || audit.Items[0].Job == nil || *audit.Items[0].Job != retried.ID {
		t.Errorf("the audit of the payment is %+v", audit.Items)
	}
	i.Call(t, http.MethodGet, "/audit?actor=ann&action=job.create", nil, &audit)
	if len(audit.Items) != 2 || audit.Items[0].Object != replayed.ID || *audit.Items[0].Reason != "a wrong text" ||
		audit.Items[1].Object != retried.ID {
		t.Errorf("the audit of the jobs is %+v", audit.Items)
	}
	if n := w.Count(t, `SELECT count(*) FROM audit WHERE actor = 'ann'
	  AND action IN ('delivery.retry', 'delivery.replay')`); n != all+refunds {
		t.Errorf("%d entries are about deliveries, want %d", n, all+refunds)
	}
	story = rig.TimelineOf(t, &ann, payment.Message.ID)
	if n := story.Count(func(e client.Event) bool {
		return e.Kind == "acted" && *e.Actor == "ann" && *e.Reason == "the stock is moved" && e.Job != nil &&
			*e.Job == retried.ID
	}); n != 1 || story.Of("done") != 3 || story.Of("parked") != 1 {
		t.Errorf("the timeline is %s", story)
	}
}

// runJob creates a job and waits for its end. Its progress only grows.
func runJob(t *testing.T, i *rig.Instance, job map[string]any) client.Job {
	t.Helper()
	var j client.Job
	i.Call(t, http.MethodPost, "/jobs", job, &j)
	moved := int64(0)
	progress := 0.0
	rig.Eventually(t, "the job is done", func() bool {
		i.Call(t, http.MethodGet, "/jobs/"+j.ID, nil, &j)
		if j.Moved < moved || j.Progress < progress || j.Progress > 1 {
			t.Errorf("the job went back from %d, %f to %d, %f", moved, progress, j.Moved, j.Progress)
		}
		moved, progress = j.Moved, j.Progress
		return j.Status != "running"
	})
	if j.Status != "done" || j.Progress != 1 || j.FinishedAt == nil {
		t.Fatalf("the job ended as %+v", j)
	}
	return j
}

// shop sends messages about orders.
type shop struct {
	to       string
	client   *http.Client
	accepted atomic.Int64
}

func newShop(i *rig.Instance) *shop {
	return &shop{to: i.Public, client: &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 16}}}
}

func (s *shop) sent() int { return int(s.accepted.Load()) }

func (s *shop) post(t *testing.T, kind string, order int) {
	body := fmt.Sprintf(`{"type": %q, "order": "order-%d"}`, kind, order)
	status, _, err := rig.PostShop(t.Context(), s.client, s.to, fmt.Sprintf("%s-%d", kind, order), []byte(body))
	if err != nil || status != http.StatusOK {
		t.Errorf("post %s of order %d = %d, %v", kind, order, status, err)
		return
	}
	s.accepted.Add(1)
}

// send sends one message for each order, starting at first, with several concurrent senders.
func (s *shop) send(t *testing.T, kind string, first, count int) {
	t.Helper()
	var senders sync.WaitGroup
	next := atomic.Int64{}
	next.Store(int64(first))
	for range 16 {
		senders.Go(func() {
			for n := next.Add(1) - 1; n < int64(first+count); n = next.Add(1) - 1 {
				s.post(t, kind, int(n))
			}
		})
	}
	senders.Wait()
}

// live sends a message about a new order every now and then, until it is stopped.
func (s *shop) live(t *testing.T) (stop func()) {
	t.Helper()
	done := make(chan struct{})
	var sender sync.WaitGroup
	sender.Go(func() {
		tick := time.NewTicker(20 * time.Millisecond)
		defer tick.Stop()
		for order := 1_000_000; ; order++ {
			select {
			case <-done:
				return
			case <-tick.C:
				s.post(t, "paid", order)
			}
		}
	})
	stop = sync.OnceFunc(func() { close(done); sender.Wait() })
	t.Cleanup(stop)
	return stop
}
