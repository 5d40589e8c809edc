package api

import (
	"cmp"
	"slices"

	"github.com/inboxd/inboxd/internal/inbox"
)

// limitStats applies the parameters only_handler and top. It returns how many handlers and sources were omitted
// because of top.
func limitStats(s *inbox.Stats, p GetStatsParams) (moreHandlers, moreSources int) {
	if p.OnlyHandler != nil {
		s.Handlers = slices.DeleteFunc(s.Handlers, func(h inbox.HandlerStats) bool { return h.Handler != *p.OnlyHandler })
	}
	if p.Top == nil {
		return 0, 0
	}
	backlogs := make(map[int64]int64, len(s.Handlers))
	for _, h := range s.Handlers {
		for _, c := range h.Backlog {
			backlogs[h.HandlerID] += c.N
		}
	}
	s.Handlers, moreHandlers = top(s.Handlers, *p.Top, func(a, b inbox.HandlerStats) int {
		return cmp.Or(
			cmp.Compare(backlogs[b.HandlerID], backlogs[a.HandlerID]),
			cmp.Compare(b.Done.PerMinute+b.Failed.PerMinute, a.Done.PerMinute+a.Failed.PerMinute),
		)
	})
	s.Sources, moreSources = top(s.Sources, *p.Top, func(a, b inbox.SourceStats) int {
		return cmp.Compare(b.Accepted+b.Refused, a.Accepted+a.Refused)
	})
	return moreHandlers, moreSources
}

// top sorts all, and returns the first n elements and the number of remaining elements. The sort is stable.
func top[T any](all []T, n int, order func(a, b T) int) (first []T, more int) {
	slices.SortStableFunc(all, order)
	n = min(n, len(all))
	return all[:n], len(all) - n
}
