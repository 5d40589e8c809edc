package leader

import (
	"cmp"
	"context"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/internal/inbox"
)

// LeaseStore stores a lease that only one instance can own at a time.
type LeaseStore interface {
	// Lead acquires or renews the lease and returns its term, or 0 if another instance owns it.
	Lead(ctx context.Context, owner string, lease time.Duration) (term int64, err error)
	// Yield releases the lease.
	Yield(ctx context.Context, owner string) error
}

// leaseRenew is how often a lease is renewed.
const leaseRenew = 5 * time.Second

// Lease acquires and renews a leader lease for one instance.
type Lease struct {
	Store  LeaseStore
	Owner  string // this instance's name
	Length time.Duration
	Logger zerolog.Logger

	term    int64     // 0 if another instance owns the lease
	renewed time.Time // when Store.Lead was last called
}

// Term returns the lease's term, or 0 if another instance owns the lease.
func (l *Lease) Term() int64 { return l.term }

// Hold acquires or renews the lease if a renewal is due, and reports whether the term has changed.
func (l *Lease) Hold(ctx context.Context) (changed bool, err error) {
	if time.Since(l.renewed) < leaseRenew {
		return false, nil
	}
	started := time.Now()
	term, err := l.Store.Lead(ctx, l.Owner, l.Length)
	if err != nil {
		return false, err
	}
	l.renewed = started
	changed = term != l.term
	l.term = term
	return changed, nil
}

// Renew makes the next Hold contact the store, even if no renewal is due.
func (l *Lease) Renew() { l.renewed = time.Time{} }

// Yield releases the lease, even if ctx is done, so that another instance needn't wait for it to expire.
func (l *Lease) Yield(ctx context.Context) {
	if l.term == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 2*time.Second)
	defer cancel()
	if err := l.Store.Yield(ctx, l.Owner); err != nil {
		l.Logger.Warn().Err(err).Msg("can't release the leader lease; the next leader must wait for it to expire")
	}
}

// ReclaimStore releases expired claims.
type ReclaimStore interface {
	// Reclaim releases up to page expired claims, and records each as a failed attempt.
	Reclaim(
		ctx context.Context, owner string, page int, delay func(handler int64, retryCount int) time.Duration,
	) ([]inbox.Recorded, error)
}

// reclaimDelay is how long no claims are released after a change of leader or a database outage. It gives the claims'
// owners time to record their results first.
const reclaimDelay = 15 * time.Second

// Reclaimer releases the expired claims of processors that have stopped or lost their connection.
type Reclaimer struct {
	Store     ReclaimStore
	Snapshots Snapshots
	Owner     string        // this instance's name
	Delay     time.Duration // how long to wait after an interruption before releasing claims
	Reclaimed prometheus.Counter
	Logger    zerolog.Logger

	since time.Time // the start of the current uninterrupted period; zero after an interruption
}

// Interrupted restarts the delay at the next Turn.
func (r *Reclaimer) Interrupted() { r.since = time.Time{} }

// waits reports whether the delay after an interruption is still running.
func (r *Reclaimer) waits() bool {
	r.since = cmp.Or(r.since, time.Now())
	return time.Since(r.since) < r.Delay
}

// Turn releases the expired claims and returns their number.
func (r *Reclaimer) Turn(ctx context.Context) (n int, err error) {
	if r.waits() {
		return 0, nil
	}
	snapshot := r.Snapshots.Current()
	delay := func(handler int64, retryCount int) time.Duration {
		if h := snapshot.Handler(handler); h != nil {
			return h.Backoff.Jittered(retryCount)
		}
		return 0 // the handler was deleted, so the delivery will be discarded
	}
	for {
		reclaimed, err := r.Store.Reclaim(ctx, r.Owner, leaderPage, delay)
		if err != nil {
			return n, err
		}
		n += len(reclaimed)
		r.Reclaimed.Add(float64(len(reclaimed)))
		if len(reclaimed) > 0 {
			r.Logger.Warn().Int("claims", len(reclaimed)).Msg("released claims whose lease had expired")
		}
		if len(reclaimed) < leaderPage {
			return n, nil
		}
	}
}
