package doctor

import (
	"fmt"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

// swaps reports the states that an older event has overwritten because the provider sent it later. The app would have
// got the same order without inboxd, so it is a note and opens no incident.
func (v *verdict) swaps(h *inbox.Handler, s tally.Swaps) {
	if s.Count == 0 {
		return
	}
	count := inbox.Count{N: s.Count, AtLeast: s.AtLeast}
	state := inbox.FormatMessage(s.State)

	f := v.report(severityNote, "order_swapped", fmt.Sprintf(
		"The handler %s may have a stale state of %s, because the provider sent an older event last",
		h.Name, formatCount(count, "object", "objects")),
		"The latest overwritten state is message "+state+". inboxd hasn't sent it again, because "+s.Obstacle+
			". Check that object in your app. The second command shows which states you can send again.")
	f.Count = count
	f.addRiskyCommand(needsReader, "inboxd messages get "+state)
	f.addCommand("inboxd replay --handler " + h.Name + " --out-of-order --dry-run")
}
