package retention_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/inboxd/inboxd/internal/feature/retention"
	"github.com/inboxd/inboxd/internal/inbox"
)

// fakeMaintenanceStore is a database whose transactions are numbered by the second.
type fakeMaintenanceStore struct {
	mu       sync.Mutex // locked by each method, and while a test changes a field
	start    time.Time
	holder   time.Time // when the oldest snapshot was taken; zero for none
	vacuumed int
	notices  []inbox.Notice

	days    []retention.ExpiredDay
	busy    string // a partition that is being read
	removed []string
	sweeps  []retention.SweptTable

	exports int
	full    error // the error that the archive returns
	leads   bool
}

func (f *fakeMaintenanceStore) change(how func()) {
	f.mu.Lock()
	defer f.mu.Unlock()
	how()
}

func (f *fakeMaintenanceStore) leading() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.leads
}

func (f *fakeMaintenanceStore) Export(context.Context, *retention.ExpiredDay) (int, []int64, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.full != nil {
		return 0, nil, f.full
	}
	f.exports++
	return 10, []int64{7}, nil
}

func (f *fakeMaintenanceStore) Horizon(context.Context) (*inbox.Horizon, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	h := &inbox.Horizon{Next: 1000 + int64(time.Since(f.start).Seconds()), Dirty: []string{"delivery"}}
	if !f.holder.IsZero() {
		h.Oldest = &inbox.Holder{Kind: "replication slot", Age: int64(time.Since(f.holder).Seconds())}
	}
	return h, nil
}

func (f *fakeMaintenanceStore) Vacuum(context.Context, string) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.vacuumed++
	return nil
}

func (f *fakeMaintenanceStore) Tell(_ context.Context, n inbox.Notice) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.notices = append(f.notices, n)
	return nil
}

func (f *fakeMaintenanceStore) ExpiredDays(context.Context) ([]retention.ExpiredDay, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.days, nil
}

func (f *fakeMaintenanceStore) RemoveDay(_ context.Context, day *retention.ExpiredDay) (int64, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if day.Partition == f.busy {
		return 0, retention.ErrBusy
	}
	f.removed = append(f.removed, fmt.Sprint(day.Partition, day.Keep))
	isRemoved := func(d retention.ExpiredDay) bool { return d.Partition == day.Partition }
	f.days = slices.DeleteFunc(slices.Clone(f.days), isRemoved)
	return 0, nil
}

func (f *fakeMaintenanceStore) SweepDay(_ context.Context, _ *retention.ExpiredDay, sweep *retention.Sweep) error {
	sweep.Done = true
	return nil
}

func (f *fakeMaintenanceStore) Sweep(
	_ context.Context, table retention.SweptTable, _ int, sweep *retention.Sweep,
) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.sweeps = append(f.sweeps, table)
	sweep.Done = true
	return nil
}

// gauge returns the value of a gauge, or 0 if it has none. The labels' values are in the order of their names.
func gauge(t *testing.T, registry *prometheus.Registry, name string, labels ...string) float64 {
	t.Helper()
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, family := range families {
		for _, metric := range family.GetMetric() {
			var values []string
			for _, label := range metric.GetLabel() {
				values = append(values, label.GetValue())
			}
			if family.GetName() == name && slices.Equal(values, labels) {
				return metric.GetGauge().GetValue()
			}
		}
	}
	return 0
}

// TestVacuumWaitsForSnapshots: no vacuum runs while it can't remove rows, and the metric shows the reason.
func TestVacuumWaitsForSnapshots(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		f := &fakeMaintenanceStore{start: time.Now(), leads: true}
		registry := prometheus.NewRegistry()
		v := retention.NewVacuum(retention.VacuumConfig{Store: f, Tell: f.Tell, Leading: f.leading, Registerer: registry})
		go func() { _ = v.Run(ctx) }()
		at := func(minute float64, vacuumed int, held time.Duration) {
			t.Helper()
			time.Sleep(time.Until(f.start.Add(time.Duration(minute * float64(time.Minute)))))
			synctest.Wait()
			got := gauge(t, registry, "inboxd_snapshot_held_seconds")
			if f.vacuumed != vacuumed || got != held.Seconds() {
				t.Errorf("after %g minutes there were %d vacuums, and a snapshot is held for %g s; want %d and %s", minute,
					f.vacuumed, got, vacuumed, held)
			}
		}
		at(1.05, 6, 0)
		f.change(func() { f.holder = time.Now() })
		at(5.05, 8, 230*time.Second) // the first two turns can't detect it yet
		f.change(func() { f.holder = time.Time{} })
		at(6.05, 14, 0)
		f.change(func() { f.holder = time.Now() })
		at(30.05, 16, 23*time.Minute+50*time.Second)
		if len(f.notices) != 1 || !strings.Contains(f.notices[0].Text, "replication slot") {
			t.Errorf("a snapshot that was held for 24 minutes was told of as %+v, want once", f.notices)
		}
	})
}

