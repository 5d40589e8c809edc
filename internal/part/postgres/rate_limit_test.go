package postgres_test

import (
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// TestPace: instances that request concurrently get exactly the allowed rate in total.
func TestPace(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	const (
		rate  = 50
		steps = 40 // of a tenth of a second each
	)
	var given atomic.Int64
	ask := func(wanted int) inbox.Pace {
		got, err := f.Pace(t.Context(), []inbox.PaceAsk{{HandlerID: f.HandlerID, Rate: rate, Wanted: wanted}})
		if err != nil || len(got) != 1 || got[0].HandlerID != f.HandlerID || got[0].Given > wanted {
			t.Errorf("Pace = %+v, %v", got, err)
			return inbox.Pace{}
		}
		given.Add(int64(got[0].Given))
		return got[0]
	}
	started := time.Now()
	for range steps {
		var instances sync.WaitGroup
		for range 3 {
			instances.Go(func() { ask(1000) })
		}
		instances.Wait()
		f.Exec(t, `UPDATE handler_pace SET given_until = given_until - interval '0.1 s'`) // as if that had passed
	}
	// Real time passes too, and the bucket starts with a quarter of a second's quota.
	passed := time.Since(started).Seconds() + 0.1*steps
	if n := float64(given.Load()); n < rate*0.1*(steps-1) || n > rate*(passed+0.25)+1 {
		t.Errorf("%v attempts in %v s, want %d a second", n, passed, rate)
	}

	f.Exec(t, `UPDATE handler_pace SET given_until = now() - interval '1 day'`)
	if got, err := f.Pace(t.Context(), []inbox.PaceAsk{{HandlerID: f.HandlerID, Rate: 0.001, Wanted: 9}}); err != nil ||
		got[0].Given != 1 || got[0].Next < 10*time.Minute {
		t.Errorf("after a day without attempts: %+v, %v; want one, and the next after 1000 s", got, err)
	}
	if got, err := f.Pace(t.Context(), []inbox.PaceAsk{{HandlerID: f.HandlerID, Rate: 0.001, Wanted: 9}}); err != nil ||
		got[0].Given != 0 || got[0].Next < 10*time.Minute {
		t.Errorf("at once again: %+v, %v; want none", got, err)
	}
}
