//go:build system

package delivery_test

import (
	"bytes"
	"context"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/receiver"
)

// registerWorker creates the pull handler. Its leases are long, so they expire only if a test makes them. Like the
// handler of rig.RegisterHandler, it has no order.
func registerWorker(t *testing.T, i *rig.Instance, more map[string]any) *rig.Worker {
	t.Helper()
	handler := map[string]any{
		"name": "worker", "pull": true, "sources": []string{"shop"}, "timeout": "10m", "backoff_base": "5ms",
		"backoff_cap": "20ms", "max_retry_count": 100, "ordering": "none", "pass_rejected": false,
	}
	maps.Copy(handler, more)
	var (
		created client.CreatedHandler
		token   client.CreatedToken
	)
	i.Call(t, http.MethodPost, "/handlers", handler, &created)
	i.Call(t, http.MethodPost, "/tokens", map[string]any{"name": "worker", "pull": "worker"}, &token)
	return &rig.Worker{URL: i.Admin, Token: token.Secret, Secret: created.Secret}
}

// TestPulledRequestEqualsPushedOne also covers a body without a content type, and bytes that are not UTF-8.
func TestPulledRequestEqualsPushedOne(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	rig.RegisterShop(t, i)
	pushed := make(chan http.Header, 10)
	books := rig.NewDownstream(t, func(_ http.ResponseWriter, r *http.Request, _ []byte) { pushed <- r.Header })
	settings := map[string]any{"default_content_type": "application/xml"}
	rig.RegisterHandler(t, i, "books", books.URL, settings)
	worker := registerWorker(t, i, settings)

	body := []byte("\x00\xff<paid/>")
	request := rig.ShopRequest(t.Context(), i.Public, "m1", body)
	request.Header.Del("Content-Type")
	request.Header["X-Note"] = []string{"caf\xe9", "twice"}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	_ = response.Body.Close()

	d := worker.Pull(t, 1)[0]
	got := rig.HeaderOf(d)
	want := <-pushed
	if err := receiver.Verify(got, d.Body, worker.Secret); err != nil || !bytes.Equal(d.Body, body) {
		t.Errorf("the body is %q and its signature gives %v, want %q and no error", d.Body, err, body)
	}
	want.Del("Content-Length")
	for _, name := range []string{"Webhook-Timestamp", "Webhook-Signature", "Inbox-Fence", "Traceparent"} {
		want[name] = []string{got.Get(name)} // these differ for each attempt
	}
	if !maps.EqualFunc(got, want, slices.Equal) {
		t.Errorf("the pulled headers are\n%q, the pushed ones\n%q", got, want)
	}
}

