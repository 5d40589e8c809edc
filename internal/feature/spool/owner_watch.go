package spool

import (
	"context"
	"time"

	"github.com/inboxd/inboxd/internal/lib/periodic"
)

// This file looks for proof that another database is at work on a spool.

// OtherAtWork returns the address of another database that renews the owner record while it watches, or "". It watches
// only until the record is old enough to show that its database has stopped.
func (s *Spool) OtherAtWork(ctx context.Context) (string, error) {
	return s.cfg.otherAtWork(ctx, s.cfg.Database)
}

func (f Files) otherAtWork(ctx context.Context, db Database) (string, error) {
	own, err := f.identify(ctx, db)
	if err != nil {
		return "", err
	}

	began := time.Now()
	first, err := f.owner(ctx)
	if err != nil || first == nil || first.Run == own.Run {
		return "", err
	}

	for left := f.maxSilence() - max(own.At.Sub(first.At), 0); time.Since(began) < left; {
		if !periodic.Sleep(ctx, time.Second) {
			return "", ctx.Err()
		}

		owner, err := f.owner(ctx)
		if err != nil || owner == nil || owner.Run == own.Run {
			return "", err
		}

		// An instance that has lost its database writes the record once more, with a time in the past.
		if owner.At.After(first.At) && owner.At.After(own.At) {
			return owner.Routes[0], nil
		}
	}
	return "", nil
}
