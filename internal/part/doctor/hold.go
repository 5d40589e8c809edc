package doctor

import (
	"strings"

	"github.com/inboxd/inboxd/internal/core/copyhold"
	"github.com/inboxd/inboxd/internal/inbox"
)

// heldCopy reports the hold in place of the findings that follow from it. It keeps those of secrets, because a drill
// must show whether the key works. Only a person knows whether the hold may end, so the finding has no steps.
func (e *examination) heldCopy(heldBy string, assessments []inbox.Assessment) {
	const lift = "inboxd copy lift"
	problem := "This database is held as a copy."
	replace := "lift the hold"
	command := lift
	if heldBy == copyhold.BySpool {
		problem = "This database is held as a copy, because another database was at work on its spool after the restore."
		replace = "stop the old instances and adopt the spool"
		command = "inboxd spool adopt"
	}
	held := e.report(severityError, "copy_held", problem,
		"Nothing is delivered, read from queues or outboxes, fetched, archived or deleted by retention. It sends no "+
			"heartbeats, and an alert only if it gets webhooks. If it replaces production, "+replace+". To use it for "+
			"staging, first redirect its handlers and sources, and then lift the hold.")
	held.OtherCommands = []inbox.OtherCommand{
		{Purpose: "If it replaces production", Command: command},
		{Purpose: "For staging, after you have redirected it", Command: lift},
	}

	for _, a := range assessments {
		for _, f := range a.Findings {
			if strings.HasSuffix(f.Kind, "_secret") {
				e.found = append(e.found, f)
			}
		}
	}
}