// TestPullResults pulls from an instance that has only the role admin, and reports to another instance.
func TestPullResults(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	rig.RegisterShop(t, i)
	reporter := registerWorker(t, i, nil)
	puller := reporter.At(w.Start(t, rig.OnlyAdmin))
	rig.PostToShop(t, i, "{}", "done", "later", "permanent", "released", "expired", "failed")
	i.Expect(t, 0, "handlers get worker", "(pull)", "no worker has ever polled")
	pulled := puller.Pull(t, 6)
	done, later, permanent, released, expired, failed := pulled[0], pulled[1], pulled[2], pulled[3], pulled[4], pulled[5]
	delivery := func(d client.PulledDelivery, condition string) bool {
		return w.Count(t, `SELECT count(*) FROM delivery_status WHERE id || '.' || handler_id = $1 AND `+condition, d.ID) == 1
	}

	for range 2 { // the response to the first report may have been lost
		reporter.Report(t, "done", done)
		reporter.Send(t, "results", map[string]any{"result": "retry", "retry_after": "3h", "reason": "no stock"}, later)
		reporter.Report(t, "permanent", permanent)
	}
	if !delivery(done, `status = 'DONE'`) || !delivery(permanent, `status = 'MANUAL_REQUIRED'`) ||
		!delivery(later, `retry_count = 1 AND next_retry_time > now() + '2 h' AND last_error LIKE '%: no stock'`) {
		t.Error("the results are not recorded as reported")
	}
	if n := w.Count(t, `SELECT count(*) FROM attempt`); n != 2 {
		t.Errorf("there are %d failed attempts after repeated reports, want 2", n)
	}
	if n := i.Metric(t, `inboxd_attempts_total{class="ok",handler="worker"}`); n != 1 {
		t.Errorf("%v successes are counted, want 1", n)
	}

	w.Exec(t, `UPDATE delivery SET lease_until = now() + '6 min' WHERE status = 'PROCESSING'`)
	if lost := reporter.Send(t, "extend", nil, failed, done); !slices.Equal(lost, []string{done.ID}) ||
		!delivery(failed, `lease_until > now() + '6 min'`) || delivery(expired, `lease_until > now() + '6 min'`) {
		t.Errorf("extending has lost %v, want only the finished delivery; and only the named lease must be longer", lost)
	}

	reporter.Report(t, "release", released)
	reporter.Report(t, "retry", failed)
	w.Exec(t, `UPDATE delivery SET lease_until = now() WHERE status = 'PROCESSING'`)
	again := make(map[string]client.PulledDelivery)
	for _, d := range puller.Pull(t, 3) {
		again[d.ID] = d
	}
	for _, c := range []struct {
		before  client.PulledDelivery
		attempt int
	}{{released, 1}, {failed, 2}, {expired, 2}} {
		if d := again[c.before.ID]; d.Attempt != c.attempt || d.Fence <= c.before.Fence {
			t.Errorf("%s came again as attempt %d with the fence %d, want attempt %d and more than %d",
				c.before.ID, d.Attempt, d.Fence, c.attempt, c.before.Fence)
		}
	}
	lost := reporter.Send(t, "results", map[string]any{"result": "done"}, expired, released)
	if len(lost) != 2 || !delivery(expired, `status = 'PROCESSING'`) || !delivery(released, `status = 'PROCESSING'`) {
		t.Errorf("of two results under old claims, %v are lost; want both, and no change", lost)
	}
	if n := w.Count(t, `SELECT count(*) FROM attempt WHERE stale`); n != 1 {
		t.Errorf("the timeline has %d late results, want that of the expired lease", n)
	}
	reporter.Report(t, "done", slices.Collect(maps.Values(again))...)

	i.Command(t, 0, "handlers", "pause", "worker")
	i.Command(t, 0, "replay", strings.Split(done.ID, ".")[0])
	if answer := reporter.Poll(t, 10); len(answer.Items) > 0 || answer.Paused == nil {
		t.Errorf("a paused handler's poll returns %+v", answer)
	}
	i.Command(t, 0, "handlers", "resume", "worker")
	replayed := puller.Pull(t, 1)[0]
	if replayed.ID != done.ID || rig.HeaderOf(replayed).Get("Inbox-Replay") != "1" {
		t.Errorf("the replay is %+v", replayed)
	}
	reporter.Report(t, "release", replayed)
	rig.Eventually(t, "the handler shows its latest poll", func() bool {
		return strings.Contains(i.Command(t, 0, "handlers", "get", "worker", "--json"), "polled_at")
	})

	// The backlog stays when the handler gets a URL.
	books := rig.NewDownstream(t, nil)
	i.Command(t, 0, "handlers", "change", "worker", "--to", books.URL)
	rig.Eventually(t, "the released delivery is pushed", func() bool { return delivery(done, `status = 'DONE'`) })
	if status, _ := reporter.Call(t.Context(), http.MethodPost, "/handlers/worker/pull", nil, nil); status != 409 {
		t.Errorf("a poll of a handler with a URL = %d, want 409", status)
	}
	i.Expect(t, 0, "handlers change worker --pull", "(pull)")
	w.CheckClean(t)
}

// TestPullHandlerLooksLikeAFunction: earlier releases claim nothing for a function that they don't have, and would fail
// every attempt for any other URL.
func TestPullHandlerLooksLikeAFunction(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	rig.RegisterShop(t, i)
	i.Expect(t, 0, "handlers create worker --pull --source shop", "inboxd tokens create worker --pull worker")
	i.Expect(t, 0, "handlers change worker --timeout 5s")
	var stored inbox.Handler
	if err := w.Pool.QueryRow(t.Context(), `SELECT url FROM handler`).Scan(&stored.URL); err != nil {
		t.Fatal(err)
	}
	if name, ok := stored.Function(); !ok || inbox.IsName(name) {
		t.Errorf("the stored URL is %q, want that of a function that can't exist", stored.URL)
	}
	i.Expect(t, 2, "handlers create other --source shop", "either --to=URL or --pull")
	i.Expect(t, 1, "handlers ping worker", "no URL to ping")
}

