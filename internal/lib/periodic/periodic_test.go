package periodic_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/internal/lib/periodic"
)

func TestRun(t *testing.T) {
	const s, stopAt = time.Second, 10*time.Second + time.Second/2
	for _, tt := range []struct {
		name               string
		delay, work, pause time.Duration
		want               []time.Duration // when the turns begin
		returns            time.Duration
	}{
		{"no delay", 0, 0, 4 * s, []time.Duration{0, 4 * s, 8 * s}, stopAt},
		{"a delay", 3 * s, 0, 4 * s, []time.Duration{3 * s, 7 * s}, stopAt},
		{"stopped during the delay", time.Hour, 0, s, nil, stopAt},
		{"the pause follows the work", 0, 2 * s, 4 * s, []time.Duration{0, 6 * s}, stopAt},
		{"stopped during a turn without a pause", 0, 4 * s, 0, []time.Duration{0, 4 * s, 8 * s}, 12 * s},
		{"a negative pause", 0, 4 * s, -s, []time.Duration{0, 4 * s, 8 * s}, 12 * s},
	} {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithTimeout(t.Context(), stopAt)
				defer cancel()
				started := time.Now()
				var got []time.Duration
				step := func(context.Context) (time.Duration, error) {
					got = append(got, time.Since(started))
					time.Sleep(tt.work)
					return tt.pause, nil
				}
				periodic.Run(ctx, zerolog.Nop(), periodic.Task{Delay: tt.delay, Step: step})
				if took := time.Since(started); !slices.Equal(got, tt.want) || took != tt.returns {
					t.Errorf("turns at %v and return at %v, want %v and %v", got, took, tt.want, tt.returns)
				}
			})
		})
	}
}

func hang(ctx context.Context) error {
	<-ctx.Done()
	return ctx.Err()
}

// TestFailures: beside a task that hangs, an hourly task is retried soon, logs once, and returns to its pace.
func TestFailures(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var (
			log  strings.Builder
			runs []float64
		)
		started, results := time.Now(), periodic.NewResults(time.Now)
		stop := periodic.Start(results.Attach(t.Context()), zerolog.New(&log), periodic.Task{Name: "hangs", Do: hang},
			periodic.Task{Name: "hourly", Every: time.Hour, Do: func(context.Context) error {
				runs = append(runs, time.Since(started).Seconds())
				if len(runs) <= 3 {
					return errors.New("broken")
				}
				return nil
			}})
		time.Sleep(time.Minute)
		if got := results.Tasks()["hourly"]; !got.FailingSince.Equal(started) || !got.SucceededAt.IsZero() {
			t.Errorf("while it fails, the result is %+v", got)
		}
		time.Sleep(2 * time.Hour)
		if got := results.Tasks()["hourly"]; !got.FailingSince.IsZero() || got.SucceededAt.IsZero() || got.Error != "broken" {
			t.Errorf("after its recovery, the result is %+v", got)
		}
		stop()
		if want := []float64{0, 15, 45, 105, 3705}; !slices.Equal(runs, want) {
			t.Errorf("runs at %v s, want %v", runs, want)
		}
		if strings.Count(log.String(), "\n") != 2 {
			t.Errorf("the log is %s, want one failure and the recovery", &log)
		}
	})
}

func TestLead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		started, results, resets := time.Now(), periodic.NewResults(time.Now), make(chan bool, 9)
		inOddMinutes := func() bool { return time.Since(started)/time.Minute%2 == 1 }
		go periodic.Lead(results.Attach(t.Context()), zerolog.Nop(), inOddMinutes, func() { resets <- true },
			periodic.Task{Name: "hangs", Do: hang}, periodic.Task{Name: "times out", Timeout: time.Second, Do: hang})
		time.Sleep(5 * time.Second)
		for minute := range 4 {
			got := results.Tasks()
			if len(got) != minute%2*2 || (got["times out"].Error != "") != inOddMinutes() || len(resets) != minute/2 {
				t.Errorf("in minute %d the tasks are %v, after %d resets", minute, got, len(resets))
			}
			time.Sleep(time.Minute)
		}
	})
}

func TestFlush(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var completed []bool
		flush := func(ctx context.Context) error {
			completed = append(completed, periodic.Sleep(ctx, time.Second))
			return nil
		}
		stop := periodic.Start(t.Context(), zerolog.Nop(), periodic.Task{Every: time.Hour, Flush: true, Do: flush})
		time.Sleep(time.Millisecond)
		stop()
		if !slices.Equal(completed, []bool{true, true}) {
			t.Errorf("completed = %v, want the run in flight and a last one", completed)
		}
	})
}

func TestARunThatHangsIsFailing(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		results := periodic.NewResults(time.Now)
		began := time.Now()
		defer periodic.Start(results.Attach(t.Context()), zerolog.Nop(), periodic.Task{Name: "export", Do: hang})()
		time.Sleep(62 * time.Minute) // of the bubble's clock
		if got := results.Tasks()["export"]; !got.FailingSince.Equal(began) {
			t.Errorf("the result is %+v, want a failure since %s", got, began)
		}
	})
}
