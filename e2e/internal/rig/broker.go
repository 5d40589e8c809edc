package rig

import (
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"strconv"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/rs/zerolog"
	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/loopback"
	"github.com/inboxd/inboxd/internal/part/queue"
	queuenats "github.com/inboxd/inboxd/internal/part/queue/nats"
)

// asBroker makes the test's own binary be a broker of the system that it names: kill -9 then ends that alone.
const asBroker = "INBOXD_TEST_AS_BROKER"

// OutLimit is the most bytes of a message that the queue out takes. The queue in takes more.
const OutLimit = 100_000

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
	return c.CreateTopic("out", 1, map[string]string{"max.message.bytes": strconv.Itoa(OutLimit)})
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
	for name, limit := range map[string]int32{"in": -1, "out": OutLimit} {
		_, err := js.CreateOrUpdateStream(context.Background(), jetstream.StreamConfig{
			Name: name, Subjects: []string{name}, MaxMsgSize: limit,
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// Broker is a server with the queues in and out.
type Broker struct {
	Driver      queue.Driver
	Address     string             // scheme://host:port
	Credentials *inbox.Credentials // nil for none
	Kill, Start func(t testing.TB)
	DeadLetters func(t *testing.T) // fails if there are any; nil where the system has none

	// The URL parameters for writing to and reading from the queues. toOut routes by the message's type.
	ToIn, FromIn, ToOut, FromOut string

	// These are for SQS, whose URLs have the queue in the path, and whose queues have no order across keys.
	InPath bool                        // the four fields above continue the path, and ToOut can't route
	Drain  func(t *testing.T) []string // replaces Written
}

// NewNATS starts a NATS server as a process.
func NewNATS(t *testing.T) *Broker {
	b := &Broker{
		Driver: queuenats.Driver{},
		ToIn:   "subject=in", FromIn: "stream=in", ToOut: "subject={message_type}", FromOut: "stream=out",
	}
	b.Run(t, "nats")
	return b
}

// Run starts a broker as a process.
func (b *Broker) Run(t *testing.T, system string) {
	address, err := loopback.Free()
	if err != nil {
		t.Fatal(err)
	}
	b.Address = system + "://" + address.String()
	dir := t.TempDir()
	var process *exec.Cmd
	b.Start = func(t testing.TB) {
		process = exec.Command(os.Args[0], address.String(), dir)
		process.Env = append(os.Environ(), asBroker+"="+system)
		process.Stderr = os.Stderr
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
	b.Kill = func(testing.TB) {
		_ = process.Process.Kill()
		_ = process.Wait()
	}
	b.Start(t)
	t.Cleanup(func() { b.Kill(t) })
}

// URL returns the URL with the parameters.
func (b *Broker) URL(parameters string) string {
	if b.InPath {
		return b.Address + "/" + parameters
	}
	return b.Address + "/?" + parameters
}

func (b *Broker) config(t *testing.T, parameters string) queue.Config {
	t.Helper()
	u, err := inbox.ParseQueueURL(b.URL(parameters))
	if err != nil {
		t.Fatal(err)
	}
	return queue.Config{
		URL: u, Credentials: b.Credentials, Dial: new(net.Dialer).DialContext, Instance: "test", Logger: zerolog.Nop(),
	}
}

// Writer returns a writer for the URL parameters.
func (b *Broker) Writer(t *testing.T, parameters string) queue.Writer {
	t.Helper()
	w, err := b.Driver.Writer(b.config(t, parameters))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(w.Close)
	return w
}

// Written returns the numbers of all messages that are in the queue out.
func (b *Broker) Written(t *testing.T) (numbers []string) {
	t.Helper()
	if b.Drain != nil {
		return b.Drain(t)
	}
	r, err := b.Driver.Reader(b.config(t, b.FromOut))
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
