package tally

import (
	"sync"
	"sync/atomic"
	"time"
)

// Key names a tally. One of the ids is 0.
type Key struct {
	SourceID, HandlerID int64
	Kind                Kind
}

// Event is one thing to count. See Tally for the fields.
type Event struct {
	Reason, Detail string
	Sample         int64
}

// Taken counts the requests that a source has stored, or recognized as duplicates.
type Taken struct {
	N    int64
	Last time.Time
}

// Batch is what an instance has counted and not reported yet.
type Batch struct {
	Taken   map[int64]Taken // by source id
	Tallies map[Key]Tally
}

// Counter counts an instance's events until they are reported. Its size depends only on the number of sources and
// handlers. A nil Counter counts nothing.
type Counter struct {
	clock      func() time.Time
	gotWebhook atomic.Bool

	mu    sync.Mutex
	batch Batch
}

// NewCounter returns a Counter. clock must agree with the database's clock.
func NewCounter(clock func() time.Time) *Counter { return &Counter{clock: clock, batch: newBatch()} }

func newBatch() Batch { return Batch{Taken: map[int64]Taken{}, Tallies: map[Key]Tally{}} }

// Take counts a request that a source has taken.
func (c *Counter) Take(source int64) {
	if c == nil {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.batch.Taken[source] = Taken{N: c.batch.Taken[source].N + 1, Last: c.clock()}
}

// NoteWebhook notes a verified request that is no test event.
func (c *Counter) NoteWebhook() {
	if c != nil && !c.gotWebhook.Load() {
		c.gotWebhook.Store(true)
	}
}

// GotWebhook reports whether NoteWebhook has been called.
func (c *Counter) GotWebhook() bool { return c.gotWebhook.Load() }

// Add counts an event.
func (c *Counter) Add(key Key, e Event) {
	if c == nil {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	now := c.clock()
	one := Tally{Total: 1, InARow: 1, First: now, Last: now, Reason: e.Reason, Detail: e.Detail, Sample: e.Sample}
	c.batch.Tallies[key] = join(c.batch.Tallies[key], one, c.batch.Taken[key.SourceID])
}

// join returns the sum of two tallies, of which later has the newer events.
func join(earlier, later Tally, taken Taken) Tally {
	if earlier.Total == 0 {
		return later
	}
	later.Total = earlier.Total + later.Total
	later.First = earlier.First
	if taken.Last.Before(earlier.Last) {
		later.InARow += earlier.InARow
	}
	return later
}

// Report passes the counts to store. If that fails, they are kept for the next call.
func (c *Counter) Report(store func(Batch) error) error {
	c.mu.Lock()
	batch := c.batch
	c.batch = newBatch()
	c.mu.Unlock()
	for key, t := range batch.Tallies {
		if batch.Taken[key.SourceID].Last.After(t.Last) {
			t.InARow = 0
			batch.Tallies[key] = t
		}
	}
	err := store(batch)
	if err != nil {
		c.keep(batch)
	}
	return err
}

// keep puts an older batch in front of the current one.
func (c *Counter) keep(older Batch) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for key, t := range c.batch.Tallies {
		older.Tallies[key] = join(older.Tallies[key], t, c.batch.Taken[key.SourceID])
	}
	for source, taken := range c.batch.Taken {
		older.Taken[source] = Taken{N: older.Taken[source].N + taken.N, Last: taken.Last}
	}
	c.batch = older
}
