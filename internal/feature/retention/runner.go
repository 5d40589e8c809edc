package retention

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/inboxd/inboxd/internal/lib/meter"
	"github.com/inboxd/inboxd/internal/lib/periodic"
)

// Store deletes data that is past its retention period.
type Store interface {
	// ExpiredDays lists the daily partitions that contain expired rows, in the order in which they must be removed.
	ExpiredDays(ctx context.Context) ([]ExpiredDay, error)
	// RemoveDay removes a partition that has expired for all sources. It returns the number of rows that were kept for
	// unfinished deliveries; if there are any, a partition for the day remains. It returns ErrBusy if another session is
	// using the partition, and ErrUnfinished if there are too many such rows.
	RemoveDay(ctx context.Context, day *ExpiredDay) (kept int64, err error)
	// SweepDay deletes one page of a partition's expired rows. It returns ErrBusy as RemoveDay does.
	SweepDay(ctx context.Context, day *ExpiredDay, sweep *Sweep) error
	// Sweep deletes the rows older than days from one page of a table. Keys use their source's retention instead.
	Sweep(ctx context.Context, table SweptTable, days int, sweep *Sweep) error
}

// Archiver stores copies of messages that are about to be removed.
type Archiver interface {
	// Export archives a day's expired messages. It returns their number, and the ids of the messages that it skipped
	// because they are unfinished. It returns ErrUnfinished if there are too many of those.
	Export(ctx context.Context, day *ExpiredDay) (messages int, unfinished []int64, err error)
}

// The intervals of retention.
const (
	retentionEvery = time.Hour
	sweepEvery     = 24 * time.Hour // for the tables without partitions
	pageTimeout    = 30 * time.Second
)

// lateDays is the number of days for which a late arrival can be detected. No provider retries for longer.
const lateDays = 30

// Config configures a Runner. All fields except Archiver and Logger are required.
type Config struct {
	Store      Store
	Archiver   Archiver    // nil disables archiving
	Leading    func() bool // reports whether this instance is the leader
	AuditDays  int         // how long the audit log is kept; 0 means forever
	JobDays    int         // how long finished jobs are kept; 0 means forever
	Registerer prometheus.Registerer
	Logger     zerolog.Logger
}

// Runner deletes expired data while this instance is the leader. After each page it pauses for as long as the page
// took. Its progress is in the database, so another leader can continue the work.
type Runner struct {
	cfg     Config
	paging  chan struct{} // full while a page runs
	deleted *prometheus.CounterVec
	removed *prometheus.CounterVec
	held    *prometheus.GaugeVec

	archived prometheus.Counter
	exported map[string][]int64 // archived partitions that aren't removed yet, with the skipped messages
}

// NewRunner creates a Runner and registers its metrics.
func NewRunner(cfg Config) *Runner {
	r := &Runner{cfg: cfg, paging: make(chan struct{}, 1), exported: make(map[string][]int64)}
	r.deleted = meter.CounterVec(cfg.Registerer, "inboxd_retention_rows_total",
		"Rows past their retention period that were deleted individually.", "table")
	r.removed = meter.CounterVec(cfg.Registerer, "inboxd_retention_partitions_total",
		"Partitions past their retention period that were removed.", "table")
	r.held = meter.GaugeVec(cfg.Registerer, "inboxd_retention_held",
		"Partitions that are kept past their retention period because they contain unfinished deliveries, are in "+
			"use, or can't be archived. Reported only by the leader.", "table", "reason")
	r.archived = meter.Counter(cfg.Registerer, "inboxd_archived_messages_total",
		"Messages past their retention period that were copied to the "+
			"archive.")
	return r
}

// Run deletes expired data until ctx is done.
func (r *Runner) Run(ctx context.Context) error {
	reset := func() { clear(r.exported); r.held.Reset() }
	periodic.Lead(ctx, r.cfg.Logger, r.cfg.Leading, reset,
		periodic.Task{Name: "retention", Every: retentionEvery, Do: r.days},
		periodic.Task{Name: "retention_rows", Every: sweepEvery, Do: r.tables})
	return nil
}

// page runs one unit of work, and then pauses for as long as it took. Only one page runs at a time: while a partition
// is truncated or detached, a sweep could miss the messages that stay in it, and delete their keys and sent bodies.
func (r *Runner) page(ctx context.Context, work func(context.Context) error) error {
	r.paging <- struct{}{}
	defer func() { <-r.paging }()
	started := time.Now()
	limited, cancel := context.WithTimeout(ctx, pageTimeout)
	defer cancel()
	if err := work(limited); err != nil {
		return err
	}
	if !periodic.Sleep(ctx, time.Since(started)) {
		return ctx.Err()
	}
	return nil
}

