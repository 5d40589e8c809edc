package spool

import (
	"context"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"
)

// This file decides when an instance looks at the spool: regularly, and whenever ordered requests wait for that.

const (
	listEvery     = 5 * time.Second
	waryListEvery = 500 * time.Millisecond

	// A request needs a round that begins after it. In a slow store, these overlap, so that it waits for only one.
	roundGap  = 200 * time.Millisecond
	maxRounds = 8
)

// round is one look at the spool, for which requests wait.
type round struct {
	once    sync.Once
	done    chan struct{}
	emptied bool // all that was spooled before the round began is committed; set before done is closed
}

func newRound() *round { return &round{done: make(chan struct{})} }

// end lets the requests go on. Only the first call counts. r is nil in a regular round.
func (r *round) end(emptied bool) {
	if r != nil {
		r.once.Do(func() { r.emptied = emptied; close(r.done) })
	}
}

func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// nextRound asks for a round, and returns it before it has begun.
func (s *Spool) nextRound() *round {
	defer signal(s.awaited)
	return s.round.Load()
}

func (s *Spool) runAwaitedRounds(ctx context.Context, take Take) {
	var running errgroup.Group
	running.SetLimit(maxRounds)
	for {
		select {
		case <-ctx.Done():
			_ = running.Wait()
			return
		case <-s.awaited:
		}
		this := s.round.Swap(newRound())
		running.Go(func() error {
			defer this.end(false)
			_, err := s.takeRound(ctx, take, this) // the regular rounds report an error that lasts
			return err
		})
		select {
		case <-this.done:
		case <-time.After(max(roundGap, s.callTime()/2)):
		}
	}
}

func (s *Spool) runRegularRounds(ctx context.Context, take Take) {
	for {
		took, err := s.takeRound(ctx, take, nil)
		if ctx.Err() != nil {
			return
		}
		s.setTakeErr(err)
		pause, wake := listEvery, s.wake
		switch {
		case took && err == nil:
			continue
		case err != nil || s.behind.Load():
			pause, wake = waryListEvery, nil // otherwise each write would repeat the round
			s.behind.Store(true)
		case s.wary():
			pause = waryListEvery
		}
		select {
		case <-ctx.Done():
			return
		case <-wake:
		case <-time.After(pause):
		}
	}
}

func (s *Spool) setTakeErr(err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err != nil && s.takeErr == nil {
		s.cfg.Logger.Warn().Err(err).Msg("the spool can't be emptied")
	}
	s.takeErr = err
}
