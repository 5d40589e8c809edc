package health

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

// This file decides whether a closed incident needs action, for its closing notice and for the list of incidents.

const (
	// beginningLag is how much later than its first event an incident may be dated: an instance must report the event,
	// and the leader must assess the report.
	beginningLag = 2 * reportLag

	// reviewedFor is how long inboxd follows what an incident has left. By then the quarantined requests and the
	// messages of a deleted handler usually expire, which must not pass for a repair.
	reviewedFor = 7 * 24 * time.Hour
)

// AftermathStore is the database interface of an Aftermath.
type AftermathStore interface {
	// Quarantined counts the requests that a source has refused in a time, by what has become of them.
	Quarantined(ctx context.Context, source int64, from, to time.Time) (Quarantined, error)
	// Unreplayed counts the discarded deliveries whose messages weren't replayed to another handler, up to limit.
	Unreplayed(ctx context.Context, d tally.Discard, limit int64) (int64, error)
}

// Aftermath has the current facts about what incidents have left behind.
type Aftermath struct {
	Store    AftermathStore
	Snapshot *inbox.Snapshot
	Latest   *Assessed
}

// Left is what waits for a person after an incident. The incident needs action unless it is empty.
type Left []tally.Leftover

// leftovers returns what the incident has left behind, and what else waits for a person at its subject.
func (a *Aftermath) leftovers(ctx context.Context, i *Incident) (left, other Left) {
	began := i.BeganAt.Add(-beginningLag)
	switch discard := a.discardOf(i.HandlerID); {
	case i.Subject == installation:
		return a.Latest.leftAnywhere(began), nil
	case i.SourceID == 0 && (discard != nil || wasDeleted(a.Snapshot, i.Subject)):
		return append(a.unreplayed(ctx, discard), skippedByDeleted(i, began)...), nil
	}

	left, other = a.Latest.leftAt(i.Subject, began)
	if i.SourceID != 0 {
		for _, l := range a.refusedDuring(ctx, i, began) {
			l.SourceID = i.SourceID
			l.Name = i.Name
			left = append(left, l)
		}
	}
	return left, other
}

// conclude records in a closed incident what it has left behind, and returns the text of its closing notice.
func (w *Watcher) conclude(ctx context.Context, i *Incident, latest *Assessed) string {
	left, other := w.aftermath(latest).leftovers(ctx, i)
	if i.Subject == installation {
		left = append(left, w.outage.uncounted()...)
	}
	i.Left = new(left.stored())
	return w.closingText(i, left, other)
}

func (w *Watcher) aftermath(latest *Assessed) *Aftermath {
	return &Aftermath{Store: w.cfg.Store, Snapshot: w.cfg.Snapshot(), Latest: latest}
}

// stored omits the texts that Review writes again. They would get outdated, and may quote a handler's answer.
func (left Left) stored() Left {
	stored := Left{}
	for _, l := range left {
		if !l.Unchecked {
			l = tally.Leftover{Kind: l.Kind, SourceID: l.SourceID, HandlerID: l.HandlerID, Name: l.Name}
		}
		stored = append(stored, l)
	}
	return stored
}

// Review removes from each incident's Left what somebody has dealt with since the closing notice. It adds nothing, so
// an incident that was announced as resolved stays so. It calls read at most once, and only if something was left.
func Review(ctx context.Context, incidents []Incident, now time.Time, read func() (*Aftermath, error)) {
	read = sync.OnceValues(read)
	for n := range incidents {
		switch i := &incidents[n]; {
		case !i.NeedsAction():
		case now.Sub(i.ClosedAt) > reviewedFor:
			i.Left = nil
		default:
			i.Left = new(stillLeft(ctx, i, read))
		}
	}
}

func stillLeft(ctx context.Context, i *Incident, read func() (*Aftermath, error)) (still Left) {
	var current Left
	a, err := read()
	if err == nil {
		current, _ = a.leftovers(ctx, i)
	}

	for _, l := range *i.Left {
		at := slices.IndexFunc(current, func(c tally.Leftover) bool {
			return !c.Unchecked && c.Kind == l.Kind && c.SourceID == l.SourceID && c.HandlerID == l.HandlerID
		})
		switch {
		case l.Unchecked:
			still = append(still, l)
		case err != nil: // the list of incidents must also work while the tables of messages can't be read
			l.Text = "inboxd couldn't check whether this has been dealt with."
			still = append(still, l)
		case at >= 0:
			still = append(still, current[at])
			current = slices.Delete(current, at, at+1)
		}
	}
	return still
}

func wasDeleted(snapshot *inbox.Snapshot, s inbox.Subject) bool {
	return snapshot.SourceByID(s.SourceID) == nil && snapshot.Handler(s.HandlerID) == nil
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

// leftAnywhere returns the leftovers of all sources and handlers since a time. It omits those that may be a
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
	return left
}