func TestPullTokens(t *testing.T) {
	t.Parallel()
	w := rig.NewOperatorsWorld(t)
	rig.RegisterShop(t, w.Instance)
	w.Must(t, 201, "CreateHandler", "/handlers", `{"name": "worker", "pull": true, "sources": ["shop"]}`)
	w.Must(t, 201, "CreateHandler", "/handlers", `{"name": "other", "pull": true, "sources": ["shop"]}`)
	create := func(status int, args ...string) string {
		got, token, warnings := rig.Run(t, append([]string{"tokens", "create", "--database-url", w.URL}, args...)...)
		if got != status {
			t.Fatalf("tokens create %s ended with %d, want %d\n%s", args, got, status, warnings)
		}
		return strings.TrimSpace(token)
	}
	create(1, "typo", "--pull", "wroker")
	create(2, "both", "--pull", "worker", "--role", "admin")
	limited := &rig.Worker{URL: w.Admin, Token: create(0, "limited", "--pull", "worker")}

	for _, o := range w.Contract.Operations() {
		for _, name := range []string{"worker", "other"} {
			if name == "worker" && slices.Contains([]string{"PullDeliveries", "ReportResults", "ExtendLeases"}, o.ID) {
				continue
			}
			path := strings.NewReplacer("/api/v1", "", "{id}", "1", "{name}", name, "{secret}", "x").Replace(o.Path)
			var body any
			if o.Body {
				body = struct{}{}
			}
			if status, err := limited.Call(t.Context(), o.Method, path+"?key=k", body, nil); status != 403 {
				t.Errorf("%s %s with a pull token = %d, %v; want 403", o.Method, path, status, err)
			}
		}
	}
	team := rig.Operators{URL: w.Admin, Token: create(0, "team", "--role=admin", "--source=team-*", "--handler=*")}
	if status, err := team.Call(t.Context(), http.MethodPost, "/handlers/worker/pull", nil, nil); status != 403 {
		t.Errorf("a poll with a token for other sources = %d, %v; want 403", status, err)
	}

	// A claim of one handler is not accepted under the name of another.
	rig.PostToShop(t, w.Instance, "{}", "m1")
	foreign := rig.Read[client.PulledDeliveries](t,
		w.Must(t, 200, "PullDeliveries", "/handlers/other/pull", `{"wait": "1m"}`))
	results := client.PullResults{Items: []client.PullResult{
		{ID: foreign.Items[0].ID, ClaimToken: foreign.Items[0].ClaimToken, Result: client.PullDone},
	}}
	if status, err := limited.Call(t.Context(), http.MethodPost, "/handlers/worker/results", results, nil); status != 422 {
		t.Errorf("a result for another handler's delivery = %d, %v; want 422", status, err)
	}

	operator := rig.Operators{URL: w.Admin, Token: create(0, "operator", "--role", "operate")}
	if status, err := operator.Call(t.Context(), http.MethodPost, "/handlers/worker/pull", nil, nil); status != 403 {
		t.Errorf("a poll with the role operate = %d, %v; want 403", status, err)
	}

	// A source is added to the handler while a team's poll waits.
	w.Command(t, 0, "sources", "create", "team-a", "--provider", "none")
	w.Command(t, 0, "handlers", "create", "growing", "--pull", "--source", "team-a")
	polled := make(chan int)
	go func() {
		status, _ := team.Call(t.Context(), http.MethodPost, "/handlers/growing/pull", map[string]any{"wait": "1m"}, nil)
		polled <- status
	}()
	rig.Eventually(t, "the poll waits", func() bool { return w.Metric(t, `inboxd_polls_waiting{handler="growing"}`) == 1 })
	w.Command(t, 0, "handlers", "change", "growing", "--source", "team-a,shop")
	rig.PostToShop(t, w.Instance, "{}", "m2")
	if status := <-polled; status != 403 {
		t.Errorf("a poll that got another team's message = %d, want 403", status)
	}

	w.Command(t, 0, "handlers", "delete", "worker", "--discard-unfinished")
	w.Command(t, 0, "handlers", "create", "worker", "--pull", "--source", "shop")
	if status, err := limited.Call(t.Context(), http.MethodPost, "/handlers/worker/pull", nil, nil); status != 401 {
		t.Errorf("a poll with the token of a deleted handler = %d, %v; want 401", status, err)
	}
}

