package health

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/lib/periodic"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

// IncidentStore is the database interface of a Watcher.
type IncidentStore interface {
	// Unsettled returns the incidents that are open or still owe a notice, oldest first.
	Unsettled(ctx context.Context) ([]Incident, error)
	// Save opens the incidents that have no id, and updates the others. An empty Summary leaves the stored one.
	Save(ctx context.Context, incidents []Incident) error
	// CanNotify returns an error if a notice couldn't be stored now, or if one has failed at all its handlers.
	CanNotify(ctx context.Context) error
	// Spooled counts the messages that were stored from spools since a time, and the requests that still wait there.
	Spooled(ctx context.Context, since time.Time) (stored, waiting int64, err error)
	Tidy(ctx context.Context) error
	Expire(ctx context.Context) error
}

// WatcherConfig configures a Watcher. All fields except Logger are required.
type WatcherConfig struct {
	Store    IncidentStore
	Tell     func(context.Context, inbox.Notice) error // stores a notice; the same notice again is a duplicate
	Snapshot func() *inbox.Snapshot
	Leading  func() bool
	Clock    func() time.Time // agrees with the database's clock
	Problems func() []Problem
	Note     func(task string, started time.Time, err error) // see Reporter.Note
	Logger   zerolog.Logger
}

// Watcher opens, updates and closes incidents while this instance is the leader. It doesn't wait for assessments, so
// it also works while the tables of messages can't be read.
type Watcher struct {
	cfg      WatcherConfig
	assessed chan assessed
	workedAt atomic.Pointer[time.Time] // by Go's clock; nil if the latest turn has found that inboxd doesn't work

	trackers  map[inbox.Subject]*Tracker
	discards  []tally.Discard
	outage    outage
	expiredAt time.Time
	errTidy   error // of the latest turn; it doesn't stop the heartbeat
}

type assessed struct {
	all      []inbox.Assessment
	discards []tally.Discard
	at       time.Time
}

const (
	watchEvery  = 15 * time.Second // without assessments, which come every 5 to 10 s
	confirmFor  = 10 * time.Second // a new leader's first assessment may show only that nobody has worked for a while
	refreshEach = 30 * time.Second // the summary of an open incident
)

// NewWatcher returns a Watcher.
func NewWatcher(cfg WatcherConfig) *Watcher {
	return &Watcher{cfg: cfg, assessed: make(chan assessed, 1), trackers: make(map[inbox.Subject]*Tracker)}
}

// Observe hands over the leader's assessments of all sources and handlers. It doesn't block.
func (w *Watcher) Observe(all []inbox.Assessment, counts *tally.Counts) {
	select {
	case w.assessed <- assessed{all, counts.Discards, time.Now()}:
	default: // a turn is waiting for the database
	}
}

// Works reports whether this instance is the leader, has just stored all notices, and knows of no critical problem of
// the installation.
func (w *Watcher) Works() bool {
	at := w.workedAt.Load()
	return at != nil && time.Since(*at) < 2*watchEvery && w.cfg.Leading()
}

// Run watches until ctx is done. It also runs the checks, while this instance is the leader.
func (w *Watcher) Run(ctx context.Context, checks ...periodic.Task) error {
	reset := func() { clear(w.trackers) }
	periodic.Lead(ctx, w.cfg.Logger, w.cfg.Leading, reset,
		append(checks, periodic.Task{Name: "incidents", Do: w.watch})...)
	return nil
}

// watch runs a turn after the next assessment, so the assessments set its pace.
func (w *Watcher) watch(ctx context.Context) error {
	var latest *assessed
	select {
	case <-ctx.Done():
		return nil
	case a := <-w.assessed:
		if latest = &a; time.Since(a.at) > watchEvery { // left over from an earlier term
			latest = nil
		}
	case <-time.After(watchEvery):
	}
	started := time.Now()
	critical, err := w.turn(ctx, latest)
	w.cfg.Note(TaskIncidents, started, err)
	if err != nil || critical {
		w.workedAt.Store(nil)
	} else if latest != nil {
		w.workedAt.Store(&started)
	}
	return cmp.Or(err, w.errTidy)
}

// turn brings the incidents up to date. Without assessments, it leaves those of sources and handlers as they are.
// critical reports whether the installation has a critical incident.
func (w *Watcher) turn(ctx context.Context, latest *assessed) (critical bool, err error) {
	unsettled, err := w.unsettled(ctx)
	if err != nil {
		return false, err
	}
	open := make(map[inbox.Subject]*Incident)
	for i := range unsettled {
		if unsettled[i].ClosedAt.IsZero() {
			open[unsettled[i].Subject] = &unsettled[i]
		}
	}
	problems := w.cfg.Problems()
	if open[installation] == nil {
		w.outage = outage{}
	}
	w.outage.follow(ctx, w.cfg.Store, problems)
	troubles := w.troubles(problems, latest, open)
	for subject := range w.trackers {
		if _, ok := troubles[subject]; !ok && open[subject] == nil && latest != nil {
			delete(w.trackers, subject)
		}
	}
	var changed []Incident
	for _, subject := range slices.SortedFunc(maps.Keys(troubles), compareSubjects) {
		if w.trackers[subject] == nil {
			w.trackers[subject] = &Tracker{}
		}
		t := troubles[subject]
		if next, ok := w.trackers[subject].Follow(open[subject], t.Trouble, w.cfg.Clock()); ok {
			next.Subject, next.Name = subject, t.name
			changed = append(changed, next)
		}
	}
	if len(changed) > 0 {
		if err := limited(ctx, func(ctx context.Context) error { return w.cfg.Store.Save(ctx, changed) }); err != nil {
			return false, err
		}
		if unsettled, err = w.unsettled(ctx); err != nil {
			return false, err
		}
	}
	critical = slices.ContainsFunc(unsettled, func(i Incident) bool {
		return i.Subject == installation && i.ClosedAt.IsZero() && i.Severity == tally.Critical
	})
	err, w.errTidy = w.announce(ctx, unsettled), w.tidy(ctx)
	return critical, err
}

