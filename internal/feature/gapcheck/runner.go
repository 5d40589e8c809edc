// Package gapcheck compares providers' event lists with the inbox, and reports or stores the events that never arrived.
//
// A check is a row in the database. The leader schedules and runs the checks, and saves their progress after each
// slice of time, so that the next leader can continue them.
package gapcheck

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/periodic"
	"github.com/inboxd/inboxd/providers"
)

// Store is the database interface of the gap check. Writes to a check return inbox.ErrNotFound if the check was
// cancelled, or claimed again since.
type Store interface {
	SourceByID(ctx context.Context, id int64) (*inbox.Source, error)
	ResolveSource(*inbox.Source) *inbox.Source
	ResolveAPIKey(*inbox.Source) (inbox.Secret, error)
	SourceStats(ctx context.Context, within *inbox.Reach) ([]inbox.SourceStats, error)
	// SourceTypes returns the types of the messages that a source has received from its provider.
	SourceTypes(ctx context.Context, source int64) ([]string, error)
	ListQuarantineFrom(ctx context.Context, f inbox.QuarantineFilter, after int64, limit int) ([]inbox.Quarantined, error)
	Quarantined(ctx context.Context, id int64) (*inbox.Quarantined, error)

	// GapStates returns the state of each source that has an API key.
	GapStates(ctx context.Context, within *inbox.Reach) (map[int64]*inbox.GapState, error)
	ChangeGapRecord(ctx context.Context, source int64, edit func(*inbox.GapRecord, time.Time)) error
	// ScheduleGapCheck does nothing if the source has an unfinished check.
	ScheduleGapCheck(ctx context.Context, c *inbox.GapCheck, edit func(*inbox.GapRecord, time.Time)) error
	// DueGapChecks returns the oldest unfinished check of each source.
	DueGapChecks(ctx context.Context) ([]*inbox.GapCheck, error)
	ClaimGapCheck(ctx context.Context, id int64) (*inbox.GapCheck, error)
	// SaveGapCheck stores a check's progress, and edits the source's record in the same transaction.
	SaveGapCheck(ctx context.Context, c *inbox.GapCheck, edit func(*inbox.GapRecord, time.Time)) error
	// UnknownEvents returns the ids that the inbox lacks.
	UnknownEvents(ctx context.Context, source int64, ids, formerIDs []string) ([]inbox.UnknownEvent, error)
	// RecordGapEvents records what became of unknown events, and updates the counts in c.
	RecordGapEvents(ctx context.Context, c *inbox.GapCheck, missing []inbox.GapEvent, stored []string) error
	// SkipIgnored records that the ignored events of some types can't be compared again before until.
	SkipIgnored(ctx context.Context, source int64, types []string, from, until time.Time, why string) error
	TidyGaps(ctx context.Context, page int) (more bool, err error)
	matchStore
}

var _ matchStore = (*DB)(nil)

// matchStore is the part of Store that tells whose list it is. postgres.DB has its methods too, because it embeds DB.
type matchStore interface {
	recentWebhooks(ctx context.Context, source int64) ([]webhook, error)
	webhookRequest(ctx context.Context, w *webhook) (*providers.Request, error)
	matchedSecret(ctx context.Context, source int64) (*string, error)
	saveMatch(ctx context.Context, c *inbox.GapCheck, secret *string, foreign bool) error
	countAllTypes(ctx context.Context, source int64) error
}

// Inbox is the part of ingest that the gap check uses.
type Inbox interface {
	// Accept routes and commits events in order, and marks them as fetched.
	Accept(
		ctx context.Context, source *inbox.Source, host string, check int64, events []providers.Event,
	) ([]inbox.Stored, error)
	// Request returns a quarantined request as a sheet reads it.
	Request(*inbox.Quarantined) *providers.Request
}

// Config configures a Runner. All fields except Logger, Spooled, BufferBytes and Interval are required.
type Config struct {
	Store     Store
	Inbox     Inbox
	Snapshot  func() *inbox.Snapshot
	Now       func() time.Time // estimates the database's time
	Catalog   *providers.Catalog
	Transport http.RoundTripper // to the providers, under the egress rules
	// Tell sends a notice. Sending the same notice again is harmless.
	Tell       func(context.Context, inbox.Notice) error
	Leading    func() bool // reports whether this instance is the leader
	Registerer prometheus.Registerer
	Logger     zerolog.Logger

	// Spooled reports whether a spool may have requests that are old enough to count as missing. The checks wait
	// meanwhile. led is how long this instance has been the leader.
	Spooled func(ctx context.Context, led time.Duration) (bool, error)

	BufferBytes int           // the memory in which one check sorts missing events; default 32 MiB
	Interval    time.Duration // how often to poll for checks; default 1 s
}

const (
	maxRunning    = 4  // checks of different sources that run concurrently
	scheduleEvery = 10 // turns
	tidyEvery     = 10 * time.Minute
	tidyPage      = 5000
	turnTimeout   = 30 * time.Second
	retryPause    = 5 * time.Second // before a check continues after a database error
)

