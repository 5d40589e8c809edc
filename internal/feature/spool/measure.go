package spool

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"sync"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/periodic"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

const (
	measureEvery   = 5 * time.Second
	measureTimeout = time.Minute
	// While a spool stays empty, the scans' lists serve as its measurements. Only this often is it listed whole.
	quietMeasureEvery = 5 * time.Minute
	leaveTimeout      = 3 * time.Second
)

// Measure lists the spool, and returns its size and age.
func (f Files) Measure(ctx context.Context) (tally.Spool, error) {
	return f.measure(ctx, func(string) bool { return false })
}

// measure counts a waiting file as held if isSkipped returns true.
func (f Files) measure(ctx context.Context, isSkipped func(name string) bool) (tally.Spool, error) {
	m := tally.Spool{Location: f.Store.String()}
	for _, folder := range []string{waitingFolder, heldFolder} {
		for name, err := range f.Store.List(ctx, folder) {
			if err != nil {
				return m, fmt.Errorf("list the spool: %w", err)
			}

			found := parseName(name)
			if folder == heldFolder || isSkipped(name) {
				m.HeldFiles++
				m.HeldRequests += found.requests
				continue
			}

			m.Files++
			m.Requests += found.requests
			m.Bytes += found.bytes
			if m.OldestAt.IsZero() || (!found.at.IsZero() && found.at.Before(m.OldestAt)) {
				m.OldestAt = found.at
			}
		}
	}
	return m, nil
}

// measureTask keeps the size limit, the metrics and the spool's row in the database current. A large spool takes a
// long time to list, so it is measured less often. A measurement from an outage is reported as soon as the database is
// back.
func (s *Spool) measureTask() periodic.Task {
	var (
		last, unreported    *tally.Spool
		listed, began, next time.Time
		err                 error // of the latest measurement or its report
	)

	return periodic.Task{Name: "spool_measure", Step: func(ctx context.Context) (time.Duration, error) {
		switch now := time.Now(); {
		case now.Before(next):
		case s.staysEmpty(last) && now.Sub(listed) < quietMeasureEvery:
			unreported = last
			began = now.Add(-s.since(&s.emptyAt))
			next = now.Add(measureEvery)
		default:
			last, err = s.measureNow(ctx)
			unreported = last
			listed = now
			began = now
			next = time.Now().Add(min(max(measureEvery, 10*time.Since(began)), measureTimeout))
		}

		if unreported != nil && !s.DatabaseDown() && s.Owned() {
			if err = s.report(ctx, unreported, began); err == nil {
				unreported = nil
			}
		}
		return time.Second, err
	}}
}

// staysEmpty reports whether a bucket was empty at the last measurement, and nothing has happened since.
func (s *Spool) staysEmpty(last *tally.Spool) bool {
	wasEmptyBucket := !s.cfg.isFolder() && last != nil && last.Files+last.HeldFiles == 0
	return wasEmptyBucket && !s.recentlyInTrouble() && s.since(&s.emptyAt) < 2*listEvery
}

// leave logs and reports what the instance leaves behind. Without this report, the spool becomes a finding unless
// another instance measures it.
func (s *Spool) leave(ctx context.Context) {
	if s.foreign() != nil {
		return
	}

	ctx, cancel := context.WithTimeout(ctx, leaveTimeout)
	defer cancel()

	began := time.Now()
	log := s.cfg.Logger.With().Stringer("spool", s.cfg.Store).Logger()
	m, err := s.measureNow(ctx)
	if err != nil {
		log.Warn().Err(err).Int64("bytes", s.bytes.Load()).
			Msg("the spool may still have acknowledged requests; an instance with this --spool takes them in")
		return
	}

	if m.Files+m.HeldFiles > 0 {
		log.Warn().Int64("requests", m.Requests).Int64("held_requests", m.HeldRequests).
			Msg("acknowledged requests are left in the spool; an instance with this --spool takes them in")
	}

	m.InUse = false
	if s.Owned() {
		if err := s.report(ctx, m, began); err != nil {
			log.Warn().Err(err).Msg("the database wasn't told what is left in the spool")
		}
	}
}

func (s *Spool) measureNow(ctx context.Context) (*tally.Spool, error) {
	ctx, cancel := context.WithTimeout(ctx, measureTimeout)
	defer cancel()

	var skipped error
	before := s.bytes.Load()
	m, err := s.cfg.measure(ctx, func(name string) bool {
		f := s.failureOf(name)
		if f.skips() {
			skipped = fmt.Errorf("read %s: %w", name, f.err)
		}
		return f.skips()
	})
	if err != nil {
		return nil, err
	}

	s.bytes.Add(m.Bytes - before)
	s.metrics.show(&m)

	s.mu.Lock()
	defer s.mu.Unlock()
	if cause := errors.Join(s.takeErr, skipped); cause != nil {
		m.Error = inbox.ErrorText(cause.Error())
	}
	m.MaxBytes = s.cfg.MaxBytes
	m.Instance = s.cfg.Owner
	m.InUse = true
	return &m, nil
}

// report stores a measurement. If that keeps failing, the leader finds the spool unmeasured.
func (s *Spool) report(ctx context.Context, m *tally.Spool, began time.Time) (err error) {
	ctx, cancel := context.WithTimeout(ctx, checkTimeout)
	defer cancel()
	if m.ID, err = s.cfg.ID(ctx); err != nil {
		return err
	}
	return s.cfg.Database.Report(ctx, m, began)
}

const maxIDSize = 64

// creatingID keeps two tasks from giving a new folder two ids.
var creatingID sync.Mutex

// ID returns the spool's id in the database. A folder has a random one, which is created if it is missing.
func (f Files) ID(ctx context.Context) (string, error) {
	if !f.isFolder() {
		return f.Store.String(), nil
	}

	id, err := f.Store.Get(ctx, idName, maxIDSize)
	if errors.Is(err, fs.ErrNotExist) {
		id, err = f.createID(ctx)
	}
	if err != nil {
		return "", fmt.Errorf("read the spool's id: %w", err)
	}
	return inbox.ValidText(string(id)), nil
}

// createID gives a folder its id, unless another task just has.
func (f Files) createID(ctx context.Context) ([]byte, error) {
	creatingID.Lock()
	defer creatingID.Unlock()

	id, err := f.Store.Get(ctx, idName, maxIDSize)
	if errors.Is(err, fs.ErrNotExist) {
		id = []byte(newID())
		err = f.Store.Put(ctx, idName, id)
	}
	return id, err
}
