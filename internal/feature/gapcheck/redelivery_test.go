package gapcheck_test

import (
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// postLatest adds an event that arrives. A check stores nothing until the list has a webhook of the source.
func (w *world) postLatest() {
	w.Add(1, w.ago(30*time.Minute), 0, "")
	w.post(w.Len()-1, w.Len())
}

func TestARedeliveredEventKeepsTheTimeOfItsFirstAttempt(t *testing.T) {
	t.Parallel()
	for name, events := range map[string]int{"in one batch": 3, "in two batches": 120} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t, "github")
			w.Add(events, w.ago(2*time.Hour), time.Second, "")
			w.Redeliver(0, w.ago(time.Hour))
			w.postLatest()
			w.lead()

			w.await(w.start(inbox.GapCheck{Since: w.ago(3 * time.Hour)}))
			w.expectMissing(numbers(0, events))
			w.await(w.start(inbox.GapCheck{Since: w.ago(3 * time.Hour), Store: true}))
			w.expectFetched(numbers(0, events))
		})
	}
}

// Events 1 and 2 share a second, in which 0 and 1 are then redelivered.
func TestARedeliveryIsNoNewerEventOfItsSecond(t *testing.T) {
	t.Parallel()
	w := newWorld(t, "github")
	w.Add(1, w.ago(2*time.Hour), 0, "")
	w.Add(2, w.ago(time.Hour), 0, "")
	w.Redeliver(0, w.ago(time.Hour))
	w.Redeliver(1, w.ago(time.Hour))
	w.postLatest()
	w.lead()
	w.await(w.start(inbox.GapCheck{Since: w.ago(3 * time.Hour), Store: true}))
	w.expectFetched(numbers(0, 3))

	for event, m := range w.fetched() {
		for other := range w.Len() {
			want := event == 1 && other == 2
			if got := m.Headers.ListedBefore(w.ID(other)); got != want {
				t.Errorf("event %d: ListedBefore(%d) = %t, want %t", event, other, got, want)
			}
		}
	}
}
