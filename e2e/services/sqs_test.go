//go:build services

package services_test

import (
	"net"
	"net/http"
	"strconv"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/queue"
	"github.com/inboxd/inboxd/internal/part/queue/sqs"
	"github.com/inboxd/inboxd/internal/testing/sqstest"
)

type sqsEvent struct{ id, replay, kind, key, note string }

// consumeSQS writes events to a queue, and runs the guide's consumer until the queue is empty. It checks how many of
// them the consumer has worked on.
func consumeSQS(t *testing.T, s *sqstest.Server, name string, events []sqsEvent, wantTaken string) {
	t.Helper()
	db := newDatabase(t, postgres)
	db.create(t, "receiver")
	db.exec(t, `CREATE TABLE stock AS SELECT 0 AS taken`)
	address, err := inbox.ParseQueueURL(sqstest.URL(s.Endpoint, name))
	must(t, err)
	w, err := sqs.Driver{}.Writer(queue.Config{URL: address, Dial: new(net.Dialer).DialContext})
	must(t, err)
	defer w.Close()
	for n, e := range events {
		must(t, w.Write(t.Context(), &queue.Outgoing{
			ID: e.id, Delivery: strconv.Itoa(n), Key: e.key, Body: []byte(strconv.Quote(e.note)),
			Header: http.Header{
				"Webhook-Id": {e.id}, "Inbox-Replay": {e.replay}, "Inbox-Message-Type": {e.kind}, "Inbox-Fence": {"7"},
			},
		}))
	}
	file := program(t, "sqs_consumer.py", block(t, root+"docs/guides/use-amazon-sqs.md", "python"))
	newShell(t, root).With(db.variables()...).
		With("ENDPOINT="+s.Endpoint, "QUEUE_URL="+*s.QueueURL(name), "AWS_EC2_METADATA_DISABLED=true").
		Expect(t, 0, "python "+file)
	db.want(t, `SELECT taken FROM stock`, wantTaken)
}

// The guide's consumer skips a repeat and another type, but not a replay.
func TestSQSConsumer(t *testing.T) {
	t.Parallel()
	s := sqstest.ElasticMQ(t)
	consumeSQS(t, s, s.NewQueue(t, "orders"), []sqsEvent{
		{id: "msg_1", replay: "0", kind: "order.paid"},
		{id: "msg_1", replay: "0", kind: "order.paid"},
		{id: "msg_1", replay: "1", kind: "order.paid"},
		{id: "msg_2", replay: "0", kind: "other"},
	}, "2")
}

// A bad event takes no other to the dead-letter queue, not even those of its own group.
func TestSQSConsumerWithABadEvent(t *testing.T) {
	t.Parallel()
	s := sqstest.ElasticMQ(t)
	dead := s.NewQueue(t, "dead.fifo")
	events := make([]sqsEvent, 19)
	for n := range events {
		events[n] = sqsEvent{id: "msg_" + strconv.Itoa(n), replay: "0", kind: "order.paid", key: strconv.Itoa(n % 3)}
	}
	events[0].note = "bad"
	consumeSQS(t, s, s.NewQueue(t, "orders.fifo", "VisibilityTimeout=1", sqstest.DeadLetters(dead, 3)), events, "18")
	if got := s.Drain(t, dead); len(got) != 1 || got[0].Body != `"bad"` {
		t.Errorf("the dead-letter queue has %d events, want only the bad one", len(got))
	}
}
