package health

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

// This file writes an incident's closing notice, which says what still waits for a person.

// beginningLag is how much later than its first event an incident may be dated: an instance must report the event, and
// the leader must assess the report.
const beginningLag = 2 * reportLag

// closingText returns the text of the closing notice. needsAction is true if the incident has left something behind.
// What is left from earlier is only mentioned, or it would make every closing notice a warning for days.
func (w *Watcher) closingText(ctx context.Context, i *Incident, latest *Assessed) (text string, needsAction bool) {
	left, other := w.leftovers(ctx, i, latest)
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
	return text + nextSteps(commands), len(left) > 0
}

// leftovers returns what the incident has left behind, and what else waits for a person at its subject.
func (w *Watcher) leftovers(ctx context.Context, i *Incident, latest *Assessed) (left, other []tally.Leftover) {
	began := i.BeganAt.Add(-beginningLag)
	switch discards := w.discardsOf(i.HandlerID, latest); {
	case i.Subject == installation:
		return append(latest.leftAnywhere(began), w.outage.uncounted()...), nil
	case i.SourceID == 0 && (discards != nil || w.wasDeleted(i.Subject)):
		return append(discards, skippedByDeleted(i, began)...), nil
	}

	left, other = latest.leftAt(i.Subject, began)
	if i.SourceID != 0 {
		left = append(left, w.refusedDuring(ctx, i, began)...)
	}
	return left, other
}

// plainEnd returns the sentences about an incident that has left nothing behind.
func (w *Watcher) plainEnd(i *Incident) string {
	text := fmt.Sprintf("The incident that began at %s is over.", formatTime(i.BeganAt))
	if i.Affected > 0 {
		text += " At its worst it affected " + count(i.Affected, "message", "messages") + "."
	}

	switch {
	case i.Subject == installation:
		return strings.TrimSpace(text + " " + w.outage.text())
	case w.wasDeleted(i.Subject):
		return text + " " + i.Name + " was deleted."
	}
	return text
}

func (w *Watcher) wasDeleted(s inbox.Subject) bool {
	snapshot := w.cfg.Snapshot()
	return snapshot.SourceByID(s.SourceID) == nil && snapshot.Handler(s.HandlerID) == nil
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

// leftAt returns a subject's leftovers since a time, and the other ones that can't be a stranger's.
func (a *Assessed) leftAt(subject inbox.Subject, since time.Time) (left, other []tally.Leftover) {
	for _, l := range a.repairOf(subject).Leftovers {
		switch {
		case l.Last.After(since):
			left = append(left, l)
		case !l.Unproven:
			other = append(other, l)
		}
	}
	return left, other
}

// leftAnywhere returns the first leftovers of all sources and handlers since a time. It omits those that may be a
// stranger's, because an installation with many sources always has some.
func (a *Assessed) leftAnywhere(since time.Time) (left []tally.Leftover) {
	for i := range a.All {
		repair := a.All[i].Trouble.Repair
		if repair == nil {
			continue
		}
		for _, l := range repair.Leftovers {
			if l.Last.After(since) && !l.Unproven {
				left = append(left, l)
			}
		}
	}

	if more := len(left) - shownParts; more > 0 {
		rest := count(int64(more), "more finding waits", "more findings wait") + " for an operator."
		return append(left[:shownParts], tally.Leftover{Text: rest, Commands: []string{doctorCommand}})
	}
	return left
}
