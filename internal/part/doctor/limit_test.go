package doctor

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

// assessLimited assesses a working handler whose oldest delivery has been due for some seconds.
func assessLimited(h inbox.Handler, limit tally.Limit, due int) inbox.Assessment {
	h.ID = 1
	h.Name = "app"
	stats := inbox.HandlerStats{HandlerID: 1, Backlog: map[inbox.Status]inbox.Count{inbox.Pending: {N: 9}}}
	stats.OldestDue = ago(due)
	judge := Judge{Handlers: []*inbox.Handler{&h}, Vitals: &inbox.Vitals{
		At: now, Handlers: []inbox.HandlerStats{stats},
		Activity: map[int64]inbox.Activity{1: {At: ago(1), DoneAt: ago(1), Recent: "+"}},
		Counts:   tally.Counts{Limits: map[int64]tally.Limit{1: limit}},
	}}
	return judge.Assess(nil)[0]
}

func TestLimitIsOnlyANote(t *testing.T) {
	t.Parallel()
	h := inbox.Handler{Concurrency: 10, PassRejected: true}
	for _, due := range []int{1, 99} {
		want := assessLimited(h, tally.Limit{}, due)
		got := assessLimited(h, tally.Limit{Instances: 2, Fewest: 3, Most: 5}, due)
		got.Trouble.Summary = want.Trouble.Summary // it has the advice
		got.Trouble.Repair = want.Trouble.Repair
		if got.State != want.State || !reflect.DeepEqual(got.Trouble, want.Trouble) {
			t.Errorf("with a limit, the health is %+v, want %+v", got, want)
		}
		added := got.Findings[len(want.Findings):]
		if len(added) != 1 || added[0].Severity != severityNote ||
			added[0].Problem != "The handler app is limited to 3 to 5 of its 10 slots at 2 instances." {
			t.Errorf("a limit adds the findings %+v, want one note", added)
		}
	}
}

func TestAdviceForALimitedHandler(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		name    string
		handler inbox.Handler
		limited bool
		advice  string
	}{
		{"limited", inbox.Handler{Concurrency: 10, PassRejected: true}, true, ""},
		{"with a rate", inbox.Handler{Concurrency: 10, PassRejected: true, RateLimit: 1}, true, "--rate-limit 2"},
		{"concurrency lowered since", inbox.Handler{Concurrency: 3, PassRejected: true}, false, "--max-concurrency 6"},
		{"rising", inbox.Handler{Concurrency: 3, MaxConcurrency: 20, PassRejected: true}, false, ""},
		{"pass_rejected turned off since", inbox.Handler{Concurrency: 10}, false, "--concurrency 20"},
	} {
		found := assessLimited(test.handler, tally.Limit{Instances: 1, Fewest: 3, Most: 3}, 99).Findings
		limited := slices.ContainsFunc(found, func(f inbox.Finding) bool { return f.Kind == "handler_limited" })
		advice := strings.TrimPrefix(strings.Join(found[0].Commands, "; "), "inboxd handlers change app ")
		if found[0].Kind != "handler_behind" || limited != test.limited || advice != test.advice {
			t.Errorf("%s: the findings are %+v", test.name, found)
		}
	}
}
