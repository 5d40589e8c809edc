package health

import (
	"slices"
	"time"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

// This file has what the notices say of a handler that was deleted.

// discarded is trouble that is over as soon as it is known, so its Since lets the incident open at once.
func discarded(d tally.Discard) tally.Trouble {
	return tally.Trouble{
		Severity: tally.Warning, Since: d.Last.Add(-patience), Until: d.Last, Affected: d.Total,
		Kind: "deliveries_discarded", Summary: discardText(d),
	}
}

func discardText(d tally.Discard) string {
	return count(d.Total, "delivery was", "deliveries were") + " discarded, because the handler " + d.Handler +
		" was deleted. You can replay them to another handler."
}

// discardsOf returns a leftover if deliveries of the handler were discarded because it was deleted.
func (w *Watcher) discardsOf(handler int64, latest *Assessed) []tally.Leftover {
	at := slices.IndexFunc(latest.Discards, func(d tally.Discard) bool { return d.HandlerID == handler })
	if at < 0 {
		return nil
	}
	d := latest.Discards[at]

	hasName := func(h *inbox.Handler) bool { return h.Name == d.Handler }
	replay := tally.ReplayDiscards(d.Handler, slices.ContainsFunc(w.cfg.Snapshot().Handlers, hasName))
	return []tally.Leftover{{Text: discardText(d), Commands: []string{replay + " --dry-run"}}}
}

// skippedByDeleted returns a leftover if the expression of a deleted handler has failed during its incident. That
// finding has ended with the handler.
func skippedByDeleted(i *Incident, began time.Time) []tally.Leftover {
	if !i.hadFinding("expression_failed") {
		return nil
	}
	return []tally.Leftover{{
		Text: "The handler " + i.Name + " was deleted, and never got the messages on which its expression failed. " +
			"The replay also repeats those that it got meanwhile.",
		Commands: []string{"inboxd replay --missed --to-handler NEW --from " + formatTime(began) + " --dry-run"},
	}}
}
