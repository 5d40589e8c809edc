package api

import (
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

func TestCompleteness(t *testing.T) {
	t.Parallel()
	noon := time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)
	source := &inbox.Source{Enabled: true, GapTypes: []string{"named.*"}}
	ignored := func(name string, had bool) inbox.GapState {
		return inbox.GapState{Ignored: []inbox.IgnoredType{{Name: name, Had: had, From: noon.Add(-time.Hour)}}}
	}
	for _, c := range []struct {
		name, sees string
		state      inbox.GapState
		want       GapsState
		end        string
	}{
		{"no other types", "events", inbox.GapState{OtherTypes: []string{"named.a"}}, GapsComplete, "12:00:00Z."},
		{
			"other types and dismissed events", "events",
			inbox.GapState{OtherTypes: []string{"a", "b"}, HasDismissed: true},
			GapsComplete, ", except for dismissed events and events of 2 types that the source has never had.",
		},
		{
			"attempts of another type", "attempts",
			inbox.GapState{OtherTypes: []string{"a"}},
			GapsAttemptsComplete,
			"is here, except for events of 1 type that the source has never had. Its list can't show the events of a " +
				"webhook that is switched off.",
		},
		{"an unmatched list", "events", inbox.GapState{Unmatched: true}, GapsUnknown, "account, mode or endpoint."},
		{"an ignored type still doesn't count", "events", ignored("a", false), GapsComplete, "12:00:00Z."},
		{"an ignored type has arrived", "events", ignored("a", true), GapsUnknown, "11:00:00Z again."},
		{"an ignored type is named", "events", ignored("named.a", false), GapsUnknown, "11:00:00Z again."},
	} {
		c.state.CheckedUntil = noon
		got, summary := completeness(source, &providers.EventFacts{Sees: c.sees}, &c.state)
		if got != c.want || !strings.HasSuffix(summary, c.end) {
			t.Errorf("%s: completeness = %s, %q; want %s and the end %q", c.name, got, summary, c.want, c.end)
		}
	}
}
