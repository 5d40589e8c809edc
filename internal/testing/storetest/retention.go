package storetest

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/feature/retention"
)

// Age moves all received and finished timestamps back by the given number of days. In the first hour of a day it moves
// them one hour further, so that the rows of a test that has crossed midnight share a partition.
func (f *Fixture) Age(t *testing.T, days int) {
	t.Helper()
	hours := f.Value(t, `SELECT $1::int * 24 + (extract(hour FROM now() AT TIME ZONE 'UTC') = 0)::int`, days)
	f.Exec(t, `
SELECT make_partition(p, ((at - make_interval(hours => $1)) AT TIME ZONE 'UTC')::date)
FROM (SELECT 'inbox_message' AS p, received_at AS at FROM inbox_message
      UNION SELECT 'outcome', finished_at FROM outcome UNION SELECT 'attempt', finished_at FROM attempt) AS r
ORDER BY 1`, hours)
	for _, column := range []string{
		"inbox_message.received_at", "inbox_key.received_at", "inbox_biz_key.received_at", "delivery.received_at",
		"outcome.received_at", "outcome.finished_at",
		"attempt.finished_at", "source.created_at", "lookup_value.received_at", "sent_body.received_at",
		"latest_state.received_at",
	} {
		table, name, _ := strings.Cut(column, ".")
		f.Exec(t, fmt.Sprintf(`UPDATE %s SET %s = %[2]s - make_interval(hours => $1)`, table, name), hours)
	}
	f.ReadVersion(t)
}

// Retain removes expired data, as the leader does, and returns the partitions that were kept for unfinished work.
func (f *Fixture) Retain(t *testing.T) (kept []string) {
	t.Helper()
	days, err := f.ExpiredDays(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for i := range days {
		day := &days[i]
		if day.Whole || !day.Attached {
			rows, err := f.RemoveDay(t.Context(), day)
			if err != nil {
				t.Fatal(err)
			}
			if rows > 0 {
				kept = append(kept, fmt.Sprintf("%s %d", day.Table, rows))
			}
			continue
		}
		for sweep := (retention.Sweep{}); !sweep.Done; {
			if err := f.SweepDay(t.Context(), day, &sweep); err != nil {
				t.Fatal(err)
			}
		}
	}
	return kept
}

// MustSweep sweeps a table to its end, and returns the number of deleted rows.
func (f *Fixture) MustSweep(t *testing.T, table retention.SweptTable, days int) int64 {
	t.Helper()
	var sweep retention.Sweep
	for !sweep.Done {
		if err := f.Sweep(t.Context(), table, days, &sweep); err != nil {
			t.Fatal(err)
		}
	}
	return sweep.Deleted
}

// OldestDay returns the table's oldest expired day.
func (f *Fixture) OldestDay(t *testing.T, table string) retention.ExpiredDay {
	t.Helper()
	days, err := f.ExpiredDays(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	i := slices.IndexFunc(days, func(d retention.ExpiredDay) bool { return d.Table == table })
	if i < 0 {
		t.Fatalf("no day of %s is past its days: %+v", table, days)
	}
	return days[i]
}

// ExportOldestDay returns the archive data for the oldest day of messages.
func (f *Fixture) ExportOldestDay(t *testing.T) (day retention.ExpiredDay, messages []*retention.ArchivedMessage) {
	t.Helper()
	day = f.OldestDay(t, retention.MessageTable)
	for after := int64(0); ; {
		next, unfinished, err := f.ExportDay(t.Context(), &day, after, func(m *retention.ArchivedMessage) (bool, error) {
			messages = append(messages, m)
			return len(messages)%2 == 1, nil // as if a file were full
		})
		if err != nil {
			t.Fatal(err)
		}
		day.Keep = append(day.Keep, unfinished...)
		after = next
		if after == 0 {
			return day, messages
		}
	}
}
