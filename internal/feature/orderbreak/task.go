package orderbreak

import (
	"context"
	"errors"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/inboxd/inboxd/internal/core/pg"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/periodic"
	"github.com/inboxd/inboxd/providers"
)

const (
	// The task pauses 50 times as long as it has worked, within these limits. If it has left work for its next turn,
	// it takes the shortest pause.
	shortestPause = 10 * time.Second
	longestPause  = time.Minute

	// longestTurn is the time after which a step leaves its remaining pages to the next turn.
	longestTurn = 10 * time.Second

	// keptFor is how long a break is reported.
	keptFor = 7 * 24 * time.Hour

	// patience is how long a break isn't reported because its repair may still come.
	patience = 5 * time.Minute
)

// Config configures a Repairer. All fields but Catalog and Calm are required.
type Config struct {
	Pool       pg.Pool
	Catalog    *providers.Catalog
	Snapshot   func() *inbox.Snapshot
	Tell       func(context.Context, inbox.Notice) error
	Ready      func() // is called after a repair was created
	Registerer prometheus.Registerer

	// Calm is the time from a late acceptance to its repair, at least. An app that works in a queue has stored the
	// older event by then, and a provider has sent the other events of its action.
	Calm time.Duration
}

// Repairer finds broken orders, and restores the newest states. It is safe for concurrent use.
type Repairer struct {
	cfg     Config
	checker *Checker
	repairs *prometheus.CounterVec
}

// NewRepairer returns a Repairer. The leader must run its Tasks.
func NewRepairer(cfg Config) *Repairer {
	checker := NewChecker(cfg.Pool, cfg.Catalog, cfg.Snapshot)
	checker.calm = cfg.Calm
	return &Repairer{cfg: cfg, checker: checker, repairs: newRepairsCounter(cfg.Registerer)}
}

// Tasks returns the leader's tasks.
func (r *Repairer) Tasks() []periodic.Task {
	return []periodic.Task{
		{Name: "order_breaks", Timeout: time.Minute, Step: r.Turn},
		{Name: "old_repairs", Delay: time.Minute, Every: time.Hour, Timeout: 10 * time.Minute, Do: r.forgetOld},
	}
}

// Turn searches, repairs and reports once, and returns the pause before the next turn. The repairs come before the
// examination, which leaves out the breaks whose repair is coming.
func (r *Repairer) Turn(ctx context.Context) (time.Duration, error) {
	started := time.Now()
	unswept, sweepErr := sweep(ctx, r.cfg.Pool, r.checker.sheets)
	unrepaired, repairErr := r.repairAll(ctx)
	unexamined, examineErr := examineAll(ctx, r.cfg.Pool, r.checker.sheets)
	reportErr := r.reportResults(ctx)
	unreviewed, reviewErr := reviewAll(ctx, r.cfg.Pool, r.checker.sheets)
	err := errors.Join(sweepErr, repairErr, examineErr, reportErr, reviewErr)

	if unswept || unrepaired || unexamined || unreviewed {
		return shortestPause, err
	}
	return min(max(shortestPause, 50*time.Since(started)), longestPause), err
}

// Find brings the known breaks of order up to date. It repairs nothing.
func Find(ctx context.Context, conn pg.Conn, sheets *Sheets) error {
	_, sweepErr := sweep(ctx, conn, sheets)
	_, examineErr := examineAll(ctx, conn, sheets)
	return errors.Join(sweepErr, examineErr)
}