// TestPullPolicies covers the rate limit, the breaker and the size of a response. The worker polls one instance and
// reports its trial to another.
func TestPullPolicies(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	rig.RegisterShop(t, i)
	worker := registerWorker(t, i, map[string]any{"rate_limit": 0.001})
	rig.PostToShop(t, i, "{}", "a", "b", "c")
	first := worker.Pull(t, 1)
	if more := worker.Poll(t, 10).Items; len(more) > 0 {
		t.Fatalf("%d more deliveries are pulled than the rate limit allows", len(more))
	}

	change := map[string]any{"rate_limit": 0, "breaker_failures": 2, "breaker_pause": "1s"}
	i.Call(t, http.MethodPatch, "/handlers/worker", change, nil)
	worker.Report(t, "retry", append(first, worker.Pull(t, 2)...)...)
	var trial []client.PulledDelivery
	pullTrial := func() {
		rig.Eventually(t, "a trial is pulled", func() bool { trial = worker.Poll(t, 10).Items; return len(trial) > 0 })
		if len(trial) != 1 {
			t.Fatalf("%d deliveries are pulled while the breaker is open, want 1", len(trial))
		}
	}
	pullTrial()
	worker.Report(t, "retry", trial...)
	if n := w.Count(t, `SELECT sum(retry_count) FROM delivery`); n != 3 {
		t.Errorf("%d retries are used, want 3: a trial uses none", n)
	}
	pullTrial()
	worker.At(w.Start(t, rig.OnlyAdmin)).Report(t, "done", trial...)
	worker.Report(t, "done", worker.Pull(t, 2)...) // only a closed breaker hands out a second one

	i.Call(t, http.MethodPatch, "/sources/shop", map[string]any{"body_limit": 6 << 20}, nil)
	rig.PostToShop(t, i, strings.Repeat("x", 4<<20+1), "large", "larger")
	for range 2 {
		var items []client.PulledDelivery
		rig.Eventually(t, "a large one is pulled", func() bool { items = worker.Poll(t, 10).Items; return len(items) > 0 })
		if len(items) != 1 || items[0].Attempt != 1 {
			t.Fatalf("a response has %d bodies of 4 MiB, the first as attempt %d", len(items), items[0].Attempt)
		}
	}
}

// TestSilentWorker: a worker that never answers takes nothing from other workers or other handlers, and its deliveries
// go to another worker when their leases expire.
func TestSilentWorker(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	rig.RegisterOrders(t, i)
	books := rig.NewDownstream(t, nil)
	rig.RegisterHandler(t, i, "books", books.URL, nil)
	worker := registerWorker(t, i, map[string]any{"concurrency": 1})
	post := func(prefix string) { rig.PostOrders(t, func() string { return i.Public }, []string{prefix}, 50) }
	post("kept")
	worker.Pull(t, 50)

	post("next")
	worker.Report(t, "done", worker.Pull(t, 50)...)
	rig.Eventually(t, "the other handler has all messages", func() bool { return books.Distinct() == 100 })

	w.Exec(t, `UPDATE delivery AS d SET lease_until = now() FROM handler AS h WHERE h.id = d.handler_id AND h.pull`)
	worker.Report(t, "done", worker.Pull(t, 50)...)
	w.CheckClean(t)
}

// TestIdlePolls: a waiting poll uses no database connection, one delivery answers one poll, and a stop answers all.
func TestIdlePolls(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	rig.RegisterShop(t, i)
	worker := registerWorker(t, i, nil)
	worker.Poll(t, 1) // the instance limits concurrent requests with a token that it hasn't seen yet

	const polls = 1000
	got := make(chan int, polls)
	ctx, stopPolling := context.WithCancel(t.Context())
	var polling sync.WaitGroup
	for range polls {
		polling.Go(func() {
			for ctx.Err() == nil { // on a busy machine, a poll may end before the last one has begun
				var answer client.PulledDeliveries
				_, err := worker.Call(t.Context(), "POST", "/handlers/worker/pull", map[string]any{"wait": "1m"}, &answer)
				if err != nil && ctx.Err() == nil {
					t.Error(err)
					return
				}
				if len(answer.Items) > 0 {
					got <- len(answer.Items)
				}
			}
		})
	}
	rig.Eventually(t, "all polls wait", func() bool {
		return i.Metric(t, `inboxd_polls_waiting{handler="worker"}`) == polls
	})
	connections := w.Count(t, `SELECT count(*) FROM pg_stat_activity WHERE datname = current_database()`)
	t.Logf("%d polls wait, with %d database connections", polls, connections)
	if connections > 50 {
		t.Errorf("there are %d database connections", connections)
	}
	rig.PostToShop(t, i, "{}", "m1")
	<-got
	rig.Eventually(t, "all polls wait", func() bool {
		return i.Metric(t, `inboxd_polls_waiting{handler="worker"}`) == polls
	})
	stopPolling()
	if err := i.Stop(); err != nil { // it fails if requests are still in flight after its timeout
		t.Error(err)
	}
	polling.Wait()
	if len(got) > 0 {
		t.Errorf("%d more polls got the delivery", len(got))
	}
}
