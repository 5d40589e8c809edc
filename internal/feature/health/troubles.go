package health

import (
	"slices"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

// This file decides to whose incident a trouble belongs: that of its source or handler, or the installation's.

var installation inbox.Subject

// NamedTrouble is the trouble of a subject, with the subject's name.
type NamedTrouble struct {
	tally.Trouble
	Name string
}

// troubles returns the trouble of each subject that has some or that has an open incident.
//
// Trouble without a cause of its own belongs to the installation while the installation has a problem that may
// explain it, or an incident that is ending. So one fault is one incident, however much it affects.
func (w *Watcher) troubles(
	problems []Problem, latest *Assessed, open map[inbox.Subject]*Incident,
) map[inbox.Subject]NamedTrouble {
	troubles := make(map[inbox.Subject]NamedTrouble)
	if latest == nil {
		troubles[installation] = NamedTrouble{Trouble: w.Sum(problems, nil)}
		return troubles
	}

	for subject, i := range open {
		troubles[subject] = NamedTrouble{Name: i.Name}
	}
	for _, d := range latest.Discards {
		if w.cfg.Clock().Sub(d.Last) < patience {
			troubles[inbox.Subject{HandlerID: d.HandlerID}] = NamedTrouble{discarded(d), d.Handler}
		}
	}

	explained := explainsSharedTrouble(problems, latest.All)
	recovering := open[installation] != nil && len(problems) == 0
	var shared []NamedTrouble
	for i := range latest.All {
		a := &latest.All[i]
		switch attribute(a.Trouble, open[a.Subject], explained, recovering) {
		case toSubject:
			troubles[a.Subject] = NamedTrouble{a.Trouble, a.Name}
		case toInstallation:
			shared = append(shared, NamedTrouble{a.Trouble, a.Name})
			delete(troubles, a.Subject) // an incident about something else stays as it is
		case toNobody:
		}
	}

	troubles[installation] = NamedTrouble{Trouble: w.Sum(problems, shared)}
	return troubles
}

// explainsSharedTrouble reports whether the installation has a problem that may affect sources and handlers.
func explainsSharedTrouble(problems []Problem, all []inbox.Assessment) bool {
	affectsOthers := func(p Problem) bool { return !p.Apart }
	blamesDatabase := func(a inbox.Assessment) bool { return a.Trouble.Database }
	return slices.ContainsFunc(problems, affectsOthers) || slices.ContainsFunc(all, blamesDatabase)
}

// attribution says to whose incident a trouble belongs.
type attribution int

const (
	toNobody attribution = iota
	toSubject
	toInstallation
)

// attribute decides on the trouble of a source or handler. own is that subject's open incident, or nil. explained and
// recovering describe the installation: it has a problem that may be the cause, or an incident that is ending.
func attribute(t tally.Trouble, own *Incident, explained, recovering bool) attribution {
	alreadyReported := own != nil && own.Severity == t.Severity
	switch {
	case t.Severity == "":
		return toNobody
	case !t.Shared, alreadyReported:
		return toSubject
	case explained:
		return toInstallation
	case recovering && own == nil:
		return toNobody // it may still be catching up
	default:
		return toSubject
	}
}
