// Package spool keeps verified requests in a folder or a bucket while PostgreSQL can't commit them, and passes them on
// when it can again. docs/spool.md states its guarantees, and docs/design/decisions-spool.md explains them.
//
// A request is answered after its file is written, and a file is deleted after its requests are committed. A crash
// between two steps only repeats a step, and the unique key makes that harmless.
package spool

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"
	"golang.org/x/sync/semaphore"

	"github.com/inboxd/inboxd/internal/lib/periodic"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

// Database is what a Spool needs of PostgreSQL, apart from storing messages. DB implements it.
type Database interface {
	// Probe fails if the database can't commit. used announces that this instance has written to the spool. Probe
	// reports whether any instance has announced that within the last seconds.
	Probe(ctx context.Context, used bool) (inUse bool, err error)
	// AwaitBreak waits for d. It returns an error as soon as the connection that Probe uses breaks.
	AwaitBreak(ctx context.Context, d time.Duration) error
	// Lease makes owner the one who empties a spool, unless another instance is.
	Lease(ctx context.Context, id, owner string, d time.Duration) (bool, error)
	// Report stores the measurement of a spool that began at the given time.
	Report(ctx context.Context, s *tally.Spool, began time.Time) error
	// Identify describes the database to the spool with this id. It fails if the database can't commit.
	Identify(ctx context.Context, id string) (*Identity, error)
}

// Config configures a Spool. All fields except Logger are required.
type Config struct {
	Files
	MaxBytes int64 // of the files that wait for the database
	Database Database
	Owner    string // the instance's name

	// Unable returns an error if this instance can't use secrets that others can. It then leaves the spool to them.
	Unable func() error
	// Checked is called regularly with the result of a test of the store that began at the given time. unfit says
	// why a store that works isn't good enough for ordered requests.
	Checked func(began time.Time, err, unfit error)

	Registerer prometheus.Registerer
	Logger     zerolog.Logger

	// IsHeldCopy reports whether the database is held as a copy, which uses no spool. It may be nil.
	IsHeldCopy func(context.Context) (bool, error)
}

// Spool is one instance's use of a spool.
type Spool struct {
	cfg     Config
	metrics *metrics
	started time.Time

	writes  chan *write
	stopped chan struct{} // closed when no more writes are accepted
	used    atomic.Bool   // it has written since the last probe

	// Times since started.
	failedAt   atomic.Int64 // when the database last failed or was late
	workedAt   atomic.Int64 // when the last successful probe began
	troubledAt atomic.Int64 // the last sign that an instance may have spooled a request
	emptyAt    atomic.Int64 // when the last list began that found no file
	slowCallAt atomic.Int64 // when slowCall was measured
	lateAt     atomic.Int64 // when a request last gave up waiting for a scan
	lateSince  atomic.Int64 // since when requests have kept doing so

	slowCall atomic.Int64 // see callTime
	bytes    atomic.Int64 // as last measured, with what this instance has written and deleted since
	verdict  atomic.Pointer[verdict]

	behind     atomic.Bool   // the spool has more files than a request waits for
	wake       chan struct{} // starts a regular scan
	awaited    chan struct{} // starts scan
	scan       atomic.Pointer[scan]
	committing chan struct{}       // full while a scan commits; a mutex would stop the virtual clock of tests
	committed  sync.Map            // see isCommitted
	reads      sync.Map            // of *sharedRead, by name
	calls      *semaphore.Weighted // see beginCall

	mu       sync.Mutex // guards the fields below
	storeErr error      // why the store can't be used; nil if it can
	brokenAt time.Time  // when storeErr was first set
	takeErr  error      // why the last scan failed
	failing  map[string]*failure
}

// New returns a Spool. It accepts requests while Run is running.
func New(cfg Config) *Spool {
	s := &Spool{
		cfg: cfg, metrics: newMetrics(cfg.Registerer), started: time.Now(),
		writes: make(chan *write), stopped: make(chan struct{}), wake: make(chan struct{}, 1),
		awaited: make(chan struct{}, 1), calls: semaphore.NewWeighted(concurrency), failing: make(map[string]*failure),
		committing: make(chan struct{}, 1),
	}
	s.scan.Store(newScan())
	s.verdict.Store(&verdict{err: errUndecided})
	s.metrics.limit.Set(float64(cfg.MaxBytes))
	return s
}

// Take commits requests in their order. It sets Held in those that must wait for an operator. After an error, all of
// them are passed again.
type Take func(ctx context.Context, requests []*Request) error

// Run writes, empties and watches the spool until ctx is done. Stop the callers of Write before that.
func (s *Spool) Run(ctx context.Context, take Take) {
	var wg sync.WaitGroup
	wg.Go(func() { s.runWriter(ctx) })
	wg.Go(func() { s.runRegularScans(ctx, take) })
	wg.Go(func() { s.runAwaitedScans(ctx, take) })
	// The probe and the check log what their failures mean for requests.
	wg.Go(func() { periodic.Run(ctx, zerolog.Nop(), s.probeTask(), s.checkTask()) })
	periodic.Run(ctx, s.cfg.Logger, s.ownerTask(), s.measureTask())

	wg.Wait()
	s.leave(context.WithoutCancel(ctx))
}

// ErrFull means that the spool has reached its size limit.
var ErrFull = errors.New("the spool has reached --spool-max-size")

// Unusable returns why a write would probably fail now, or nil.
func (s *Spool) Unusable() error { return cmp.Or(s.refusal(), s.broken()) }

// refusal returns why no write is tried. Another database would take in the requests of a foreign spool.
func (s *Spool) refusal() error {
	if err := s.foreign(); err != nil || s.bytes.Load() < s.cfg.MaxBytes {
		return err
	}
	return ErrFull
}

func (s *Spool) broken() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.storeErr
}

// brokenFor returns 0 if the store works.
func (s *Spool) brokenFor() time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.storeErr == nil {
		return 0
	}
	return time.Since(s.brokenAt)
}

// setBroken records the result of a write or a check.
func (s *Spool) setBroken(err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if (err == nil) != (s.storeErr == nil) {
		if err == nil {
			s.cfg.Logger.Info().Msg("the spool can be written again")
		} else {
			s.brokenAt = time.Now()
			s.cfg.Logger.Error().Err(err).Msg("the spool can't be written")
		}
	}
	s.storeErr = err
}

func (s *Spool) now() int64 { return int64(time.Since(s.started)) }

func (s *Spool) since(at *atomic.Int64) time.Duration { return time.Duration(s.now() - at.Load()) }
