package inbox_test

import (
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
)

func TestLockTableCheckChange(t *testing.T) {
	t.Parallel()
	days := func(messages, outcomes int) inbox.Retention {
		return inbox.Retention{MessageDays: messages, OutcomeDays: outcomes}
	}
	usual := inbox.LockTable{PerProcess: 64, Processes: 122, PerDay: 13}
	tiny := inbox.LockTable{PerProcess: 10, Processes: 30, PerDay: 13}
	large := inbox.LockTable{PerProcess: 512, Processes: 122, PerDay: 13}
	old := usual
	old.PastDays = 550

	for name, tc := range map[string]struct {
		table    inbox.LockTable
		from, to inbox.Retention
		accepted bool
	}{
		"the longest period":        {usual, days(30, 30), days(463, 463), true},
		"a day more":                {usual, days(30, 30), days(464, 464), false},
		"only outcomes":             {usual, days(30, 30), days(30, 464), false},
		"forever":                   {usual, days(30, 30), days(0, 0), false},
		"forever with many locks":   {large, days(30, 30), days(0, 0), true},
		"the default on any server": {tiny, days(7, 7), days(30, 30), true},
		"a stored period":           {usual, days(1825, 0), days(1825, 0), true},
		"a shorter period":          {usual, days(0, 0), days(1825, 1825), true},
		"longer messages":           {usual, days(30, 0), days(1825, 0), false},
		"the days that exist":       {old, days(7, 7), days(550, 550), true},
		"more days than exist":      {old, days(7, 7), days(551, 551), false},
	} {
		if err := tc.table.CheckChange(tc.from, tc.to); (err == nil) != tc.accepted {
			t.Errorf("%s: CheckChange = %v, want it accepted: %t", name, err, tc.accepted)
		}

		nearest := tc.table.Nearest(tc.from, tc.to)
		if err := tc.table.CheckChange(tc.from, nearest); err != nil || (nearest == tc.to) != tc.accepted {
			t.Errorf("%s: Nearest = %+v, for which CheckChange = %v", name, nearest, err)
		}
	}
}
