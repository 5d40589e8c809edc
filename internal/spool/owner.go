package spool

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/inboxd/inboxd/internal/lib/periodic"
)

// This file keeps the record of the database that a spool belongs to. Instances renew it while that database works.

const (
	bucketRenewal = 30 * time.Second
	folderRenewal = 5 * time.Second
	renewalSlack  = 10 * time.Second

	// A scan takes files only after a verdict of at most this age. While scans are likely, it is renewed earlier.
	verdictValid    = 5 * time.Second
	ownerCheckEvery = 2 * time.Second
)

func (f Files) renewal() time.Duration {
	if f.isFolder() {
		return folderRenewal
	}
	return bucketRenewal
}

// owner returns nil if the spool is new, or if only earlier releases have used it.
func (f Files) owner(ctx context.Context) (owner *Identity, _ error) {
	content, err := f.Store.Get(ctx, ownerName, 1<<20)
	switch {
	// S3 may answer 403 for a missing file, and a store that has lost a node 404 for an existing one.
	case err != nil && f.isEmpty(ctx, ownerFolder):
	case err != nil:
		return nil, fmt.Errorf("read which database the spool belongs to: %w", err)
	case json.Unmarshal(content, &owner) != nil || owner == nil || len(owner.Routes) == 0:
		return nil, fmt.Errorf("the spool's file %q is damaged; inboxd spool adopt replaces it", ownerName)
	}
	return owner, nil
}

// isEmpty returns false if the folder can't be listed.
func (f Files) isEmpty(ctx context.Context, folder string) bool {
	for name, err := range f.Store.List(ctx, folder) {
		if name != "" || err != nil {
			return false
		}
	}
	return true
}

func (f Files) setOwner(ctx context.Context, owner *Identity) error {
	content, err := json.Marshal(owner)
	if err == nil {
		err = f.Store.Put(ctx, ownerName, content)
	}
	if err != nil {
		return fmt.Errorf("record which database the spool belongs to: %w", err)
	}
	return nil
}

func (f Files) identify(ctx context.Context, db Database) (*Identity, error) {
	id, err := f.ID(ctx)
	if err != nil {
		return nil, err
	}
	return db.Identify(ctx, id)
}

// BelongsTo returns an error unless the database may use the spool.
func (f Files) BelongsTo(ctx context.Context, db Database) error {
	owner, err := f.owner(ctx)
	if owner == nil {
		return err
	}
	identity, err := f.identify(ctx, db)
	if err != nil {
		return err
	}
	return identity.mayUse(owner, f.renewal()+renewalSlack)
}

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
	last, v := s.verdict.Load(), &verdict{}
	if time.Since(last.at) < maxAge {
		return last.err
	}
	ctx, cancel := context.WithTimeout(ctx, checkTimeout)
	defer cancel()
	owner, err := s.cfg.owner(ctx)
	if err == nil {
		v.identity, err = s.cfg.identify(ctx, s.cfg.Database)
	}
	if err != nil {
		return err
	}
	if v.at = time.Now(); owner != nil {
		silence := s.cfg.renewal() + renewalSlack
		if last.err == nil {
			silence = 0 // this instance's URL led to the owner, so it doesn't lead to a copy
		}
		if v.err = v.identity.mayUse(owner, silence); v.identity.continues(owner) {
			v.identity.addRoutes(owner.Routes)
			v.recorded = v.identity.Run == owner.Run && len(v.identity.Routes) == len(owner.Routes)
		}
	}
	if errors.Is(v.err, ErrForeign) && !errors.Is(last.err, ErrForeign) {
		s.cfg.Logger.Error().Err(v.err).Msg("this instance doesn't use the spool")
	}
	s.verdict.Store(v)
	return v.err
}

// ownerTask keeps the verdict and the record current.
func (s *Spool) ownerTask() periodic.Task {
	var (
		renewed time.Time
		worked  bool // the database has worked since the last renewal
	)
	do := func(ctx context.Context) error {
		if s.DatabaseDown() {
			worked = worked && s.recordLastProbe(ctx) != nil
			return periodic.ErrSkipped
		}
		due := time.Since(renewed) >= s.cfg.renewal()
		if worked = true; !due && s.Owned() && !s.recentlyInTrouble() {
			return periodic.ErrSkipped
		}
		if err := s.CheckOwner(ctx, 0); errors.Is(err, ErrForeign) || errors.Is(err, errUndecided) {
			return nil
		} else if err != nil {
			return err
		}
		// An instance without the spool's key may be another database's, so it only renews an existing record.
		if v := s.verdict.Load(); v.err == nil && (v.recorded && due || !v.recorded && s.cfg.Unable() == nil) {
			if err := s.cfg.setOwner(ctx, v.identity); err != nil {
				return err
			}
			renewed = v.at
		}
		return nil
	}
	return periodic.Task{Name: "spool_owner", Every: ownerCheckEvery, Timeout: 2 * checkTimeout, Do: do}
}

// recordLastProbe records until when the database has worked, so that a copy from just before an outage is recognized.
func (s *Spool) recordLastProbe(ctx context.Context) error {
	v := s.verdict.Load()
	if v.err != nil {
		return nil
	}
	at := v.identity.At.Add(time.Since(v.at) - s.since(&s.workedAt))
	owner, err := s.cfg.owner(ctx)
	if owner == nil || owner.Run != v.identity.Run || !at.After(owner.At) {
		return err
	}
	owner.At = at
	return s.cfg.setOwner(ctx, owner)
}
