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
		full := whole.Limited(1)
		other := whole.Limited(1)
		leave := full.Enter(t.Context())
		entered := false
		go func() { full.Enter(t.Context())(); entered = true }()
		other.Enter(t.Context())()
		synctest.Wait()
		if entered {
			t.Error("a share of one has two users")
		}
		leave()
		synctest.Wait()
		if !entered {
			t.Error("the second user still waits")
		}
	})
}

func TestTasksTakeTurns(t *testing.T) {
	for takes, want := range map[time.Duration]time.Duration{
		time.Millisecond: time.Millisecond, time.Hour: poolshare.LongestTurn,
	} {
		synctest.Test(t, func(t *testing.T) {
			share := poolshare.New(nil)
			began := time.Now()
			waits := make(chan time.Duration)
			task := periodic.Task{Every: 24 * time.Hour, Do: func(ctx context.Context) error {
				defer share.Enter(ctx)()
				waits <- time.Since(began)
				periodic.Sleep(ctx, takes)
				return nil
			}}
			defer periodic.Start(t.Context(), zerolog.Nop(), task, task)()
			<-waits
			share.Enter(t.Context())()
			if time.Since(began) > 0 {
				t.Error("a request waits for a task")
			}
			if got := <-waits; got != want {
				t.Errorf("behind a task that takes %s, the next waits for %s, want %s", takes, got, want)
			}
		})
	}
}
