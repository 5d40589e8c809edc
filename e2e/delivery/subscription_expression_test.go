//go:build system

package delivery_test

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/program"
)

// TestExpression: a handler gets the messages that match its expression on every path: on arrival, from quarantine, by
// a replay and by a job. The timeline explains why it didn't get the others, and failed evaluations are counted.
func TestExpression(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	rig.RegisterShop(t, i)
	down := rig.NewDownstream(t, nil)
	rig.RegisterHandler(t, i, "large", down.URL, map[string]any{"expression": "body.amount >= 100"})
	post := func(id, body string, want int) string {
		t.Helper()
		status, header, err := rig.PostShop(t.Context(), http.DefaultClient, i.Public, id, []byte(body))
		if err != nil || status != want {
			t.Fatalf("%s was answered %d, %v, want %d", id, status, err, want)
		}
		return header.Get("Inbox-Message")
	}
	handlersOf := func(message string) (names []string) {
		t.Helper()
		var m client.MessageDetail
		i.Call(t, http.MethodGet, "/messages/"+message, nil, &m)
		for _, d := range m.Deliveries {
			names = append(names, d.Handler)
		}
		return names
	}
	story := func(message string) (s client.Timeline, why string) {
		t.Helper()
		i.Call(t, http.MethodGet, "/messages/"+message+"/timeline", nil, &s)
		for _, n := range s.NotRouted {
			why += n.Handler + ": " + n.Reason + "\n"
		}
		return s, why
	}

	large := post("m1", `{"amount": 100}`, 200)
	small := post("m2", `{"amount": 99}`, 200)
	odd := post("m3", `{"total": 100}`, 200)
	if got := fmt.Sprint(handlersOf(large), handlersOf(small), handlersOf(odd)); got != "[large] [] []" {
		t.Errorf("the messages went to %s, want the first one alone to its handler", got)
	}
	if _, why := story(small); why != "large: the handler's expression is false\n" {
		t.Errorf("the small one wasn't routed since %q", why)
	}
	s, why := story(odd)
	if !rig.Tells(s, "undecided", "the handler's expression failed: no such key: amount") ||
		!rig.Tells(s, "unrouted", "") ||
		why != "large: the handler's expression fails: no such key: amount\n" {
		t.Errorf("the odd one: %+v, not routed since %q", s.Events, why)
	}
	const failures = `inboxd_expression_failures_total{handler="large"}`
	post("m3", `{"total": 100}`, 200)
	if i.Metric(t, failures) != 1 { // a duplicate
		t.Errorf("%s = %v, want 1", failures, i.Metric(t, failures))
	}

	// Requests from quarantine are routed the same way.
	i.Call(t, http.MethodPatch, "/sources/shop", map[string]any{"secrets": []string{"a typing error"}}, nil)
	for id, body := range map[string]string{"q1": `{"amount": 500}`, "q2": `{"amount": 5}`, "q3": `[]`} {
		post(id, body, http.StatusUnauthorized)
	}
	i.Quarantined(t, 3)
	i.Call(t, http.MethodPatch, "/sources/shop", map[string]any{"secrets": []string{rig.ShopSecret}}, nil)
	i.Verify(t, map[string]any{"filter": map[string]any{"all": true}})
	if n := w.Count(t, `SELECT count(*) FROM inbox_message WHERE message_id LIKE 'q%'`); n != 3 ||
		i.Metric(t, failures) != 2 {
		t.Errorf("%d messages came out of quarantine and %v expressions failed, want 3 and 2", n, i.Metric(t, failures))
	}
	rig.Eventually(t, "the large ones are delivered", func() bool { return down.Distinct() == 2 })

	// UNROUTED messages are replayed to the handlers that now subscribe to them.
	replay := func(message string) error {
		_, err := rig.Operators{URL: i.Admin, Token: i.Token}.Call(t.Context(), http.MethodPost,
			"/messages/"+message+"/replay",
			map[string]any{}, nil)
		return err
	}
	if err := replay(small); err == nil || !strings.Contains(err.Error(), "409") {
		t.Errorf("a replay to nobody = %v, want 409", err)
	}
	i.Call(t, http.MethodPatch, "/handlers/large", map[string]any{
		"expression": "has(body.amount) && body.amount > 50",
	}, nil)
	if err := replay(small); err != nil {
		t.Errorf("replay = %v", err)
	}
	job := map[string]any{
		"action": "replay", "filter": map[string]any{"status": "UNROUTED", "source": "shop"}, "dry_run": true,
	}
	var plan client.JobPlan
	i.Call(t, http.MethodPost, "/jobs", job, &plan)
	if plan.Deliveries != 0 {
		t.Errorf("a job would replay %+v, want nothing", plan)
	}
	i.Call(t, http.MethodPatch, "/handlers/large", map[string]any{
		"expression": "has(body.total) || has(body.amount)",
	}, nil)
	job["dry_run"] = false
	id := makeJob(t, i, job)
	rig.Eventually(t, "the job is done", func() bool { return readJob(t, i, id).Status == client.JobDone })
	if got := fmt.Sprint(handlersOf(small), handlersOf(odd)); got != "[large] [large]" || readJob(t, i, id).Moved != 2 {
		t.Errorf("after the job the messages are at %s, and it moved %d, want 2", got, readJob(t, i, id).Moved)
	}
	if s, _ := story(odd); !rig.Tells(s, "undecided", "amount") || !rig.Tells(s, "replayed", "") {
		t.Errorf("the failure of then is forgotten: %+v", s.Events)
	}
	i.Call(t, http.MethodPatch, "/handlers/large", map[string]any{"expression": ""}, nil)
	if m := post("m4", "no JSON", 200); len(handlersOf(m)) != 1 {
		t.Error("without its expression a handler doesn't get everything")
	}
	w.CheckClean(t)
}

