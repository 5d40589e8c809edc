package sourcekeys_test

import (
	"testing"

	"github.com/inboxd/inboxd/internal/core/sourcekeys"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// Each message takes this path, for each of its handlers.
func TestDefaultOrderAllocatesNothing(t *testing.T) {
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	keys := &sourcekeys.Reader{Sheets: catalog}
	snapshot := &inbox.Snapshot{KeyFit: keys.Fit, Sources: []*inbox.Source{
		{ID: 1001, Name: "code", Provider: "github"},
		{ID: 1002, Name: "outbox", Provider: inbox.ProviderOutbox},
		{ID: 1003, Name: "queue", Provider: inbox.ProviderQueue, Queue: "nats://broker/orders"},
		{ID: 1004, Name: "shop", Provider: "stripe"},
	}}
	snapshot.Follow(nil)

	h := &inbox.Handler{Ordering: inbox.OrderingAuto}
	for source, want := range map[int64]bool{1001: false, 1002: true, 1003: false, 1004: true} {
		m := &inbox.Message{SourceID: source, OrderingKey: "57"}
		var got bool
		allocations := testing.AllocsPerRun(10, func() { got = snapshot.KeepsOrder(h, m) })
		if got != want || allocations > 0 {
			t.Errorf("source %d: KeepsOrder = %t with %v allocations, want %t with none", source, got, allocations, want)
		}
	}
}
