//go:build system && !nokafka

package queues_test

import (
	"fmt"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

const outboxTopic = "outbox.event.Order"

// TestDebeziumRepeats: an event that Debezium's outbox router publishes again is a duplicate, but no other record is.
// The records are made up, with the headers that the router's documentation describes.
func TestDebeziumRepeats(t *testing.T) {
	t.Parallel()
	url, kafka := newTopics(t)
	w := rig.NewWorld(t)
	i := w.Start(t)
	i.Command(t, 0, "sources", "create", "erp", "--provider", "queue", "--queue", url+outboxTopic+"&group=erp")
	i.Command(t, 0, "sources", "create", "other", "--provider", "queue", "--queue", url+"in&group=other")

	// This source is as 0.4.7 has stored it, and its file is applied again.
	old := url + outboxTopic + "&group=old"
	file := rig.TempFile(t, fmt.Sprintf("sources:\n  - {name: old, provider: queue, queue: %q}\n", old))
	i.Command(t, 0, "apply", "-f", file)
	w.Exec(t, `UPDATE source SET variant = '' WHERE name = 'old'`)
	i.Command(t, 0, "apply", "-f", file)
	i.Command(t, 0, "sources", "change", "old", "--silent-after", "24h") // the instance loads the source again
	i.Command(t, 0, "apply", "-f", rig.TempFile(t, i.Command(t, 0, "export")))
	if n := w.Count(t, `SELECT count(*) FROM source WHERE variant = ''`); n != 1 {
		t.Error("the stored source has got a variant's name, although its file names none")
	}

	write := func(id, body string) {
		headers := []kgo.RecordHeader{{Key: "id", Value: []byte(id)}, {Key: "type", Value: []byte("OrderPaid")}}
		for _, topic := range []string{outboxTopic, "in"} {
			produce(t, kafka, &kgo.Record{Topic: topic, Key: []byte("order-7"), Value: []byte(body), Headers: headers})
		}
	}
	uuid := func(n int) string { return fmt.Sprintf("0b9e5c1a-7d42-4f6b-9a3e-%012d", n) }
	for n := range 30 {
		write(uuid(n), "paid")
	}
	for n := range 12 {
		write(uuid(18+n), "paid")
	}
	write("7", "paid")
	write("7", "paid")
	write(uuid(0), "last")

	rig.Eventually(t, "all sources have stored the last record", func() bool {
		return w.Count(t, `SELECT count(*) FROM inbox_message WHERE body = 'last'`) == 3
	})
	const stored = `
SELECT count(*) FROM inbox_message AS m JOIN source AS s ON s.id = m.source_id
WHERE s.name = $1 AND message_type = 'OrderPaid' AND ordering_key = 'order-7'`
	for source, want := range map[string]int{"erp": 30 + 3, "old": 42 + 3, "other": 42 + 3} {
		if n := w.Count(t, stored, source); n != want {
			t.Errorf("%s has %d messages with their type and key, want %d", source, n, want)
		}
	}
}
