package periodic_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/internal/lib/periodic"
)

// numbered returns a task whose runs take a second and fail with their number.
func numbered(name string) periodic.Task {
	runs := 0
	return periodic.Task{Name: name, Every: time.Hour, Do: func(context.Context) error {
		time.Sleep(time.Second)
		runs++
		return fmt.Errorf("run %d", runs)
	}}
}

func TestRunNow(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		control, results := &periodic.Control{OnDemand: []string{"held"}}, periodic.NewResults(time.Now)
		control.Delays = map[string]time.Duration{"late": time.Minute}
		stop := periodic.Start(results.Attach(control.Attach(t.Context())), zerolog.Nop(),
			numbered("usual"), numbered("held"), numbered("late"))
		want := func(task, result string, after time.Duration) {
			t.Helper()
			began := time.Now()
			err := control.RunNow(t.Context(), task)
			if fmt.Sprint(err) != result || results.Tasks()[task].Error != result || time.Since(began) != after {
				t.Errorf("RunNow(%s) = %v after %v, want a recorded %s after %v", task, err, time.Since(began), result, after)
			}
		}
		synctest.Wait()
		want("usual", "run 2", 2*time.Second) // the run in progress began before the request
		want("late", "run 1", time.Second)
		time.Sleep(2 * time.Hour)
		want("held", "run 1", time.Second)
		stop()
		for _, task := range []string{"usual", "unknown"} {
			if err := control.RunNow(t.Context(), task); !errors.Is(err, periodic.ErrNotRunning) {
				t.Errorf("RunNow(%s) = %v, want ErrNotRunning", task, err)
			}
		}
	})
}
