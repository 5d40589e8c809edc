package api_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/api"
	"github.com/inboxd/inboxd/internal/inbox"
)

// partlyFailed returns the path that replays a message which is DONE at books, parked at ledger and FAILED at mail.
func partlyFailed(t *testing.T) (g *gateway, path string) {
	t.Helper()
	g = newGateway(t)
	g.must(t, 201, "POST", "/api/v1/sources", stripeSource)
	for _, name := range []string{"books", "ledger", "mail"} {
		g.must(t, 201, "POST", "/api/v1/handlers", strings.Replace(hookHandler, "books", name, 1))
	}
	id := g.store(t, "evt_1")[0]
	g.run(t, "books", inbox.VerdictDone)
	g.run(t, "ledger", inbox.VerdictPermanent)
	g.run(t, "mail", inbox.VerdictRetry)
	return g, fmt.Sprintf("/api/v1/messages/%d/replay", id)
}

// replay returns the handlers to which a replay sends, and then the failed ones that it leaves out.
func (g *gateway) replay(t *testing.T, path, body string) string {
	t.Helper()
	replayed := into[api.Replayed](t, g.must(t, 200, "POST", path, body))
	var names []string
	for _, d := range replayed.Deliveries {
		names = append(names, d.Handler)
	}
	slices.Sort(names)
	return fmt.Sprint(names, replayed.FailedHandlers)
}

// TestRepeatedReplaySendsNothing: the caller hasn't got the first response, and the replay has finished meanwhile.
func TestRepeatedReplaySendsNothing(t *testing.T) {
	t.Parallel()
	g, path := partlyFailed(t)
	g.must(t, 201, "POST", "/api/v1/handlers", strings.Replace(hookHandler, "books", "later", 1))

	for _, handler := range []string{"books", "later"} {
		body := `{"handlers": ["` + handler + `"], "replay_nos": {"books": 0, "ledger": 0, "mail": 0}}`
		g.must(t, 200, "POST", path, body)
		g.run(t, handler, inbox.VerdictDone)
		if detail := *g.refused(t, api.ProblemConflict, "POST", path, body).Detail; !strings.Contains(detail, handler) {
			t.Errorf("the repeated replay to %s gets %q", handler, detail)
		}
	}
	g.must(t, 200, "POST", path, `{"handlers": ["books"], "replay_nos": {"books": 1}}`)
}

func TestReplayFailedMessage(t *testing.T) {
	t.Parallel()
	g, path := partlyFailed(t)
	mine := g.as(t, inbox.OperatorToken{
		Name: "mine", Role: inbox.RoleOperate,
		Scope: inbox.Scope{Sources: []string{"shop"}, Handlers: []string{"books", "mail"}},
	})
	detail := *g.refused(t, api.ProblemConflict, "POST", path, `{"handlers": ["ledger"]}`).Detail
	_, advised, _ := strings.Cut(strings.TrimSuffix(detail, "."), "POST "+path+" with ")
	g.refused(t, api.ProblemConflict, "POST", path, `{"failed": true, "handlers": ["books"]}`)
	for _, step := range []struct {
		as         *gateway
		body, want string
	}{
		{g, `{"dry_run": true}`, "[books] [ledger mail]"},
		{mine, `{"dry_run": true}`, "[books] [mail]"},
		{g, `{"failed": true, "dry_run": true}`, "[ledger mail] []"},
		{mine, `{"failed": true, "dry_run": true}`, "[mail] []"},
		{g, advised, "[ledger] [mail]"},
		{g, `{"failed": true, "reason": "fixed"}`, "[mail] []"},
	} {
		if got := step.as.replay(t, path, step.body); got != step.want {
			t.Errorf("a replay with %s = %s, want %s", step.body, got, step.want)
		}
	}
	g.refused(t, api.ProblemConflict, "POST", path, `{"failed": true}`) // both are queued already
	audit := into[api.AuditList](t, g.must(t, 200, "GET", "/api/v1/audit?action=delivery.retry", ""))
	if len(audit.Items) != 2 || *audit.Items[0].Reason != "fixed" {
		t.Errorf("the audit has %+v, want two retries", audit.Items)
	}
}

