package health

import (
	"fmt"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/internal/lib/tally"

	"github.com/dustin/go-humanize/english"
)

// This file writes an incident's closing notice, which says what still waits for a person.

// closingText returns the text of the closing notice. What is left from earlier is only mentioned, or it would make
// every closing notice a warning for days.
func (w *Watcher) closingText(i *Incident, left, other []tally.Leftover) (text string) {
	if more := len(left) - shownParts; more > 0 && i.Subject == installation {
		rest := english.Plural(more, "more finding waits", "more findings wait") + " for an operator."
		left = append(slices.Clone(left[:shownParts]), tally.Leftover{Text: rest, Commands: []string{doctorCommand}})
	}
	all := slices.Concat(left, other)

	if len(left) > 0 { // what is left matters more than what is over
		text = describe("The incident is over, but events may be missing or stale.", left)
	} else {
		text = w.plainEnd(i)
	}
	text += describe(" There is also this to check.", other)
	if slices.ContainsFunc(all, func(l tally.Leftover) bool { return l.NeedsResend }) {
		text += " " + tally.SendAgain
	}

	var commands []string
	for _, l := range all {
		commands = append(commands, l.Commands...)
	}
	if len(commands) == 0 && len(left) > 0 {
		commands = []string{doctorCommand}
	}
	return text + nextSteps(commands)
}

// plainEnd returns the sentences about an incident that has left nothing behind.
func (w *Watcher) plainEnd(i *Incident) string {
	text := fmt.Sprintf("The incident that began at %s is over.", formatTime(i.BeganAt))
	if i.Affected > 0 {
		text += " At its worst it affected " + english.Plural(int(i.Affected), "message", "messages") + "."
	}

	switch {
	case i.Subject == installation:
		return strings.TrimSpace(text + " " + w.outage.text())
	case wasDeleted(w.cfg.Snapshot(), i.Subject):
		return text + " " + i.Name + " was deleted."
	}
	return text
}

// describe returns the lead, followed by the texts of the leftovers. It returns "" if there are none.
func describe(lead string, leftovers []tally.Leftover) string {
	if len(leftovers) == 0 {
		return ""
	}
	for _, l := range leftovers {
		lead += " " + l.Text
	}
	return lead
}
