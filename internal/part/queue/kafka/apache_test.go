//go:build system && !nokafka

package kafka_test

import (
	"context"
	"strconv"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/part/queue"
	"github.com/inboxd/inboxd/internal/part/queue/queuetest"
	"github.com/inboxd/inboxd/internal/testing/kafkatest"
)

// The tests in the files apache*_test.go run against Apache Kafka. The others use kfake, which can inject faults and
// speak older protocols.

// TestApacheContract logs in with only the permissions that the manual lists. Its last test kills the broker.
func TestApacheContract(t *testing.T) {
	t.Parallel()
	b := kafkatest.New(t)
	user := b.CreateUser(t)
	b.AllowTopic(t, user, kmsg.ACLOperationRead, "*")
	b.AllowTopic(t, user, kmsg.ACLOperationWrite, "*")
	b.AllowGroup(t, user, "*")
	address := "kafka://" + b.SASLAddr + "?topic=QUEUE&sasl=scram-sha-256"
	runContract(t, queuetest.Broker{
		Source: address + "&group=QUEUE", Handler: address, Credentials: loginOf(user),
		Make: func(t testing.TB, name string) { b.CreateTopic(t, name, 1) },
		Stop: b.Kill, Start: b.Start, Delete: b.DeleteTopic,
	}, b.Client)
}

func loginOf(user string) *inbox.Credentials {
	return &inbox.Credentials{Basic: &inbox.BasicCredential{Username: user, Password: kafkatest.Password}}
}

// apacheTopic is a test's own topic on the shared broker. Its readers' group has the same name.
type apacheTopic struct {
	*kafkatest.Broker
	name string
}

func newApacheTopic(t *testing.T, partitions int32, settings ...string) apacheTopic {
	t.Helper()
	a := apacheTopic{kafkatest.Shared(t), kafkatest.Name("orders")}
	a.CreateTopic(t, a.name, partitions, settings...)
	return a
}

func (a apacheTopic) url(more string) string { return "kafka://" + a.Addr + "?topic=" + a.name + more }

func (a apacheTopic) reader(t *testing.T) queue.Reader {
	t.Helper()
	return open(t, config(t, a.url("&group="+a.name), nil))
}

// as returns the configuration for a SCRAM user.
func (a apacheTopic) as(t *testing.T, user, more string) queue.Config {
	t.Helper()
	return config(t, "kafka://"+a.SASLAddr+"?sasl=scram-sha-512&topic="+a.name+more, loginOf(user))
}

// fill writes n records, whose values are a prefix and their numbers. It returns the values.
func (a apacheTopic) fill(t *testing.T, prefix string, n int) (values []string) {
	t.Helper()
	records := make([]*kgo.Record, n)
	for i := range records {
		values = append(values, prefix+strconv.Itoa(i))
		records[i] = kgo.StringRecord(values[i])
	}
	produce(t, a.Client(t), a.name, records...)
	return values
}

func (a apacheTopic) recreate(t *testing.T) {
	t.Helper()
	a.DeleteTopic(t, a.name)
	a.CreateTopic(t, a.name, 1)
}

// patient returns a context that ends if an expected event never happens.
func patient(t *testing.T) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	t.Cleanup(cancel)
	return ctx
}
