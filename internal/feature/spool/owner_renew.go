package spool

import (
	"context"
	"errors"
	"time"

	"github.com/inboxd/inboxd/internal/lib/periodic"
)

// This file keeps the verdict and the owner record current.

// ownerCheckEvery is shorter than verdictValid, so that a scan after trouble needn't wait for a new verdict.
const ownerCheckEvery = 2 * time.Second

func (s *Spool) ownerTask() periodic.Task {
	r := &ownerRenewer{spool: s}
	return periodic.Task{Name: "spool_owner", Every: ownerCheckEvery, Timeout: 2 * checkTimeout, Do: r.run}
}

// ownerRenewer is the state of ownerTask.
type ownerRenewer struct {
	spool           *Spool
	renewedAt       time.Time
	probeUnrecorded bool // the database has worked since recordLastProbe last succeeded
}

func (r *ownerRenewer) run(ctx context.Context) error {
	if r.spool.DatabaseDown() {
		r.recordOutage(ctx)
		return periodic.ErrSkipped
	}
	r.probeUnrecorded = true
	return r.renew(ctx)
}

// recordOutage records the last probe once in each outage. After a failure, the next run tries again.
func (r *ownerRenewer) recordOutage(ctx context.Context) {
	if !r.probeUnrecorded {
		return
	}
	if err := r.spool.recordLastProbe(ctx); err == nil {
		r.probeUnrecorded = false
	}
}

// renew checks the owner and writes the record, as far as either is needed.
func (r *ownerRenewer) renew(ctx context.Context) error {
	s := r.spool
	due := time.Since(r.renewedAt) >= s.cfg.renewal()
	settled := s.Owned() && !s.recentlyInTrouble()
	if settled && !due {
		return periodic.ErrSkipped
	}

	err := s.CheckOwner(ctx, 0)
	if errors.Is(err, ErrForeign) || errors.Is(err, errUndecided) {
		return nil // the check itself has worked
	}
	if err != nil {
		return err
	}

	v := s.verdict.Load()
	if !s.shouldRecord(v, due) {
		return nil
	}
	if err := s.cfg.setOwner(ctx, v.identity); err != nil {
		return err
	}
	r.renewedAt = v.at
	return nil
}

// shouldRecord reports whether to write the verdict's database to the record.
func (s *Spool) shouldRecord(v *verdict, renewalDue bool) bool {
	switch {
	case v.err != nil:
		return false
	case v.recorded:
		return renewalDue
	default:
		// An instance without the spool's key may be another database's, so it only renews an existing record.
		return s.cfg.Unable() == nil
	}
}

// recordLastProbe records until when the database has worked, so that a copy from just before an outage is recognized.
func (s *Spool) recordLastProbe(ctx context.Context) error {
	v := s.verdict.Load()
	if v.err != nil {
		return nil
	}

	verdictToProbe := time.Since(v.at) - s.since(&s.workedAt)
	probedAt := v.identity.At.Add(verdictToProbe) // on the database's clock

	owner, err := s.cfg.owner(ctx)
	if err != nil {
		return err
	}
	sameRun := owner != nil && owner.Run == v.identity.Run
	if !sameRun || !probedAt.After(owner.At) {
		return nil
	}

	owner.At = probedAt
	return s.cfg.setOwner(ctx, owner)
}
