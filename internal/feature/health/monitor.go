package health

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/periodic"
)

// MonitorStore is the database interface that Monitor uses.
type MonitorStore interface {
	// CollectUnrouted records the messages that reached no handler, and returns the cursor for the next call.
	CollectUnrouted(ctx context.Context, from inbox.UnroutedCursor) (inbox.UnroutedCursor, error)
	Vitals(ctx context.Context, within *inbox.Reach) (*inbox.Vitals, error)
	SaveHealth(ctx context.Context, changed []inbox.HealthRecord, deleted []inbox.Subject) error
	// Tell sends a notice to operators. Sending the same notice again is harmless.
	Tell(ctx context.Context, notice inbox.Notice) error
}

// The Monitor's intervals. Attempts are reported within 5 s, so a recovery is visible within 30 s.
const (
	assessEvery   = 5 * time.Second
	assessAtLeast = 10 * time.Second // the longest interval, however slow an assessment is
	assessTimeout = 30 * time.Second
)

// MonitorConfig configures a Monitor. All fields except Logger are required.
type MonitorConfig struct {
	Store    MonitorStore
	Snapshot func() *inbox.Snapshot
	// Assess computes the health of all sources and handlers in the snapshot.
	Assess     func(*inbox.Snapshot, *inbox.Vitals) []inbox.Assessment
	Leading    func() bool // reports whether this instance is the leader
	Registerer prometheus.Registerer
	Logger     zerolog.Logger
}

// Monitor assesses health periodically while this instance is the leader. It stores when each state began, exposes the
// states as metrics, and sends notices when they change.
type Monitor struct {
	cfg      MonitorConfig
	metrics  healthMetrics
	unrouted inbox.UnroutedCursor
}

// NewMonitor creates a Monitor and registers its metrics.
func NewMonitor(cfg MonitorConfig) *Monitor {
	m := &Monitor{cfg: cfg}
	cfg.Registerer.MustRegister(&m.metrics)
	return m
}

// Run monitors until ctx is done.
func (m *Monitor) Run(ctx context.Context) error {
	reset := func() { m.metrics.latest.Store(nil) }
	periodic.Lead(ctx, m.cfg.Logger, m.cfg.Leading, reset, periodic.Task{
		Name: "health", Timeout: assessTimeout, Step: func(ctx context.Context) (time.Duration, error) {
			started := time.Now()
			err := m.turn(ctx)
			return min(max(assessEvery, 500*time.Since(started)), assessAtLeast), err // use about 0.2% of the time
		},
	})
	return nil
}

func (m *Monitor) turn(ctx context.Context) error {
	errCollect := m.collectUnrouted(ctx)
	snapshot := m.cfg.Snapshot()
	vitals, err := m.cfg.Store.Vitals(ctx, nil)
	if err != nil {
		m.metrics.show(unknown(snapshot))
		return err
	}
	if errCollect != nil && vitals.UnroutedError == "" { // the store couldn't save the failure either
		vitals.UnroutedError = errCollect.Error()
	}
	assessments := m.cfg.Assess(snapshot, vitals)
	m.metrics.show(assessments)
	return errors.Join(errCollect, m.record(ctx, snapshot, vitals, assessments))
}

// collectUnrouted gets only a part of the turn's time, so that health is still assessed if it times out.
func (m *Monitor) collectUnrouted(ctx context.Context) (err error) {
	ctx, cancel := context.WithTimeout(ctx, assessEvery)
	defer cancel()
	m.unrouted, err = m.cfg.Store.CollectUnrouted(ctx, m.unrouted)
	return err
}

// record sends the notices that are due, and then stores the health records that have changed.
func (m *Monitor) record(
	ctx context.Context, snapshot *inbox.Snapshot, vitals *inbox.Vitals, assessments []inbox.Assessment,
) error {
	// If no handler subscribes to notices, nothing counts as announced. A handler that is created later is then notified
	// of the problems that still exist.
	hasSubscriber := slices.ContainsFunc(snapshot.Handlers, func(h *inbox.Handler) bool {
		return h.SubscribesTo(inbox.OwnSource) && !h.Incidents
	})
	// Notices can wait for a lock on the tables of messages. The records must be stored all the same.
	telling, cancel := context.WithTimeout(ctx, assessEvery)
	defer cancel()
	var (
		changed []inbox.HealthRecord
		errs    []error
	)
	for i := range assessments {
		a := &assessments[i]
		before := vitals.Records[a.Subject]
		delete(vitals.Records, a.Subject)
		after := before
		after.Subject = a.Subject
		after.State = a.State
		after.Since = a.Since
		after.Wait = a.Wait
		notices := dueNotices(&after, a, before.State == inbox.HealthIdle, vitals.At)
		if hasSubscriber && len(notices) > 0 {
			errs = append(errs, m.announce(telling, &after, a, notices))
		}
		if after != before {
			changed = append(changed, after)
		}
	}
	if deleted := slices.Collect(maps.Keys(vitals.Records)); len(changed)+len(deleted) > 0 {
		errs = append(errs, m.cfg.Store.SaveHealth(ctx, changed, deleted))
	}
	return errors.Join(errs...)
}

// announce sends notices and updates the record. If a notice can't be stored, the record stays unchanged, so the next
// turn sends the same notices again.
func (m *Monitor) announce(
	ctx context.Context, r *inbox.HealthRecord, a *inbox.Assessment, notices []inbox.Notice,
) error {
	for _, notice := range notices {
		if err := m.cfg.Store.Tell(ctx, notice); err != nil {
			return err
		}
	}
	r.Announced = alarmOf(a)
	r.ChangedAt = time.Time{}
	return nil
}

// unknown returns HealthUnknown for every source and handler, for use when nothing can be measured.
func unknown(snapshot *inbox.Snapshot) (all []inbox.Assessment) {
	health := inbox.Health{State: inbox.HealthUnknown}
	for _, s := range snapshot.Sources {
		all = append(all, inbox.Assessment{SourceID: s.ID, Name: s.Name, Health: health})
	}
	for _, h := range snapshot.Handlers {
		all = append(all, inbox.Assessment{HandlerID: h.ID, Name: h.Name, Health: health})
	}
	return all
}
