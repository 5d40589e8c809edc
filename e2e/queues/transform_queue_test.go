//go:build system && !nokafka

package queues_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// TestTransformBetweenQueues: a consumer gets the transformed body, with the producer's key and its other headers.
func TestTransformBetweenQueues(t *testing.T) {
	t.Parallel()
	url, kafka := newTopics(t)
	i := rig.NewWorld(t).Start(t)
	i.Command(t, 0, "sources", "create", "erp", "--provider", "queue", "--queue", url+"in&group=erp")
	i.Command(t, 0, "handlers", "create", "bus", "--source", "erp", "--to", url+"out", "--transform", `{"n": body.id}`)
	put := &kgo.Record{Key: []byte{0, 42}, Value: []byte(`{"id": 7}`), Headers: []kgo.RecordHeader{
		{Key: "tenantId", Value: []byte("a")},
		{Key: "content-type", Value: []byte("text/x-erp")},
		{Key: "x-signature", Value: []byte("of-the-original")},
	}}
	produce(t, kafka, put)
	got := kafka.PollRecords(t.Context(), 1).Records()[0]
	if string(got.Value) != `{"n":7}` || string(got.Key) != string(put.Key) {
		t.Errorf("the consumer gets key %q and value %s", got.Key, got.Value)
	}
	headers := fmt.Sprintf("%q", got.Headers)
	rig.WantTexts(t, "the headers", headers, `"tenantId" "a"`, `"application/json"`, `"webhook-signature"`)
	if strings.Contains(headers, "x-erp") || strings.Contains(headers, "of-the-original") {
		t.Errorf("the headers %s describe the original body", headers)
	}
}
