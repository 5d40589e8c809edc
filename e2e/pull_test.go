package e2e

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/gateway"
	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/receiver"
)

// worker calls the operations for the pull handler named "worker", with a token that can do nothing else.
type worker struct {
	operators
	secret string // the handler's signing secret
}

// registerWorker creates the pull handler. Its leases are long, so they expire only if a test makes them.
func registerWorker(t *testing.T, i *instance, more map[string]any) *worker {
	t.Helper()
	handler := map[string]any{
		"name": "worker", "pull": true, "sources": []string{"shop"}, "timeout": "10m", "backoff_base": "5ms",
		"backoff_cap": "20ms", "max_retry_count": 100,
	}
	maps.Copy(handler, more)
	var (
		created client.CreatedHandler
		token   client.CreatedToken
	)
	i.call(t, http.MethodPost, "/handlers", handler, &created)
	i.call(t, http.MethodPost, "/tokens", map[string]any{"name": "worker", "pull": "worker"}, &token)
	return &worker{operators{url: i.admin, token: token.Secret}, created.Secret}
}

// at returns the same worker, connected to another instance.
func (w *worker) at(i *instance) *worker { return &worker{operators{i.admin, w.token}, w.secret} }

func (w *worker) post(t *testing.T, operation string, in, out any) {
	t.Helper()
	if _, err := w.call(t.Context(), http.MethodPost, "/handlers/worker/"+operation, in, out); err != nil {
		t.Fatal(err)
	}
}

// poll polls once, with the shortest wait.
func (w *worker) poll(t *testing.T, limit int) (answer client.PulledDeliveries) {
	t.Helper()
	w.post(t, "pull", map[string]any{"max": limit, "wait": "0s"}, &answer)
	return answer
}

// pull polls until it has n deliveries.
func (w *worker) pull(t *testing.T, n int) (items []client.PulledDelivery) {
	t.Helper()
	eventually(t, fmt.Sprint(n, " deliveries are pulled"), func() bool {
		var answer client.PulledDeliveries
		w.post(t, "pull", map[string]any{"max": n - len(items), "wait": "1m"}, &answer)
		items = append(items, answer.Items...)
		return len(items) >= n
	})
	return items
}

// send calls results or extend for the deliveries, with the same further fields for each. It returns the lost ids.
func (w *worker) send(t *testing.T, operation string, fields map[string]any, of ...client.PulledDelivery) []string {
	t.Helper()
	var items []map[string]any
	for _, d := range of {
		item := map[string]any{"id": d.ID, "claim_token": d.ClaimToken}
		maps.Copy(item, fields)
		items = append(items, item)
	}
	var answer client.LostClaims
	w.post(t, operation, map[string]any{"items": items}, &answer)
	return answer.Lost
}

func (w *worker) report(t *testing.T, result string, of ...client.PulledDelivery) {
	t.Helper()
	if lost := w.send(t, "results", map[string]any{"result": result}, of...); len(lost) > 0 {
		t.Fatalf("the claims of %v are lost", lost)
	}
}

func headerOf(d client.PulledDelivery) http.Header {
	header := make(http.Header)
	for _, h := range d.Headers {
		if h.ValueBase64 != nil {
			h.Value = string(h.ValueBase64)
		}
		header.Add(h.Name, h.Value)
	}
	return header
}

// postToShop posts messages with the given ids.
func postToShop(t *testing.T, i *instance, body string, ids ...string) {
	t.Helper()
	for _, id := range ids {
		if status, _, err := postShop(t.Context(), http.DefaultClient, i.public, id, []byte(body)); status != 200 {
			t.Fatalf("posting %s: %d, %v", id, status, err)
		}
	}
}

func onlyAdmin(cfg *gateway.Config) { cfg.Settings.Roles = []string{"admin"} }

