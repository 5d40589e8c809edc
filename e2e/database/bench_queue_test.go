//go:build system

package database_test

import (
	"strings"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/part/queue"
)

// TestBenchRefusesAQueueWithMessages: it would acknowledge them, and drop them with its database.
func TestBenchRefusesAQueueWithMessages(t *testing.T) {
	t.Parallel()
	b := rig.NewNATS(t)
	args := []string{"queue", "--messages=1000", "--rounds=1", "--to=" + b.URL(b.ToIn), "--from=" + b.URL(b.FromIn)}
	if out, err := runBench(t, nil, args...); err != nil {
		t.Fatalf("with an empty queue: %v\n%s", err, out)
	}

	order := &queue.Outgoing{ID: "order-1", Delivery: "order-1", Body: []byte("{}")}
	if err := b.Writer(t, b.ToIn).Write(t.Context(), order); err != nil {
		t.Fatal(err)
	}
	for range 2 { // the first refusal leaves the message in the queue
		if out, err := runBench(t, nil, args...); err == nil || !strings.Contains(out, "isn't empty") {
			t.Fatalf("with a message in the queue: %v\n%s", err, out)
		}
	}
}
