package api_test

import (
	"strings"
	"testing"

	"github.com/inboxd/inboxd/api"
	"github.com/inboxd/inboxd/internal/inbox"
)

// TestJobOutcomeRespectsScope: a token sees the failures of its own job, and only while the handler is in its scope.
func TestJobOutcomeRespectsScope(t *testing.T) {
	t.Parallel()
	g := newGateway(t)
	g.must(t, 201, "POST", "/api/v1/sources", stripeSource)
	g.must(t, 201, "POST", "/api/v1/handlers", hookHandler)
	g.must(t, 201, "POST", "/api/v1/handlers", strings.Replace(hookHandler, "books", "mail", 1))
	g.store(t, "evt_1")
	fail := func() {
		g.run(t, "books", inbox.VerdictPermanent)
		g.run(t, "mail", inbox.VerdictPermanent)
	}
	fail()
	scope := inbox.Scope{Sources: []string{"*"}, Handlers: []string{"books"}}
	mine := g.as(t, inbox.OperatorToken{Name: "mine", Role: inbox.RoleOperate, Scope: scope})
	job := into[api.Job](t, mine.must(t, 201, "POST", "/api/v1/jobs", `{"action": "retry", "filter": {"all": true}}`))
	g.runJob(t, job.ID)
	g.run(t, "books", inbox.VerdictPermanent)
	outcome := into[api.Job](t, mine.must(t, 200, "GET", "/api/v1/jobs/"+job.ID, "")).Outcome
	if outcome.Parked != 1 || len(outcome.Problems) != 1 || outcome.Problems[0].Handler != "books" {
		t.Errorf("the outcome is %+v, want one parked at books", outcome)
	}
	if _, err := g.pool.Exec(t.Context(), `UPDATE token SET handlers = '{mail}' WHERE name = 'mine'`); err != nil {
		t.Fatal(err)
	}
	outcome = into[api.Job](t, mine.must(t, 200, "GET", "/api/v1/jobs/"+job.ID, "")).Outcome
	if len(outcome.Problems) != 0 {
		t.Errorf("after the scope has changed, the problems are %+v", outcome.Problems)
	}
}
