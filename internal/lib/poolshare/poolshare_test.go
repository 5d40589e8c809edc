package poolshare_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/internal/lib/periodic"
	"github.com/inboxd/inboxd/internal/lib/poolshare"
)

func TestAFullShareLeavesTheOthersAlone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		whole := poolshare.New(nil)
		full, other := whole.Limited(1), whole.Limited(1)
		leave, entered := full.Enter(t.Context()), false
		go func() { full.Enter(t.Context())(); entered = true }()
		other.Enter(t.Context())()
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
		time.Millisecond: time.Millisecond, time.Hour: poolshare.LongestTurn,
	} {
		synctest.Test(t, func(t *testing.T) {
			share, began, waits := poolshare.New(nil), time.Now(), make(chan time.Duration)
			task := periodic.Task{Every: 24 * time.Hour, Do: func(ctx context.Context) error {
				defer share.Enter(ctx)()
				waits <- time.Since(began)
				periodic.Sleep(ctx, takes)
				return nil
			}}
			defer periodic.Start(t.Context(), zerolog.Nop(), task, task)()
			<-waits
			if share.Enter(t.Context())(); time.Since(began) > 0 {
				t.Error("a request waits for a task")
			}
			if got := <-waits; got != want {
				t.Errorf("behind a task that takes %s, the next waits for %s, want %s", takes, got, want)
			}
		})
	}
}
