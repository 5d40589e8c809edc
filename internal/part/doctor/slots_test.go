package doctor

import (
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

func TestAdviceOnRisingSlots(t *testing.T) {
	t.Parallel()
	const raise = "inboxd handlers change app --max-concurrency 128"
	full := tally.Rise{Slots: 64}
	unused := tally.Rise{Slots: 10, Obstacle: tally.SlotsUnused}
	for name, test := range map[string]struct {
		rises           []tally.Rise
		effect, command string
	}{
		"at the maximum":           {[]tally.Rise{full}, "64 of at most 64 slots at 1 instance", raise},
		"another instance idles":   {[]tally.Rise{unused, full}, "10 to 64 of at most 64 slots at 2 instances", raise},
		"another instance got 429": {[]tally.Rise{full, {Slots: 10, Obstacle: tally.Throttled}}, "answered 429", ""},
		"an old backlog":           {[]tally.Rise{{Slots: 10, Obstacle: tally.CatchingUp}}, "raise its concurrency", ""},
		"slower answers":           {[]tally.Rise{{Slots: 20, Obstacle: tally.SlowerRisen}}, "slowed down", ""},
		"a slow request":           {[]tally.Rise{{Slots: 10, Obstacle: tally.SlowRequest}}, "over 10 s", ""},
		"unused":                   {[]tally.Rise{unused}, "aren't all in use", ""},
		"rising":                   {[]tally.Rise{{Slots: 20}}, "still measuring", ""},
		"no report":                {nil, "No instance has reported", ""},
	} {
		stats := inbox.HandlerStats{HandlerID: 1, Backlog: map[inbox.Status]inbox.Count{inbox.Pending: {N: 900}}}
		stats.OldestDue = ago(99)
		h := &inbox.Handler{
			ID: 1, Name: "app", Concurrency: 10, MaxConcurrency: 64, PassRejected: true, Timeout: 30 * time.Second,
		}
		judge := Judge{Handlers: []*inbox.Handler{h}, Vitals: &inbox.Vitals{
			At: now, Handlers: []inbox.HandlerStats{stats},
			Activity: map[int64]inbox.Activity{1: {At: ago(1), DoneAt: ago(1), Recent: "+"}},
			Counts:   tally.Counts{Rises: map[int64][]tally.Rise{1: test.rises}},
		}}
		got := judge.Assess(nil)[0].Findings[0]
		if !strings.Contains(got.Effect, test.effect) || strings.Join(got.Commands, "; ") != test.command {
			t.Errorf("%s: the finding is %+v, want %q and the command %q", name, got, test.effect, test.command)
		}
	}
}
