package faults

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing/synctest"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/periodic"
)

var errFault = fmt.Errorf("an injected fault: %w", inbox.ErrUnavailable)

// Process is one life of the program under test. A goroutine can't be killed, so a dead process keeps running, but
// its calls have no effect.
type Process struct {
	Name string // unique

	run     *Run
	dead    atomic.Bool
	restart func()
}

// Start runs main as a process, and again whenever that process dies. stop cancels ctx, and waits for all of them.
func (r *Run) Start(main func(ctx context.Context, p *Process)) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var (
		running sync.WaitGroup
		start   func()
	)
	start = func() {
		p := &Process{Name: rand.Text(), run: r, restart: start}
		running.Go(func() { main(ctx, p) })
	}

	start()
	synctest.Wait()
	return func() {
		cancel()
		running.Wait()
	}
}

// IsDead reports whether the process has been killed. Nobody receives its answers then.
func (p *Process) IsDead() bool { return p.dead.Load() }

func (p *Process) kill() {
	if !p.dead.Swap(true) {
		p.restart()
	}
}

// Call makes a call that may fail. effect may run after Call has returned, so it must not use the caller's buffers.
func Call[T any](ctx context.Context, p *Process, name string, effect func() (T, error)) (none T, _ error) {
	if p.IsDead() {
		return none, errFault
	}

	switch how, fails := p.run.decide(name); {
	case !fails:
		return effect()
	case how.kills:
		p.kill()
	case how.hangs:
		periodic.Sleep(ctx, Length)
		if how.takesEffect {
			p.run.late.Go(func() {
				time.Sleep(time.Second)
				_, _ = effect()
			})
		}
		return none, errors.Join(errFault, ctx.Err())
	case how.takesEffect:
		_, _ = effect()
	}
	return none, errFault
}

// Do is Call for a call without a result.
func Do(ctx context.Context, p *Process, name string, effect func() error) error {
	_, err := Call(ctx, p, name, func() (struct{}, error) { return struct{}{}, effect() })
	return err
}
