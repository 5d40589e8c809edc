package vector

import (
	"testing"
	"time"
)

// The vectors in testdata have fixed event times and certificates, so they are checked on a fixed date. A vector that
// needs another date has config.now.
func TestMain(m *testing.M) {
	clock = func() time.Time { return time.Date(2027, 1, 1, 12, 0, 0, 0, time.UTC) }
	m.Run()
}
