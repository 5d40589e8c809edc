package retention_test

import (
	"context"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/inboxd/inboxd/internal/feature/retention"
	"github.com/inboxd/inboxd/internal/testing/faults"
)

// expiredRow is a message or its outcome, past its retention period.
type expiredRow struct {
	table    string
	message  int64
	day      int
	archived bool
	removed  bool
}

// unfinishedMessage has a delivery that is unfinished at each export, and finishes just before each removal.
const unfinishedMessage = 2

// expiredRows is a database and an archive as one process sees them. The last day has expired for only some sources.
type expiredRows struct {
	process *faults.Process
	mu      *sync.Mutex // guards the rows
	rows    []*expiredRow
}

func (e expiredRows) ExpiredDays(ctx context.Context) ([]retention.ExpiredDay, error) {
	return faults.Call(ctx, e.process, "database list", func() (days []retention.ExpiredDay, _ error) {
		for _, table := range []string{retention.MessageTable, "outcome"} {
			for day := 1; day <= 3; day++ {
				at := time.Date(1999, 1, day, 0, 0, 0, 0, time.UTC)
				days = append(days, retention.ExpiredDay{
					Table: table, Partition: table + at.Format("_02"), Day: at, Whole: day < 3, Attached: true,
				})
			}
		}
		return days, nil
	})
}

func (e expiredRows) change(ctx context.Context, name string, do func(*expiredRow)) error {
	return faults.Do(ctx, e.process, name, func() error {
		e.mu.Lock()
		defer e.mu.Unlock()
		for _, row := range e.rows {
			if !row.removed {
				do(row)
			}
		}
		return nil
	})
}

// Export archives a message with those of its outcomes that are left.
func (e expiredRows) Export(ctx context.Context, day *retention.ExpiredDay) (_ int, unfinished []int64, _ error) {
	var finished []int64
	for _, row := range e.rows {
		switch {
		case row.table != retention.MessageTable || row.day != day.Day.Day():
		case row.message == unfinishedMessage:
			unfinished = append(unfinished, row.message)
		default:
			finished = append(finished, row.message)
		}
	}

	archive := func(row *expiredRow) { row.archived = row.archived || slices.Contains(finished, row.message) }
	if err := e.change(ctx, "archive export", archive); err != nil {
		return 0, nil, err
	}
	return len(finished), unfinished, nil
}

func (e expiredRows) RemoveDay(ctx context.Context, day *retention.ExpiredDay) (int64, error) {
	d := *day
	return 0, e.change(ctx, "database remove", func(row *expiredRow) {
		row.removed = row.table == d.Table && row.day == d.Day.Day() && !slices.Contains(d.Keep, row.message)
	})
}

func (e expiredRows) SweepDay(ctx context.Context, day *retention.ExpiredDay, sweep *retention.Sweep) error {
	_, err := e.RemoveDay(ctx, day)
	sweep.Done = err == nil
	return err
}

func (expiredRows) Sweep(_ context.Context, _ retention.SweptTable, _ int, sweep *retention.Sweep) error {
	sweep.Done = true
	return nil
}

// Whichever call fails, retention removes only what is archived, and removes all of that in the end.
func TestRetentionUnderFaults(t *testing.T) {
	t.Parallel()
	faults.Each(t, func(t *testing.T, run *faults.Run) {
		var (
			mu   sync.Mutex
			rows []*expiredRow
		)
		for i, days := range [][2]int{{1, 1}, {1, 1}, {1, 2}, {2, 2}, {2, 1}, {2, 3}, {3, 3}} {
			rows = append(rows,
				&expiredRow{table: retention.MessageTable, message: int64(i + 1), day: days[0]},
				&expiredRow{table: "outcome", message: int64(i + 1), day: days[1]})
		}

		stop := run.Start(func(ctx context.Context, p *faults.Process) {
			e := expiredRows{process: p, mu: &mu, rows: rows}
			leading := func() bool { return true }
			cfg := retention.Config{Store: e, Archiver: e, Leading: leading, Registerer: prometheus.NewRegistry()}
			_ = retention.NewRunner(cfg).Run(ctx)
		})
		time.Sleep(time.Minute)
		mu.Lock()
		for pair := range slices.Chunk(rows, 2) {
			if message, outcome := pair[0], pair[1]; outcome.removed && !message.removed {
				t.Errorf("message %d has outlived its outcome", message.message)
			}
		}
		mu.Unlock()

		run.Pause()
		time.Sleep(time.Hour + time.Minute) // until after the next turn
		stop()

		for _, row := range rows {
			if want := row.message != unfinishedMessage; row.archived != want || row.removed != want {
				t.Errorf("the row is %+v, want archived and removed to be %t", *row, want)
			}
		}
	})
}
