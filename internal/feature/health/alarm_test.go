package health_test

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/feature/health"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

func TestAlarmOfAPredecessor(t *testing.T) {
	t.Parallel()
	stopped := time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)
	for name, test := range map[string]struct {
		stoppedAt             time.Time
		sawOutage, hasNoSpool bool
		want                  []int64
		needsAction           bool
	}{
		"there is none":                     {time.Time{}, true, true, nil, false},
		"this instance began in the outage": {stopped, true, false, []int64{1, 2}, false},
		"and has no spool":                  {stopped, true, true, []int64{1, 2}, true},
		"this instance began after it":      {stopped, false, true, []int64{2}, false},
	} {
		told := make(chan int64, 10)
		alarm := &health.Alarm{
			Failure:     func() (tally.Failure, bool) { return tally.Failure{}, false },
			Refuses:     func() bool { return test.hasNoSpool },
			Clock:       func() time.Time { return stopped.Add(time.Hour) },
			Predecessor: func() (time.Time, bool, bool) { return test.stoppedAt, test.sawOutage, true },
			Handlers: func(inbox.Notice) []*inbox.Handler {
				return []*inbox.Handler{{ID: 1}, {ID: 2, Format: inbox.FormatPagerDuty}}
			},
			Send: func(_ context.Context, h *inbox.Handler, _ int64, n inbox.Notice) error {
				told <- h.ID
				if n.Type != inbox.NoticeIncidentClosed || n.NeedsAction != test.needsAction {
					t.Errorf("%s: the notice is %+v", name, n)
				}
				return nil
			},
		}
		for range 2 {
			if _, err := alarm.Task().Step(t.Context()); err != nil {
				t.Fatal(err)
			}
		}
		var got []int64
		for len(told) > 0 {
			got = append(got, <-told)
		}
		slices.Sort(got)
		if !slices.Equal(got, test.want) || alarm.Told(stopped) {
			t.Errorf("%s: the handlers %v are told, want %v", name, got, test.want)
		}
	}
}
