package inbox_test

import (
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
)

func TestReachesSeveral(t *testing.T) {
	t.Parallel()
	two := []*inbox.Handler{{ID: 1}, {ID: 2}}
	for name, test := range map[string]struct {
		counts     map[string]int
		atLeast    bool
		registered []*inbox.Handler
		want       bool
	}{
		"one of two handlers":               {map[string]int{"shop": 20}, false, two, false},
		"both handlers":                     {map[string]int{"shop": 20, "ledger": 1}, false, two, true},
		"one, before counting stopped":      {map[string]int{"shop": 100_000}, true, two, true},
		"the only one, as counting stopped": {map[string]int{"shop": 100_000}, true, two[:1], false},
	} {
		var job inbox.Job
		if got := job.ReachesSeveral(test.counts, test.atLeast, test.registered); (got != "") != test.want {
			t.Errorf("%s: ReachesSeveral = %q, want a refusal: %t", name, got, test.want)
		}
	}
}