// TestPulledRequestEqualsPushedOne also covers a body without a content type, and bytes that are not UTF-8.
func TestPulledRequestEqualsPushedOne(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	i := w.start(t)
	registerShop(t, i)
	pushed := make(chan http.Header, 10)
	books := newDownstream(t, func(_ http.ResponseWriter, r *http.Request, _ []byte) { pushed <- r.Header })
	settings := map[string]any{"default_content_type": "application/xml"}
	registerHandler(t, i, "books", books.URL, settings)
	worker := registerWorker(t, i, settings)

	body := []byte("\x00\xff<paid/>")
	request := shopRequest(t.Context(), i.public, "m1", body)
	request.Header.Del("Content-Type")
	request.Header["X-Note"] = []string{"caf\xe9", "twice"}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	_ = response.Body.Close()

	d := worker.pull(t, 1)[0]
	got, want := headerOf(d), <-pushed
	if err := receiver.Verify(got, d.Body, worker.secret); err != nil || !bytes.Equal(d.Body, body) {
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
	w := newWorld(t)
	i := w.start(t)
	registerShop(t, i)
	reporter := registerWorker(t, i, nil)
	puller := reporter.at(w.start(t, onlyAdmin))
	postToShop(t, i, "{}", "done", "later", "permanent", "released", "expired", "failed")
	i.expect(t, 0, "handlers get worker", "(pull)", "no worker has ever polled")
	pulled := puller.pull(t, 6)
	done, later, permanent, released, expired, failed := pulled[0], pulled[1], pulled[2], pulled[3], pulled[4], pulled[5]
	delivery := func(d client.PulledDelivery, condition string) bool {
		return w.count(t, `SELECT count(*) FROM delivery_status WHERE id || '.' || handler_id = $1 AND `+condition, d.ID) == 1
	}

	for range 2 { // the response to the first report may have been lost
		reporter.report(t, "done", done)
		reporter.send(t, "results", map[string]any{"result": "retry", "retry_after": "3h", "reason": "no stock"}, later)
		reporter.report(t, "permanent", permanent)
	}
	if !delivery(done, `status = 'DONE'`) || !delivery(permanent, `status = 'MANUAL_REQUIRED'`) ||
		!delivery(later, `retry_count = 1 AND next_retry_time > now() + '2 h' AND last_error LIKE '%: no stock'`) {
		t.Error("the results are not recorded as reported")
	}
	if n := w.count(t, `SELECT count(*) FROM attempt`); n != 2 {
		t.Errorf("there are %d failed attempts after repeated reports, want 2", n)
	}
	if n := i.metric(t, `inboxd_attempts_total{class="ok",handler="worker"}`); n != 1 {
		t.Errorf("%v successes are counted, want 1", n)
	}

	w.exec(t, `UPDATE delivery SET lease_until = now() + '6 min' WHERE status = 'PROCESSING'`)
	if lost := reporter.send(t, "extend", nil, failed, done); !slices.Equal(lost, []string{done.ID}) ||
		!delivery(failed, `lease_until > now() + '6 min'`) || delivery(expired, `lease_until > now() + '6 min'`) {
		t.Errorf("extending has lost %v, want only the finished delivery; and only the named lease must be longer", lost)
	}

	reporter.report(t, "release", released)
	reporter.report(t, "retry", failed)
	w.exec(t, `UPDATE delivery SET lease_until = now() WHERE status = 'PROCESSING'`)
	again := make(map[string]client.PulledDelivery)
	for _, d := range puller.pull(t, 3) {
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
	lost := reporter.send(t, "results", map[string]any{"result": "done"}, expired, released)
	if len(lost) != 2 || !delivery(expired, `status = 'PROCESSING'`) || !delivery(released, `status = 'PROCESSING'`) {
		t.Errorf("of two results under old claims, %v are lost; want both, and no change", lost)
	}
	if n := w.count(t, `SELECT count(*) FROM attempt WHERE stale`); n != 1 {
		t.Errorf("the timeline has %d late results, want that of the expired lease", n)
	}
	reporter.report(t, "done", slices.Collect(maps.Values(again))...)

	i.command(t, 0, "handlers", "pause", "worker")
	i.command(t, 0, "replay", strings.Split(done.ID, ".")[0])
	if answer := reporter.poll(t, 10); len(answer.Items) > 0 || answer.Paused == nil {
		t.Errorf("a paused handler's poll returns %+v", answer)
	}
	i.command(t, 0, "handlers", "resume", "worker")
	replayed := puller.pull(t, 1)[0]
	if replayed.ID != done.ID || headerOf(replayed).Get("Inbox-Replay") != "1" {
		t.Errorf("the replay is %+v", replayed)
	}
	reporter.report(t, "release", replayed)
	eventually(t, "the handler shows its latest poll", func() bool {
		return strings.Contains(i.command(t, 0, "handlers", "get", "worker", "--json"), "polled_at")
	})

	// The backlog stays when the handler gets a URL.
	books := newDownstream(t, nil)
	i.command(t, 0, "handlers", "change", "worker", "--to", books.URL)
	eventually(t, "the released delivery is pushed", func() bool { return delivery(done, `status = 'DONE'`) })
	if status, _ := reporter.call(t.Context(), http.MethodPost, "/handlers/worker/pull", nil, nil); status != 409 {
		t.Errorf("a poll of a handler with a URL = %d, want 409", status)
	}
	i.expect(t, 0, "handlers change worker --pull", "(pull)")
	w.checkClean(t)
}

// TestPullHandlerLooksLikeAFunction: earlier releases claim nothing for a function that they don't have, and would fail
// every attempt for any other URL.
func TestPullHandlerLooksLikeAFunction(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	i := w.start(t)
	registerShop(t, i)
	i.expect(t, 0, "handlers create worker --pull --source shop", "inboxd tokens create worker --pull worker")
	i.expect(t, 0, "handlers change worker --timeout 5s")
	var stored inbox.Handler
	if err := w.pool.QueryRow(t.Context(), `SELECT url FROM handler`).Scan(&stored.URL); err != nil {
		t.Fatal(err)
	}
	if name, ok := stored.Function(); !ok || inbox.IsName(name) {
		t.Errorf("the stored URL is %q, want that of a function that can't exist", stored.URL)
	}
	i.expect(t, 2, "handlers create other --source shop", "either --to=URL or --pull")
	i.expect(t, 1, "handlers ping worker", "no URL to ping")
}

func TestPullTokens(t *testing.T) {
	t.Parallel()
	w := newOperatorsWorld(t)
	registerShop(t, w.instance)
	w.must(t, 201, "CreateHandler", "/handlers", `{"name": "worker", "pull": true, "sources": ["shop"]}`)
	w.must(t, 201, "CreateHandler", "/handlers", `{"name": "other", "pull": true, "sources": ["shop"]}`)
	create := func(status int, args ...string) string {
		return strings.TrimSpace(local(t, status, append([]string{"tokens", "create", "--database-url", w.url}, args...)...))
	}
	create(1, "typo", "--pull", "wroker")
	create(2, "both", "--pull", "worker", "--role", "admin")
	limited := &worker{operators: operators{w.admin, create(0, "limited", "--pull", "worker")}}

	for _, o := range w.contract.Operations() {
		for _, name := range []string{"worker", "other"} {
			if name == "worker" && slices.Contains([]string{"PullDeliveries", "ReportResults", "ExtendLeases"}, o.ID) {
				continue
			}
			path := strings.NewReplacer("/api/v1", "", "{id}", "1", "{name}", name, "{secret}", "x").Replace(o.Path)
			var body any
			if o.Body {
				body = struct{}{}
			}
			if status, err := limited.call(t.Context(), o.Method, path+"?key=k", body, nil); status != 403 {
				t.Errorf("%s %s with a pull token = %d, %v; want 403", o.Method, path, status, err)
			}
		}
	}
	team := operators{w.admin, create(0, "team", "--role", "admin", "--source", "team-*")}
	if status, err := team.call(t.Context(), http.MethodPost, "/handlers/worker/pull", nil, nil); status != 403 {
		t.Errorf("a poll with a token for other sources = %d, %v; want 403", status, err)
	}

	// A claim of one handler is not accepted under the name of another.
	postToShop(t, w.instance, "{}", "m1")
	foreign := read[client.PulledDeliveries](t, w.must(t, 200, "PullDeliveries", "/handlers/other/pull", `{"wait": "1m"}`))
	results := client.PullResults{Items: []client.PullResult{
		{ID: foreign.Items[0].ID, ClaimToken: foreign.Items[0].ClaimToken, Result: client.PullDone},
	}}
	if status, err := limited.call(t.Context(), http.MethodPost, "/handlers/worker/results", results, nil); status != 422 {
		t.Errorf("a result for another handler's delivery = %d, %v; want 422", status, err)
	}

	operator := operators{w.admin, create(0, "operator", "--role", "operate")}
	if status, err := operator.call(t.Context(), http.MethodPost, "/handlers/worker/pull", nil, nil); status != 403 {
		t.Errorf("a poll with the role operate = %d, %v; want 403", status, err)
	}

	// A source is added to the handler while a team's poll waits.
	w.command(t, 0, "sources", "create", "team-a", "--provider", "none")
	w.command(t, 0, "handlers", "create", "growing", "--pull", "--source", "team-a")
	polled := make(chan int)
	go func() {
		status, _ := team.call(t.Context(), http.MethodPost, "/handlers/growing/pull", map[string]any{"wait": "1m"}, nil)
		polled <- status
	}()
	eventually(t, "the poll waits", func() bool { return w.metric(t, `inboxd_polls_waiting{handler="growing"}`) == 1 })
	w.command(t, 0, "handlers", "change", "growing", "--source", "team-a,shop")
	postToShop(t, w.instance, "{}", "m2")
	if status := <-polled; status != 403 {
		t.Errorf("a poll that got another team's message = %d, want 403", status)
	}

	w.command(t, 0, "handlers", "delete", "worker")
	w.command(t, 0, "handlers", "create", "worker", "--pull", "--source", "shop")
	if status, err := limited.call(t.Context(), http.MethodPost, "/handlers/worker/pull", nil, nil); status != 401 {
		t.Errorf("a poll with the token of a deleted handler = %d, %v; want 401", status, err)
	}
}

// TestPullPolicies covers the rate limit, the breaker and the size of a response. The worker polls one instance and
// reports its trial to another.
func TestPullPolicies(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	i := w.start(t)
	registerShop(t, i)
	worker := registerWorker(t, i, map[string]any{"rate_limit": 0.001})
	postToShop(t, i, "{}", "a", "b", "c")
	first := worker.pull(t, 1)
	if more := worker.poll(t, 10).Items; len(more) > 0 {
		t.Fatalf("%d more deliveries are pulled than the rate limit allows", len(more))
	}

	change := map[string]any{"rate_limit": 0, "breaker_failures": 2, "breaker_pause": "1s"}
	i.call(t, http.MethodPatch, "/handlers/worker", change, nil)
	worker.report(t, "retry", append(first, worker.pull(t, 2)...)...)
	var trial []client.PulledDelivery
	pullTrial := func() {
		eventually(t, "a trial is pulled", func() bool { trial = worker.poll(t, 10).Items; return len(trial) > 0 })
		if len(trial) != 1 {
			t.Fatalf("%d deliveries are pulled while the breaker is open, want 1", len(trial))
		}
	}
	pullTrial()
	worker.report(t, "retry", trial...)
	if n := w.count(t, `SELECT sum(retry_count) FROM delivery`); n != 3 {
		t.Errorf("%d retries are used, want 3: a trial uses none", n)
	}
	pullTrial()
	worker.at(w.start(t, onlyAdmin)).report(t, "done", trial...)
	worker.report(t, "done", worker.pull(t, 2)...) // only a closed breaker hands out a second one

	i.call(t, http.MethodPatch, "/sources/shop", map[string]any{"body_limit": 6 << 20}, nil)
	postToShop(t, i, strings.Repeat("x", 4<<20+1), "large", "larger")
	for range 2 {
		var items []client.PulledDelivery
		eventually(t, "a large one is pulled", func() bool { items = worker.poll(t, 10).Items; return len(items) > 0 })
		if len(items) != 1 || items[0].Attempt != 1 {
			t.Fatalf("a response has %d bodies of 4 MiB, the first as attempt %d", len(items), items[0].Attempt)
		}
	}
}

// TestSilentWorker: a worker that never answers takes nothing from other workers or other handlers, and its deliveries
// go to another worker when their leases expire.
func TestSilentWorker(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	i := w.start(t)
	registerOrders(t, i)
	books := newDownstream(t, nil)
	registerHandler(t, i, "books", books.URL, nil)
	worker := registerWorker(t, i, map[string]any{"concurrency": 1})
	post := func(prefix string) { postOrders(t, func() string { return i.public }, []string{prefix}, 50) }
	post("kept")
	worker.pull(t, 50)

	post("next")
	worker.report(t, "done", worker.pull(t, 50)...)
	eventually(t, "the other handler has all messages", func() bool { return books.distinct() == 100 })

	w.exec(t, `UPDATE delivery AS d SET lease_until = now() FROM handler AS h WHERE h.id = d.handler_id AND h.pull`)
	worker.report(t, "done", worker.pull(t, 50)...)
	w.checkClean(t)
}

// TestIdlePolls: a waiting poll uses no database connection, one delivery answers one poll, and a stop answers all.
func TestIdlePolls(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	i := w.start(t)
	registerShop(t, i)
	worker := registerWorker(t, i, nil)
	worker.poll(t, 1) // the instance limits concurrent requests with a token that it hasn't seen yet

	const polls = 1000
	got := make(chan int, polls)
	ctx, stopPolling := context.WithCancel(t.Context())
	var polling sync.WaitGroup
	for range polls {
		polling.Go(func() {
			for ctx.Err() == nil { // on a busy machine, a poll may end before the last one has begun
				var answer client.PulledDeliveries
				_, err := worker.call(t.Context(), "POST", "/handlers/worker/pull", map[string]any{"wait": "1m"}, &answer)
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
	eventually(t, "all polls wait", func() bool { return i.metric(t, `inboxd_polls_waiting{handler="worker"}`) == polls })
	connections := w.count(t, `SELECT count(*) FROM pg_stat_activity WHERE datname = current_database()`)
	if t.Logf("%d polls wait, with %d database connections", polls, connections); connections > 50 {
		t.Errorf("there are %d database connections", connections)
	}
	postToShop(t, i, "{}", "m1")
	<-got
	eventually(t, "all polls wait", func() bool { return i.metric(t, `inboxd_polls_waiting{handler="worker"}`) == polls })
	stopPolling()
	if err := i.stop(); err != nil { // it fails if requests are still in flight after its timeout
		t.Error(err)
	}
	polling.Wait()
	if len(got) > 0 {
		t.Errorf("%d more polls got the delivery", len(got))
	}
}
