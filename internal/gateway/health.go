package gateway

import (
	"context"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/inboxd/inboxd/internal/feature/health"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/periodic"
	"github.com/inboxd/inboxd/internal/lib/tally"
	"github.com/inboxd/inboxd/internal/part/postgres"
)

// openReporter gives the instance's reports and the incidents a connection of the pool for checks. A lock on the tables
// of messages can occupy all others.
func (g *Gateway) openReporter(context.Context) error {
	if g.cfg.Settings.ReadOnly {
		return nil
	}
	db := g.checksDB.Share(1)
	var (
		checked *inbox.Snapshot
		faults  tally.Faults
	)
	g.incidents = health.NewDB(db.Pool())
	g.counter = tally.NewCounter(g.snapshots.Now)
	g.reporter = &health.Reporter{
		Store: g.incidents, Counter: g.counter, Clock: g.snapshots.Now, Name: g.owner, Roles: g.cfg.Settings.Roles,
		Many: g.cfg.Settings.RefusedRatio, Ready: func() bool { return g.readiness.reaches.Load() },
		Tasks: g.results.Tasks, Keys: g.db.KeyFingerprints, Schema: postgres.LatestSchema(),
		Faults: func() tally.Faults {
			if s := g.snapshots.Current(); s != checked {
				checked = s
				faults = health.FaultsOf(s.Version, g.markUnverifiable(s.Sources), s.Handlers)
			}
			return faults
		},
	}
	return nil
}

// report starts the instance's reports. They go on during the shutdown, which still answers requests, until stop is
// called.
func (g *Gateway) report(ctx context.Context) (stop func()) {
	if g.reporter == nil {
		return func() {}
	}
	if g.snapshots.Current().Version != 0 {
		_ = g.reporter.Report(ctx) // so that an instance with a wrong key doesn't pass its first probe
	}
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	var running sync.WaitGroup
	running.Go(func() { g.reporter.Run(ctx) })
	return func() { cancel(); running.Wait() }
}

func (g *Gateway) watcherConfig(leading func() bool) health.WatcherConfig {
	return health.WatcherConfig{
		Store: g.incidents, Tell: g.leaderDB.Tell, Snapshot: g.snapshots.Current, Leading: g.whileActive(leading),
		Clock: g.snapshots.Now, Note: g.reporter.Note, Logger: g.cfg.Log, Told: g.alarmReachedAll,
		Problems: func() []health.Problem { return g.reporter.Problems(g.snapshots.Current()) },
	}
}

// openWatcher starts the incidents and the heartbeat. It returns the function with which the leader assesses health.
func (g *Gateway) openWatcher() func(*inbox.Snapshot, *inbox.Vitals) []inbox.Assessment {
	watcher := health.NewWatcher(g.watcherConfig(g.leading))
	checks := []periodic.Task{{Name: "spools", Delay: spoolsEvery, Timeout: spoolsEvery, Step: g.checkSpools}}
	checks = append(checks, watcher.CheckPartitions(g.leaderDB.Pool()))
	transport := &http.Transport{Proxy: http.ProxyFromEnvironment, DisableKeepAlives: true}
	if target := g.cfg.Settings.HeartbeatURL; target != "" {
		checks = append(checks, watcher.Heartbeat(&http.Client{Transport: transport}, target))
	}
	if g.cfg.Settings.CheckPublicURL {
		checks = append(checks, watcher.CheckPublicURL(g.leaderDB.Pool(), transport, g.cfg.Settings.PublicURL)...)
	}
	g.components = append(g.components, func(ctx context.Context) error { return watcher.Run(ctx, checks...) })
	return func(snapshot *inbox.Snapshot, vitals *inbox.Vitals) []inbox.Assessment {
		all := g.judge(snapshot.Sources, snapshot.Handlers, vitals).Assess(nil)
		watcher.Observe(all, &vitals.Counts)
		return all
	}
}

// reviewTimeout limits the measurements for a list of incidents, which must still answer while a table is locked.
const reviewTimeout = 10 * time.Second

