package gapcheck

import (
	"iter"
	"slices"
	"time"

	"github.com/inboxd/inboxd/providers"
)

// eventOverhead is the approximate memory of an event, without its body.
const eventOverhead = 1 << 10

func sizeOf(e *providers.Event) int {
	size := eventOverhead + len(e.Ref)
	if e.Item != nil {
		size += len(e.Item.Body)
	}
	return size
}

// eventBuffer collects missing events in order to sort them. It takes only those from earliest up to, but not
// including, ceiling. A zero bound is open.
type eventBuffer struct {
	limit       int
	newestFirst bool // the list's order, which decides between events with the same time

	earliest, ceiling time.Time
	events            []providers.Event // in the list's order
	bytes             int
}

func (buf *eventBuffer) add(e *providers.Event) {
	if !e.Time.Before(buf.earliest) && (buf.ceiling.IsZero() || e.Time.Before(buf.ceiling)) {
		buf.events = append(buf.events, *e)
		buf.bytes += sizeOf(e)
	}
}

// dropNewer lowers the ceiling so that about half of the events remain. It reports false if all have the same time.
func (buf *eventBuffer) dropNewer() bool {
	times := make([]time.Time, len(buf.events))
	for i := range buf.events {
		times[i] = buf.events[i].Time
	}
	slices.SortFunc(times, time.Time.Compare)
	newer := times[len(times)/2:]
	at := slices.IndexFunc(newer, times[0].Before)
	if at < 0 {
		return false
	}
	buf.ceiling = newer[at]
	buf.events = slices.DeleteFunc(buf.events, func(e providers.Event) bool {
		dropped := !e.Time.Before(buf.ceiling)
		if dropped {
			buf.bytes -= sizeOf(&e)
		}
		return dropped
	})
	return true
}

// drain removes the events, and yields them in batches, oldest first.
func (buf *eventBuffer) drain(size int) iter.Seq[[]providers.Event] {
	events := buf.events
	buf.events = nil
	buf.bytes = 0
	if buf.newestFirst {
		slices.Reverse(events)
	}
	slices.SortStableFunc(events, func(a, b providers.Event) int { return a.Time.Compare(b.Time) })
	return slices.Chunk(events, size)
}

// next moves on to the events that were dropped, and reports whether there are any.
func (buf *eventBuffer) next() bool {
	buf.earliest = buf.ceiling
	buf.ceiling = time.Time{}
	return !buf.earliest.IsZero()
}
