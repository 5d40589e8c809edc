package health

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/instant"
	"github.com/inboxd/inboxd/internal/lib/periodic"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

const (
	reportEvery  = 5 * time.Second
	storeTimeout = 4 * time.Second
)

// ReportStore is the database interface of a Reporter.
type ReportStore interface {
	// Report adds counts to the tallies, stores the instance's state, and returns that of all instances. Of
	// their tasks, it returns only the failing ones.
	Report(ctx context.Context, self *tally.Instance, counts tally.Batch, many float64) ([]tally.Instance, error)
	// Leave removes an instance that has shut down.
	Leave(ctx context.Context, name string) error
}

// Reporter reports one instance's counts and problems to the database, and learns those of the other instances.
type Reporter struct {
	Store   ReportStore
	Counter *tally.Counter
	Clock   func() time.Time // agrees with the database's clock
	Name    string
	Roles   []string
	Schema  int64               // see tally.Instance
	Many    float64             // the share of a source's requests from which those that it hasn't taken are many
	Ready   func() bool         // see tally.Instance
	Faults  func() tally.Faults // called for each report
	Keys    func() []string     // see tally.Instance
	Tasks   func() map[string]tally.Task

	mu          sync.Mutex // guards the fields below
	self        tally.Instance
	faultsSince time.Time // when self.Faults last changed; zero if they are those of the start
	failures    map[string]tally.Failure
	instances   []tally.Instance // as of the last report
	reported    time.Time        // by Go's clock
	slots       tally.SlotReport // nil if the instance has no processor
	predecessor time.Time        // see Predecessor
	sawOutage   bool             // the database had failed before the first report
}

// WatchSlots makes each report include the result of slots; see tally.Instance.
func (r *Reporter) WatchSlots(slots tally.SlotReport) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.slots = slots
}

// Note records the result of one try of a task, which began at the time started.
func (r *Reporter) Note(task string, started time.Time, err error) {
	if errors.Is(err, context.Canceled) || errors.Is(err, periodic.ErrSkipped) {
		return
	}

	r.mu.Lock()
	defer r.mu.Unlock()

	f, known := r.failures[task]
	switch now := r.Clock(); {
	case err != nil:
		if !known || f.Over || now.Sub(f.Until) > patience {
			f = tally.Failure{Task: task, Since: now.Add(-time.Since(started))}
		}
		f.Until = now
		f.Error = strings.TrimRight(inbox.ErrorText(strings.TrimPrefix(err.Error(), task+": ")), ".")
	case known:
		f.Over = true
	default:
		return
	}

	if r.failures == nil {
		r.failures = make(map[string]tally.Failure)
	}
	r.failures[task] = f
}

var errStoodStill = errors.New("its process was frozen or got no processor time")

// Run reports until ctx is done, and one last time after that.
func (r *Reporter) Run(ctx context.Context) {
	paused := time.Now()
	periodic.Run(ctx, zerolog.Nop(), periodic.Task{Name: "report", Step: func(ctx context.Context) (time.Duration, error) {
		err := r.Report(ctx)
		if time.Since(paused) > liveFor {
			r.Note(TaskRun, paused, errStoodStill)
			r.Note(TaskRun, paused, nil)
		}
		paused = time.Now()
		return reportEvery, err
	}})

	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), storeTimeout)
	defer cancel()
	if r.Report(ctx) == nil {
		_ = r.Store.Leave(ctx, r.Name) // otherwise the row expires
	}
}

// Report reports once. If that fails, the counts are kept for the next report.
func (r *Reporter) Report(ctx context.Context) error {
	// A report that is canceled may still be committed, and would then be counted twice.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), storeTimeout)
	defer cancel()

	self := r.describe()
	started := time.Now()
	var instances []tally.Instance
	err := r.Counter.Report(func(counts tally.Batch) (err error) {
		instances, err = r.Store.Report(ctx, &self, counts, r.Many)
		return err
	})
	r.Note(TaskReport, started, err)

	r.mu.Lock()
	defer r.mu.Unlock()
	if err != nil {
		r.self.StartedOffline = r.self.StartedOffline || r.reported.IsZero()
		return err
	}
	if r.reported.IsZero() {
		r.notePredecessor(instances)
	}
	r.instances = instances
	r.reported = time.Now()
	return nil
}

// notePredecessor looks at the instances of the first report, because the leader soon removes the silent ones. The
// caller must lock r.mu.
func (r *Reporter) notePredecessor(instances []tally.Instance) {
	for _, in := range instances {
		if r.Clock().Sub(in.At) >= patience {
			r.predecessor = instant.Latest(r.predecessor, in.At)
		}
	}
	r.sawOutage = slices.ContainsFunc(databaseTasks, func(task string) bool { return r.failures[task].Task != "" })
}

// Predecessor returns the last report of an instance that had been silent for a minute when this one first reported,
// and hadn't shut down. It is zero if there was none. sawOutage is true if this instance began while the database was
// failing. known is false until the first report.
func (r *Reporter) Predecessor() (stoppedAt time.Time, sawOutage, known bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.predecessor, r.sawOutage, !r.reported.IsZero()
}

