package postgres_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

// manyHandlers registers h1, h2 and so on.
const manyHandlers = `
INSERT INTO handler (name, url, sources, message_types, secrets, concurrency, timeout, max_retry_count,
                     backoff_base, backoff_cap)
SELECT 'h' || n, 'http://127.0.0.1/', '{shop}', ARRAY['order-' || n || '.*'], '{x}', 1, '1 s', 1, '1 s', '1 s'
FROM generate_series(1, $1::integer) AS n`

// names returns the names of a snapshot's handlers.
func names(s *inbox.Snapshot) (names []string) {
	for _, h := range s.Handlers {
		names = append(names, h.Name)
	}
	return names
}

// TestRefreshReadsWhatChanged: unchanged entries are reused in memory, and the snapshot reflects every way of adding
// or removing a row.
func TestRefreshReadsWhatChanged(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	snapshots := f.Snapshots()
	refresh := func() *inbox.Snapshot {
		t.Helper()
		if err := snapshots.Refresh(t.Context()); err != nil {
			t.Fatal(err)
		}
		return snapshots.Current()
	}
	for _, name := range []string{"c", "a", "b"} {
		f.AddHandler(t, name)
	}
	before := refresh()
	first := names(before)
	f.Exec(t, `UPDATE handler SET url = 'http://127.0.0.1/new' WHERE name = 'b'`)
	now := refresh()
	for i, h := range now.Handlers {
		if same := h == before.Handlers[i]; same != (h.Name != "b") || !slices.Equal(names(now), first) {
			t.Errorf("%s is the same as before: %t", h.Name, same)
		}
	}
	if now.Sources[0] != before.Sources[0] {
		t.Error("a source was read again, and a handler has changed")
	}
	for _, change := range []string{
		`UPDATE handler SET deleted_at = now() WHERE name = 'a'`,
		strings.Replace(manyHandlers, "$1", "100", 1),
		`DELETE FROM handler WHERE name = 'h7'`,
		`UPDATE snapshot_version SET version = 1`, // a server that has lost its latest commits
		`TRUNCATE handler`,
	} {
		f.Exec(t, change)
		want, err := f.Handlers(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		got := names(refresh())
		for _, h := range want {
			if !slices.Contains(got, h.Name) {
				t.Errorf("%s: %s is missing", change, h.Name)
			}
		}
		if len(got) != len(want) {
			t.Errorf("%s: the snapshot has %d handlers, want %d", change, len(got), len(want))
		}
	}
}

// TestRefreshBesideChanges: a snapshot that was read between the commits of many has all that was committed by then.
func TestRefreshBesideChanges(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	snapshots := f.Snapshots()
	var writing sync.WaitGroup
	for writer := range 4 {
		writing.Go(func() {
			for n := range 25 {
				h := newHandler(fmt.Sprintf("w%d-%d", writer, n), "env:X")
				if err := f.CreateHandler(t.Context(), storetest.Operator, h); err != nil {
					t.Error(err)
					return
				}
				if err := snapshots.Refresh(t.Context()); err != nil || snapshots.Current().Handler(h.ID) == nil {
					t.Errorf("%s is committed and not in the snapshot, %v", h.Name, err)
				}
			}
		})
	}
	writing.Wait()
}

// TestHold: while changes are blocked, a batch is stored with the snapshot that it was routed with.
func TestHold(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	snapshots := f.Snapshots()
	release, err := snapshots.Hold(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	changed := make(chan error)
	go func() {
		changed <- f.CreateHandler(context.WithoutCancel(t.Context()), storetest.Operator, newHandler("late", "env:X"))
	}()
	const waits = `SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'`
	for f.Value(t, waits) == 0 {
	}
	if _, err := f.Insert(t.Context(), snapshots.Current().Version, []inbox.Message{f.NewMessage("m1")}); err != nil {
		t.Errorf("Insert = %v", err)
	}
	release()
	if err := <-changed; err != nil {
		t.Errorf("the change that waited: %v", err)
	}
}

// BenchmarkRefresh measures a refresh after one handler has changed.
func BenchmarkRefresh(b *testing.B) {
	for _, n := range []int{10, 500, 5000} {
		b.Run(fmt.Sprint("handlers=", n), func(b *testing.B) {
			f, _ := newBench(b)
			exec := func(sql string, arg any) {
				if _, err := f.Pool.Exec(b.Context(), sql, arg); err != nil {
					b.Fatal(err)
				}
			}
			exec(manyHandlers, n)
			snapshots := f.Snapshots()
			if err := snapshots.Refresh(b.Context()); err != nil {
				b.Fatal(err)
			}
			for i := 0; b.Loop(); i++ {
				b.StopTimer()
				exec(`UPDATE handler SET concurrency = 2 WHERE name = $1`, fmt.Sprint("h", 1+i%n))
				b.StartTimer()
				if err := snapshots.Refresh(b.Context()); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
