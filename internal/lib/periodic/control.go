package periodic

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"
)

// Control lets a test or `inboxd dev` run an instance's tasks without waiting for their intervals.
type Control struct {
	OnDemand []string                 // these tasks run only through RunNow
	Delays   map[string]time.Duration // added to the Delay of these tasks

	triggers sync.Map // of *trigger, by the task's name
}

// DefaultControl controls the tasks whose context has no Control. A test binary sets it before it acts as inboxd.
var DefaultControl *Control

// ErrNotRunning means that a task isn't started, for example because the instance is not the leader.
var ErrNotRunning = errors.New("the task is not running")

type controlKey struct{}

// Attach returns a context under which c controls all tasks.
func (c *Control) Attach(ctx context.Context) context.Context {
	return context.WithValue(ctx, controlKey{}, c)
}

// RunNow runs a task and returns its result. If a run is in progress, a new one follows it.
func (c *Control) RunNow(ctx context.Context, name string) error {
	found, ok := c.triggers.Load(name)
	if !ok {
		return ErrNotRunning
	}
	t := found.(*trigger)
	result := make(chan error, 1)
	select {
	case t.requests <- result:
	case <-t.stopped:
		return ErrNotRunning
	case <-ctx.Done():
		return ctx.Err()
	}
	select {
	case err := <-result:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// trigger starts the runs of one task.
type trigger struct {
	requests chan chan<- error // each gets the result of the run that it starts
	stopped  <-chan struct{}
	onDemand bool
	delay    time.Duration
}

func newTrigger(ctx context.Context, name string) *trigger {
	t := &trigger{requests: make(chan chan<- error), stopped: ctx.Done()}
	c, attached := ctx.Value(controlKey{}).(*Control)
	if !attached {
		c = DefaultControl
	}
	if c != nil {
		t.onDemand = slices.Contains(c.OnDemand, name)
		t.delay = c.Delays[name]
		c.triggers.Store(name, t)
	}
	return t
}

// wait returns after the pause, at a request, or when the task is stopped. Call reply with the result of the run.
func (t *trigger) wait(pause time.Duration) (reply func(error)) {
	var due <-chan time.Time
	if !t.onDemand {
		due = time.After(pause)
	}
	select {
	case result := <-t.requests:
		return func(err error) { result <- err }
	case <-due:
	case <-t.stopped:
	}
	return func(error) {}
}
