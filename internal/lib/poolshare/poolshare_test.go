package poolshare

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/internal/lib/periodic"
)

// InUse returns the number of slots that are taken.
func (s *Share) InUse() int { return len(s.limits[0]) }

func TestAFullShareLeavesTheOthersAlone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		whole := New(nil)
		full, other := whole.Limited(1), whole.Limited(1)
		leave, entered := full.enter(t.Context()), false
		go func() { full.enter(t.Context())(); entered = true }()
		other.enter(t.Context())()
		if synctest.Wait(); entered {
			t.Error("a share of one has two users")
		}
		leave()
		if synctest.Wait(); !entered {
			t.Error("the second user still waits")
		}
	})
}

func TestTasksTakeTurns(t *testing.T) {
	for takes, want := range map[time.Duration]time.Duration{
		time.Millisecond: time.Millisecond, time.Hour: longestTurn,
	} {
		synctest.Test(t, func(t *testing.T) {
			share, began, waits := New(nil), time.Now(), make(chan time.Duration)
			task := periodic.Task{Every: 24 * time.Hour, Do: func(ctx context.Context) error {
				defer share.enter(ctx)()
				waits <- time.Since(began)
				periodic.Sleep(ctx, takes)
				return nil
			}}
			defer periodic.Start(t.Context(), zerolog.Nop(), task, task)()
			<-waits
			if share.enter(t.Context())(); time.Since(began) > 0 {
				t.Error("a request waits for a task")
			}
			if got := <-waits; got != want {
				t.Errorf("behind a task that takes %s, the next waits for %s, want %s", takes, got, want)
			}
		})
	}
}