// tidy removes old counts. It is no task of its own, because it would compete with a turn for their one connection.
func (w *Watcher) tidy(ctx context.Context) error {
	err := limited(ctx, w.cfg.Store.Tidy)
	// The rows of silent instances tell when an outage began.
	if err == nil && time.Since(w.expiredAt) > silentFor && w.cfg.Clock().Sub(w.outage.until) > patience {
		if err = limited(ctx, w.cfg.Store.Expire); err == nil {
			w.expiredAt = time.Now()
		}
	}
	return err
}

var installation inbox.Subject

// named is the trouble of a subject, with the subject's name.
type named struct {
	tally.Trouble
	name string
}

// troubles returns the trouble of each subject that has some or that has an open incident.
//
// Trouble without a cause of its own belongs to the installation while the installation has a problem that may
// explain it, or an incident that is ending. So one fault is one incident, however much it affects.
func (w *Watcher) troubles(
	problems []Problem, latest *assessed, open map[inbox.Subject]*Incident,
) map[inbox.Subject]named {
	var parts []tally.Trouble
	for _, p := range problems {
		parts = append(parts, p.Trouble)
	}
	troubles := make(map[inbox.Subject]named)
	if latest == nil {
		troubles[installation] = named{Trouble: w.sum(parts)}
		return troubles
	}
	for subject, i := range open {
		troubles[subject] = named{name: i.Name}
	}
	w.discards = latest.discards
	for _, d := range w.discards {
		if w.cfg.Clock().Sub(d.Last) < patience {
			troubles[inbox.Subject{HandlerID: d.HandlerID}] = named{discarded(d), d.Handler}
		}
	}
	explained := slices.ContainsFunc(problems, func(p Problem) bool { return !p.Apart }) ||
		slices.ContainsFunc(latest.all, func(a inbox.Assessment) bool { return a.Trouble.Database })
	for i := range latest.all {
		switch a := &latest.all[i]; {
		case a.Trouble.Severity == "":
		case a.Trouble.Shared && explained && (open[a.Subject] == nil || open[a.Subject].Severity != a.Trouble.Severity):
			parts = append(parts, a.Trouble)
			delete(troubles, a.Subject) // an incident about something else stays as it is
		case !a.Trouble.Shared, open[a.Subject] != nil, open[installation] == nil, len(problems) > 0:
			troubles[a.Subject] = named{a.Trouble, a.Name}
		}
	}
	troubles[installation] = named{Trouble: w.sum(parts)}
	return troubles
}

// shownParts is the number of parts that the summary of the installation's incident describes. It also has the
// first part of each kind.
const shownParts = 4

// sum returns the installation's trouble. It has the highest severity of the parts, and the times of the parts that
// have that severity.
func (w *Watcher) sum(parts []tally.Trouble) (all tally.Trouble) {
	for _, t := range parts {
		all.Severity = worse(tally.Trouble{Severity: all.Severity}, t).Severity
		all.Affected += t.Affected
	}
	var texts []string
	for _, t := range parts {
		if t.Severity == all.Severity {
			all.Since, all.Until = earliest(all.Since, t.Since), latest(all.Until, t.Until)
		}
		if len(texts) < shownParts || !strings.Contains(all.Kinds, t.Kinds) {
			texts, all.Kinds = append(texts, t.Summary), all.Kinds+" "+t.Kinds
		}
	}
	if more := len(parts) - len(texts); more > 0 {
		texts = append(texts, count(int64(more), "more problem is", "more problems are")+" part of this incident.")
	}
	if len(parts) > 0 {
		all.Kind, all.Summary = parts[0].Kind, w.outage.text()+strings.Join(texts, " ")
		all.Affected += max(w.outage.stored, w.outage.waiting)
	}
	return all
}

// discarded is trouble that is over as soon as it is known, so its Since lets the incident open at once.
func discarded(d tally.Discard) tally.Trouble {
	return tally.Trouble{
		Severity: tally.Warning, Since: d.Last.Add(-patience), Until: d.Last, Affected: d.Total,
		Kind: "deliveries_discarded", Summary: discardText(d),
	}
}

func discardText(d tally.Discard) string {
	return count(d.Total, "delivery was", "deliveries were") + " discarded, because the handler " + d.Handler +
		" was deleted. The messages are still stored, and can be replayed to another handler."
}

func compareSubjects(a, b inbox.Subject) int {
	return slices.Compare([]int64{a.HandlerID, a.SourceID}, []int64{b.HandlerID, b.SourceID})
}

func (w *Watcher) unsettled(ctx context.Context) ([]Incident, error) {
	ctx, cancel := context.WithTimeout(ctx, storeTimeout)
	defer cancel()
	return w.cfg.Store.Unsettled(ctx)
}

// limited gives one call of the database its own time limit.
func limited(ctx context.Context, call func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, storeTimeout)
	defer cancel()
	return call(ctx)
}