// days removes expired data from the partitioned tables. If a day's messages can't be removed yet, the attempts and
// outcomes from that day on are kept too, because a message must not outlive its outcomes.
func (r *Runner) days(ctx context.Context) error {
	days, err := r.cfg.Store.ExpiredDays(ctx)
	if err != nil {
		return err
	}
	r.held.Reset()
	var (
		failed []error
		held   time.Time // the first day whose messages can't be removed yet; zero for none
		kept   []int64   // messages that aren't archived yet; their attempts and outcomes are kept too
	)
	for i := range days {
		day := &days[i]
		if day.Table != MessageTable && !held.IsZero() && !day.Day.AddDate(0, 0, 1).Before(held) {
			continue // if the clock was set back, an outcome may be in the previous day
		}
		day.Keep = kept
		reason := "archive"
		if day.Table == MessageTable && day.Attached && !day.Detaching {
			err = r.archive(ctx, day)
			kept = append(kept, day.Keep...)
		}
		if err == nil {
			reason = "read"
			err = r.expire(ctx, day)
		}
		if ctx.Err() != nil {
			return err
		}
		if err != nil {
			if errors.Is(err, ErrUnfinished) {
				reason = "unfinished"
			}
			r.held.WithLabelValues(day.Table, reason).Inc()
			if day.Table == MessageTable && held.IsZero() {
				held = day.Day
			}
			failed = append(failed, err)
			err = nil
		}
	}
	return errors.Join(failed...)
}

// archive exports a day's messages, unless it has already done so and they are not removed yet.
func (r *Runner) archive(ctx context.Context, day *ExpiredDay) (err error) {
	day.Keep = nil
	if r.cfg.Archiver == nil {
		return nil
	}
	key := exportKey(day)
	unfinished, ok := r.exported[key]
	if !ok {
		var n int
		if n, unfinished, err = r.cfg.Archiver.Export(ctx, day); err != nil {
			return fmt.Errorf("archive %s: %w", day.Partition, err)
		}
		r.archived.Add(float64(n))
		r.exported[key] = unfinished
	}
	day.Keep = unfinished
	return nil
}

func exportKey(day *ExpiredDay) string {
	return fmt.Sprint(day.Partition, day.Whole, day.Sources)
}

// expire removes a day's expired rows.
func (r *Runner) expire(ctx context.Context, day *ExpiredDay) (err error) {
	var sweep Sweep
	for !sweep.Done && err == nil {
		err = r.page(ctx, func(ctx context.Context) error { return r.day(ctx, day, &sweep) })
	}
	r.deleted.WithLabelValues(day.Table).Add(float64(sweep.Deleted))
	if err == nil {
		delete(r.exported, exportKey(day)) // the remaining rows are archived when they expire
	}
	return err
}

// day does one step of removing a day: it deletes a page of rows, or removes the whole partition.
func (r *Runner) day(ctx context.Context, day *ExpiredDay, sweep *Sweep) error {
	if day.Attached && !day.Whole {
		return r.cfg.Store.SweepDay(ctx, day, sweep)
	}
	kept, err := r.cfg.Store.RemoveDay(ctx, day)
	if err != nil {
		return err
	}
	sweep.Done = true
	if kept > 0 {
		r.held.WithLabelValues(day.Table, "unfinished").Inc()
		r.cfg.Logger.Warn().Str("partition", day.Partition).Int64("rows", kept).
			Msg("an expired partition is kept because it has unfinished deliveries")
		return nil
	}
	r.removed.WithLabelValues(day.Table).Inc()
	r.cfg.Logger.Info().Str("partition", day.Partition).Msg("removed an expired partition")
	return nil
}

// tables deletes expired rows from the tables without partitions.
func (r *Runner) tables(ctx context.Context) error {
	var failed []error
	for _, t := range []struct {
		table SweptTable
		days  int
	}{
		{SweptKeys, 1},
		{SweptSent, 1},
		{SweptLookup, 1},
		{SweptStates, 1},
		{SweptLate, lateDays},
		{SweptAudit, r.cfg.AuditDays},
		{SweptMoves, r.cfg.JobDays},
		{SweptSkips, r.cfg.JobDays},
		{SweptJobs, r.cfg.JobDays},
	} {
		var (
			sweep Sweep
			err   error
		)
		for t.days > 0 && !sweep.Done && err == nil {
			err = r.page(ctx, func(ctx context.Context) error {
				return r.cfg.Store.Sweep(ctx, t.table, t.days, &sweep)
			})
		}
		r.deleted.WithLabelValues(string(t.table)).Add(float64(sweep.Deleted))
		if ctx.Err() != nil {
			return err
		}
		failed = append(failed, err)
	}
	return errors.Join(failed...)
}
