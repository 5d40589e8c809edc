package gapcheck

import (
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

func (s *listedSecond) add(e *providers.Event) {
	listed := listedEvent{id: e.ID, isSummary: e.Item == nil}
	if e.Item != nil {
		listed.orderingKey = e.Item.OrderingKey
	}
	if len(s.events) < maxPerSecond {
		s.events = append(s.events, listed)
	}
}

// followers returns the newer events of the second that may have the same ordering key, beginning with the next one.
func (s *listedSecond) followers(id string, newestFirst bool) (ids []string) {
	at := slices.IndexFunc(s.events, func(e listedEvent) bool { return e.id == id })
	if at < 0 {
		return nil
	}

	step := 1
	if newestFirst {
		step = -1
	}
	for i := at + step; i >= 0 && i < len(s.events) && len(ids) < maxFollowers; i += step {
		if s.events[i].id != id && s.events[at].mayShareKey(s.events[i]) { // GitHub lists each attempt
			ids = append(ids, s.events[i].id)
		}
	}
	return ids
}
