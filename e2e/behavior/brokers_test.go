//go:build behavior

package behavior

import (
	"fmt"
	"net/http"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	amqp "github.com/rabbitmq/amqp091-go"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/inboxd/inboxd/internal/part/queue/nats/natstest"
	"github.com/inboxd/inboxd/internal/part/queue/rabbit/rabbittest"
)

// brokers has a queue "in" and a queue "out" in each system. RabbitMQ also has the quorum queue "shared".
type brokers struct {
	*run
	kafka  *kgo.Client
	nats   jetstream.JetStream
	rabbit *amqp.Channel
	prefix string // of RabbitMQ's queues, because all runs share the server
}

func newBrokers(r *run, name string) *brokers {
	b := &brokers{run: r, prefix: "run-" + name + "-"}
	const credentials = `{"basic": {"username": %q, "password": %q}}`

	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "in", "out"))
	r.must(err)
	r.Cleanup(cluster.Close)
	b.kafka, err = kgo.NewClient(
		kgo.SeedBrokers(cluster.ListenAddrs()...), kgo.DefaultProduceTopic("in"), kgo.ConsumeTopics("out"))
	r.must(err)
	r.Cleanup(b.kafka.Close)
	r.setAddress("KAFKA", cluster.ListenAddrs()[0])

	streams := natstest.New(r, nil)
	b.nats = streams.JS
	for _, name := range []string{"in", "out"} {
		_, err := b.nats.CreateStream(r.Context(), jetstream.StreamConfig{Name: name})
		r.must(err)
	}
	r.setAddress("NATS", streams.Addr)
	r.file("nats.json", fmt.Sprintf(credentials, natstest.User, natstest.Password))

	server := rabbittest.Shared(r)
	connection, err := amqp.Dial("amqp://" + rabbittest.User + ":" + rabbittest.Password + "@" + server.Addr + "/")
	r.must(err)
	r.Cleanup(func() { _ = connection.Close() })
	b.rabbit, err = connection.Channel()
	r.must(err)
	for name, kind := range map[string]string{"in": "classic", "out": "classic", "shared": "quorum"} {
		_, err := b.rabbit.QueueDeclare(b.prefix+name, true, false, false, false, amqp.Table{"x-queue-type": kind})
		r.must(err)
	}
	// Another program's consumer takes one message of the shared queue, and never acknowledges it.
	r.must(b.rabbit.Qos(1, 0, false))
	_, err = b.rabbit.Consume(b.prefix+"shared", "", false, false, false, false, nil)
	r.must(err)
	r.setAddress("RABBIT", server.Addr)
	r.setAddress("PREFIX", b.prefix)
	r.file("rabbit.json", fmt.Sprintf(credentials, rabbittest.User, rabbittest.Password))
	return b
}

// produce writes one message to each queue "in", and two to the shared queue.
func (b *brokers) produce() {
	body := []byte(`{"order": 17}`)
	written := time.Unix(1_760_000_000, 0)
	record := &kgo.Record{Key: []byte("order-17"), Value: body, Timestamp: written}
	message := &nats.Msg{Subject: "in", Data: body, Header: nats.Header{"Nats-Msg-Id": {"n1"}, "Type": {"order.paid"}}}
	publishing := amqp.Publishing{
		MessageId: "r1", Type: "order.paid", ContentType: "application/json", CorrelationId: "c17", AppId: "erp",
		Timestamp: written, Body: body, Headers: amqp.Table{"count": int32(3)},
	}
	for _, h := range [][2]string{{"tenantId", "north"}, {"X-Region", "eu"}, {"ce_subject", "17"}} {
		record.Headers = append(record.Headers, kgo.RecordHeader{Key: h[0], Value: []byte(h[1])})
		message.Header[h[0]], publishing.Headers[h[0]] = h[1:], h[1]
	}
	record.Headers = append(record.Headers,
		kgo.RecordHeader{Key: "Message-Id", Value: []byte("k1")}, kgo.RecordHeader{Key: "type", Value: []byte("order.paid")})
	b.must(b.kafka.ProduceSync(b.Context(), record).FirstErr())
	_, err := b.nats.PublishMsg(b.Context(), message)
	b.must(err)
	b.must(b.rabbit.Publish("", b.prefix+"in", true, false, publishing))
	for _, id := range []string{"s1", "s2"} {
		b.must(b.rabbit.Publish("", b.prefix+"shared", true, false, amqp.Publishing{MessageId: id, Body: body}))
	}
}

// fromKafka returns the records of "out". It writes one more, to know where they end.
func (b *brokers) fromKafka() (all []delivery) {
	end := &kgo.Record{Topic: "out"}
	b.must(b.kafka.ProduceSync(b.Context(), end).FirstErr())
	for int64(len(all)) < end.Offset {
		fetched := b.kafka.PollRecords(b.Context(), 1)
		b.must(fetched.Err())
		for record := range fetched.RecordsAll() {
			header := http.Header{}
			for _, h := range record.Headers {
				header[h.Key] = append(header[h.Key], string(h.Value))
			}
			d := fromHTTP(header, record.Value)
			d.more = map[string]any{"key": string(record.Key), "is a tombstone": record.Value == nil}
			all = append(all, d)
		}
	}
	return all
}

func (b *brokers) fromNATS() (all []delivery) {
	stream, err := b.nats.Stream(b.Context(), "out")
	b.must(err)
	for sequence := range stream.CachedInfo().State.LastSeq {
		m, err := stream.GetMsg(b.Context(), sequence+1)
		b.must(err)
		all = append(all, fromHTTP(http.Header(m.Header), m.Data))
	}
	return all
}

func (b *brokers) fromRabbit() (all []delivery) {
	for {
		m, ok, err := b.rabbit.Get(b.prefix+"out", true)
		b.must(err)
		if !ok {
			return all
		}
		d := delivery{header: map[string][]any{}, body: m.Body, more: map[string]any{
			"message-id": m.MessageId, "type": m.Type, "content-type": m.ContentType, "delivery-mode": m.DeliveryMode,
			"correlation-id": m.CorrelationId, "app-id": m.AppId, "has a timestamp": !m.Timestamp.IsZero(),
		}}
		for name, value := range m.Headers {
			d.header[name] = []any{value}
		}
		all = append(all, d)
	}
}
