package doctor

import (
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

func TestAdviceForABusyKey(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		ordering       inbox.Ordering
		waiting        int64
		share, command string
	}{
		"one key":          {inbox.OrderingKey, 310, "300 of the 310", "inboxd handlers change app --ordering none"},
		"too few slots":    {inbox.OrderingKey, 9000, "300 of the 9000", "inboxd handlers change app --concurrency 20"},
		"the order is off": {inbox.OrderingNone, 300, "300 of the 300", ""},
	} {
		stats := inbox.HandlerStats{HandlerID: 1, OldestDue: ago(5), Backlog: map[inbox.Status]inbox.Count{
			inbox.Pending: {N: 1}, inbox.Waiting: {N: test.waiting},
		}}
		key := tally.BusyKey{Head: 7, Since: ago(100), Newest: ago(1), Behind: 300}
		h := &inbox.Handler{ID: 1, Name: "app", Concurrency: 10, Ordering: test.ordering}
		judge := Judge{Handlers: []*inbox.Handler{h}, Vitals: &inbox.Vitals{
			At: now, Handlers: []inbox.HandlerStats{stats},
			Activity: map[int64]inbox.Activity{1: {At: ago(1), DoneAt: ago(1), Recent: "+"}},
			Counts:   tally.Counts{Progress: map[int64]tally.Progress{1: {BusyKey: key}}},
		}}
		a := judge.Assess(nil)[0]
		if got := summary(a); got != "degraded handler_behind" {
			t.Fatalf("%s: it is %q, want a handler that is behind", name, got)
		}
		f := a.Findings[0]
		if !strings.Contains(f.Effect, test.share) || strings.Join(f.Commands, "; ") != test.command {
			t.Errorf("%s: the finding is %+v, want %q and %q", name, f, test.share, test.command)
		}
		if !strings.Contains(a.Trouble.Summary, test.share) {
			t.Errorf("%s: the alert says %q, want %q", name, a.Trouble.Summary, test.share)
		}
	}
}
