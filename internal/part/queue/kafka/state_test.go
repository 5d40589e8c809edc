//go:build system && !nokafka

package kafka_test

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/inboxd/inboxd/internal/part/queue"
)

// A partition at which another reader is stuck has an age that stays, although this one has no record of it.
func TestAgeOfAnUnreadPartition(t *testing.T) {
	t.Parallel()
	b := start(t, kfake.SeedTopics(1, "orders"))
	put(t, b.client(t), "orders", queue.Outgoing{ID: "msg_1"})
	if _, err := open(t, config(t, b.url("topic=orders"), nil)).Next(t.Context(), 1); err != nil {
		t.Fatal(err)
	}
	r := open(t, config(t, b.url("topic=orders"), nil))
	var ages []int64
	for range 3 {
		state, err := r.State(t.Context())
		if err != nil || state.Lag != 1 {
			t.Fatalf("State = %+v, %v; want one message", state, err)
		}
		if !state.Oldest.IsZero() {
			ages = append(ages, state.Oldest.UnixNano())
		}
	}
	if len(ages) != 2 || ages[0] != ages[1] {
		t.Errorf("the oldest message is of %v, want the same time from the second count on", ages)
	}
}
