package doctor

import (
	"strings"
	"testing"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

func TestTheFindingSaysWhatTheRepairDoes(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		breaks     tally.OrderBreaks
		says, omit string
	}{
		"one event":      {tally.OrderBreaks{Resend: []int64{2}}, "repeat 1 event; add --dry-run", "--ordering-key"},
		"several events": {tally.OrderBreaks{Resend: []int64{2, 3, 5}}, "repeat 3 events", "repeat it"},
		"known ids":      {tally.OrderBreaks{Resend: []int64{2}}, "skips known event IDs ignores", "too many"},
		"many keys":      {tally.OrderBreaks{Resend: []int64{2}, More: true}, "repeat it while", "--ordering-key"},
		"a long key":     {tally.OrderBreaks{TooLong: 7}, "The key of message 7 has too many", "would repeat"},
		"a fetched one":  {tally.OrderBreaks{TooLong: 7, TooLongIsFetched: true}, "Check that message's", "--from"},
		"its command":    {tally.OrderBreaks{TooLong: 7}, "--ordering-key KEY", "app --out-of-order"},
	} {
		test.breaks.Count = 1
		judge := Judge{Handlers: []*inbox.Handler{{ID: 1, Name: "app"}}, Vitals: &inbox.Vitals{
			Stats: inbox.Stats{At: now}, Counts: tally.Counts{OrderBreaks: map[int64]tally.OrderBreaks{1: test.breaks}},
		}}
		f := judge.Assess(nil)[0].Findings[0]
		effect := f.Effect + " " + strings.Join(f.Commands, " ")
		if !strings.Contains(effect, test.says) || strings.Contains(effect, test.omit) {
			t.Errorf("%s: the finding says %q, want %q without %q", name, effect, test.says, test.omit)
		}
	}
}
