//go:build system

package gapcheck_test

import (
	"net/http"
	"runtime"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// TestFlatMemory reports and then stores a list whose events are all missing, and are so dense that slices must be
// halved. It measures the live heap of the process, so it doesn't run in parallel.
func TestFlatMemory(t *testing.T) {
	n := int64(*listLength)
	w := newWorld(t, "stripe")
	w.Add(*listLength, w.ago(20*time.Hour), 50*time.Millisecond, "")
	w.post(0, 1)
	w.heldBytes = min(64**listLength, 32<<20) // the default from 524,288 events on, and nearly that for 500,000
	w.interval = max(w.interval, time.Duration(n)*2*time.Microsecond)
	w.lead()
	w.scheduled(1)

	liveHeap := func() int {
		var stats runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&stats)
		return int(stats.HeapAlloc)
	}
	var (
		mu    sync.Mutex
		peaks []int
	)
	w.OnRequest(func(*http.Request) {
		if w.Requests()%(7+*listLength/20_000) == 0 {
			mu.Lock()
			defer mu.Unlock()
			peaks = append(peaks, liveHeap())
		}
	})
	before := liveHeap()
	for _, want := range []counts{{Listed: n, Missing: n - 1, New: n - 1}, {Listed: n, Stored: n - 1}} {
		started, requests := time.Now(), w.Requests()
		w.run(inbox.GapCheck{Since: w.ago(24 * time.Hour), Store: want.Stored > 0}, want)
		mu.Lock()
		half := len(peaks) / 2
		first := slices.Max(peaks[:half]) - before
		second := slices.Max(peaks[half:]) - before
		peaks = nil
		mu.Unlock()
		t.Logf("%+v: %d requests in %s; the heap grew by at most %.1f MiB in the first half, %.1f MiB in the second", want,
			w.Requests()-requests, time.Since(started).Round(time.Second), float64(first)/(1<<20), float64(second)/(1<<20))
		if limit := w.heldBytes*3/2 + 4<<20; max(first, second) > limit {
			t.Errorf("the heap grew by %d bytes, want at most %d", max(first, second), limit)
		}
	}
	var unordered int
	check(t, w.pool.QueryRow(t.Context(), `
SELECT count(*) FROM (SELECT message_id < lag(message_id) OVER (ORDER BY id) AS early FROM inbox_message) AS m
WHERE early`).Scan(&unordered))
	if unordered > 0 {
		t.Errorf("%d messages were stored after a newer one", unordered)
	}
}
