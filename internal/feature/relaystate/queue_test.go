package relaystate_test

import (
	"errors"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

func TestQueueLease(t *testing.T) {
	t.Parallel()
	f := storetest.New(t)
	takes := func(when, owner string, want bool) {
		t.Helper()
		free, _, err := f.QueueLease(t.Context(), f.SourceID, owner, time.Hour)
		if err != nil || free != want {
			t.Fatalf("%s: QueueLease for %s = %t, %v; want %t", when, owner, free, err, want)
		}
		if taken, err := f.TakeQueueLease(t.Context(), f.SourceID, owner, time.Hour); err != nil || taken != want {
			t.Fatalf("%s: TakeQueueLease for %s = %t, %v; want %t", when, owner, taken, err, want)
		}
	}
	release := func(owner string) {
		t.Helper()
		if err := f.ReleaseQueueLease(t.Context(), f.SourceID, owner); err != nil {
			t.Fatal(err)
		}
	}
	takes("at first", "a", true)
	release("b")
	takes("while a has it", "b", false)
	takes("to renew", "a", true)
	release("a")
	takes("after a's release", "b", true)
	f.Exec(t, `UPDATE queue_lease SET expires_at = now() - interval '1 s'`)
	takes("after it ran out", "a", true)
	takes("after a takeover", "b", false)
	f.Exec(t, `UPDATE queue_lease SET expires_at = now() + interval '1 day'`)
	takes("after the clock went back", "b", true)
}

// TestSoleConsumer: the note outlasts the lease, and only the lease's owner changes it.
func TestSoleConsumer(t *testing.T) {
	t.Parallel()
	f := storetest.New(t)
	for _, step := range []struct {
		leased, sets string
		sole, want   bool
	}{{"a", "b", true, false}, {"a", "a", true, true}, {"b", "a", false, true}, {"b", "b", false, false}} {
		f.Exec(t, `UPDATE queue_lease SET expires_at = '-infinity'`)
		_, err := f.TakeQueueLease(t.Context(), f.SourceID, step.leased, time.Hour)
		if err := errors.Join(err, f.SetSoleConsumer(t.Context(), f.SourceID, step.sets, step.sole)); err != nil {
			t.Fatal(err)
		}
		if got, err := f.SoleConsumer(t.Context(), f.SourceID); err != nil || got != step.want {
			t.Fatalf("after %+v, SoleConsumer = %t, %v", step, got, err)
		}
	}
}

func TestQueueGapsAreCountedOnce(t *testing.T) {
	t.Parallel()
	f := storetest.New(t)
	save := func(part string, from, to, want int64) {
		t.Helper()
		if err := f.SaveQueueGap(t.Context(), f.SourceID, inbox.QueueGap{Part: part, From: from, To: to}); err != nil {
			t.Fatal(err)
		}
		if n, err := f.SkippedMessages(t.Context(), f.SourceID); err != nil || n != want {
			t.Fatalf("after %s %d to %d, SkippedMessages = %d, %v; want %d", part, from, to, n, err, want)
		}
	}
	save("orders/0", 10, 20, 10)
	save("orders/0", 10, 20, 10)
	save("orders/0", 10, 25, 15)
	save("orders/0", 40, 41, 16)
	save("orders/1", 10, 20, 26)
	f.Exec(t, `UPDATE queue_gap SET seen_at = now() - interval '8 days'`)
	save("orders/0", 50, 52, 2)
}

// TestHeldMessagesStay: a quarantined queue message is the only copy, so no limit removes it. A redelivered message
// is stored once. An operator can still delete it.
func TestHeldMessagesStay(t *testing.T) {
	t.Parallel()
	f := storetest.New(t)
	held := inbox.Quarantined{RefusedFor: "no_message_id", Held: true, Position: "orders/0/17", Body: []byte("{}")}
	id := f.MustQuarantine(t, held)
	f.MustQuarantine(t, held)
	f.MustQuarantine(t, inbox.Quarantined{RefusedFor: "no_message_id", Body: []byte("{}")})

	old := inbox.QuarantineLimits{Count: 1, Bytes: 1, Age: time.Nanosecond}
	if err := f.TrimQuarantine(t.Context(), []int64{f.SourceID}, old); err != nil {
		t.Fatal(err)
	}
	list, err := f.ListQuarantine(t.Context(), inbox.QuarantineFilter{Held: true}, 0, 10)
	if err != nil || len(list) != 1 || list[0].ID != id || !list[0].Held {
		t.Fatalf("what is held is %+v, %v; want request %d alone", list, err, id)
	}
	state, err := f.SaveQueueState(t.Context(), f.SourceID, inbox.QueueState{Lag: 3})
	if err != nil || state != (inbox.HeldMessages{N: 1, Oldest: id}) {
		t.Errorf("the queue has held %+v, %v", state, err)
	}
	if err := f.DeleteQuarantined(t.Context(), inbox.Actor{Name: "ann"}, id); err != nil {
		t.Errorf("an operator can't delete it: %v", err)
	}
	if _, err := f.Quarantined(t.Context(), id); !errors.Is(err, inbox.ErrNotFound) {
		t.Errorf("it is still there: %v", err)
	}
}
