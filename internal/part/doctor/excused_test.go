package doctor

import (
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
)

// TestExcusedFailuresHideNoOutage: their deliveries are PENDING, so only the attempts show it.
func TestExcusedFailuresHideNoOutage(t *testing.T) {
	t.Parallel()
	for recent, fails := range map[string]bool{"+-----------": true, "+----+++++++": false} {
		backlog := map[inbox.Status]inbox.Count{inbox.Pending: {N: 900}}
		judge := Judge{Handlers: []*inbox.Handler{{ID: 1, Concurrency: 10, MaxConcurrency: 64}}, Vitals: &inbox.Vitals{
			At: now, Handlers: []inbox.HandlerStats{{HandlerID: 1, Backlog: backlog}},
			Activity: map[int64]inbox.Activity{1: {At: ago(1), DoneAt: ago(5), FailedAt: ago(1), Recent: recent}},
			Failures: []inbox.LatestFailure{{HandlerID: 1, Status: inbox.Failed, Error: "no quota left"}},
		}}
		got := judge.Assess(nil)[0]
		if (got.State == inbox.HealthFailing) != fails || strings.Contains(got.Trouble.Summary, "no quota left") != fails {
			t.Errorf("after the attempts %s, the assessment is %+v", recent, got)
		}
		if fails && !strings.Contains(got.Findings[0].Effect, "rate limit") {
			t.Errorf("the advice is %q", got.Findings[0].Effect)
		}
	}
}

func TestABacklogNamesAnExcusedFailure(t *testing.T) {
	t.Parallel()
	stats := inbox.HandlerStats{HandlerID: 1, Backlog: map[inbox.Status]inbox.Count{inbox.Pending: {N: 900}}}
	stats.OldestDue = ago(155)
	h := &inbox.Handler{ID: 1, Concurrency: 10, MaxConcurrency: 64, PassRejected: true}
	judge := Judge{Handlers: []*inbox.Handler{h}, Vitals: &inbox.Vitals{
		At: now, Handlers: []inbox.HandlerStats{stats},
		Activity: map[int64]inbox.Activity{1: {At: ago(1), DoneAt: ago(1), FailedAt: ago(1), Recent: "++++-+++++"}},
		Failures: []inbox.LatestFailure{{HandlerID: 1, Status: inbox.Failed, Error: "answered 422"}},
	}}
	got := judge.Assess(nil)[0]
	if got.State != inbox.HealthDegraded || !strings.Contains(got.Findings[0].Effect, "answered 422. Added slots") {
		t.Errorf("the assessment is %+v, want the excused failure", got)
	}
}
