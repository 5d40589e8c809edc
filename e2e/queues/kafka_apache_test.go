//go:build system && !nokafka

package queues_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/testing/kafkatest"
)

// sharedGroup is an installation whose sources erp and crm are in one consumer group of Apache Kafka.
type sharedGroup struct {
	broker   *kafkatest.Broker
	world    *rig.World
	instance *rig.Instance
	name     string
}

func newSharedGroup(t *testing.T) *sharedGroup {
	g := &sharedGroup{broker: kafkatest.Shared(t), world: rig.NewWorld(t), name: kafkatest.Name("inboxd")}
	g.instance = g.world.Start(t)
	return g
}

// topicLogin is a topic with two partitions, and a user who may read no other topic.
type topicLogin struct{ topic, user string }

func (g *sharedGroup) newTopic(t *testing.T) topicLogin {
	l := topicLogin{kafkatest.Name("orders"), g.broker.CreateUser(t)}
	g.broker.CreateTopic(t, l.topic, 2)
	g.broker.AllowTopic(t, l.user, kmsg.ACLOperationRead, l.topic)
	g.broker.AllowGroup(t, l.user, "*")
	return l
}

func (g *sharedGroup) source(name string, l topicLogin, group string) map[string]any {
	return kafkaSource(name, "kafka://"+g.broker.SASLAddr+"?sasl=scram-sha-256&topic="+l.topic+"&group="+group, l.user)
}

// publish writes 10 records to each partition.
func (g *sharedGroup) publish(t *testing.T, topic string) {
	var records []*kgo.Record
	for n := range int32(20) {
		records = append(records, &kgo.Record{Topic: topic, Partition: n % 2, Value: []byte("{}")})
	}
	produce(t, g.broker.Client(t, kgo.RecordPartitioner(kgo.ManualPartitioner())), records...)
}

// awaitStored waits until one source has the lower number of messages, and the other has the higher one.
func (g *sharedGroup) awaitStored(t *testing.T, lower, higher int) {
	t.Helper()
	const count = `SELECT count(*) FROM inbox_message WHERE source_id = (SELECT id FROM source WHERE name = $1)`
	rig.Eventually(t, fmt.Sprintf("the sources have %d and %d messages", lower, higher), func() bool {
		erp := g.world.Count(t, count, "erp")
		crm := g.world.Count(t, count, "crm")
		return min(erp, crm) == lower && max(erp, crm) == higher
	})
}

// separate gives each source its own group, in which it must get all messages.
func (g *sharedGroup) separate(t *testing.T, erp, crm topicLogin) {
	t.Helper()
	wantGroupFindings(t, g.instance, "crm note, erp note")
	for name, l := range map[string]topicLogin{"erp": erp, "crm": crm} {
		change := g.source(name, l, g.name+"-"+name)
		delete(change, "name")
		g.instance.Call(t, http.MethodPatch, "/sources/"+name, change, nil)
	}
	g.awaitStored(t, 20, 20)
	wantGroupFindings(t, g.instance, "")
}

// TestApacheGroupSplitsTopic: two sources of one topic get half of its messages each.
func TestApacheGroupSplitsTopic(t *testing.T) {
	t.Parallel()
	g := newSharedGroup(t)
	orders := g.newTopic(t)
	storeUnchecked(t, g.instance, g.source("erp", orders, g.name))
	storeUnchecked(t, g.instance, g.source("crm", orders, g.name))
	g.broker.AwaitAssignment(t, g.name, 1, 1)
	g.publish(t, orders.topic)
	g.awaitStored(t, 10, 10)
	g.separate(t, orders, orders)
}

// TestApacheGroupStarvesLogin: with a login for each topic, one source gets no partition, and reads 0 of 20 messages.
func TestApacheGroupStarvesLogin(t *testing.T) {
	t.Parallel()
	g := newSharedGroup(t)
	orders := g.newTopic(t)
	refunds := g.newTopic(t)
	storeUnchecked(t, g.instance, g.source("erp", orders, g.name))
	storeUnchecked(t, g.instance, g.source("crm", refunds, g.name))
	g.broker.AwaitAssignment(t, g.name, 0, 2)
	g.publish(t, orders.topic)
	g.publish(t, refunds.topic)
	g.awaitStored(t, 0, 20)
	g.separate(t, orders, refunds)
}

// TestApacheGroupOfOneLogin: sources of different topics can share a group if they share the login, too.
func TestApacheGroupOfOneLogin(t *testing.T) {
	t.Parallel()
	g := newSharedGroup(t)
	user := g.broker.CreateUser(t)
	g.broker.AllowGroup(t, user, g.name)
	for _, name := range []string{"erp", "crm"} {
		topic := g.newTopic(t).topic
		g.broker.AllowTopic(t, user, kmsg.ACLOperationRead, topic)
		g.instance.Call(t, http.MethodPost, "/sources", g.source(name, topicLogin{topic, user}, g.name), nil)
		g.publish(t, topic)
	}
	g.awaitStored(t, 20, 20)
	wantGroupFindings(t, g.instance, "")
}
