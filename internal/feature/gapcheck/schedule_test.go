package gapcheck_test

import (
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/feature/gapcheck"
	"github.com/inboxd/inboxd/internal/inbox"
)

var noon = time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)

func before(minutes int) time.Time { return noon.Add(-time.Duration(minutes) * time.Minute) }

func TestDueCause(t *testing.T) {
	t.Parallel()
	type record = inbox.GapRecord
	for _, c := range []struct {
		name   string
		record record
		want   inbox.GapCause
	}{
		{"never checked", record{}, inbox.GapByChange},
		{"checked within the hour", record{ScheduledAt: before(59)}, ""},
		{"an hour later", record{ScheduledAt: before(60)}, inbox.GapByHour},
		{"the clock was set back", record{ScheduledAt: before(-600)}, inbox.GapByHour},
		{"first retry", record{ScheduledAt: before(5), Failures: 1}, inbox.GapByRetry},
		{"second retry, too early", record{ScheduledAt: before(9), Failures: 2}, ""},
		{"many failures", record{ScheduledAt: before(60), Failures: 100}, inbox.GapByRetry},
		{"hole", record{ScheduledAt: before(10), HoleAt: noon}, inbox.GapByHole},
		{"hole right after a check", record{ScheduledAt: before(4), HoleAt: noon}, ""},
		{"hole that was checked", record{ScheduledAt: before(14), HoleAt: before(14)}, ""},
		{"the end of the hole has settled", record{ScheduledAt: before(15), HoleAt: before(15)}, inbox.GapByHole},
		{"that was checked, too", record{ScheduledAt: before(15), HoleAt: before(30)}, ""},
		{"a day after a hole", record{ScheduledAt: before(10), RecheckAt: noon}, inbox.GapByRecheck},
	} {
		if got := gapcheck.DueCause(&c.record, &inbox.Source{UpdatedAt: before(1000)}, noon); got != c.want {
			t.Errorf("%s: DueCause = %q, want %q", c.name, got, c.want)
		}
	}
}

func TestObserve(t *testing.T) {
	t.Parallel()
	type stats = inbox.SourceStats
	silent := stats{LastAccepted: before(61), Quiet: 61 * time.Minute, SilentAfter: time.Hour}
	refusing := stats{LastAccepted: before(3), RefusedInARow: inbox.RefusedRun}
	for _, c := range []struct {
		name  string
		seen  []stats
		holes int
	}{
		{"first request", []stats{{}, {LastAccepted: noon}}, 0},
		{"steady traffic", []stats{{LastAccepted: before(28)}, {LastAccepted: before(14)}, {LastAccepted: noon}}, 0},
		{"long pause", []stats{{LastAccepted: before(15)}, {LastAccepted: noon}, {LastAccepted: noon}}, 1},
		{"silent", []stats{silent, silent}, 1},
		{"still refusing", []stats{refusing, refusing}, 0},
		{"accepting again", []stats{refusing, {LastAccepted: noon}, {LastAccepted: noon}}, 1},
		{"one forged request", []stats{{LastAccepted: before(3), RefusedInARow: 1}, {LastAccepted: noon}}, 0},
	} {
		var r inbox.GapRecord
		holes := 0
		for i := range c.seen {
			now := noon.Add(time.Duration(i) * time.Second)
			gapcheck.Observe(&r, &c.seen[i], now)
			if r.HoleAt.Equal(now) {
				holes++
			}
		}
		if holes != c.holes {
			t.Errorf("%s: %d holes, want %d", c.name, holes, c.holes)
		}
	}
}
