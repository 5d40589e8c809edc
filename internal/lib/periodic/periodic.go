// Package periodic runs background tasks. It does their timing and logging, and keeps their results.
package periodic

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"time"

	"github.com/rs/zerolog"
)

// Task is background work that is repeated. It has either Do and Every, or Step. Operators see its errors, so these
// must contain no secrets and no payloads.
type Task struct {
	Name  string // unique in an instance
	Do    func(context.Context) error
	Every time.Duration                                          // from one start of Do to the next
	Step  func(context.Context) (pause time.Duration, err error) // for a task that sets its own pace

	Delay   time.Duration // before the first run
	Timeout time.Duration // of one run; 0 for none
	Flush   bool          // stopping doesn't cancel a run, and is followed by a last one
}

// ErrSkipped is the result of a run that hasn't tried the task's work. It is neither a success nor a failure.
var ErrSkipped = errors.New("skipped")

const (
	firstRetry = 15 * time.Second // the longest pause after a failure; it doubles with each further one
	lastRetry  = time.Hour
	longestRun = time.Hour       // a longer run counts as a failure, but goes on
	logEvery   = 5 * time.Minute // for the failures of one task
)

// Start runs each task in its own goroutine, until ctx is done or stop is called. stop waits for the tasks.
func Start(ctx context.Context, log zerolog.Logger, tasks ...Task) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	for _, t := range tasks {
		running.Go(func() { t.repeat(ctx, log) })
	}
	return func() { cancel(); running.Wait() }
}

// Run runs tasks until ctx is done.
func Run(ctx context.Context, log zerolog.Logger, tasks ...Task) {
	defer Start(ctx, log, tasks...)()
	<-ctx.Done()
}

// Lead is like Run, for tasks of the leader. They start and are canceled within a second after the result of leading
// changes. reset, unless nil, is called each time that they have stopped.
func Lead(ctx context.Context, log zerolog.Logger, leading func() bool, reset func(), tasks ...Task) {
	poll := time.Tick(time.Second)
	await := func(want bool) bool {
		for ctx.Err() == nil && leading() != want {
			select {
			case <-ctx.Done():
			case <-poll:
			}
		}
		return ctx.Err() == nil
	}
	for await(true) {
		stop := Start(ctx, log, tasks...)
		await(false)
		stop()
		if reset != nil {
			reset()
		}
	}
}

type taskKey struct{}

// InTask reports whether ctx belongs to the run of a task.
func InTask(ctx context.Context) bool { return ctx.Value(taskKey{}) != nil }

func (t *Task) repeat(ctx context.Context, log zerolog.Logger) {
	results := resultsOf(ctx)
	results.record(t.Name, ErrSkipped)
	defer results.forget(t.Name)
	work := context.WithValue(ctx, taskKey{}, true)
	if t.Flush {
		work = context.WithoutCancel(work)
		defer func() { _, _ = t.once(work) }()
	}
	retry := firstRetry
	loggedAt := time.Time{}
	logged := false
	limit := cmp.Or(t.Timeout, max(t.Every, longestRun)) + time.Minute
	trigger := newTrigger(ctx, t.Name)
	for pause := t.Delay + trigger.delay; ; {
		reply := trigger.wait(pause)
		if ctx.Err() != nil {
			reply(ErrNotRunning)
			return
		}
		var err error
		overdue := time.AfterFunc(limit, func() { results.overdue(t.Name, limit) })
		pause, err = t.once(work)
		overdue.Stop()
		if ctx.Err() != nil || errors.Is(err, ErrSkipped) {
			reply(err)
			continue
		}
		results.record(t.Name, err)
		reply(err)
		if err == nil {
			if logged {
				log.Info().Str("task", t.Name).Msg("a background task works again")
			}
			retry, logged = firstRetry, false
			continue
		}
		if time.Since(loggedAt) >= logEvery {
			log.Warn().Str("task", t.Name).Err(err).Msg("a background task has failed; retrying")
			loggedAt = time.Now()
			logged = true
		}
		pause = min(pause, retry)
		retry = min(2*retry, lastRetry)
	}
}

func (t *Task) once(ctx context.Context) (pause time.Duration, err error) {
	if t.Timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, t.Timeout)
		defer cancel()
	}
	if t.Step != nil {
		return t.Step(ctx)
	}
	started := time.Now()
	err = t.Do(ctx)
	return t.Every - time.Since(started), err
}

// Sleep waits for d, or until ctx is done. It returns false if ctx is done, even if d is zero or negative.
func Sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
	return ctx.Err() == nil
}
