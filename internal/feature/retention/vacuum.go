package retention

import (
	"context"
	"fmt"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/meter"
	"github.com/inboxd/inboxd/internal/lib/periodic"
)

// VacuumStore is the database interface that Vacuum uses.
type VacuumStore interface {
	// Horizon reports which dead rows VACUUM could remove, and which tables need it.
	Horizon(ctx context.Context) (*inbox.Horizon, error)
	// Vacuum removes the dead rows of a table.
	Vacuum(ctx context.Context, table string) error
}

// The intervals of Vacuum.
const (
	vacuumEvery   = 10 * time.Second
	vacuumTimeout = 10 * time.Minute
	// heldAfter is the snapshot age at which VACUUM is postponed until the snapshot is released. It would read the whole
	// table and remove little.
	heldAfter   = 15 * time.Second
	notifyAfter = 10 * time.Minute // the snapshot age that causes a notice; backups of small databases finish sooner
)

// VacuumConfig configures a Vacuum. All fields except Logger are required.
type VacuumConfig struct {
	Store      VacuumStore
	Tell       func(context.Context, inbox.Notice) error // sends a notice to operators
	Leading    func() bool                               // reports whether this instance is the leader
	Registerer prometheus.Registerer
	Logger     zerolog.Logger
}

// Vacuum keeps the tables with constant inserts and deletes small while this instance is the leader. PostgreSQL's
// autovacuum isn't enough: it runs only once a minute, and also runs when it can't remove anything.
type Vacuum struct {
	cfg         VacuumConfig
	samples     []xidSample
	reportedXID int64 // the first transaction id of the snapshot that was last reported
	vacuums     *prometheus.CounterVec
	held        prometheus.Gauge
}

// xidSample records the next transaction id at a point in time.
type xidSample struct {
	at   time.Time
	next int64
}

// NewVacuum creates a Vacuum and registers its metrics.
func NewVacuum(cfg VacuumConfig) *Vacuum {
	v := &Vacuum{cfg: cfg}
	v.vacuums = meter.CounterVec(cfg.Registerer, "inboxd_vacuums_total",
		"Times that a frequently updated table needed a VACUUM, by result: done, or held (postponed by an old "+
			"snapshot).", "table", "result")
	v.held = meter.Gauge(cfg.Registerer, "inboxd_snapshot_held_seconds",
		"How long the oldest database snapshot has been held, accurate to 10 s. Reported only by the leader.")
	return v
}

// Run vacuums until ctx is done.
func (v *Vacuum) Run(ctx context.Context) error {
	reset := func() { v.samples = nil; v.held.Set(0) }
	periodic.Lead(ctx, v.cfg.Logger, v.cfg.Leading, reset, periodic.Task{
		Name: "vacuum", Delay: vacuumEvery, Timeout: vacuumTimeout,
		Step: func(ctx context.Context) (time.Duration, error) { return vacuumEvery, v.turn(ctx) },
	})
	return nil
}

func (v *Vacuum) turn(ctx context.Context) error {
	horizon, err := v.cfg.Store.Horizon(ctx)
	if err != nil {
		return err
	}
	held := v.heldFor(horizon, time.Now())
	v.held.Set(held.Seconds())
	if err := v.notifyHeld(ctx, horizon, held); err != nil {
		return err
	}
	for _, table := range horizon.Dirty {
		if held >= heldAfter {
			v.vacuums.WithLabelValues(table, "held").Inc()
			continue
		}
		if err := v.cfg.Store.Vacuum(ctx, table); err != nil {
			return err
		}
		v.vacuums.WithLabelValues(table, "done").Inc()
	}
	return nil
}

// notifyHeld sends one notice for each snapshot that is held too long.
func (v *Vacuum) notifyHeld(ctx context.Context, horizon *inbox.Horizon, held time.Duration) error {
	if held < notifyAfter {
		return nil
	}
	since := horizon.Next - horizon.Oldest.Age
	if v.reportedXID == since {
		return nil
	}
	err := v.cfg.Tell(ctx, inbox.Notice{
		ID: fmt.Sprintf("%s/%d", inbox.NoticeSnapshotHeld, since), Type: inbox.NoticeSnapshotHeld,
		Text: fmt.Sprintf("An old snapshot has kept PostgreSQL from removing dead rows for %s; the %s %s holds it.",
			held.Round(time.Minute), horizon.Oldest.Kind, horizon.Oldest.Name),
	})
	if err == nil {
		v.reportedXID = since
	}
	return err
}

// heldFor returns a lower bound for how long the oldest snapshot has been held. PostgreSQL doesn't record that time
// for a replication slot. But a snapshot is at least as old as the first sample whose transaction id is newer than it.
func (v *Vacuum) heldFor(horizon *inbox.Horizon, now time.Time) time.Duration {
	v.samples = append(v.samples, xidSample{now, horizon.Next})
	if horizon.Oldest == nil {
		v.samples = v.samples[len(v.samples)-1:]
		return 0
	}
	oldest := horizon.Next - horizon.Oldest.Age
	for len(v.samples) > 1 && v.samples[0].next <= oldest {
		v.samples = v.samples[1:]
	}
	if v.samples[0].next <= oldest {
		return 0
	}
	return max(now.Sub(v.samples[0].at), 0)
}
