package doctor

import (
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/lib/tally"
)

// This file selects what the notices of an incident say of the findings' steps, and of what outlasts the incident.

// leftover marks a finding that waits for a person.
type leftover struct {
	finding  int // its index
	last     time.Time
	unproven bool
}

// waitsForPerson marks the latest finding as one that can outlast an incident, although events are missing or stale.
// The incident's closing notice then repeats it. last is the time of its latest event.
func (v *verdict) waitsForPerson(last time.Time) {
	v.leftovers = append(v.leftovers, leftover{finding: len(v.findings) - 1, last: last})
}

// mayWaitForPerson is like waitsForPerson, for a finding about requests that may be a stranger's.
func (v *verdict) mayWaitForPerson(last time.Time) {
	v.leftovers = append(v.leftovers, leftover{finding: len(v.findings) - 1, last: last, unproven: true})
}

// repair returns nil if the notices have nothing to add.
func (v *verdict) repair() *tally.Repair {
	if v.Trouble.Severity == "" && len(v.leftovers) == 0 {
		return nil
	}

	r := &tally.Repair{}
	if v.Trouble.Severity != "" {
		for _, f := range v.sortedCauses() {
			r.Commands = append(r.Commands, v.noticeCommands(f)...)
		}
	}
	for _, l := range v.leftovers {
		f := v.finding(l.finding)
		r.Leftovers = append(r.Leftovers, tally.Leftover{
			Kind: f.Kind, SourceID: v.subject.SourceID, HandlerID: v.subject.HandlerID, Name: v.name,
			Text: f.noticeText(), Commands: v.noticeCommands(f), Last: l.last, Unproven: l.unproven,
			NeedsResend: f.needsResend,
		})
	}
	return r
}

// noticeCommands returns the steps of a finding that somebody can paste from a chat without further thought. They end
// before the first one that can do harm, because later steps depend on it. The command that shows the whole finding
// takes its place.
func (v *verdict) noticeCommands(f finding) (commands []string) {
	for _, command := range f.Commands {
		isQuoted := strings.Contains(command, "'") // a chat changes the dots, brackets and spaces in a quoted value
		switch {
		case f.risks[command] == needsReader, isQuoted:
			return append(commands, v.showCommand())
		case f.risks[command] == needsDryRun:
			command += " --dry-run"
		}
		commands = append(commands, command)
	}
	if f.needsFindings {
		commands = append(commands, v.showCommand())
	}
	return commands
}

func (v *verdict) showCommand() string {
	if v.subject.SourceID != 0 {
		return "inboxd sources get " + v.name
	}
	return "inboxd handlers get " + v.name
}
