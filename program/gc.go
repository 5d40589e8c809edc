package program

import (
	"cmp"
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"strconv"
)

// The heap may grow by defaultGOGC percent of its live size (about 20 MB) before a collection. With Go's default,
// collections took a sixth of the gateway's CPU time at full load. But with 200 MiB of large bodies in memory, that
// would allow 800 MiB of garbage. So it grows by at most maxGarbage, unless that is less than minGCPercent.
const (
	defaultGOGC  = "400"
	minGCPercent = 50
	maxGarbage   = 128 << 20
)

// tuneGC sets when the process collects garbage. It leaves GOGC=off as it is.
func tuneGC() {
	gogc := cmp.Or(os.Getenv("GOGC"), defaultGOGC)
	if highest, err := strconv.Atoi(gogc); err == nil {
		gcSetting{highest: highest}.followHeap()
	}
}

// gcSetting has percentages by which the heap may grow.
type gcSetting struct{ highest, current int }

// followHeap sets the percentage for the live heap, and does so again after each collection.
func (s gcSetting) followHeap() {
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(live)

	percent := min(gcPercent(live[0].Value.Uint64()), s.highest)
	if percent != s.current { // the call stops all goroutines
		debug.SetGCPercent(percent)
		s.current = percent
	}

	runtime.AddCleanup(new(*byte), gcSetting.followHeap, s) // the next collection frees this pointer
}

func gcPercent(live uint64) int {
	percent := 100 * maxGarbage / max(live, 1<<20)
	return int(max(percent, minGCPercent))
}
