package e2e

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	amqp "github.com/rabbitmq/amqp091-go"
	"github.com/rs/zerolog"
	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/loopback"
	"github.com/inboxd/inboxd/postgres/pgtest"
	"github.com/inboxd/inboxd/queue"
	"github.com/inboxd/inboxd/queue/kafka"
	queuenats "github.com/inboxd/inboxd/queue/nats"
	"github.com/inboxd/inboxd/queue/rabbit"
	"github.com/inboxd/inboxd/queue/rabbit/rabbittest"
)

var stormMessages = flag.Int("storm", 1000, "messages that TestStorm sends through each system of queues")

// asBroker makes the test's own binary be a broker of the system that it names: kill -9 then ends that alone.
const asBroker = "INBOXD_TEST_AS_BROKER"

// outLimit is the most bytes of a message that the queue out takes. The queue in takes more.
const outLimit = 100_000

// deliveryLimit is how often the queue "in" redelivers a message, on brokers that count redeliveries.
const deliveryLimit = 3

// serveBroker runs a broker with the queues in and out until its input ends, as it does with the test's process.
func serveBroker(system, address, dir string) {
	_, text, _ := net.SplitHostPort(address)
	port, err := strconv.Atoi(text)
	if err == nil {
		err = map[string]func(int, string) error{"kafka": serveKafka, "nats": serveNATS}[system](port, dir)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	fmt.Println("ready")
	_, _ = io.Copy(io.Discard, os.Stdin)
	os.Exit(0)
}

func serveKafka(port int, dir string) error {
	c, err := kfake.NewCluster(
		kfake.NumBrokers(1), kfake.Ports(port), kfake.DataDir(dir), kfake.GroupMaxSessionTimeout(10*time.Second))
	if err != nil || c.TopicInfo("in") != nil {
		return err
	}
	if err := c.CreateTopic("in", 4, nil); err != nil {
		return err
	}
	return c.CreateTopic("out", 1, map[string]string{"max.message.bytes": strconv.Itoa(outLimit)})
}

func serveNATS(port int, dir string) error {
	s, err := server.NewServer(&server.Options{
		Host: "127.0.0.1", Port: port, JetStream: true, StoreDir: dir, NoLog: true, NoSigs: true,
	})
	if err != nil {
		return err
	}
	s.Start()
	if !s.ReadyForConnections(time.Minute) {
		return fmt.Errorf("the server doesn't start")
	}
	conn, err := nats.Connect("", nats.InProcessServer(s))
	if err != nil {
		return err
	}
	defer conn.Close()
	js, err := jetstream.New(conn)
	if err != nil {
		return err
	}
	for name, limit := range map[string]int32{"in": -1, "out": outLimit} {
		_, err := js.CreateOrUpdateStream(context.Background(), jetstream.StreamConfig{
			Name: name, Subjects: []string{name}, MaxMsgSize: limit,
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// broker is a server with the queues in and out.
type broker struct {
	driver      queue.Driver
	address     string             // scheme://host:port
	credentials *inbox.Credentials // nil for none
	kill, start func(t testing.TB)
	deadLetters func(t *testing.T) // fails if there are any; nil where the system has none

	// The URL parameters for writing to and reading from the queues. toOut routes by the message's type.
	toIn, fromIn, toOut, fromOut string
}

func newRabbit(t *testing.T) *broker {
	s := rabbittest.New(t)
	channel := openRabbit(t, s, "out", "dead")
	// If a reader returned messages while the database is down, they would end up in the dead-letter queue.
	_, err := channel.QueueDeclare("in", true, false, false, false, amqp.Table{
		"x-queue-type": "quorum", "x-delivery-limit": deliveryLimit,
		"x-dead-letter-exchange": "", "x-dead-letter-routing-key": "dead",
	})
	if err != nil {
		t.Fatal(err)
	}
	return &broker{
		driver: rabbit.Driver{}, address: "amqp://" + s.Addr,
		credentials: &inbox.Credentials{
			Basic: &inbox.BasicCredential{Username: rabbittest.User, Password: rabbittest.Password},
		},
		toIn: "routing_key=in", fromIn: "queue=in", fromOut: "queue=out",
		toOut: "routing_key={message_type}&max_message_size=" + strconv.Itoa(outLimit),
		kill:  s.Stop, start: s.Start,
		deadLetters: func(t *testing.T) {
			dead, err := openRabbit(t, s).QueueDeclarePassive("dead", true, false, false, false, nil)
			if err != nil || dead.Messages > 0 {
				t.Errorf("%d messages are dead letters, %v", dead.Messages, err)
			}
		},
	}
}

func newKafka(t *testing.T) *broker {
	b := &broker{
		driver: kafka.Driver{},
		toIn:   "topic=in", fromIn: "topic=in", toOut: "topic={message_type}", fromOut: "topic=out",
	}
	b.run(t, "kafka")
	return b
}

func newNATS(t *testing.T) *broker {
	b := &broker{
		driver: queuenats.Driver{},
		toIn:   "subject=in", fromIn: "stream=in", toOut: "subject={message_type}", fromOut: "stream=out",
	}
	b.run(t, "nats")
	return b
}

// run starts a broker as a process.
func (b *broker) run(t *testing.T, system string) {
	address, err := loopback.Free()
	if err != nil {
		t.Fatal(err)
	}
	b.address = system + "://" + address.String()
	dir := t.TempDir()
	var process *exec.Cmd
	b.start = func(t testing.TB) {
		process = exec.Command(os.Args[0], address.String(), dir)
		process.Env, process.Stderr = append(os.Environ(), asBroker+"="+system), os.Stderr
		_, errIn := process.StdinPipe() // open as long as this process lives
		out, errOut := process.StdoutPipe()
		if errIn != nil || errOut != nil {
			t.Fatal(errIn, errOut)
		}
		if err := process.Start(); err != nil {
			t.Fatal(err)
		}
		if n, err := out.Read(make([]byte, 16)); n == 0 {
			t.Fatalf("%s doesn't start: %v", system, err)
		}
	}
	b.kill = func(testing.TB) {
		_ = process.Process.Kill()
		_ = process.Wait()
	}
	b.start(t)
	t.Cleanup(func() { b.kill(t) })
}

func (b *broker) config(t *testing.T, parameters string) queue.Config {
	t.Helper()
	u, err := inbox.ParseQueueURL(b.address + "/?" + parameters)
	if err != nil {
		t.Fatal(err)
	}
	return queue.Config{
		URL: u, Credentials: b.credentials, Dial: new(net.Dialer).DialContext, Instance: "test", Logger: zerolog.Nop(),
	}
}

func (b *broker) writer(t *testing.T, parameters string) queue.Writer {
	t.Helper()
	w, err := b.driver.Writer(b.config(t, parameters))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(w.Close)
	return w
}

// stormKeys is how many ordering keys there are. The messages of a key are sent one after the other.
const stormKeys = 100

// flood sends numbered messages. Three of them are odd, and have keys of their own.
type flood struct {
	writer                         queue.Writer
	unreadable, tooLarge, unrouted int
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
		m.Key, m.Header = "unreadable", nil
	case f.tooLarge:
		m.Key, m.Body = "too large", []byte(`"`+strings.Repeat("x", 2*outLimit)+`"`)
	case f.unrouted:
		m.Key, m.Type = "unrouted", "nowhere"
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
	systems := map[string]func(*testing.T) *broker{"rabbit": newRabbit, "kafka": newKafka, "nats": newNATS}
	for name, start := range systems {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			storm(t, start(t), *stormMessages)
		})
	}
}

func storm(t *testing.T, b *broker, total int) {
	if b.deadLetters != nil {
		defer b.deadLetters(t) // also if this waits for them in vain
	}
	cluster := pgtest.Cluster(t, nil)
	w := worldAt(t, cluster.URL(""))
	addresses := freeAddresses(t, 2)
	p := w.startProcess(t, addresses[0], addresses[1])
	source := map[string]any{
		"name": "erp", "provider": "queue", "queue": b.address + "/?" + b.fromIn,
		"settings": map[string]any{"message_id": []string{"{header:Shop-Id}"}},
	}
	handler := map[string]any{"ordering": "key", "concurrency": 64, "timeout": "5s", "max_retry_count": 100}
	if b.credentials != nil {
		source["credentials"] = json.RawMessage(rabbitCredentials(rabbittest.Password))
		handler["credentials"] = source["credentials"]
	}
	p.call(t, http.MethodPost, "/sources", source, nil)
	registerHandler(t, &p.instance, "bus", b.address+"/?"+b.toOut, handler)

	odd := total / 100
	f := &flood{writer: b.writer(t, b.toIn), unreadable: odd, tooLarge: odd + 1, unrouted: odd + 2}
	duplicates := 0.0
	count := func() { duplicates += p.metric(t, `inboxd_messages_duplicate_total{body="same",source="erp"}`) }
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
			tries := p.metric(t, "inboxd_ingest_batch_messages_count") + deliveryLimit
			eventually(t, "the batch is tried again and again", func() bool {
				return p.metric(t, "inboxd_ingest_batch_messages_count") > tries
			})
			if err := cluster.Restart(t.Context()); err != nil {
				t.Fatal(err)
			}
			w.pool.Reset()
		}, false},
		{func() { b.kill(t) }, func() { b.start(t) }, true},
		{func() { count(); p.kill() }, func() {
			// Skip the half minute until its claims are reclaimed. Other tests cover that.
			w.exec(t, `UPDATE leader SET expires_at = now()`)
			w.exec(t, `UPDATE delivery SET lease_until = now() WHERE status = 'PROCESSING'`)
			p = w.startProcess(t, addresses[0], addresses[1])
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
		eventually(t, "some of them are through", func() bool {
			return w.count(t, `SELECT count(*) FROM outcome`) > from+stormKeys/4
		})
		victim := victims[n%len(victims)]
		victim.kill()
		close(killed)
		if !victim.isBroker {
			sending.Wait() // the queue keeps filling
		}
		victim.start()
		sending.Wait()
		eventually(t, "what came before is through", func() bool {
			return w.count(t, `SELECT count(*) FROM outcome`) >= from-3
		})
	}
	defer f.check(t, b, w, total) // it reports what is missing if the wait fails
	eventually(t, "all but the odd ones are DONE", func() bool {
		return w.count(t, `SELECT count(*) FROM outcome WHERE result = 'DONE'`) >= total-3
	})
	count()
	t.Logf("%d kills; the sender repeated %d writes of %d messages, and the inbox recognised %v that came again",
		kills, f.again.Load(), total, duplicates)
	w.checkClean(t)
}

// check counts the outcomes of the messages.
func (f *flood) check(t *testing.T, b *broker, w *world, total int) {
	t.Helper()
	rows, _ := w.pool.Query(t.Context(), `SELECT message_id FROM inbox_message ORDER BY id`)
	stored, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil {
		t.Fatal(err)
	}
	if twice := f.compare(t, "the inbox", stored, total, f.unreadable); twice > 0 {
		t.Errorf("the inbox has %d messages twice", twice)
	}
	if n := w.count(t, `SELECT count(DISTINCT body) FROM quarantine WHERE held`); n != 1 {
		t.Errorf("%d messages are held, want the unreadable one", n)
	}
	for class, n := range map[inbox.Class]int{inbox.ClassRequest: f.tooLarge, inbox.ClassUnroutable: f.unrouted} {
		eventually(t, fmt.Sprintf("message %d waits as %s", n, class), func() bool {
			return w.count(t, `
SELECT count(DISTINCT d.id) FROM delivery AS d JOIN inbox_message AS m USING (id) JOIN attempt AS a USING (id)
WHERE m.message_id = $1 AND a.class = $2`, strconv.Itoa(n), class) == 1
		})
	}

	end := &queue.Outgoing{ID: "end", Type: "out", Header: http.Header{"Inbox-Message-Id": {"end"}}, Body: []byte("{}")}
	if err := b.writer(t, b.toOut).Write(t.Context(), end); err != nil {
		t.Fatal(err)
	}
	twice := f.compare(t, "the queue", b.written(t), total, f.unreadable, f.tooLarge, f.unrouted)
	t.Logf("%d messages came out again", twice)
}

// written returns the numbers of all messages that are in the queue out.
func (b *broker) written(t *testing.T) (numbers []string) {
	t.Helper()
	r, err := b.driver.Reader(b.config(t, b.fromOut))
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	for {
		batch, err := r.Next(t.Context(), 256)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range batch {
			number := m.Header.Get("Inbox-Message-Id")
			if number == "end" {
				return numbers
			}
			numbers = append(numbers, number)
		}
		if err := r.Settle(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
}

// compare reports messages that are missing or out of order for their key, and returns the number of repeats.
func (f *flood) compare(t *testing.T, place string, found []string, total int, without ...int) (again int) {
	t.Helper()
	seen, last := make([]bool, total), map[string]int{}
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
