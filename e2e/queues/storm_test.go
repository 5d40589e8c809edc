//go:build system

package queues_test

import (
	"context"
	"flag"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/queue"
	"github.com/inboxd/inboxd/internal/part/queue/kafka"
	"github.com/inboxd/inboxd/internal/part/queue/rabbit"
	"github.com/inboxd/inboxd/internal/part/queue/rabbit/rabbittest"
	"github.com/inboxd/inboxd/internal/part/queue/sqs"
	"github.com/inboxd/inboxd/internal/testing/kafkatest"
	"github.com/inboxd/inboxd/internal/testing/long"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
	"github.com/inboxd/inboxd/internal/testing/sqstest"
)

var stormMessages = flag.Int("storm", 1000, "messages that TestStorm sends through each system of queues")

// deliveryLimit is how often the queue "in" redelivers a message, on brokers that count redeliveries.
const deliveryLimit = 3

func newRabbit(t *testing.T) *rig.Broker {
	s := rabbittest.New(t)
	channel := rig.OpenRabbit(t, s, "out", "dead")
	// If a reader returned messages while the database is down, they would end up in the dead-letter queue.
	_, err := channel.QueueDeclare("in", true, false, false, false, amqp.Table{
		"x-queue-type": "quorum", "x-delivery-limit": deliveryLimit,
		"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "dead",
	})
	if err != nil {
		t.Fatal(err)
	}
	return &rig.Broker{
		Driver: rabbit.Driver{}, Address: "amqp://" + s.Addr,
		Credentials: &inbox.Credentials{
			Basic: &inbox.BasicCredential{Username: rabbittest.User, Password: rabbittest.Password},
		},
		ToIn: "routing_key=in", FromIn: "queue=in", FromOut: "queue=out",
		ToOut: "routing_key={message_type}&max_message_size=" + strconv.Itoa(rig.OutLimit),
		Kill:  s.Stop, Start: s.Start,
		DeadLetters: func(t *testing.T) {
			dead, err := rig.OpenRabbit(t, s).QueueDeclarePassive("dead", true, false, false, false, nil)
			if err != nil || dead.Messages > 0 {
				t.Errorf("%d messages are dead letters, %v", dead.Messages, err)
			}
		},
	}
}

func newKafka(t *testing.T) *rig.Broker {
	b := &rig.Broker{
		Driver: kafka.Driver{},
		ToIn:   "topic=in", FromIn: "topic=in&group=erp", ToOut: "topic={message_type}", FromOut: "topic=out",
	}
	b.Run(t, "kafka")
	return b
}

func newApacheKafka(t *testing.T) *rig.Broker {
	b := kafkatest.New(t)
	b.CreateTopic(t, "in", 4)
	b.CreateTopic(t, "out", 1, "max.message.bytes="+strconv.Itoa(rig.OutLimit))
	return &rig.Broker{
		Driver: kafka.Driver{}, Address: "kafka://" + b.Addr, Kill: b.Kill, Start: b.Start,
		ToIn: "topic=in", FromIn: "topic=in&group=erp", ToOut: "topic={message_type}", FromOut: "topic=out&group=test",
	}
}

// newSQS has two FIFO queues in ElasticMQ. That keeps them in memory, so only its connections are killed.
func newSQS(t *testing.T) *rig.Broker {
	s := sqstest.ElasticMQ(t)
	front := s.Front(t)
	dead := s.NewQueue(t, "dead.fifo")
	out := s.NewQueue(t, "out.fifo")
	in := s.NewQueue(t, "in.fifo", sqstest.DeadLetters(dead, deliveryLimit+1))
	at := "?endpoint=" + front.Endpoint
	return &rig.Broker{
		Driver: sqs.Driver{}, Address: "sqs://" + sqstest.Region + "/" + sqstest.Account, InPath: true,
		Credentials: sqstest.Keys(), ToIn: in + at, FromIn: in + at, ToOut: out + at,
		Kill: func(testing.TB) { front.CutConnections() }, Start: func(testing.TB) {},
		DeadLetters: func(t *testing.T) {
			if n := len(s.Drain(t, dead)); n > 0 {
				t.Errorf("%d messages are dead letters", n)
			}
		},
		Drain: func(t *testing.T) (numbers []string) {
			for _, m := range s.Drain(t, out) {
				if number := m.Header("inbox-message-id"); number != "end" {
					numbers = append(numbers, number)
				}
			}
			return numbers
		},
	}
}

// brokers returns the function that starts each system. Only the long run has the time to start Apache Kafka for it.
func brokers() map[string]func(*testing.T) *rig.Broker {
	return map[string]func(*testing.T) *rig.Broker{
		"rabbit": newRabbit, "kafka": long.Or(newKafka, newApacheKafka), "nats": rig.NewNATS,
	}
}

