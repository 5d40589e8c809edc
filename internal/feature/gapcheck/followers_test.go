package gapcheck_test

import (
	"slices"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// Each second has four events, of which two arrive.
func TestAFetchedEventKnowsWhatFollowsWithinItsSecond(t *testing.T) {
	t.Parallel()
	all := [][]int{{2, 3}, nil, {6, 7}, {7}}
	for provider, wanted := range map[string][][]int{
		"chargebee": all,                  // the oldest first
		"github":    all,                  // the newest first, and without keys
		"stripe":    {nil, nil, nil, nil}, // each event has another key
	} {
		t.Run(provider, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, provider)
			w.Add(4, w.ago(2*time.Hour), 0, "")
			w.Add(4, w.ago(2*time.Hour-time.Second), 0, "")
			for _, i := range []int{0, 2, 4, 7} {
				w.post(i, i+1)
			}
			w.lead()
			w.await(w.start(inbox.GapCheck{Since: w.ago(3 * time.Hour), Store: true}))
			w.expectFetched([]int{1, 3, 5, 6})

			for n, m := range w.fetched() {
				var followers []int
				for i := range w.Len() {
					if m.Headers.ListedBefore(w.ID(i)) {
						followers = append(followers, i)
					}
				}
				if !slices.Equal(followers, wanted[n]) {
					t.Errorf("%s is followed by %v, want %v", m.MessageID, followers, wanted[n])
				}
			}
		})
	}
}
