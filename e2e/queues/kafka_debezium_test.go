//go:build system && !nokafka

package queues_test

import (
	"regexp"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// TestDebeziumRepeats: with the manual's settings, an event that Debezium's outbox router publishes again is a
// duplicate. The records are made up, with the headers that the router's documentation describes.
func TestDebeziumRepeats(t *testing.T) {
	t.Parallel()
	settings := regexp.MustCompile(`(?s)### Debezium.*?--settings '(.*?)'`).
		FindSubmatch(rig.ReadFile(t, "../../docs/queues.md"))
	if settings == nil {
		t.Fatal("docs/queues.md has no settings for Debezium")
	}
	url, kafka := newTopics(t)
	w := rig.NewWorld(t)
	w.Start(t).Command(t, 0, "sources", "create", "erp", "--provider", "queue", "--queue", url+"in&group=erp",
		"--settings", string(settings[1]))
	for _, id := range []string{"1", "1", "2"} {
		produce(t, kafka, &kgo.Record{Key: []byte("order-7"), Value: []byte("event " + id), Headers: []kgo.RecordHeader{
			{Key: "id", Value: []byte(id)}, {Key: "type", Value: []byte("OrderPaid")},
		}})
	}
	rig.Eventually(t, "the last event is stored", func() bool {
		return w.Count(t, `SELECT count(*) FROM inbox_message WHERE body = 'event 2'`) == 1
	})
	const stored = `SELECT count(*) FROM inbox_message WHERE message_type = 'OrderPaid' AND ordering_key = 'order-7'`
	if n := w.Count(t, stored); n != 2 {
		t.Errorf("%d messages are stored with their type and key, want 2", n)
	}
}