// expiredDay returns a removable day in January: m1 for messages, o1 for a ledger.
func expiredDay(name string) retention.ExpiredDay {
	at := time.Date(2026, 1, int(name[1]-'0'), 0, 0, 0, 0, time.UTC)
	day := retention.ExpiredDay{Table: retention.MessageTable, Partition: name, Day: at, Whole: true, Attached: true}
	if name[0] == 'o' {
		day.Table = "outcome"
	}
	return day
}

// TestRetentionHoldsLedgers: while a day of messages can't be removed, the ledgers that may refer to them are kept
// too.
func TestRetentionHoldsLedgers(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		f := &fakeMaintenanceStore{busy: "m3"}
		for _, name := range []string{"m3", "m4", "o1", "o2", "o4"} {
			f.days = append(f.days, expiredDay(name))
		}
		registry := prometheus.NewRegistry()
		r := retention.NewRunner(retention.Config{Store: f, Leading: f.leading, JobDays: 1, Registerer: registry})
		go func() { _ = r.Run(ctx) }()
		after := func(d time.Duration, want ...string) {
			t.Helper()
			time.Sleep(d)
			synctest.Wait()
			if !slices.Equal(f.removed, want) {
				t.Errorf("removed %q, want %q", f.removed, want)
			}
		}
		after(time.Minute)
		f.change(func() { f.leads = true })
		after(time.Minute, "m4[]", "o1[]")
		if n := gauge(t, registry, "inboxd_retention_held", "read", retention.MessageTable); n != 1 {
			t.Errorf("%g days are held since they are read, want 1", n)
		}
		f.change(func() { f.busy = "" })
		after(time.Hour, "m4[]", "o1[]", "m3[]", "o2[]", "o4[]")
		if want := []retention.SweptTable{
			retention.SweptKeys, retention.SweptSent, retention.SweptLookup, retention.SweptStates, retention.SweptLate,
			retention.SweptMoves, retention.SweptSkips, retention.SweptJobs,
		}; !slices.Equal(f.sweeps, want) {
			t.Errorf("swept %q, want %q: the audit is kept for ever", f.sweeps, want)
		}
	})
}

// TestRetentionArchivesFirst: data is removed only after it is archived, and data that the archive omitted is kept. A
// day that can't be removed yet is archived only once.
func TestRetentionArchivesFirst(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		ctx, stop := context.WithCancel(t.Context())
		defer stop()
		f := &fakeMaintenanceStore{
			leads: true, full: errors.New("the disk is full"),
			days: []retention.ExpiredDay{expiredDay("m1"), expiredDay("o1")},
		}
		registry := prometheus.NewRegistry()
		r := retention.NewRunner(retention.Config{Store: f, Archiver: f, Leading: f.leading, Registerer: registry})
		go func() { _ = r.Run(ctx) }()
		for _, hour := range []struct {
			full    error
			busy    string
			held    string
			exports int
			removed []string
		}{
			{f.full, "", "archive", 0, nil}, // the partition is free, so only the archive holds it
			{nil, "m1", "read", 1, nil},
			{nil, "", "", 1, []string{"m1[7]", "o1[7]"}},
		} {
			f.change(func() {
				f.full = hour.full
				f.busy = hour.busy
			})
			time.Sleep(time.Hour)
			synctest.Wait()
			if f.exports != hour.exports || !slices.Equal(f.removed, hour.removed) {
				t.Errorf("after an hour with %+v there were %d exports, and %q is removed", hour, f.exports, f.removed)
			}
			if hour.held != "" && gauge(t, registry, "inboxd_retention_held", hour.held, retention.MessageTable) != 1 {
				t.Errorf("the metric doesn't say that a day is held: %s", hour.held)
			}
		}
	})
}

// slowPages is a store whose pages take a second, and must not overlap.
type slowPages struct {
	*fakeMaintenanceStore
	t             *testing.T
	running, done atomic.Int32
}

func (s *slowPages) page() {
	if s.running.Add(1) > 1 {
		s.t.Error("rows are swept while a partition is removed")
	}
	time.Sleep(time.Second)
	s.running.Add(-1)
	s.done.Add(1)
}

func (s *slowPages) RemoveDay(context.Context, *retention.ExpiredDay) (int64, error) {
	s.page()
	return 0, nil
}

func (s *slowPages) Sweep(_ context.Context, _ retention.SweptTable, _ int, sweep *retention.Sweep) error {
	s.page()
	sweep.Done = true
	return nil
}

func TestRetentionRunsOnePageAtATime(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		f := &fakeMaintenanceStore{leads: true, days: make([]retention.ExpiredDay, 3)}
		s := &slowPages{t: t, fakeMaintenanceStore: f}
		r := retention.NewRunner(retention.Config{Store: s, Leading: s.leading, Registerer: prometheus.NewRegistry()})
		go func() { _ = r.Run(t.Context()) }()
		time.Sleep(time.Minute)
		if n := s.done.Load(); n != 3+5 {
			t.Errorf("%d pages have run, want those of three days and five tables", n)
		}
	})
}
