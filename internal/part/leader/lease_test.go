package leader

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/inboxd/inboxd/internal/inbox"
)

// interruptedStore is a database in which a leader's work can be interrupted.
type interruptedStore struct {
	leaderFake
	term  atomic.Int64
	down  atomic.Bool // the next renewal fails
	stall atomic.Bool // the next reclaim takes as long as the lease
	delay atomic.Int64
}

func (f *interruptedStore) Lead(context.Context, string, time.Duration) (int64, error) {
	if f.down.Swap(false) {
		return 0, inbox.ErrUnavailable
	}
	return 1 + f.term.Load(), nil
}

func (f *interruptedStore) Reclaim(
	_ context.Context, _ string, _ int, delay func(int64, int) time.Duration,
) ([]inbox.Recorded, error) {
	f.reclaimed.Add(1)
	f.delay.Store(int64(delay(1, 0)))
	if f.stall.Swap(false) {
		time.Sleep(leaderLease)
	}
	return nil, nil
}

// TestReclaimWaitsAfterAnInterruption: the claims' owners were probably interrupted too. They get time to record their
// results, or the handlers would get those deliveries again.
func TestReclaimWaitsAfterAnInterruption(t *testing.T) {
	for name, test := range map[string]struct {
		interrupt func(*interruptedStore)
		over      time.Duration // when the leader has certainly noticed
	}{
		"a failed renewal": {func(f *interruptedStore) { f.down.Store(true) }, leaseRenew + leaderTurn},
		"a new term":       {func(f *interruptedStore) { f.term.Add(1) }, leaseRenew + leaderTurn},
		"a standstill":     {func(f *interruptedStore) { f.stall.Store(true) }, leaderLease},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := &interruptedStore{}
				l := New(Config{Store: f, Snapshots: fixed{&inbox.Snapshot{}}, Registerer: prometheus.NewRegistry()})
				reclaimsWithin := func(d time.Duration) bool {
					before := f.reclaimed.Load()
					time.Sleep(d)
					return f.reclaimed.Load() > before
				}

				go func() { _ = l.Run(t.Context()) }()
				if reclaimsWithin(reclaimDelay - leaderTurn/2) {
					t.Error("a new leader reclaims without a delay")
				}
				if !reclaimsWithin(time.Minute) {
					t.Fatal("the leader doesn't reclaim")
				}

				test.interrupt(f)
				time.Sleep(test.over)
				if reclaimsWithin(reclaimDelay / 2) {
					t.Error("the leader reclaims right after the interruption")
				}
				if !reclaimsWithin(time.Minute) {
					t.Error("the leader doesn't reclaim again")
				}
			})
		})
	}
}

// TestAReclaimedDeliveryHasJitter: all claims of a crashed instance expire together.
func TestAReclaimedDeliveryHasJitter(t *testing.T) {
	t.Parallel()
	f := &interruptedStore{}
	h := &inbox.Handler{ID: 1, Backoff: inbox.Backoff{Base: time.Hour, Cap: time.Hour, Jitter: 0.1}}
	r := Reclaimer{
		Store: f, Snapshots: fixed{&inbox.Snapshot{Handlers: []*inbox.Handler{h}}},
		Reclaimed: newMetrics(prometheus.NewRegistry()).reclaimed,
	}
	if _, err := r.Turn(t.Context()); err != nil {
		t.Fatal(err)
	}
	if delay := time.Duration(f.delay.Load()); delay <= time.Hour || delay > 66*time.Minute {
		t.Errorf("the delay is %s, want an hour and up to a tenth more", delay)
	}
}
