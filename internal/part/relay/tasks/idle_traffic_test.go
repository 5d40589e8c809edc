package tasks_test

import (
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/traffictest"
)

// TestEmptyOutboxIsReadSparingly: the relay claims four times a second, so each byte of an empty claim costs the
// service's database 10 MB of traffic a month. The server is private, because a claim also reads the ids of all its
// running transactions.
func TestEmptyOutboxIsReadSparingly(t *testing.T) {
	t.Parallel()
	s := quietService(t)
	meter := traffictest.New(t, s.url)
	s.url = meter.URL
	r := s.relay(t, "one").lead(t)

	claim := meter.Read(t, func() error {
		r.claim(t, inbox.OrderedTasks, 10, time.Time{})
		return nil
	})
	if want := int64(265); claim > want {
		t.Errorf("an empty claim read %d bytes, want at most %d", claim, want)
	}

	reclaim := meter.Read(t, func() error {
		_, err := r.Reclaim(t.Context(), r.name, 10, func(int64, int) time.Duration { return 0 })
		return err
	})
	if want := int64(325); reclaim > want {
		t.Errorf("a search for expired claims read %d bytes, want at most %d", reclaim, want)
	}
}
