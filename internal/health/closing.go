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
	text = fmt.Sprintf("The incident that began at %s is over.", formatTime(i.BeganAt))
	if i.Affected > 0 {
		text += " At its worst it affected " + count(i.Affected, "message", "messages") + "."
	}

	began := i.BeganAt.Add(-beginningLag)
	var left, other []tally.Leftover
	switch discards := latest.discardsOf(i.HandlerID); {
	case i.Subject == installation:
		text = strings.TrimSpace(text + " " + w.outage.text())
		left = latest.leftAnywhere(began)
	case discards != nil:
		left = discards
	case w.wasDeleted(i.Subject):
		text += " " + i.Name + " was deleted."
	default:
		left, other = latest.leftAt(i.Subject, began)
		left = append(left, w.quarantined(ctx, i, began)...)
	}

	text += describe(" But events may still be missing or stale.", left)
	text += describe(" There is also this to check.", other)
	var commands []string
	for _, l := range slices.Concat(left, other) {
		commands = append(commands, l.Commands...)
	}
	return text + nextSteps(commands), len(left) > 0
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

func (a *Assessed) discardsOf(handler int64) []tally.Leftover {
	for _, d := range a.Discards {
		if d.HandlerID == handler {
			return []tally.Leftover{{Text: discardText(d), Commands: []string{replayDiscards}}}
		}
	}
	return nil
}
