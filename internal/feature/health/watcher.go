package health

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/periodic"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

// IncidentStore is the database interface of a Watcher.
type IncidentStore interface {
	AftermathStore
	// Unsettled returns the incidents that are open or have a notice that is due, oldest first.
	Unsettled(ctx context.Context) ([]Incident, error)
	// Save opens the incidents that have no id, and updates the others. An empty Summary leaves the stored one.
	Save(ctx context.Context, incidents []Incident) error
	// CanNotify returns an error if a notice couldn't be stored now, or if one has failed at all its handlers.
	CanNotify(ctx context.Context) error
	// Spooled counts the messages that were stored from spools since a time, and the requests that still wait there.
	Spooled(ctx context.Context, since time.Time) (Spooled, error)
	Tidy(ctx context.Context) error
	Expire(ctx context.Context) error
}

// WatcherConfig configures a Watcher. All fields except Logger and Told are required.
type WatcherConfig struct {
	Store    IncidentStore
	Tell     func(context.Context, inbox.Notice) error // stores a notice; the same notice again is a duplicate
	Snapshot func() *inbox.Snapshot
	Leading  func() bool
	Clock    func() time.Time // agrees with the database's clock
	Problems func() []Problem
	Note     func(task string, started time.Time, err error) // see Reporter.Note
	Logger   zerolog.Logger

	// Told reports whether everybody who gets incidents has had the Alarm of an outage that lasted at the given time.
	Told func(at time.Time) bool
}

// Watcher opens, updates and closes incidents while this instance is the leader. It doesn't wait for assessments, so
// it also works while the tables of messages can't be read.
type Watcher struct {
	cfg      WatcherConfig
	assessed chan Assessed
	workedAt atomic.Pointer[time.Time] // by Go's clock; nil if the latest turn has found that inboxd doesn't work

	trackers  map[inbox.Subject]*Tracker
	outage    outage
	expiredAt time.Time
	errTidy   error // of the latest turn; it doesn't stop the heartbeat
}

// Assessed is one round of the leader's assessments.
type Assessed struct {
	All      []inbox.Assessment
	Discards []tally.Discard
	at       time.Time
}

const (
	watchEvery  = 15 * time.Second // without assessments, which come every 5 to 10 s
	confirmFor  = 10 * time.Second // a new leader's first assessment may show only that nobody has worked for a while
	refreshEach = 30 * time.Second // the summary of an open incident
)

// NewWatcher returns a Watcher.
func NewWatcher(cfg WatcherConfig) *Watcher {
	return &Watcher{cfg: cfg, assessed: make(chan Assessed, 1), trackers: make(map[inbox.Subject]*Tracker)}
}

// Observe hands over the leader's assessments of all sources and handlers. It doesn't block.
func (w *Watcher) Observe(all []inbox.Assessment, counts *tally.Counts) {
	select {
	case w.assessed <- Assessed{all, counts.Discards, time.Now()}:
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
	var latest *Assessed
	select {
	case <-ctx.Done():
		return nil
	case a := <-w.assessed:
		fromEarlierTerm := time.Since(a.at) > watchEvery
		if !fromEarlierTerm {
			latest = &a
		}
	case <-time.After(watchEvery):
	}

	started := time.Now()
	critical, err := w.Turn(ctx, latest)
	w.cfg.Note(TaskIncidents, started, err)

	if err != nil || critical {
		w.workedAt.Store(nil)
	} else if latest != nil {
		w.workedAt.Store(&started)
	}
	return cmp.Or(err, w.errTidy)
}

// Turn brings the incidents up to date. Without assessments, it leaves those of sources and handlers as they are.
// critical reports whether the installation has a critical incident. Don't call it while Run runs.
func (w *Watcher) Turn(ctx context.Context, latest *Assessed) (critical bool, err error) {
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
	if t := troubles[installation]; w.alarmCovers(t.Trouble, open[installation]) {
		t.Severity = tally.Warning
		troubles[installation] = t
	}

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
			next.Subject = subject
			next.Name = t.Name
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
	err = w.announce(ctx, unsettled, latest)
	w.errTidy = w.tidy(ctx)
	return critical, err
}

// alarmCovers reports whether critical trouble is an outage of the database for which everybody who gets incidents
// has already had the alarm. Its incident then only sums up, and mustn't page again. open may be nil.
func (w *Watcher) alarmCovers(t tally.Trouble, open *Incident) bool {
	if w.cfg.Told == nil {
		return false
	}

	alreadyCritical := open != nil && open.Severity == tally.Critical
	return !alreadyCritical && w.outage.explains(t) && w.cfg.Told(w.outage.since)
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
