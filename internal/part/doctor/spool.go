package doctor

import (
	"fmt"

	"github.com/dustin/go-humanize"

	"github.com/inboxd/inboxd/internal/feature/health"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/shell"
)

// spools reports the size and age of each spool that isn't known to be empty.
func (e *examination) spools(system *inbox.System) {
	for i := range system.Spools {
		s := &system.Spools[i]
		dismiss := "inboxd spool dismiss " + shell.Quote(s.ID)
		if err := health.SpoolStuck(s, system.At); err != nil {
			e.report(severityError, "spool_stuck", "A spool isn't being emptied: "+err.Error()+".",
				"These requests were acknowledged, and no handler has them yet. An instance with this --spool takes them in. "+
					"If the spool is lost for good, dismiss it.", "inboxd spool status", dismiss)
		} else if err := health.SpoolUnwatched(s, system.At); err != nil {
			e.report(severityWarning, "spool_unwatched", "The spool "+err.Error()+".",
				"An instance that ends during an outage can't report what it has acknowledged. Start one with this --spool. "+
					"If the spool is empty, lost for good or another database's, dismiss it.", "inboxd spool status", dismiss)
		} else if s.Files > 0 {
			e.report(severityNote, "spool_waiting",
				fmt.Sprintf("The spool %s has %s in %s, and the oldest has waited for %s.", s.Location,
					formatCount(inbox.Count{N: s.Requests}, "request", "requests"), humanize.IBytes(uint64(s.Bytes)),
					rounded(s.Age(system.At))),
				"They are being taken in, oldest first.", "inboxd spool status")
		}
		if err := health.SpoolHeld(s); err != nil {
			e.report(severityWarning, "spool_held", "The spool "+err.Error()+".",
				"These requests were acknowledged, but their source or secret is gone, or they can't be read.",
				"inboxd spool status")
		}
	}
}
