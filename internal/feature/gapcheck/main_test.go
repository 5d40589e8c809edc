package gapcheck_test

import (
	"flag"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/testing/waiting"
)

var listLength = flag.Int("gap-events", 6000, "the number of listed events in TestFlatMemory")

// patience is how long a test waits for an event.
func patience() time.Duration { return 3*time.Minute + time.Duration(*listLength)*5*time.Millisecond }

func TestMain(m *testing.M) {
	waiting.Parallel(4) // the tests wait for the runner's turns
	m.Run()
}
