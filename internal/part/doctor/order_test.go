package doctor

import (
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
	"github.com/inboxd/inboxd/providers"
)

func TestTheFindingSaysWhatTheRepairDoes(t *testing.T) {
	t.Parallel()
	sheets, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	sources := []*inbox.Source{
		{ID: 1, Provider: "stripe"}, {ID: 2, Provider: "github"}, {ID: 3, Provider: inbox.ProviderOutbox},
	}
	of := func(source int64, types ...string) tally.OrderBreaks {
		b := tally.OrderBreaks{Resend: []int64{2}}
		for _, name := range types {
			b.Types = append(b.Types, tally.SourceType{Source: source, Type: name})
		}
		return b
	}
	const state = "customer.subscription.deleted"

	for name, test := range map[string]struct {
		breaks     tally.OrderBreaks
		says, omit string
	}{
		"a state": {of(1, state), "app --out-of-order", "--type"},
		"facts and a state": {
			of(1, "invoice.paid", state, "charge.refunded"),
			"--out-of-order inboxd replay --handler app --out-of-order --type 'charge.refunded,invoice.paid'", state,
		},
		"what facts do":    {of(1, "invoice.paid", state), "done again", "repeat it"},
		"what states do":   {of(1, state), "also on a state", "--type"},
		"a cancellation":   {of(1, state), "subscribed again as another customer", "name their type"},
		"no listed types":  {of(2, "issues"), "--out-of-order --type issues", "--out-of-order inboxd"},
		"a hostile type":   {of(2, "a;\x1b"), "--type '*'", "\x1b"},
		"an outbox":        {of(3, "order.paid"), "app --out-of-order", "--type"},
		"no repair at all": {of(2, "issues"), "inboxd handlers dismiss-order app", "too many"},
		"known ids":        {tally.OrderBreaks{Resend: []int64{2}}, "skips known event IDs ignores", "too many"},
		"a withheld state": {
			tally.OrderBreaks{Resend: []int64{2}, Withheld: 2, Obstacle: "it is so"}, "message 2, because it is so", "--type",
		},
		"a repair's harm": {tally.OrderBreaks{Resend: []int64{2}, Repair: 1}, "automatic repair of message 1", "withholds"},
		"many keys":       {tally.OrderBreaks{Resend: []int64{2}, More: true}, "repeat it while", "--ordering-key"},
		"a long key":      {tally.OrderBreaks{TooLong: 7}, "The key of message 7 has too many", "would repeat"},
		"a fetched one":   {tally.OrderBreaks{TooLong: 7, TooLongIsFetched: true}, "Check that message's", "--from"},
		"its command":     {tally.OrderBreaks{TooLong: 7}, "--ordering-key KEY", "app --out-of-order"},
	} {
		test.breaks.Count = 1
		handlers := []*inbox.Handler{{ID: 1, Name: "app"}}
		judge := Judge{Sources: sources, Sheets: sheets, Handlers: handlers, Vitals: &inbox.Vitals{
			At: now, Counts: tally.Counts{OrderBreaks: map[int64]tally.OrderBreaks{1: test.breaks}},
		}}
		f := judge.Assess(&inbox.Reach{Sources: []int64{}, Handlers: []int64{1}})[0].Findings[0]
		effect := f.Effect + " " + strings.Join(f.Commands, " ")
		for _, a := range f.Actions {
			if !slices.Contains(f.Commands, a.Command) {
				effect += " Or: " + a.Command
			}
		}
		if !strings.Contains(effect, test.says) || strings.Contains(effect, test.omit) {
			t.Errorf("%s: the finding says %q, want %q without %q", name, effect, test.says, test.omit)
		}
	}
}

func TestAProvidersSwapIsOnlyANote(t *testing.T) {
	t.Parallel()
	sheets, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	judge := Judge{
		Sources: []*inbox.Source{{ID: 1, Provider: "easypost"}}, Sheets: sheets,
		Handlers: []*inbox.Handler{{ID: 1, Name: "app"}}, Vitals: &inbox.Vitals{
			At: now, Counts: tally.Counts{Swaps: map[int64]tally.Swaps{1: {Count: 3, Sources: []int64{1}, State: 7}}},
		},
	}
	a := judge.Assess(&inbox.Reach{Sources: []int64{}, Handlers: []int64{1}})[0]
	f := a.Findings[0]
	if f.Kind != "order_swapped" || f.Severity != severityNote || a.Trouble.Severity != "" || a.Trouble.Repair != nil {
		t.Errorf("the assessment is %+v, want a note without trouble", a)
	}
	if !strings.Contains(f.Effect, "also on a state") || len(f.Actions) != 2 {
		t.Errorf("the note says %q with the actions %+v, want the caveats, a repair and a dismissal", f.Effect, f.Actions)
	}

	want := []string{"inboxd replay --handler app --out-of-order --type tracker.updated --dry-run"}
	if !slices.Equal(f.Commands, want) {
		t.Errorf("the note has the steps %q, want %q", f.Commands, want)
	}
}
