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
	for _, id := range e.Followers {
		size += len(id)
	}
	if e.Item != nil {
		size += len(e.Item.Body)
	}
	return size
}

// eventBuffer collects missing events in order to sort them. It takes only those from earliest up to, but not
// including, ceiling. A zero bound is open.
type eventBuffer struct {
	limit int
	order string // the list's order, which decides between events with the same time; "" if it is unknown

	earliest, ceiling time.Time
	events            []providers.Event // in the list's order
	bytes             int
	second            listedSecond
	firstSeconds      firstSeconds // of the followers of events
}

func newEventBuffer(limit int, order string) *eventBuffer {
	return &eventBuffer{limit: limit, order: order, firstSeconds: firstSeconds{}}
}

func (buf *eventBuffer) isNewestFirst() bool { return buf.order == "newest_first" }

// pass must be called for each event of the list in turn, and before add.
func (buf *eventBuffer) pass(e *providers.Event) {
	if buf.order == "" {
		return
	}
	if e.Time.Unix() != buf.second.unix {
		buf.setFollowers()
		buf.second = listedSecond{unix: e.Time.Unix()}
	}
	buf.second.add(e, buf.isNewestFirst())
	buf.firstSeconds.pass(e)
}

// setFollowers completes the events of the current second.
func (buf *eventBuffer) setFollowers() {
	for i := len(buf.events) - 1; i >= 0 && buf.events[i].Time.Unix() == buf.second.unix; i-- {
		e := &buf.events[i]
		buf.bytes -= sizeOf(e)
		e.Followers = buf.second.followers(e.ID, buf.isNewestFirst())
		buf.bytes += sizeOf(e)
		buf.firstSeconds.watch(e)
	}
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
	buf.firstSeconds.keepOnly(buf.events)
	return true
}

// drain removes the events, and yields them in batches, oldest first.
func (buf *eventBuffer) drain(size int) iter.Seq[[]providers.Event] {
	buf.setFollowers()
	events := buf.events
	buf.events = nil
	buf.bytes = 0

	for i := range events {
		buf.firstSeconds.dropRedeliveries(&events[i])
	}
	clear(buf.firstSeconds)

	if buf.isNewestFirst() {
		slices.Reverse(events)
	}
	slices.SortStableFunc(events, func(a, b providers.Event) int { return a.Time.Compare(b.Time) })
	return slices.Chunk(events, size)
}

// next moves on to the events that were dropped, and reports whether there are any.
func (buf *eventBuffer) next() bool {
	buf.earliest = buf.ceiling
	buf.ceiling = time.Time{}
	buf.second = listedSecond{}
	return !buf.earliest.IsZero()
}
