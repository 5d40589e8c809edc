//go:build system && !nokafka

package queues_test

import (
	"fmt"
	"net/http"
	"reflect"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// newTopics starts a Kafka with the topics in and out. The client writes to in and reads out.
func newTopics(t *testing.T) (url string, c *kgo.Client) {
	t.Helper()
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "in", "out", outboxTopic))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(cluster.Close)
	c, err = kgo.NewClient(
		kgo.SeedBrokers(cluster.ListenAddrs()...), kgo.DefaultProduceTopic("in"), kgo.ConsumeTopics("out"),
	)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return "kafka://" + cluster.ListenAddrs()[0] + "?topic=", c
}

func produce(t *testing.T, c *kgo.Client, records ...*kgo.Record) {
	t.Helper()
	if err := c.ProduceSync(t.Context(), records...).FirstErr(); err != nil {
		t.Fatal(err)
	}
}

// TestQueueToQueue: a consumer gets the producer's message unchanged, even after quarantine. An HTTP handler gets
// everything that HTTP can carry.
func TestQueueToQueue(t *testing.T) {
	t.Parallel()
	url, kafka := newTopics(t)
	w := rig.NewWorld(t)
	i := w.Start(t)
	requests := make(chan http.Header, 1)
	service := rig.NewDownstream(t, func(_ http.ResponseWriter, r *http.Request, _ []byte) { requests <- r.Header })
	i.Command(t, 0, "sources", "create", "erp", "--provider", "queue", "--queue", url+"in&group=erp",
		"--settings", `{"message_id": ["{header:Ce-Id}"]}`)
	rig.RegisterHandler(t, i, "books", service.URL, map[string]any{"sources": []string{"erp"}})
	i.Command(t, 0, "handlers", "create", "bus", "--source", "erp", "--to", url+"out")

	for _, idHeader := range []string{"ce_id", "orderId"} {
		kept := []kgo.RecordHeader{
			{Key: idHeader, Value: []byte("of-" + idHeader)},
			{Key: "stack trace", Value: []byte("a\nb")},
			{Key: "null"},
			{Key: "content-encoding", Value: []byte("UTF-8")},
			{Key: "pageToken", Value: []byte("7")},
		}
		credential := kgo.RecordHeader{Key: "authorization", Value: []byte("Bearer made-up")}
		put := &kgo.Record{Key: []byte{0, 0, 0, 42}, Headers: append([]kgo.RecordHeader{credential}, kept...)}
		produce(t, kafka, put)
		if idHeader == "orderId" {
			i.Quarantined(t, 1)
			i.Command(t, 0, "sources", "change", "erp", "--settings", `{"message_id": ["{header:Orderid}"]}`)
			i.Command(t, 0, "quarantine", "verify", "--held")
		}

		got := kafka.PollRecords(t.Context(), 1).Records()[0]
		if got.Value != nil || string(got.Key) != string(put.Key) || !reflect.DeepEqual(got.Headers[:len(kept)], kept) {
			t.Errorf("the consumer gets key %q, value %#v and headers %q", got.Key, got.Value, got.Headers)
		}
		if text := fmt.Sprintf("%q", got.Headers); !strings.Contains(text, `"webhook-id"`) ||
			strings.Contains(text, "made-up") {
			t.Errorf("the consumer gets the headers %s, want webhook-id and no credentials", text)
		}
		header := <-requests
		for name, want := range map[string]string{
			"Inbox-Tombstone": "1", "Stack%20trace": ":YQpi:", "Content-Encoding": "", "Pagetoken": "7",
		} {
			if got := header.Get(name); got != want {
				t.Errorf("the HTTP handler gets %s: %q, want %q", name, got, want)
			}
		}
	}
	w.CheckClean(t)
}

// TestSkippedMessagesAreReported: records that Kafka removes before they are read are reported to operators.
func TestSkippedMessagesAreReported(t *testing.T) {
	t.Parallel()
	url, kafka := newTopics(t)
	w := rig.NewWorld(t)
	i := w.Start(t, rig.Healthy)
	i.Command(t, 0, "sources", "create", "erp", "--provider", "queue", "--queue", url+"in&group=erp")
	stored := func(n int) {
		t.Helper()
		rig.Eventually(t, fmt.Sprintf("%d records are stored", n), func() bool {
			return w.Count(t, `SELECT count(*) FROM inbox_message WHERE body = 'record'`) == n
		})
	}
	produce(t, kafka, kgo.StringRecord("record"))
	stored(1)
	i.Command(t, 0, "sources", "change", "erp", "--no-enabled")
	rig.Eventually(t, "the reader has stopped",
		func() bool { return !strings.Contains(rig.Scrape(t, i), "inboxd_queue_up{") })
	for range 6 {
		produce(t, kafka, kgo.StringRecord("record"))
	}
	remove := kmsg.NewPtrDeleteRecordsRequest()
	remove.Topics = []kmsg.DeleteRecordsRequestTopic{
		{Topic: "in", Partitions: []kmsg.DeleteRecordsRequestTopicPartition{{Offset: 5}}},
	}
	if _, err := remove.RequestWith(t.Context(), kafka); err != nil {
		t.Fatal(err)
	}
	i.Command(t, 0, "sources", "change", "erp", "--enabled")
	stored(3)

	var erp client.Source
	i.Call(t, http.MethodGet, "/sources/erp", nil, &erp)
	if erp.QueueState.Skipped == nil || *erp.QueueState.Skipped != 4 {
		t.Errorf("the API says %+v, want 4 skipped messages", erp.QueueState)
	}
	if f := i.Finding(t, "queue_skipped"); !strings.Contains(f.Problem, "4 messages") {
		t.Errorf("the doctor says %+v", f)
	}
	if text := i.Command(t, 0, "sources", "list"); !strings.Contains(text, "removed up to 4 messages") {
		t.Errorf("inboxd sources list says\n%s", text)
	}
	rig.Eventually(t, "the metric has them", func() bool {
		return strings.Contains(rig.Scrape(t, i), `inboxd_queue_skipped{source="erp"} 4`)
	})
}
