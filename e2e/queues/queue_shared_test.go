//go:build system

package queues_test

import (
	"strconv"
	"strings"
	"syscall"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/part/queue/rabbit/rabbittest"
)

// otherConsumer is another program's consumer. It takes one message and never acknowledges it.
func otherConsumer(t *testing.T, s *rabbittest.Server, queue string) *amqp.Channel {
	t.Helper()
	channel := rig.OpenRabbit(t, s)
	if err := channel.Qos(1, 0, false); err != nil {
		t.Fatal(err)
	}
	if _, err := channel.Consume(queue, "", false, false, false, false, nil); err != nil {
		t.Fatal(err)
	}
	return channel
}

// sharedQueue declares a queue. It returns the command that creates its source, and a function that publishes two
// messages.
func sharedQueue(t *testing.T, s *rabbittest.Server, name, kind, parameter string) (create []string, publish func()) {
	t.Helper()
	channel := rig.OpenRabbit(t, s)
	sent := 0
	if _, err := channel.QueueDeclare(name, true, false, false, false, amqp.Table{"x-queue-type": kind}); err != nil {
		t.Fatal(err)
	}
	create = []string{
		"sources", "create", "erp", "--provider", "queue", "--queue", "amqp://" + s.Addr + "/?queue=" + name + parameter,
		"--credentials-file", rig.CredentialsFile(t, rig.RabbitCredentials(rabbittest.Password)),
	}
	return create, func() {
		for range 2 {
			sent++
			m := amqp.Publishing{MessageId: strconv.Itoa(sent), Body: []byte("order")}
			if err := channel.PublishWithContext(t.Context(), "", name, true, false, m); err != nil {
				t.Fatal(err)
			}
		}
	}
}

func awaitOrders(t *testing.T, w *rig.World, n int) {
	t.Helper()
	rig.Eventually(t, strconv.Itoa(n)+" messages are stored", func() bool {
		return w.Count(t, `SELECT count(*) FROM inbox_message WHERE body = 'order'`) >= n
	})
}

// TestSharedQuorumQueue: a source reads a quorum queue beside another program, whenever that program arrived.
func TestSharedQuorumQueue(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		name   string
		server func(testing.TB) *rabbittest.Server
		first  bool // the other program is there before inboxd
		signal syscall.Signal
	}{
		{"there first", rabbittest.Shared, true, syscall.SIGKILL},
		{"arrives before a crash", rabbittest.Shared, false, syscall.SIGKILL},
		{"arrives during a restart", rabbittest.Shared, false, syscall.SIGTERM},
		{"there first on version 4", rabbittest.Shared4, true, syscall.SIGTERM},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			s := tt.server(t)
			w := rig.NewWorld(t)
			name := strings.ReplaceAll(tt.name, " ", "-")
			create, publish := sharedQueue(t, s, name, "quorum", "")
			start := func() *rig.Process {
				addresses := rig.FreeAddresses(t, 2)
				return w.StartProcess(t, addresses[0], addresses[1])
			}
			if tt.first {
				otherConsumer(t, s, name)
			}
			reading := start()
			reading.Command(t, 0, create...)
			publish()
			awaitOrders(t, w, 1)
			if !tt.first && tt.signal == syscall.SIGKILL {
				otherConsumer(t, s, name)
				rig.Eventually(t, "the reader has counted the consumers", func() bool {
					return w.Count(t, `SELECT count(*) FROM queue_lease WHERE sole_consumer`) == 0
				})
			}
			reading.Signal(tt.signal)
			<-reading.Exited
			if !tt.first && tt.signal == syscall.SIGTERM {
				otherConsumer(t, s, name)
			}
			start()
			publish()
			awaitOrders(t, w, 3)
		})
	}
}

// TestExclusiveQueue: a source that must not share its queue waits for the other consumer, and says so.
func TestExclusiveQueue(t *testing.T) {
	t.Parallel()
	for kind, parameter := range map[string]string{"classic": "", "quorum": "&exclusive=true"} {
		t.Run(kind, func(t *testing.T) {
			t.Parallel()
			s := rabbittest.Shared(t)
			w := rig.NewWorld(t)
			name := "exclusive-" + kind
			create, publish := sharedQueue(t, s, name, kind, parameter)
			other := otherConsumer(t, s, name)
			publish()
			w.Start(t).Command(t, 0, create...)
			rig.Eventually(t, "the source reports the other consumer", func() bool {
				return w.Count(t, `SELECT count(*) FROM queue_state WHERE problem LIKE '%another consumer%'`) == 1
			})
			if n := w.Count(t, `SELECT count(*) FROM inbox_message WHERE body = 'order'`); n > 0 {
				t.Errorf("%d messages were read beside the other consumer", n)
			}
			if err := other.Close(); err != nil {
				t.Fatal(err)
			}
			awaitOrders(t, w, 2)
		})
	}
}
