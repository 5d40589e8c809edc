package leader

import (
	"context"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/periodic"
)

// leaderFake is a database on which one of the leader's tasks has a problem.
type leaderFake struct {
	Store
	trouble   string
	deposed   atomic.Bool
	reclaimed atomic.Int64
	days      atomic.Int64 // for which there are partitions
	ahead     []int        // those that were asked for
}

func (f *leaderFake) Lead(context.Context, string, time.Duration) (int64, error) {
	if f.deposed.Load() {
		return 0, nil
	}
	return 1, nil
}

func (f *leaderFake) Yield(context.Context, string) error { return nil }

func (f *leaderFake) Reclaim(context.Context, string, int, func(int64, int) time.Duration) ([]inbox.Recorded, error) {
	f.reclaimed.Add(1)
	if f.trouble == "reclaim" {
		return nil, inbox.ErrUnavailable
	}
	return nil, nil
}

// stuck waits for a lock that is never released.
func (f *leaderFake) stuck(ctx context.Context, what string) error {
	if f.trouble != what {
		return nil
	}
	<-ctx.Done()
	return inbox.ErrUnavailable
}

func (f *leaderFake) MakePartitions(ctx context.Context, ahead int) (int, error) {
	f.ahead = append(f.ahead, ahead)
	made := max(ahead-int(f.days.Load()), 0)
	f.days.Add(int64(made))
	return made, f.stuck(ctx, "partitions")
}

func (f *leaderFake) DiscardOrphans(ctx context.Context, page int) (int, error) {
	if f.trouble != "orphans" {
		return 0, nil
	}
	select {
	case <-ctx.Done():
		return 0, inbox.ErrUnavailable
	case <-time.After(50 * time.Millisecond):
		return page, nil // and no end of them
	}
}

func (f *leaderFake) SweepLanes(context.Context, inbox.Lane, int) (int, inbox.Lane, error) {
	return 0, inbox.Lane{}, nil
}

func (f *leaderFake) Backlogs(ctx context.Context, _ int) ([]inbox.Backlog, error) {
	return nil, f.stuck(ctx, "counts")
}

func (f *leaderFake) Parking(context.Context) ([]inbox.ParkingPlace, error) { return nil, nil }

func (f *leaderFake) SourceStats(context.Context, *inbox.Reach) ([]inbox.SourceStats, error) {
	return nil, nil
}

// TestLeaderReclaimsWhateverElse: claims of processors that are gone come back even while another of the leader's tasks
// can't be done.
func TestLeaderReclaimsWhateverElse(t *testing.T) {
	for _, trouble := range []string{"none", "partitions", "orphans", "counts"} {
		t.Run(trouble, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := &leaderFake{trouble: trouble}
				l := New(Config{
					Store: f, Snapshots: fixed{&inbox.Snapshot{}}, Owner: "me", Registerer: prometheus.NewRegistry(),
					Logger: zerolog.Nop(), RefusedRatio: 1,
				})
				ctx, stop := context.WithCancel(t.Context())
				done := make(chan error)
				go func() { done <- l.Run(ctx) }()
				time.Sleep(5 * time.Minute)
				if n := f.reclaimed.Load(); n < 20 {
					t.Errorf("looked for lost claims %d times in five minutes", n)
				}
				stop()
				if err := <-done; err != nil {
					t.Error(err)
				}
			})
		})
	}
}

// TestPartitionsAreMadeAhead: a leader begins with the nearest day that is missing, has two weeks within a minute, and
// keeps them up.
func TestPartitionsAreMadeAhead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := &leaderFake{}
		f.days.Store(3)
		l := New(Config{
			Store: f, Snapshots: fixed{&inbox.Snapshot{}}, Owner: "me", Registerer: prometheus.NewRegistry(),
			Logger: zerolog.Nop(), RefusedRatio: 1,
		})
		ctx, stop := context.WithCancel(t.Context())
		done := make(chan error)
		go func() { done <- l.Run(ctx) }()
		time.Sleep(500 * time.Millisecond)
		if n := f.days.Load(); n != 4 {
			t.Errorf("after the first turn there are %d days, want one more than before", n)
		}
		time.Sleep(time.Minute)
		if n := f.days.Load(); n != 14 {
			t.Errorf("after a minute there are %d days, want 14", n)
		}
		f.days.Add(-1) // it is midnight
		time.Sleep(time.Hour)
		stop()
		if err := <-done; err != nil {
			t.Error(err)
		}
		if want := []int{1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 14}; f.days.Load() != 14 ||
			!slices.Equal(f.ahead, want) {
			t.Errorf("there are %d days, and those asked for were %v, want 14 and %v", f.days.Load(), f.ahead, want)
		}
	})
}

// TestFailingReclaim: the delay after a failed reclaim is no success, and a former leader forgets the failure.
func TestFailingReclaim(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, results := &leaderFake{trouble: "reclaim"}, periodic.NewResults(time.Now)
		l := New(Config{Store: f, Snapshots: fixed{&inbox.Snapshot{}}, Registerer: prometheus.NewRegistry()})
		go func() { _ = l.Run(results.Attach(t.Context())) }()
		time.Sleep(time.Minute)
		if got := results.Tasks()["reclaim"]; time.Since(got.FailingSince) != time.Minute-reclaimDelay {
			t.Errorf("reclaim = %+v, want it to fail since its first try", got)
		}
		turned := time.Unix(int64(testutil.ToFloat64(l.metrics.turned)), 0)
		if age := time.Since(turned); age < time.Minute-reclaimDelay || age > time.Minute {
			t.Errorf("the leader's work was last complete %s ago, want just before the first failure", age)
		}
		f.deposed.Store(true)
		time.Sleep(leaseRenew + leaderTurn)
		if got := results.Tasks(); len(got) != 1 {
			t.Errorf("a former leader has the tasks %v, want only the lease", got)
		}
	})
}

// fixed is sources and handlers that don't change.
type fixed struct{ snapshot *inbox.Snapshot }

func (f fixed) Current() *inbox.Snapshot { return f.snapshot }
