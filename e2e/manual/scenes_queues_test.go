//go:build system

package manual_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/inboxd/inboxd/internal/lib/shell"
	"github.com/inboxd/inboxd/internal/part/queue/nats/natstest"
	"github.com/inboxd/inboxd/internal/testing/sqstest"
)

// queueScenes belong to the guides on queues and outboxes.
var queueScenes = scenes{
	"guides/read-a-queue":           streamWithTwoOrders,
	"guides/publish-from-an-outbox": serviceWithAnOrder,
	"guides/use-amazon-sqs":         queuesInSQS,
}

// streamWithTwoOrders starts a NATS server, whose stream orders has two messages.
func streamWithTwoOrders(t *testing.T, r *reader) {
	s := natstest.New(t, nil)
	r.servers.Store(s.Addr, true)
	r.replace("127.0.0.1:4222", s.Addr)
	r.replace(`"PASSWORD"`, `"`+natstest.Password+`"`)
	if _, err := s.JS.CreateStream(t.Context(), jetstream.StreamConfig{Name: "orders"}); err != nil {
		t.Fatal(err)
	}
	for _, order := range []string{"17", "18"} {
		_, err := s.JS.PublishMsg(t.Context(), &nats.Msg{
			Subject: "orders", Header: nats.Header{"Type": {"order.paid"}}, Data: []byte(`{"order": ` + order + `}`),
		}, jetstream.WithMsgID("paid-"+order))
		if err != nil {
			t.Fatal(err)
		}
	}
}

// queuesInSQS lets ElasticMQ stand for AWS. Its queue events has one of Stripe's events.
func queuesInSQS(t *testing.T, r *reader) {
	s := sqstest.ElasticMQ(t)
	front := s.Front(t)
	events := s.NewQueue(t, "events")
	r.servers.Store(strings.TrimPrefix(front.Endpoint, "http://"), true)
	r.replace("sqs://eu-central-1/123456789012/orders.fifo", sqstest.URL(front.Endpoint, s.NewQueue(t, "orders.fifo")))
	r.replace("sqs://eu-central-1/123456789012/events", sqstest.URL(front.Endpoint, events))
	r.replace("SECRET_ACCESS_KEY", sqstest.Secret)
	s.Put(t, events, sqstest.Message{Body: `{"id": "1", "detail": {"id": "evt_17", "type": "invoice.paid"}}`})
}

// serviceWithAnOrder creates a service's own database, which has the order 17 and no outbox yet.
func serviceWithAnOrder(t *testing.T, r *reader) {
	schema, err := filepath.Abs("../../outbox/schema.sql")
	if err != nil {
		t.Fatal(err)
	}
	r.replace("outbox/schema.sql", shell.Quote(schema))
	r.run(t, "ORDERS_DATABASE_URL="+shell.Quote(r.databases.empty(t))+`
psql "$ORDERS_DATABASE_URL" --command "CREATE TABLE orders AS SELECT 17 AS id, 'NEW' AS status"`)
}
