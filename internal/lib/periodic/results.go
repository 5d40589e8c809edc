package periodic

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/inboxd/inboxd/internal/lib/tally"
)

// Results keeps the last success and the last error of each running task of an instance.
type Results struct {
	clock func() time.Time
	mu    sync.Mutex
	tasks map[string]tally.Task // by name; guarded by mu
}

// NewResults returns Results that take their times from clock.
func NewResults(clock func() time.Time) *Results {
	return &Results{clock: clock, tasks: make(map[string]tally.Task)}
}

type resultsKey struct{}

// Attach returns a context under which all tasks record their results in r.
func (r *Results) Attach(ctx context.Context) context.Context {
	return context.WithValue(ctx, resultsKey{}, r)
}

func resultsOf(ctx context.Context) *Results {
	r, _ := ctx.Value(resultsKey{}).(*Results)
	return cmp.Or(r, NewResults(time.Now))
}

// Tasks returns the results by the tasks' names.
func (r *Results) Tasks() map[string]tally.Task {
	r.mu.Lock()
	defer r.mu.Unlock()
	return maps.Clone(r.tasks)
}

// Failing reports whether the last try of any of these tasks has failed.
func Failing(ctx context.Context, names ...string) bool {
	tasks := resultsOf(ctx).Tasks()
	return slices.ContainsFunc(names, func(name string) bool { return !tasks[name].FailingSince.IsZero() })
}

func (r *Results) record(name string, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	t := r.tasks[name]
	now := r.clock().UTC().Truncate(time.Second)
	if err == nil {
		t.SucceededAt = now
		t.FailingSince = time.Time{}
	} else if !errors.Is(err, ErrSkipped) {
		t.FailedAt = now
		t.FailingSince = cmp.Or(t.FailingSince, now)
		t.Error = err.Error()
	}
	r.tasks[name] = t
}

// Record keeps a result of work that can't be a Task, because it must run between the steps of another loop.
func Record(ctx context.Context, name string, err error) { resultsOf(ctx).record(name, err) }

// overdue records that a run hasn't ended after the time limit.
func (r *Results) overdue(name string, limit time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if t, running := r.tasks[name]; running {
		t.FailedAt = r.clock().UTC().Truncate(time.Second)
		t.Error = "a run hasn't ended after " + limit.String()
		t.FailingSince = cmp.Or(t.FailingSince, t.FailedAt.Add(-limit))
		r.tasks[name] = t
	}
}

func (r *Results) forget(name string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.tasks, name)
}