// Runner schedules and runs the checks while this instance is the leader.
type Runner struct {
	cfg     Config
	metrics *metrics

	// Only the task of Run uses these fields.
	workers map[int64]*worker // by source id
	version int64             // of the snapshot at the latest schedule; 0 after a change of leader
	turns   int
	active  bool // a source has an API key, or a check is unfinished
	tidyAt  time.Time
	ledAt   time.Time // when this instance became the leader

	errSchedule error // of the latest schedule; the turns until the next one fail with it too
}

// worker is the goroutine that runs one check.
type worker struct {
	check   int64
	changed time.Time // Source.UpdatedAt when the worker started
	stop    context.CancelFunc
	done    chan struct{} // closed by the goroutine
}

// New creates a Runner and registers its metrics.
func New(cfg Config) *Runner {
	if cfg.BufferBytes == 0 {
		cfg.BufferBytes = 32 << 20
	}
	if cfg.Interval == 0 {
		cfg.Interval = time.Second
	}
	return &Runner{cfg: cfg, metrics: newMetrics(cfg.Registerer), workers: make(map[int64]*worker)}
}

// Run works until ctx is done. Unfinished checks stay in the database for the next leader.
func (r *Runner) Run(ctx context.Context) error {
	var wg sync.WaitGroup
	reset := func() {
		wg.Wait()
		r.version = 0
		r.ledAt = time.Time{}
		r.metrics.show(nil, nil)
	}
	periodic.Lead(ctx, r.cfg.Logger, r.cfg.Leading, reset, periodic.Task{
		Name: "gap_checks", Every: r.cfg.Interval, Do: func(ctx context.Context) error { return r.turn(ctx, &wg) },
	})
	return nil
}

// turn queries the database only while the gap check is in use, and after a change to a source.
func (r *Runner) turn(runCtx context.Context, wg *sync.WaitGroup) error {
	r.ledAt = cmp.Or(r.ledAt, time.Now())
	snapshot := r.cfg.Snapshot()
	changed := snapshot.Version != r.version
	if snapshot.Version == 0 || (!changed && !r.active) {
		return nil
	}
	ctx, cancel := context.WithTimeout(runCtx, turnTimeout)
	defer cancel()
	r.turns++
	if changed || r.turns%scheduleEvery == 0 {
		r.version = snapshot.Version
		r.active = true
		r.errSchedule = errors.Join(r.schedule(ctx, snapshot), r.tidy(ctx))
	}
	due, err := r.cfg.Store.DueGapChecks(ctx)
	if err != nil {
		return err
	}
	r.active = r.active || len(due) > 0
	if len(due) > 0 && r.cfg.Spooled != nil {
		if spooled, err := r.cfg.Spooled(ctx, time.Since(r.ledAt)); spooled || err != nil {
			r.keepWorkers(nil)
			return errors.Join(r.errSchedule, err)
		}
	}
	r.keepWorkers(due)
	for _, c := range due {
		if r.workers[c.SourceID] == nil && c.WaitUntil.IsZero() && len(r.workers) < maxRunning {
			r.start(runCtx, wg, c)
		}
	}
	return r.errSchedule
}

func (r *Runner) tidy(ctx context.Context) error {
	if r.active && time.Now().Before(r.tidyAt) { // an idle runner has no later turn
		return nil
	}
	more, err := r.cfg.Store.TidyGaps(ctx, tidyPage)
	r.active = r.active || more || err != nil
	if !more {
		r.tidyAt = time.Now().Add(tidyEvery)
	}
	return err
}

// keepWorkers stops the workers whose checks are no longer due, and forgets those that have ended. It also stops a
// worker whose source has changed, so that its check continues with the new key and settings.
func (r *Runner) keepWorkers(due []*inbox.GapCheck) {
	wanted := make(map[int64]bool, len(due))
	for _, c := range due {
		wanted[c.ID] = true
	}
	for source, w := range r.workers {
		if !wanted[w.check] || !w.changed.Equal(r.changedAt(source)) {
			w.stop()
		}
		select {
		case <-w.done:
			delete(r.workers, source)
		default:
		}
	}
}

func (r *Runner) changedAt(source int64) time.Time {
	if s := r.cfg.Snapshot().SourceByID(source); s != nil {
		return s.UpdatedAt
	}
	return time.Time{}
}

func (r *Runner) start(ctx context.Context, wg *sync.WaitGroup, c *inbox.GapCheck) {
	ctx, stop := context.WithCancel(ctx)
	w := &worker{check: c.ID, changed: r.changedAt(c.SourceID), stop: stop, done: make(chan struct{})}
	r.workers[c.SourceID] = w
	wg.Go(func() {
		defer close(w.done)
		defer stop()
		err := r.run(ctx, c.ID)
		if err == nil || ctx.Err() != nil || errors.Is(err, inbox.ErrNotFound) {
			return
		}
		r.cfg.Logger.Warn().Err(err).Str("source", c.Source).Int64("check", c.ID).Msg("a gap check was interrupted")
		periodic.Sleep(ctx, retryPause)
	})
}