// stormKeys is how many ordering keys there are. The messages of a key are sent one after the other.
const stormKeys = 100

// flood sends numbered messages. Three of them are odd, and have keys of their own.
type flood struct {
	writer                         queue.Writer
	unreadable, tooLarge, unrouted int
	sqs                            bool // it has one limit for all queues, and can't route, so two messages are too large
	again                          atomic.Int64
}

func (f *flood) message(n int) *queue.Outgoing {
	id := strconv.Itoa(n)
	m := &queue.Outgoing{
		ID: id, Delivery: id, Type: "out", Key: strconv.Itoa(n % stormKeys),
		Header: http.Header{"Shop-Id": {id}}, Body: []byte("{}"),
	}
	switch n {
	case f.unreadable:
		m.Key = "unreadable"
		m.Header = nil
	case f.tooLarge:
		m.Key, m.Body = "too large", []byte(`"`+strings.Repeat("x", 2*rig.OutLimit)+`"`)
	case f.unrouted:
		m.Key = "unrouted"
		m.Type = "nowhere"
	}
	if f.sqs && (n == f.tooLarge || n == f.unrouted) {
		m.Body = []byte(strings.Repeat("x", 1<<20-200)) // it fits only without inboxd's attributes
	}
	return m
}

// send returns when the broker has confirmed all messages from one number to another.
func (f *flood) send(ctx context.Context, from, to int) {
	var senders sync.WaitGroup
	for first := from; first < min(from+stormKeys, to); first++ {
		senders.Go(func() {
			for n := first; n < to; n += stormKeys {
				for f.writer.Write(ctx, f.message(n)) != nil {
					if ctx.Err() != nil {
						return
					}
					f.again.Add(1)
					time.Sleep(20 * time.Millisecond) // as load does
				}
			}
		})
	}
	senders.Wait()
}

// TestStorm: inboxd, PostgreSQL and the broker are killed in turn while messages come by a queue and go out to another.
func TestStorm(t *testing.T) {
	t.Parallel()
	all := brokers()
	all["sqs"] = newSQS
	for name, start := range all {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			storm(t, start(t), *stormMessages)
		})
	}
}

func storm(t *testing.T, b *rig.Broker, total int) {
	if b.DeadLetters != nil {
		defer b.DeadLetters(t) // also if this waits for them in vain
	}
	cluster := pgtest.Cluster(t, nil)
	w := rig.WorldAt(t, cluster.URL(""))
	addresses := rig.FreeAddresses(t, 2)
	p := w.StartProcess(t, addresses[0], addresses[1])
	source := map[string]any{
		"name": "erp", "provider": "queue", "queue": b.URL(b.FromIn),
		"settings": map[string]any{"message_id": []string{"{header:Shop-Id}"}},
	}
	handler := map[string]any{"ordering": "key", "concurrency": 64, "timeout": "5s", "max_retry_count": 100}
	if b.Credentials != nil {
		source["credentials"] = map[string]any{"basic": map[string]string{
			"username": b.Credentials.Basic.Username, "password": b.Credentials.Basic.Password.Reveal(),
		}}
		handler["credentials"] = source["credentials"]
	}
	p.Call(t, http.MethodPost, "/sources", source, nil)
	rig.RegisterHandler(t, &p.Instance, "bus", b.URL(b.ToOut), handler)

	odd := total / 100
	f := &flood{writer: b.Writer(t, b.ToIn), unreadable: odd, tooLarge: odd + 1, unrouted: odd + 2, sqs: b.InPath}
	duplicates := 0.0
	count := func() { duplicates += p.Metric(t, `inboxd_messages_duplicate_total{body="same",source="erp"}`) }
	victims := []struct {
		kill, start func()
		isBroker    bool
	}{
		{func() {
			if err := cluster.Kill(); err != nil {
				t.Fatal(err)
			}
		}, func() {
			// If the queue had its messages back after each of these, it would give them up.
			tries := p.Metric(t, "inboxd_ingest_batch_messages_count") + deliveryLimit
			rig.Eventually(t, "the batch is tried again and again", func() bool {
				return p.Metric(t, "inboxd_ingest_batch_messages_count") > tries
			})
			if err := cluster.Restart(t.Context()); err != nil {
				t.Fatal(err)
			}
			w.Pool.Reset()
		}, false},
		{func() { b.Kill(t) }, func() { b.Start(t) }, true},
		{func() { count(); p.Kill() }, func() {
			// Skip the half minute until its claims are reclaimed. Other tests cover that.
			w.Exec(t, `UPDATE leader SET expires_at = now()`)
			w.Exec(t, `UPDATE delivery SET lease_until = now() WHERE status = 'PROCESSING'`)
			p = w.StartProcess(t, addresses[0], addresses[1])
		}, false},
	}
	kills := len(victims) * (1 + total/10_000)
	var sending sync.WaitGroup
	t.Cleanup(sending.Wait)
	for n := range kills {
		from, to := total*n/kills, total*(n+1)/kills
		killed := make(chan struct{})
		sending.Go(func() {
			f.send(t.Context(), from, (from+to)/2)
			select {
			case <-killed:
				f.send(t.Context(), (from+to)/2, to)
			case <-t.Context().Done():
			}
		})
		rig.Eventually(t, "some of them are through", func() bool {
			return w.Count(t, `SELECT count(*) FROM outcome`) > from+stormKeys/4
		})
		victim := victims[n%len(victims)]
		victim.kill()
		close(killed)
		if !victim.isBroker {
			sending.Wait() // the queue keeps filling
		}
		victim.start()
		sending.Wait()
		rig.Eventually(t, "what came before is through", func() bool {
			return w.Count(t, `SELECT count(*) FROM outcome`) >= from-3
		})
	}
	defer f.check(t, b, w, total) // it reports what is missing if the wait fails
	rig.Eventually(t, "all but the odd ones are DONE", func() bool {
		return w.Count(t, `SELECT count(*) FROM outcome WHERE result = 'DONE'`) >= total-3
	})
	count()
	t.Logf("%d kills; the sender repeated %d writes of %d messages, and the inbox recognised %v that came again",
		kills, f.again.Load(), total, duplicates)
	w.CheckClean(t)
}