// TestTrySubscription: an expression can be tried before it is saved. That reveals nothing that the API hides.
func TestTrySubscription(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	rig.RegisterShop(t, i)
	i.Call(t, http.MethodPost, "/sources", map[string]any{"name": "bank", "provider": "none"}, nil)
	for n, body := range []string{`{"amount": 1}`, `{"amount": 2}`, `{}`} {
		status, _, err := rig.PostShop(t.Context(), http.DefaultClient, i.Public, fmt.Sprint("m", n), []byte(body))
		if status != http.StatusOK {
			t.Fatal(status, err)
		}
	}
	try := func(body map[string]any) string {
		t.Helper()
		var tried client.TriedSubscription
		i.Call(t, http.MethodPost, "/handlers/try", body, &tried)
		text := fmt.Sprint(tried.Matched, tried.Unmatched, tried.Failed)
		for _, m := range tried.Items {
			text += " " + string(m.Result)
			if m.Reason != nil {
				text += " (" + *m.Reason + ")"
			}
		}
		return text
	}
	for _, test := range []struct {
		body map[string]any
		want string
	}{
		{
			map[string]any{"expression": "body.amount > 1"},
			"1 1 1 failed (the handler's expression fails: no such key: amount) " +
				"matched unmatched (the handler's expression is false)",
		},
		{
			map[string]any{"expression": "body.amount > 1", "limit": 1},
			"0 0 1 failed (the handler's expression fails: no such key: amount)",
		},
		{
			map[string]any{"message_types": []string{"refund*"}, "limit": 1},
			`0 1 0 unmatched (the handler doesn't subscribe to the type "paid")`,
		},
		{map[string]any{"sources": []string{"bank"}}, "0 0 0"},
		{map[string]any{}, "3 0 0 matched matched matched"},
		// The source's settings name it as that of the signature.
		{
			map[string]any{"expression": `"X-Signature" in headers`, "limit": 1},
			"0 1 0 unmatched (the handler's expression is false)",
		},
		{map[string]any{"expression": `headers["x-type"] == "paid"`, "limit": 1}, "1 0 0 matched"},
	} {
		if got := try(test.body); got != test.want {
			t.Errorf("try %v = %s, want %s", test.body, got, test.want)
		}
	}
	if out := i.Command(t, 0, "handlers", "try", "body.amount > 1", "--source", "shop", "--type",
		"pai?"); !strings.Contains(out, "1 matched, 1 unmatched, 1 failed") {
		t.Errorf("handlers try:\n%s", out)
	}
	// A name that is also a path stays one.
	rig.RegisterHandler(t, i, "try", "http://127.0.0.1:9", map[string]any{"expression": "body.amount > 1"})
	if out := i.Command(t, 0, "handlers", "get", "try", "--json"); !strings.Contains(out, "body.amount") {
		t.Errorf("the handler try:\n%s", out)
	}
	i.Command(t, 0, "handlers", "change", "try", "--expression", "")
	i.Command(t, rig.ExitUsage, "handlers", "change", "try", "--expression", "body.amount >")

	// A token that is limited to some sources tries it only on those.
	var made client.CreatedToken
	i.Call(t, http.MethodPost, "/tokens", map[string]any{
		"name": "banker", "role": "operate", "sources": []string{"bank"}, "handlers": []string{"*"},
	}, &made)
	i.Token = made.Secret
	if got := try(map[string]any{}); got != "0 0 0" {
		t.Errorf("with a token for another source: %s", got)
	}
	i.Command(t, rig.ExitUsage, "handlers", "try", "--source", "shop")
}