// describe returns the instance's current state.
func (r *Reporter) describe() tally.Instance {
	faults := r.Faults()
	ready := r.Ready()
	now := r.Clock()

	r.mu.Lock()
	defer r.mu.Unlock()

	if r.self.Name == "" {
		r.self = tally.Instance{Name: r.Name, Roles: r.Roles, StartedAt: now, Schema: r.Schema, SheetKeys: true}
	}
	if known := &r.self.Faults; known.Version != 0 &&
		!(slices.Equal(known.Sources, faults.Sources) && slices.Equal(known.Handlers, faults.Handlers)) {
		r.faultsSince = now
	}

	maps.DeleteFunc(r.failures, func(_ string, f tally.Failure) bool { return now.Sub(f.Until) > patience })
	r.self.At = now
	r.self.Ready = ready
	r.self.Faults = faults
	r.self.Keys = r.Keys()
	r.self.Tasks = r.Tasks()
	if r.slots != nil {
		r.self.Slots, r.self.Rises = r.slots()
	}

	for name, t := range r.self.Tasks {
		t.Error = inbox.ErrorText(t.Error)
		r.self.Tasks[name] = t
	}

	r.self.Failures = slices.SortedFunc(maps.Values(r.failures), func(a, b tally.Failure) int {
		return strings.Compare(a.Task, b.Task)
	})
	return r.self
}

// Problems returns the problems of all instances. If the others can't be read, it returns those of this one.
func (r *Reporter) Problems(s *inbox.Snapshot) []Problem {
	r.mu.Lock()
	defer r.mu.Unlock()

	all := []tally.Instance{r.self}
	if time.Since(r.reported) >= liveFor-reportEvery {
		return Installation(all, r.self.At)
	}

	all = append(all, slices.DeleteFunc(slices.Clone(r.instances), r.isSelf)...)
	return append(MissingRoles(all, s.Sources, s.Handlers, r.self.At), Installation(all, r.self.At)...)
}

// databaseTasks write to the database every few seconds. A full database may fail only some of them.
var databaseTasks = []string{TaskDatabase, TaskReport, TaskIncidents}

// DatabaseFailure returns the longest failure by which this instance can't write to the database now. It ignores one
// that has only just begun.
func (r *Reporter) DatabaseFailure() (longest tally.Failure, failing bool) {
	r.mu.Lock()
	defer r.mu.Unlock()

	for _, task := range databaseTasks {
		f, known := r.failures[task]
		isOngoing := known && !f.Over && r.Clock().Sub(f.Until) < 2*watchEvery
		lasts := isOngoing && f.Until.Sub(f.Since) >= reportLag
		if lasts && (!failing || f.Since.Before(longest.Since)) {
			longest, failing = f, true
		}
	}
	return longest, failing
}

// LacksProcessor reports whether the latest report has found no running instance with the role processor.
func (r *Reporter) LacksProcessor() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return lacks(r.instances, "processor", r.self.At)
}

func (r *Reporter) isSelf(in tally.Instance) bool { return in.Name == r.Name }

// others returns the other running instances that have checked their secrets since this one's faults began. The
// caller must lock r.mu.
func (r *Reporter) others() []tally.Instance {
	return slices.DeleteFunc(live(r.instances, r.Clock()), func(in tally.Instance) bool {
		return r.isSelf(in) || in.At.Before(r.faultsSince.Add(reportLag))
	})
}

// Unable returns an error if this instance can't use secrets that another instance with its roles can.
func (r *Reporter) Unable() error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if slices.ContainsFunc(r.others(), func(other tally.Instance) bool { return replaces(&other, &r.self) }) {
		return errors.New(r.self.Faults.Cause)
	}
	return nil
}

// AbleElsewhere reports whether this instance can't use the secrets of a source or handler, but another instance that
// works for it can.
func (r *Reporter) AbleElsewhere(s inbox.Subject) bool {
	unable := func(f *tally.Faults) bool { return has(f.Sources, s.SourceID) }
	role := "ingest"
	if s.HandlerID != 0 {
		unable = func(f *tally.Faults) bool { return has(f.Handlers, s.HandlerID) }
		role = "processor"
	}

	r.mu.Lock()
	defer r.mu.Unlock()
	return unable(&r.self.Faults) && slices.ContainsFunc(r.others(), func(in tally.Instance) bool {
		return slices.Contains(in.Roles, role) && in.Faults.Version >= r.self.Faults.Version && !unable(&in.Faults)
	})
}

// FaultsOf lists the sources and handlers whose stored secrets can't be used. It omits those with secrets that were
// never entered, which no instance can use.
func FaultsOf(version int64, sources []*inbox.Source, handlers []*inbox.Handler) tally.Faults {
	faults := tally.Faults{Version: version}
	causes := make(map[string]int)
	count := func(cause string) {
		causes[cause]++
		if causes[cause] > faults.SameCause {
			faults.Cause = strings.TrimRight(cause, ".")
			faults.SameCause = causes[cause]
		}
	}

	for _, s := range sources {
		if s.Enabled && s.SecretFault != "" && len(s.MissingSecrets()) == 0 {
			faults.Sources = append(faults.Sources, s.ID)
			count(s.SecretFault)
		}
	}
	for _, h := range handlers {
		if h.SecretFault != "" && len(h.MissingSecrets()) == 0 {
			faults.Handlers = append(faults.Handlers, h.ID)
			count(h.SecretFault)
		}
	}

	slices.Sort(faults.Sources)
	slices.Sort(faults.Handlers)
	return faults
}
