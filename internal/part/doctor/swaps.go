package doctor

import (
	"fmt"

	"github.com/inboxd/inboxd/internal/feature/orderbreak"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

// swaps reports the states that an older event has overwritten because the provider sent it later. The app would have
// got the same order without inboxd, so it is a note and opens no incident.
func (j *Judge) swaps(v *verdict, h *inbox.Handler, s tally.Swaps) {
	if s.Count == 0 {
		return
	}
	count := inbox.Count{N: s.Count, AtLeast: s.AtLeast}
	statement := fmt.Sprintf("The handler %s may have a stale state of %s, because the provider sent an older event last",
		h.Name, formatCount(count, "object", "objects"))

	f := v.report(severityNote, "order_swapped", statement,
		"Your app would have got the same order directly. The latest overwritten state is message "+
			inbox.FormatMessage(s.State)+". The dry run shows which states a repair would repeat. "+orderbreak.Caveats)
	f.Count = count
	f.inShort(statement + ".")

	repair := repairOrder(h, j.stateTypes(s.Sources))
	f.addAlternative(repair).addCommand(repair.Command + " --dry-run")
	f.offerDismissal(h, s.Last)
}

// stateTypes returns the value of --type that names all states of some sources.
func (j *Judge) stateTypes(sources []int64) string {
	var types []string
	repeats := orderbreak.RepeatsOf(j.Sheets, j.Sources)
	for _, source := range sources {
		if states := repeats(source).States; states != nil {
			types = append(types, states.Types...)
		}
	}
	return orderbreak.TypeList(types)
}