// TestReplayFailedInLane: a lane that passes rejected messages stores a failed delivery as PENDING or WAITING.
func TestReplayFailedInLane(t *testing.T) {
	t.Parallel()
	g, path := partlyFailed(t)
	_, err := g.pool.Exec(t.Context(),
		`UPDATE delivery SET status = 'PENDING', ordering_key = 'a', type_hash = 1 WHERE status = 'FAILED'`)
	if err != nil {
		t.Fatal(err)
	}
	const job = `{"action": "replay", "filter": {"failed": true}, "dry_run": true}`
	if plan := into[api.JobPlan](t, g.must(t, 200, "POST", "/api/v1/jobs", job)); plan.Deliveries != 2 {
		t.Errorf("the plan is %+v, want two deliveries", plan)
	}
	if got, want := g.replay(t, path, `{"failed": true}`), "[ledger mail] []"; got != want {
		t.Errorf("the replay = %s, want %s", got, want)
	}
}

func TestReplayFailedJob(t *testing.T) {
	t.Parallel()
	g, _ := partlyFailed(t)
	for filter, want := range map[string]string{ // the action, the selected handlers, and those left out
		`{"failed": true}`:                                "retry [ledger mail] []",
		`{"failed": true, "all": true}`:                   "retry [ledger mail] []",
		`{"failed": true, "handler": "books"}`:            "retry [] []",
		`{"failed": true}, "handlers": ["books", "mail"]`: "retry [mail] []",
		`{"status": "FAILED"}`:                            "retry [ledger mail] []",
		`{"status": "MANUAL_REQUIRED"}`:                   "retry [ledger] []",
		`{"status": "DONE", "text": "evt_1"}`:             "replay [books] [ledger mail]",
		`{"status": "DONE", "text": "evt_2"}`:             "replay [] []",
		`{"all": true}, "handlers": ["books", "mail"]`:    "replay [books] [mail]",
	} {
		body := `{"action": "replay", "filter": ` + filter
		var selected []string
		for _, group := range into[api.JobPlan](t, g.must(t, 200, "POST", "/api/v1/jobs", body+`, "dry_run": true}`)).Groups {
			selected = append(selected, group.Handler)
		}
		job := into[api.Job](t, g.must(t, 201, "POST", "/api/v1/jobs", body+`}`))
		if got := fmt.Sprintf("%s %v %v", job.Action, selected, job.FailedHandlers); got != want {
			t.Errorf("a replay of %s = %s, want %s", filter, got, want)
		}
		// Clients of earlier releases don't know the status FAILED in a job's filter.
		if strings.Contains(filter, "FAILED") && (job.Hint == nil || *job.Filter.Status != "MANUAL_REQUIRED") {
			t.Errorf("a replay of %s doesn't show that it includes parked deliveries: %+v", filter, job)
		}
	}
}

func TestMessagePathsNeedANumber(t *testing.T) {
	t.Parallel()
	g, _ := partlyFailed(t)
	mine := g.as(t, inbox.OperatorToken{
		Name: "mine", Role: inbox.RoleRead, Scope: inbox.Scope{Sources: []string{"shop"}, Handlers: []string{"*"}},
	})
	for _, route := range []struct {
		as                 *gateway
		method, path, body string
	}{
		{g, "GET", "", ""},
		{mine, "GET", "", ""},
		{g, "GET", "/head", ""},
		{g, "GET", "/body", ""},
		{g, "GET", "/timeline", ""},
		{g, "POST", "/replay", `{"failed": true}`},
		{g, "POST", "/erase", `{"reason": "asked"}`},
	} {
		p := route.as.refused(t, api.ProblemNotFound, route.method, "/api/v1/messages/evt_1"+route.path, route.body)
		if !strings.Contains(*p.Detail, "number") || !strings.HasSuffix(*p.Detail, "/api/v1/messages?message_id=evt_1") {
			t.Errorf("%s %s says %q", route.method, route.path, *p.Detail)
		}
	}
}
