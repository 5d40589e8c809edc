package health

import (
	"slices"
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

// This file writes the commands with which a notice ends.

const (
	doctorCommand = "inboxd doctor"

	// maxStepBytes limits the commands, so that they fit beside the cause into the shortest text of a service.
	maxStepBytes = 400
)

// openSteps returns the steps for an open incident, as nextSteps does. latest may be nil.
func (w *Watcher) openSteps(subject inbox.Subject, latest *Assessed) string {
	if latest == nil || subject == installation {
		return nextSteps([]string{doctorCommand})
	}

	commands := latest.repairOf(subject).Commands
	a := w.aftermath(latest)
	if d := a.discardOf(subject.HandlerID); d != nil {
		commands = a.replayCommands(d)
	}
	if len(commands) == 0 { // no command repairs it, or it is over
		commands = []string{doctorCommand}
	}
	return nextSteps(commands)
}

func (a *Assessed) repairOf(subject inbox.Subject) tally.Repair {
	for i := range a.All {
		if repair := a.All[i].Trouble.Repair; a.All[i].Subject == subject && repair != nil {
			return *repair
		}
	}
	return tally.Repair{}
}

// nextSteps returns a sentence with the commands, with a space before it, or "". It names each command once.
func nextSteps(commands []string) string {
	if len(commands) == 0 {
		return ""
	}

	var steps []string
	size := 0
	for _, command := range commands {
		if slices.Contains(steps, command) {
			continue
		}
		size += len(command) + len("``, then ")
		if size > maxStepBytes {
			steps = append(steps, doctorCommand)
			break
		}
		steps = append(steps, command)
	}

	return " Next steps: `" + strings.Join(steps, "`, then `") + "`."
}
