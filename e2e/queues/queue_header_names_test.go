//go:build system && !nokafka

package queues_test

import (
	"net/http"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/nats-io/nats.go/jetstream"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/part/postgres"
	"github.com/inboxd/inboxd/internal/part/queue/nats/natstest"
	"github.com/inboxd/inboxd/internal/part/queue/rabbit/rabbittest"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
)

// TestUpgradeKeepsHeaderNames: the consumers of a queue find a header under the name that the release which stored the
// handler wrote.
func TestUpgradeKeepsHeaderNames(t *testing.T) {
	t.Parallel()
	const (
		schema34, schema48 = "../testdata/upgrade/schema34.sql", "../testdata/upgrade/schema48.sql"
		toQueue            = `UPDATE handler SET url = 'kafka://127.0.0.1?topic=out' WHERE name = 'tax';`
		afterTax           = `UPDATE goose_db_version SET tstamp = tstamp + '1 min' WHERE version_id > 34`
	)
	for _, tt := range []struct {
		name, dump, change, handler, system, parameter string
		both                                           bool
	}{
		{"Kafka", schema34, "", "bus", "kafka", "", true},
		{"RabbitMQ", schema34, "", "bus", "rabbit", "", true},
		{"NATS", schema34, "", "bus", "nats", "", true},
		{"turned off", schema34, "", "bus", "kafka", "&header_names=original", false},
		{"upgraded to schema 48 before", schema48, toQueue + afterTax, "tax", "kafka", "", true},
		{"created with schema 48", schema48, toQueue, "tax", "kafka", "", false},
		{"turned on", schema48, toQueue, "tax", "kafka", "&header_names=both", true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			url := pgtest.New(t).URL
			rig.RestoreDump(t, url, tt.dump)
			pool, err := pgxpool.New(t.Context(), url)
			if err != nil {
				t.Fatal(err)
			}
			defer pool.Close()
			// Nothing may connect to the addresses in the dump.
			const quiet = `DELETE FROM delivery; UPDATE source SET enabled = false; UPDATE handler SET paused = true;`
			(&rig.World{Pool: pool}).Exec(t, quiet+tt.change)
			if err := postgres.Migrate(t.Context(), url); err != nil {
				t.Fatal(err)
			}
			i := rig.WorldAt(t, url).Start(t)
			topics, kafka := newTopics(t)
			to, receive := consumerOf(t, tt.system, topics, kafka)
			i.Command(t, 0, "sources", "create", "erp", "--provider", "queue", "--queue", topics+"in&group=erp")
			i.Call(t, http.MethodPatch, "/handlers/"+tt.handler, map[string]any{
				"url": to + tt.parameter, "sources": []string{"erp"}, "message_types": []string{"*"}, "paused": false,
				"credentials": map[string]map[string]any{
					"kafka":  {},
					"nats":   {"basic": map[string]string{"username": natstest.User, "password": natstest.Password}},
					"rabbit": {"basic": map[string]string{"username": rabbittest.User, "password": rabbittest.Password}},
				}[tt.system],
			}, nil)
			produce(t, kafka, &kgo.Record{Value: []byte("{}"), Headers: []kgo.RecordHeader{
				{Key: "ce_subject", Value: []byte("17")}, {Key: "tenantId", Value: []byte("north")},
			}})

			got := receive()
			for name, before := range map[string]string{
				"webhook-id": "Webhook-Id", "webhook-signature": "Webhook-Signature", "inbox-source": "Inbox-Source",
				"traceparent": "Traceparent", "ce_subject": "Ce-Subject", "tenantId": "Tenantid",
			} {
				want := ""
				if tt.both {
					want = got[name]
				}
				if got[name] == "" || got[before] != want {
					t.Errorf("%s is %q and %s is %q, want both: %t", name, got[name], before, got[before], tt.both)
				}
			}
		})
	}
}

// consumerOf returns the URL of a queue, and a function that waits for the headers of its first message.
func consumerOf(t *testing.T, system, topics string, kafka *kgo.Client) (string, func() map[string]string) {
	t.Helper()
	headers := map[string]string{}
	switch system {
	case "rabbit":
		s := rabbittest.Shared(t)
		messages, err := rig.OpenRabbit(t, s, "names").Consume("names", "", true, false, false, false, nil)
		if err != nil {
			t.Fatal(err)
		}
		return "amqp://" + s.Addr + "/?routing_key=names", func() map[string]string {
			for name, value := range (<-messages).Headers {
				headers[name], _ = value.(string)
			}
			return headers
		}
	case "nats":
		s := natstest.New(t, nil)
		stream, err := s.JS.CreateStream(t.Context(), jetstream.StreamConfig{Name: "out"})
		if err != nil {
			t.Fatal(err)
		}
		return "nats://" + s.Addr + "?subject=out", func() map[string]string {
			var m *jetstream.RawStreamMsg
			rig.Eventually(t, "the stream has a message", func() bool {
				m, err = stream.GetMsg(t.Context(), 1)
				return err == nil
			})
			for name := range m.Header {
				headers[name] = m.Header.Get(name)
			}
			return headers
		}
	}
	return topics + "out", func() map[string]string {
		for _, h := range kafka.PollRecords(t.Context(), 1).Records()[0].Headers {
			headers[h.Key] += string(h.Value)
		}
		return headers
	}
}