// TestExpressionOfAPager: an expression can select the notices about one handler. Notices that no handler subscribes
// to are not stored.
func TestExpressionOfAPager(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	rig.RegisterShop(t, i)
	pager := rig.NewDownstream(t, nil)
	down := rig.NewDownstream(t, func(rw http.ResponseWriter, _ *http.Request, _ []byte) {
		rw.WriteHeader(http.StatusTeapot)
	})
	rig.RegisterHandler(t, i, "pager", pager.URL, map[string]any{
		"sources": []string{"inboxd"}, "message_types": []string{"delivery.*"}, "expression": `body.handler == "books"`,
	})
	for _, name := range []string{"books", "stock"} {
		rig.RegisterHandler(t, i, name, down.URL, map[string]any{"permanent_statuses": []int{http.StatusTeapot}})
	}
	i.Post(t, "order 1")
	rig.Eventually(t, "both are parked", func() bool {
		return w.Count(t, `SELECT count(*) FROM delivery WHERE status = 'MANUAL_REQUIRED'`) == 2
	})
	if n := w.Count(t, `SELECT count(*) FROM inbox_message WHERE message_type = 'delivery.parked'`); n != 1 {
		t.Errorf("%d notices are stored, want that of books alone", n)
	}
	rig.Eventually(t, "the pager was told", func() bool { return pager.Distinct() == 1 })
}

// TestSearchByExpression: an expression finds messages, and the response lists the messages on which it failed.
func TestSearchByExpression(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	rig.RegisterShop(t, i)
	for n, body := range []string{`{"data": {"amount": 900}}`, `{"data": {"amount": 1200}}`, `{"data": {}}`} {
		status, _, err := rig.PostShop(t.Context(), http.DefaultClient, i.Public, fmt.Sprint("m", n), []byte(body))
		if status != http.StatusOK {
			t.Fatal(status, err)
		}
	}
	for _, test := range []struct{ expression, found, failure string }{
		{"body.data.amount > 1000", "m1", "no such key: amount"},
		{"has(body.data.amount)", "m1 m0", ""},
		{"body.data.amuont > 1000", "", "no such key: amuont"},
		{`"X-Signature" in headers`, "", ""}, // signatures stay hidden here too
	} {
		var page client.MessageList
		i.Call(t, http.MethodGet, "/messages?expression="+url.QueryEscape(test.expression), nil, &page)
		var found []string
		for _, m := range page.Items {
			found = append(found, m.MessageID)
		}
		failure := ""
		if page.Searched.Failure != nil {
			failure = *page.Searched.Failure
		}
		if strings.Join(found, " ") != test.found || failure != test.failure || page.Searched.Messages != 3 {
			t.Errorf("%s finds %q, searched %+v with the failure %q; want %q and %q",
				test.expression, found, page.Searched, failure, test.found, test.failure)
		}
	}
	// Each page reports only the failures among its own messages.
	var first, rest client.MessageList
	query := "/messages?order=asc&limit=1&expression=" + url.QueryEscape("body.data.amount < 1000")
	i.Call(t, http.MethodGet, query, nil, &first)
	i.Call(t, http.MethodGet, query+"&cursor="+*first.Next, nil, &rest)
	if first.Searched.Failed != 0 || first.Searched.Failure != nil || rest.Searched.Failed != 1 {
		t.Errorf("the pages have searched %+v and %+v", first.Searched, rest.Searched)
	}
	var out, told strings.Builder
	list := []string{
		"messages", "list", "--expression", "body.data.amount > 1000", "--text", "DATA",
		"--url", i.Admin, "--token", i.Token,
	}
	status := program.Run(t.Context(), list, &out, &told, nil)
	const want = "Searched 3 messages.\nThe expression failed on 1 of them. First error: no such key: amount\n"
	if status != 0 || told.String() != want ||
		!strings.Contains(out.String(), "m1") || strings.Contains(out.String(), "m0") {
		t.Errorf("messages list ended with %d:\n%s%s", status, out.String(), told.String())
	}
	i.Command(t, rig.ExitUsage, "messages", "list", "--expression", "body.data.amount >")
}
