package spool

import (
	"context"
	"errors"
	"fmt"
	"time"
)

// This file decides whether the spool belongs to the instance's database.

// verdictValid is the maximum age of the verdict with which a scan takes in files.
const verdictValid = 5 * time.Second

// verdict is the result of comparing the instance's database with the spool's owner.
type verdict struct {
	at       time.Time
	err      error     // of Identity.mayUse
	identity *Identity // with the routes of the other instances
	recorded bool      // the spool has this run and these routes
}

// Owned reports whether the spool is known to belong to the instance's database.
func (s *Spool) Owned() bool { return s.verdict.Load().err == nil }

// foreign returns an error if it is known not to. That knowledge outlasts an outage.
func (s *Spool) foreign() error {
	if err := s.verdict.Load().err; errors.Is(err, ErrForeign) {
		return err
	}
	return nil
}

// CheckOwner returns nil if the spool belongs to the instance's database. It reuses a verdict of at most maxAge.
func (s *Spool) CheckOwner(ctx context.Context, maxAge time.Duration) error {
	last := s.verdict.Load()
	if time.Since(last.at) < maxAge {
		return last.err
	}

	ctx, cancel := context.WithTimeout(ctx, checkTimeout)
	defer cancel()

	owner, err := s.cfg.owner(ctx)
	if err != nil {
		return err
	}
	identity, err := s.cfg.identify(ctx, s.cfg.Database)
	if err != nil {
		return err
	}

	silence := s.cfg.maxSilence()
	if last.err == nil {
		silence = 0 // this instance's URL led to the owner, so it doesn't lead to a copy
	}
	v := newVerdict(identity, owner, silence, time.Now())

	if s.cfg.IsHeldCopy != nil {
		if held, err := s.cfg.IsHeldCopy(ctx); err != nil {
			return err
		} else if held {
			v.err = fmt.Errorf("%w, and this one is held as a copy", ErrForeign)
		}
	}

	becameForeign := errors.Is(v.err, ErrForeign) && !errors.Is(last.err, ErrForeign)
	if becameForeign {
		s.cfg.Logger.Error().Err(v.err).Msg("this instance doesn't use the spool")
	}
	s.verdict.Store(v)
	return v.err
}

// newVerdict compares a database with the spool's owner, which may be nil. If the database is the owner, it adds the
// owner's routes to identity.
func newVerdict(identity, owner *Identity, silence time.Duration, now time.Time) *verdict {
	v := &verdict{at: now, identity: identity}
	if owner == nil {
		return v
	}

	v.err = identity.mayUse(owner, silence)
	if identity.continues(owner) {
		for _, route := range owner.Routes {
			identity.addRoute(route, owner.Projects[route])
		}
		v.recorded = identity.Run == owner.Run && len(identity.Routes) == len(owner.Routes) &&
			len(identity.Projects) <= len(owner.Projects)
	}
	return v
}
