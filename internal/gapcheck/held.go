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

// heldEvents collects missing events in order to sort them. It takes only those from earliest up to, but not including,
// ceiling. A zero bound is open.
type heldEvents struct {
	limit       int
	newestFirst bool // the list's order, which decides between events with the same time

	earliest, ceiling time.Time
	events            []providers.Event // in the list's order
	bytes             int
}

func (h *heldEvents) add(e *providers.Event) {
	if !e.Time.Before(h.earliest) && (h.ceiling.IsZero() || e.Time.Before(h.ceiling)) {
		h.events, h.bytes = append(h.events, *e), h.bytes+sizeOf(e)
	}
}

// dropNewer lowers the ceiling so that about half of the events remain. It reports false if all have the same time.
func (h *heldEvents) dropNewer() bool {
	times := make([]time.Time, len(h.events))
	for i := range h.events {
		times[i] = h.events[i].Time
	}
	slices.SortFunc(times, time.Time.Compare)
	newer := times[len(times)/2:]
	at := slices.IndexFunc(newer, times[0].Before)
	if at < 0 {
		return false
	}
	h.ceiling = newer[at]
	h.events = slices.DeleteFunc(h.events, func(e providers.Event) bool {
		dropped := !e.Time.Before(h.ceiling)
		if dropped {
			h.bytes -= sizeOf(&e)
		}
		return dropped
	})
	return true
}

// drain removes the events, and yields them in batches, oldest first.
func (h *heldEvents) drain(size int) iter.Seq[[]providers.Event] {
	events := h.events
	h.events, h.bytes = nil, 0
	if h.newestFirst {
		slices.Reverse(events)
	}
	slices.SortStableFunc(events, func(a, b providers.Event) int { return a.Time.Compare(b.Time) })
	return slices.Chunk(events, size)
}

// next moves on to the events that were dropped, and reports whether there are any.
func (h *heldEvents) next() bool {
	h.earliest, h.ceiling = h.ceiling, time.Time{}
	return !h.earliest.IsZero()
}
