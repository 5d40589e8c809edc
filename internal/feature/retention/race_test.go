//go:build race

package retention_test

import (
	"os"
	"runtime"
	"testing"
)

// TestMain limits the tests to one CPU. The race detector sometimes crashes with SIGSEGV or "CHECK failed" when the
// timers of two goroutines in a synctest bubble fire concurrently: https://go.dev/issue/78156.
func TestMain(m *testing.M) {
	runtime.GOMAXPROCS(1)
	os.Exit(m.Run())
}
