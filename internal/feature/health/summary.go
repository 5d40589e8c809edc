package health

import (
	"fmt"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/internal/lib/instant"
	"github.com/inboxd/inboxd/internal/lib/tally"

	"github.com/dustin/go-humanize/english"
)

// This file sums up the parts of the installation's incident.

// shownParts is the number of parts that the summary describes. It also has the first part of each kind.
const shownParts = 4

// Sum returns the installation's trouble. It has the highest severity of the parts, and the times of the parts that
// have that severity. shared is the trouble of the sources and handlers that the problems may explain.
func (w *Watcher) Sum(problems []Problem, shared []NamedTrouble) tally.Trouble {
	var parts []tally.Trouble
	for _, p := range problems {
		parts = append(parts, p.Trouble)
	}
	for _, s := range shared {
		parts = append(parts, s.Trouble)
	}
	if len(parts) == 0 {
		return tally.Trouble{}
	}

	shown, kinds := firstParts(parts)
	if causes := w.databaseCauses(problems, shared); causes != nil {
		shown = causes
	}
	if more := len(parts) - len(shown); more > 0 {
		shown = append(shown, english.Plural(more, "more problem is", "more problems are")+" part of this incident.")
	}

	all := tally.Trouble{
		Severity: highestSeverity(parts),
		Affected: max(w.outage.spooled.Stored, w.outage.spooled.Waiting),
		Kind:     parts[0].Kind,
		Kinds:    kinds,
		Summary:  lossText(shared) + w.outage.text() + strings.Join(shown, " "),
	}
	for _, t := range parts {
		all.Affected += t.Affected
		if t.Severity == all.Severity {
			all.Since = instant.EarliestSet(all.Since, t.Since)
			all.Until = instant.Latest(all.Until, t.Until)
		}
	}
	return all
}

func highestSeverity(parts []tally.Trouble) (highest tally.Severity) {
	for _, t := range parts {
		if moreSevere(t.Severity, highest) {
			highest = t.Severity
		}
	}
	return highest
}

// firstParts returns the summaries and the kinds of the first parts.
func firstParts(parts []tally.Trouble) (summaries []string, kinds string) {
	for _, t := range parts {
		firstOfItsKind := !strings.Contains(kinds, t.Kinds)
		if len(summaries) < shownParts || firstOfItsKind {
			summaries = append(summaries, t.Summary)
			kinds += " " + t.Kinds
		}
	}
	return summaries, kinds
}

// databaseCauses returns one summary of the database's failure, and those of the problems that don't follow from it.
// It returns nil unless the database has failed.
func (w *Watcher) databaseCauses(problems []Problem, shared []NamedTrouble) (summaries []string) {
	failed := slices.IndexFunc(problems, func(p Problem) bool { return p.Database })
	unstored := slices.IndexFunc(shared, func(s NamedTrouble) bool { return s.Database })
	switch {
	case failed >= 0 && !w.outage.since.IsZero(): // the outage's text has the times
		summaries = []string{"The latest error was: " + problems[failed].cause + "."}
	case failed >= 0:
		summaries = []string{problems[failed].Summary}
	case unstored >= 0:
		summaries = []string{shared[unstored].Summary}
	default:
		return nil
	}

	for _, p := range problems {
		if !p.NeedsDatabase {
			summaries = append(summaries, p.Summary)
		}
	}
	return summaries
}

// lossText returns a sentence about the requests that the database didn't store, with a space after it, or "".
func lossText(shared []NamedTrouble) string {
	var (
		refused int64
		sources []string
	)
	for _, s := range shared {
		if s.Database {
			refused += s.Affected
			sources = append(sources, s.Name)
		}
	}

	if len(sources) > shownParts {
		sources = append(sources[:shownParts], "other sources")
	}
	if refused == 0 {
		return ""
	}
	return fmt.Sprintf("%s to %s got 503, so events that the provider doesn't send again are lost. ",
		english.Plural(int(refused), "request", "requests"), strings.Join(sources, ", "))
}
