package spool

import (
	"context"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"
)

// This file decides when an instance scans the spool: regularly, and whenever ordered requests wait for that.

const (
	listEvery     = 5 * time.Second
	fastListEvery = 500 * time.Millisecond

	// A request needs a scan that begins after it. In a slow store, these overlap, so that it waits for only one.
	scanGap  = 200 * time.Millisecond
	maxScans = 8
)

// scan lists the spool and takes in its oldest files, while requests wait for that.
type scan struct {
	once    sync.Once
	done    chan struct{}
	emptied bool // all that was spooled before the scan began is committed; set before done is closed
}

func newScan() *scan { return &scan{done: make(chan struct{})} }

// end lets the requests go on. Only the first call counts. r is nil in a regular scan.
func (r *scan) end(emptied bool) {
	if r != nil {
		r.once.Do(func() {
			r.emptied = emptied
			close(r.done)
		})
	}
}

func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

// nextScan asks for a scan, and returns it before it has begun.
func (s *Spool) nextScan() *scan {
	defer signal(s.awaited)
	return s.scan.Load()
}

func (s *Spool) runAwaitedScans(ctx context.Context, take Take) {
	var running errgroup.Group
	running.SetLimit(maxScans)

	for {
		select {
		case <-ctx.Done():
			_ = running.Wait()
			return
		case <-s.awaited:
		}

		this := s.scan.Swap(newScan())
		running.Go(func() error {
			defer this.end(false)
			_, err := s.runScan(ctx, take, this) // the regular scans report an error that lasts
			return err
		})

		select {
		case <-this.done:
		case <-time.After(max(scanGap, s.callTime()/2)):
		}
	}
}

func (s *Spool) runRegularScans(ctx context.Context, take Take) {
	for {
		took, err := s.runScan(ctx, take, nil)
		if ctx.Err() != nil {
			return
		}
		s.setTakeErr(err)

		pause := listEvery
		wake := s.wake
		switch {
		case took && err == nil:
			continue
		case err != nil || s.behind.Load():
			pause = fastListEvery
			wake = nil // otherwise each write would repeat the scan
			s.behind.Store(true)
		case s.recentlyInTrouble():
			pause = fastListEvery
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
