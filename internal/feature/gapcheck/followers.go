package gapcheck

import (
	"maps"
	"slices"

	"github.com/inboxd/inboxd/providers"
)

// Many providers count in whole seconds, so only a list's order says which of two close events is newer. A fetched
// event keeps that knowledge, for the search for broken orders.

const (
	maxFollowers = 50   // of one event; each takes 13 bytes of the stored message
	maxPerSecond = 1000 // further events of a second aren't remembered
)

// listedEvent is an event of the list, whether it is missing or not.
type listedEvent struct {
	id, orderingKey string
	isSummary       bool // its ordering key is unknown
}

func (a listedEvent) mayShareKey(b listedEvent) bool {
	return a.isSummary || b.isSummary || a.orderingKey == b.orderingKey
}

// listedSecond has the events of the second that a list is giving, in the list's order.
type listedSecond struct {
	unix   int64
	events []listedEvent
}

// add records the next entry of the list. Of an event with several attempts, the first one counts.
func (s *listedSecond) add(e *providers.Event, newestFirst bool) {
	if at := s.index(e.ID); at >= 0 {
		if !newestFirst {
			return
		}
		s.events = slices.Delete(s.events, at, at+1)
	}

	listed := listedEvent{id: e.ID, isSummary: e.Item == nil}
	if e.Item != nil {
		listed.orderingKey = e.Item.OrderingKey
	}
	if len(s.events) < maxPerSecond {
		s.events = append(s.events, listed)
	}
}

func (s *listedSecond) index(id string) int {
	return slices.IndexFunc(s.events, func(e listedEvent) bool { return e.id == id })
}

// followers returns the newer events of the second that may have the same ordering key, beginning with the next one.
func (s *listedSecond) followers(id string, newestFirst bool) (ids []string) {
	at := s.index(id)
	if at < 0 {
		return nil
	}

	step := 1
	if newestFirst {
		step = -1
	}
	for i := at + step; i >= 0 && i < len(s.events) && len(ids) < maxFollowers; i += step {
		if s.events[at].mayShareKey(s.events[i]) {
			ids = append(ids, s.events[i].id)
		}
	}
	return ids
}

// firstSeconds has the earliest second in which each follower was listed. GitHub lists a redelivery at its own time,
// and only the older entries that come later show that it was no new event.
type firstSeconds map[string]int64

// watch adds the followers of an event.
func (f firstSeconds) watch(e *providers.Event) {
	for _, id := range e.Followers {
		if _, watched := f[id]; !watched {
			f[id] = e.Time.Unix()
		}
	}
}

// pass must be called for each entry of the list.
func (f firstSeconds) pass(e *providers.Event) {
	if second, watched := f[e.ID]; watched {
		f[e.ID] = min(second, e.Time.Unix())
	}
}

// keepOnly forgets all but the followers of events.
func (f firstSeconds) keepOnly(events []providers.Event) {
	kept := firstSeconds{}
	for i := range events {
		for _, id := range events[i].Followers {
			kept[id] = f[id]
		}
	}
	clear(f)
	maps.Copy(f, kept)
}

// dropRedeliveries removes the followers of an event that are older than its second.
func (f firstSeconds) dropRedeliveries(e *providers.Event) {
	e.Followers = slices.DeleteFunc(e.Followers, func(id string) bool { return f[id] < e.Time.Unix() })
}
