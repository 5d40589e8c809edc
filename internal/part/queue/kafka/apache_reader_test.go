//go:build system && !nokafka

package kafka_test

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/queue"
)

func TestApacheRebalance(t *testing.T) {
	t.Parallel()
	a := newApacheTopic(t, 6)
	sharePartitions(t, a.Client(t), a.name, a.url("&group="+a.name))
}

// The new topic is longer than the old one, so a reader that kept its offset would skip records without an error.
func TestApacheReadsRecreatedTopic(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct{ holdsBatch, restarts bool }{
		"while the reader waits": {},
		"while a batch is held":  {holdsBatch: true},
		"before a stop":          {holdsBatch: true, restarts: true},
		"while nobody reads":     {restarts: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			a := newApacheTopic(t, 1)
			old := a.fill(t, "old", 1)
			r := a.reader(t)
			oldID := next(t, r)[0].Header.Get(inbox.HeaderQueueID)
			if !tt.holdsBatch {
				expect(t, r, old...)
				if tt.restarts {
					r.Close()
				}
			}
			a.recreate(t)
			want := a.fill(t, "new", 8)
			t.Log(r.Settle(t.Context()))
			if tt.restarts {
				r.Close()
				r = a.reader(t)
			}
			if id := next(t, r)[0].Header.Get(inbox.HeaderQueueID); id == oldID {
				t.Errorf("the first records of both topics have the id %s", id)
			}
			expect(t, r, want...)
		})
	}
}

func TestApacheRemovedRecords(t *testing.T) {
	t.Parallel()
	a := newApacheTopic(t, 1)
	r := a.reader(t)
	expect(t, r, a.fill(t, "read", 3)...)
	drain(t, r)
	r.Close()
	a.fill(t, "unread", 6)
	request := kmsg.NewPtrDeleteRecordsRequest()
	request.Topics = []kmsg.DeleteRecordsRequestTopic{
		{Topic: a.name, Partitions: []kmsg.DeleteRecordsRequestTopicPartition{{Offset: 7}}},
	}
	if _, err := request.RequestWith(t.Context(), a.Client(t)); err != nil {
		t.Fatal(err)
	}
	expect(t, a.reader(t), gapText(3, 7), "unread4", "unread5")
}

func TestApacheTransactions(t *testing.T) {
	t.Parallel()
	a := newApacheTopic(t, 1)
	client := a.Client(t, kgo.TransactionalID(a.name))
	for _, body := range []string{"aborted", "committed", "aborted"} {
		if err := client.BeginTransaction(); err != nil {
			t.Fatal(err)
		}
		put(t, client, a.name, queue.Outgoing{ID: body, Body: []byte(body)})
		if err := client.EndTransaction(t.Context(), body == "committed"); err != nil {
			t.Fatal(err)
		}
	}
	r := a.reader(t)
	expect(t, r, "committed")
	if drain(t, r)["aborted"] {
		t.Error("the record of an aborted transaction was read")
	}
}