// check counts the outcomes of the messages.
func (f *flood) check(t *testing.T, b *rig.Broker, w *rig.World, total int) {
	t.Helper()
	rows, _ := w.Pool.Query(t.Context(), `SELECT message_id FROM inbox_message ORDER BY id`)
	stored, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil {
		t.Fatal(err)
	}
	if twice := f.compare(t, "the inbox", stored, total, f.unreadable); twice > 0 {
		t.Errorf("the inbox has %d messages twice", twice)
	}
	if n := w.Count(t, `SELECT count(DISTINCT body) FROM quarantine WHERE held`); n != 1 {
		t.Errorf("%d messages are held, want the unreadable one", n)
	}
	for class, n := range map[inbox.Class]int{inbox.ClassRequest: f.tooLarge, inbox.ClassUnroutable: f.unrouted} {
		if f.sqs {
			class = inbox.ClassRequest
		}
		rig.Eventually(t, fmt.Sprintf("message %d waits as %s", n, class), func() bool {
			return w.Count(t, `
SELECT count(DISTINCT d.id) FROM delivery AS d JOIN inbox_message AS m USING (id) JOIN attempt AS a USING (id)
WHERE m.message_id = $1 AND a.class = $2`, strconv.Itoa(n), class) == 1
		})
	}

	end := &queue.Outgoing{ID: "end", Type: "out", Header: http.Header{"Inbox-Message-Id": {"end"}}, Body: []byte("{}")}
	if err := b.Writer(t, b.ToOut).Write(t.Context(), end); err != nil {
		t.Fatal(err)
	}
	twice := f.compare(t, "the queue", b.Written(t), total, f.unreadable, f.tooLarge, f.unrouted)
	t.Logf("%d messages came out again", twice)
}

// compare reports messages that are missing or out of order for their key, and returns the number of repeats.
func (f *flood) compare(t *testing.T, place string, found []string, total int, without ...int) (again int) {
	t.Helper()
	seen := make([]bool, total)
	last := map[string]int{}
	var disorder []string
	for _, text := range found {
		n, err := strconv.Atoi(text)
		if err != nil || n >= total {
			t.Fatalf("%s has a message %q", place, text)
		}
		key := f.message(n).Key
		if seen[n] {
			again++
		}
		if n < last[key] {
			disorder = append(disorder, fmt.Sprintf("%d after %d", n, last[key]))
		}
		seen[n], last[key] = true, n
	}
	for _, n := range without {
		if seen[n] {
			t.Errorf("%s has message %d", place, n)
		}
		seen[n] = true
	}
	var missing []int
	for n, there := range seen {
		if !there {
			missing = append(missing, n)
		}
	}
	if len(missing) > 0 {
		t.Errorf("%s lacks %d of %d messages: %v", place, len(missing), total, missing[:min(5, len(missing))])
	}
	if len(disorder) > 0 {
		t.Errorf("%s has %d messages out of order: %v", place, len(disorder), disorder[:min(5, len(disorder))])
	}
	return again
}
