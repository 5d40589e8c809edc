package health_test

import (
	"slices"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/feature/health"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

func TestReview(t *testing.T) {
	t.Parallel()
	closed := time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	paused := tally.Leftover{Kind: "handler_paused", HandlerID: 1, Text: "paused", Last: closed}
	elsewhere := tally.Leftover{Kind: "handler_paused", HandlerID: 2, Text: "elsewhere", Last: closed}
	broken := tally.Leftover{Kind: "order_broken", HandlerID: 1, Text: "broken", Last: closed}
	lost := tally.Leftover{Kind: "source_unstored", Text: "lost", Unchecked: true}
	const unknown = "inboxd couldn't check whether this has been dealt with."

	for name, test := range map[string]struct {
		stored, current health.Left
		age             time.Duration
		readErr         error
		want            []string // nil for no verdict
	}{
		"it still waits":    {stored: health.Left{paused}, current: health.Left{paused}, want: []string{"paused"}},
		"one is repaired":   {stored: health.Left{paused, broken}, current: health.Left{broken}, want: []string{"broken"}},
		"only others wait":  {stored: health.Left{paused}, current: health.Left{broken, elsewhere}, want: []string{}},
		"it was resolved":   {stored: health.Left{}, current: health.Left{paused}, age: 200 * time.Hour, want: []string{}},
		"no repair shows":   {stored: health.Left{lost}, want: []string{"lost"}},
		"a week has passed": {stored: health.Left{lost}, age: 200 * time.Hour},
		"it can't be read":  {stored: health.Left{paused}, readErr: errLocked, want: []string{unknown}},
	} {
		incidents := []health.Incident{{BeganAt: closed.Add(-time.Hour), ClosedAt: closed, Left: &test.stored}}
		health.Review(t.Context(), incidents, closed.Add(test.age), func() (*health.Aftermath, error) {
			all := []inbox.Assessment{{Trouble: tally.Trouble{Repair: &tally.Repair{Leftovers: test.current}}}}
			return &health.Aftermath{Latest: &health.Assessed{All: all}}, test.readErr
		})

		var got []string
		if left := incidents[0].Left; left != nil {
			got = []string{}
			for _, l := range *left {
				got = append(got, l.Text)
			}
		}
		if !slices.Equal(got, test.want) || (got == nil) != (test.want == nil) {
			t.Errorf("%s: the incident has left %#v, want %#v", name, got, test.want)
		}
	}
}
