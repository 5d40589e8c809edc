package spool

import (
	"context"
	"fmt"
	"time"

	"github.com/inboxd/inboxd/internal/lib/periodic"
)

// This file decides whether a request may go to the database. An ordered request must not overtake one that is in the
// spool. Asking the store for each would be slow, so an instance asks only within troubleWindow of a sign of trouble.
// It learns of trouble from its own commits, from its probe, and from the files that it lists.

const (
	probeEvery = 500 * time.Millisecond
	// probeValid is how long a successful probe shows that there is no outage. A longer gap is a sign of trouble.
	probeValid = 1500 * time.Millisecond
	// troubleWindow covers the time by which instances find the database at different moments after a failover.
	troubleWindow = 30 * time.Second
	// brokenPatience is how long ordered requests keep trying a store that fails. It covers the loss of a node.
	brokenPatience = 20 * time.Second

	// orderWait is how long a request waits for a scan in a fast store.
	orderWait    = 500 * time.Millisecond
	maxOrderWait = 2 * time.Second
	// latePatience is how long scans may keep ending too late before that is trouble.
	latePatience = time.Minute
)

func (s *Spool) noteTrouble() { s.troubledAt.Store(s.now()) }

func (s *Spool) recentlyInTrouble() bool {
	return s.since(&s.troubledAt) < troubleWindow || s.since(&s.workedAt) > probeValid
}

// DatabaseFailed notes that a commit has failed or is late.
func (s *Spool) DatabaseFailed() {
	s.noteTrouble()
	s.failedAt.Store(s.now())
}

// DatabaseDown reports whether the database has failed since the last successful probe began.
func (s *Spool) DatabaseDown() bool { return s.failedAt.Load() > s.workedAt.Load() }

// MayOvertake reports whether a commit that begins now could overtake a request that has been answered from the
// spool. If only a few files are left, it waits until they are taken in, for a part of the time that is left to answer.
// It returns false once the store has failed for a while, because receiving comes first.
func (s *Spool) MayOvertake(left time.Duration) bool {
	switch {
	case !s.recentlyInTrouble() || s.foreign() != nil || s.brokenFor() > brokenPatience:
		return false
	case s.behind.Load():
		return true
	}

	// A request that gives up is spooled, and the next one must wait for that file. So spooling ends only if requests
	// wait for a whole scan, at the store's pace. Enough time must be left for a write.
	call := s.pace()
	wait := max(min(orderWait, left/4), min(orderWait+4*call, left-2*call, left*3/5, maxOrderWait))

	next := s.nextScan()
	select {
	case <-next.done:
		return !next.emptied
	case <-time.After(wait):
		if s.since(&s.lateAt) > troubleWindow {
			s.lateSince.Store(s.now())
		}
		s.lateAt.Store(s.now())
		return true
	}
}

// tooSlow returns an error if spooling doesn't end, because requests keep giving up their wait.
func (s *Spool) tooSlow() error {
	if s.since(&s.lateAt) > troubleWindow || s.since(&s.lateSince)-s.since(&s.lateAt) < latePatience {
		return nil
	}
	return fmt.Errorf("ordered requests keep being spooled, because checking the spool takes too long for their "+
		"--answer-deadline; a call of the store takes up to %s", s.callTime().Round(time.Millisecond))
}

// probeTask watches the database. Between two probes it listens on their connection, so that it notices even a restart
// that is shorter than probeEvery.
func (s *Spool) probeTask() periodic.Task {
	down, broke := false, false
	return periodic.Task{Name: "spool_probe", Step: func(ctx context.Context) (time.Duration, error) {
		if err := s.probe(ctx); err != nil {
			s.DatabaseFailed()
			if !down && ctx.Err() == nil {
				s.cfg.Logger.Warn().Err(err).Msg("the database can't be used, so requests go to the spool")
			}
			down = true
			return probeEvery, err
		}

		if down {
			s.cfg.Logger.Info().Msg("the database works again")
			signal(s.wake)
		}

		brokeBefore := broke
		down = false
		broke = s.cfg.Database.AwaitBreak(ctx, probeEvery) != nil
		if broke {
			s.noteTrouble()
		}
		if broke && brokeBefore {
			return probeEvery, nil
		}
		return 0, nil
	}}
}

func (s *Spool) probe(ctx context.Context) error {
	began := s.now()
	used := s.used.Swap(false)
	inUse, err := s.cfg.Database.Probe(ctx, used)
	if err != nil {
		s.used.CompareAndSwap(false, used)
		return err
	}

	if inUse || s.since(&s.workedAt) > probeValid {
		s.noteTrouble()
	}
	s.workedAt.Store(began)
	return nil
}