// listIncidents returns incidents with what they have left that still waits. It assesses all sources and handlers as
// the leader does, so that the verdict is the same for every token.
func (g *Gateway) listIncidents(ctx context.Context, f health.IncidentFilter) ([]health.Incident, error) {
	store := health.NewDB(g.adminDB.Pool())
	incidents, err := store.Incidents(ctx, f)
	if err != nil {
		return nil, err
	}
	for i := range incidents {
		incidents[i].Deleted = incidents[i].DeletedIn(g.snapshots.Current())
	}

	ctx, cancel := context.WithTimeout(ctx, reviewTimeout)
	defer cancel()
	health.Review(ctx, incidents, g.snapshots.Now(), func() (*health.Aftermath, error) {
		vitals, err := g.adminDB.Vitals(ctx, nil)
		if err != nil {
			return nil, err
		}
		snapshot := g.snapshots.Current()
		all := g.judge(snapshot.Sources, snapshot.Handlers, vitals).Assess(nil)
		latest := &health.Assessed{All: all, Discards: vitals.Counts.Discards}
		return &health.Aftermath{Store: store, Snapshot: snapshot, Latest: latest}, nil
	})
	return incidents, nil
}

// serves reports whether this instance may claim a handler's deliveries. Without the secrets that they need, each
// attempt would fail and use up a retry.
func (g *Gateway) serves(h *inbox.Handler) bool {
	if !g.active.Load() || h.SecretFault != "" || !g.forwarder.Serves(h) {
		return false
	}
	needsSources := h.AsProvider || h.BuildsBody() // to sign as the provider, or to decrypt an event
	return !needsSources || !slices.ContainsFunc(g.snapshots.Current().Sources, func(s *inbox.Source) bool {
		return g.leavesSource(s) && h.SubscribesTo(s.Name)
	})
}

// leavesSource reports whether this instance can't use a source's secrets, and another instance can.
func (g *Gateway) leavesSource(s *inbox.Source) bool {
	return s.SecretFault != "" && g.reporter != nil && g.reporter.AbleElsewhere(inbox.Subject{SourceID: s.ID})
}

// sourcesOfAll returns the sources as the installation sees them. A source has a SecretFault only if no other instance
// can use it either. So its health doesn't depend on which instance is asked.
func (g *Gateway) sourcesOfAll(sources []*inbox.Source) []*inbox.Source {
	sources = g.markUnverifiable(sources)
	for i, s := range sources {
		if g.leavesSource(s) {
			usable := *s
			usable.SecretFault = ""
			sources[i] = &usable
		}
	}
	return sources
}

// handlersOfAll is like sourcesOfAll.
func (g *Gateway) handlersOfAll(handlers []*inbox.Handler) []*inbox.Handler {
	handlers = slices.Clone(handlers)
	for i, h := range handlers {
		if h.SecretFault != "" && g.reporter != nil && g.reporter.AbleElsewhere(inbox.Subject{HandlerID: h.ID}) {
			usable := *h
			usable.SecretFault = ""
			handlers[i] = &usable
		}
	}
	return handlers
}

// watchedDB tells the reporter the results of the statements without which work stands still.
type watchedDB struct {
	*postgres.DB
	reporter *health.Reporter
}

func (w watchedDB) note(task string, started time.Time, err *error) {
	w.reporter.Note(task, started, *err)
}

// WatchSlots passes the processor's slots on to the reports.
func (w watchedDB) Claim(
	ctx context.Context, owner string, token inbox.Token, wants []inbox.Want,
) (_ []inbox.Claim, _ time.Time, err error) {
	defer w.note(health.TaskClaim, time.Now(), &err)
	return w.DB.Claim(ctx, owner, token, wants)
}

func (w watchedDB) Record(ctx context.Context, owner string, results []inbox.Result) (_ []inbox.Recorded, err error) {
	defer w.note(health.TaskRecord, time.Now(), &err)
	return w.DB.Record(ctx, owner, results)
}

func (w watchedDB) Reclaim(
	ctx context.Context, owner string, page int, delay func(handler int64, retryCount int) time.Duration,
) (_ []inbox.Recorded, err error) {
	defer w.note(health.TaskReclaim, time.Now(), &err)
	return w.DB.Reclaim(ctx, owner, page, delay)
}

func (w watchedDB) Vitals(ctx context.Context, within *inbox.Reach) (_ *inbox.Vitals, err error) {
	defer w.note(health.TaskMeasure, time.Now(), &err)
	return w.DB.Vitals(ctx, within)
}

func (w watchedDB) CollectUnrouted(ctx context.Context, from inbox.UnroutedCursor) (_ inbox.UnroutedCursor, err error) {
	defer w.note(health.TaskUnrouted, time.Now(), &err)
	return w.DB.CollectUnrouted(ctx, from)
}
