package program

import (
	"runtime"
	"runtime/metrics"
	"testing"
	"time"
)

// TestGarbageIsLimited isn't parallel, because it measures the process's heap.
func TestGarbageIsLimited(t *testing.T) {
	t.Setenv("GOGC", "300")
	tuneGC()

	bodies := make([]byte, 300<<20)
	awaitGCPercent(t, minGCPercent)
	runtime.KeepAlive(bodies)

	awaitGCPercent(t, 300)
}

func awaitGCPercent(t *testing.T, want uint64) {
	t.Helper()
	percent := []metrics.Sample{{Name: "/gc/gogc:percent"}}
	for deadline := time.Now().Add(2 * time.Minute); time.Now().Before(deadline); {
		runtime.GC()
		metrics.Read(percent)
		if percent[0].Value.Uint64() == want {
			return
		}
	}
	t.Fatalf("the heap may grow by %d%%, want %d%%", percent[0].Value.Uint64(), want)
}
