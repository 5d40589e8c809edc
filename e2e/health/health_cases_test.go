//go:build system

package health_test

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	amqp "github.com/rabbitmq/amqp091-go"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/part/queue/rabbit/rabbittest"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
	"github.com/inboxd/inboxd/internal/testing/storetest"
)

var healthCases = []healthCase{
	{
		name: "retried-in-vain", handler: true, state: client.HealthFailing, kind: "handler_failing",
		cause: (*patient).parkedFailAgain,
	},
	{
		name: "between-retries", handler: true, state: client.HealthFailing, kind: "handler_failing",
		cause: (*patient).deadHandler,
	},
	{
		name: "parked-then-discarded", handler: true, state: client.HealthDegraded, kind: "deliveries_parked",
		cause: (*patient).oneParked,
	},
	{
		name: "served-by-nobody", handler: true, state: client.HealthFailing, kind: "handler_stalled",
		cause: (*patient).unservedHandler,
	},
	{
		name: "broker-down", handler: true, state: client.HealthFailing, kind: "handler_failing",
		cause: (*patient).handlersBrokerDown,
	},
	{
		name: "wrong-secret", state: client.HealthFailing, kind: "source_refusing",
		cause: (*patient).wrongSecret,
	},
	{
		name: "silent", state: client.HealthDegraded, kind: "source_silent",
		cause: (*patient).silentSource,
	},
	{
		name: "wrong-password", state: client.HealthFailing, kind: "outbox_away",
		cause: (*patient).wrongPassword,
	},
	{
		name: "row-level-security", state: client.HealthFailing, kind: "outbox_away",
		cause: (*patient).hiddenRows,
	},
	{
		name: "huge-headers", state: client.HealthDegraded, kind: "outbox_parked",
		cause: (*patient).hugeHeaders,
	},
	{
		name: "locked-rows", state: client.HealthFailing, kind: "outbox_stalled", // a cause that inboxd doesn't know
		cause: (*patient).lockedRows,
	},
	{
		name: "no-relay", state: client.HealthUnknown, kind: "outbox_unmeasured",
		cause: (*patient).noRelay, roles: []string{"admin", "processor"},
	},
	{
		name: "unrouted-backlog", state: client.HealthDegraded, kind: "messages_unrouted",
		cause: (*patient).unroutedBacklog,
	},
	{
		name: "unrouted-on-purpose", state: client.HealthDegraded, kind: "messages_unrouted",
		cause: (*patient).unwantedType,
	},
	{
		name: "stuck-reader", state: client.HealthFailing, kind: "queue_stalled", // a cause that inboxd doesn't know
		cause: (*patient).pausedConsumer,
	},
	{
		name: "stream-queue", state: client.HealthFailing, kind: "queue_away",
		cause: (*patient).streamQueue,
	},
	{
		name: "no-token", state: client.HealthFailing, kind: "queue_away",
		cause: (*patient).noToken,
	},
	{
		name: "topic-deleted", state: client.HealthFailing, kind: "queue_away",
		cause: (*patient).deletedTopic,
	},
	{
		name: "records-removed", state: client.HealthDegraded, kind: "queue_skipped",
		cause: (*patient).removedRecords,
	},
}

func withRoles(roles []string) func(*gateway.Config) {
	return func(c *gateway.Config) {
		if roles != nil {
			c.Settings.Roles = roles
		}
	}
}

func (p *patient) must(err error) {
	p.Helper()
	if err != nil {
		p.Fatal(err)
	}
}

func (p *patient) run(args ...string) string {
	p.Helper()
	return p.i.Command(p.T, 0, args...)
}

// subscribe creates the handler with the flags. It responds with the status that is stored in the result.
func (p *patient) subscribe(status int, flags ...string) *atomic.Int64 {
	answer := new(atomic.Int64)
	answer.Store(int64(status))
	url, _ := rig.Answers(p.T, func(string) int { return int(answer.Load()) })
	p.run(append([]string{"handlers", "create", p.name, "--source", p.name, "--to", url}, flags...)...)
	return answer
}

// webhooks creates a source that takes requests.
func (p *patient) webhooks(secret string) {
	p.i.Call(p.T, http.MethodPost, "/sources", map[string]any{
		"name": p.name, "provider": "hmac", "secrets": []string{secret},
		"settings": map[string]any{
			"signature":  map[string]any{"in": "header:X-Signature"},
			"message_id": []string{"{header:X-Id}"}, "message_type": []string{"{header:X-Type}"},
		},
	}, nil)
}

// post sends n messages of a type.
func (p *patient) post(n int, messageType string) {
	for k := range n {
		request := rig.ShopRequest(p.Context(), p.i.Public, fmt.Sprint(messageType, k), []byte("{}"))
		request.URL.Path = "/in/" + p.name
		request.Header.Set("X-Type", messageType)
		answer, err := http.DefaultClient.Do(request)
		p.must(err)
		p.must(answer.Body.Close())
	}
}

// await waits until a table has n rows of the handler in a condition.
func (p *patient) await(n int, table, condition string) {
	p.Helper()
	rig.Eventually(p.T, fmt.Sprint(n, " rows of ", table, " with ", condition), func() bool {
		return p.w.Count(p.T, `SELECT count(*) FROM `+table+` WHERE `+condition+`
AND handler_id = (SELECT id FROM handler WHERE name = $1)`, p.name) == n
	})
}

func (p *patient) parkedFailAgain() func(client.Finding) {
	p.webhooks(rig.ShopSecret)
	answer := p.subscribe(http.StatusInternalServerError, "--max-retry-count", "0")
	p.post(8, "paid")
	p.await(8, "delivery", `status = 'MANUAL_REQUIRED'`)
	p.run("parked", "retry", "--handler", p.name)
	p.await(16, "attempt", `true`)
	return func(f client.Finding) {
		answer.Store(http.StatusOK)
		p.press(f, "Retry all")
		p.await(8, "outcome", `result = 'DONE'`)
	}
}

func (p *patient) deadHandler() func(client.Finding) {
	p.webhooks(rig.ShopSecret)
	answer := p.subscribe(http.StatusBadGateway, "--backoff-base", "1h", "--pass-rejected=false") // and so no breaker
	p.post(31, "paid")
	p.await(31, "delivery", `status = 'FAILED'`)
	return func(f client.Finding) {
		answer.Store(http.StatusOK)
		p.post(37, "shipped")
		p.allSay(client.HealthDegraded) // it works, and 31 deliveries still wait
		p.press(f, "Retry all")
		p.await(68, "outcome", `result = 'DONE'`)
	}
}

func (p *patient) oneParked() func(client.Finding) {
	p.webhooks(rig.ShopSecret)
	answer := p.subscribe(http.StatusTeapot, "--permanent-status", "418")
	p.post(1, "odd")
	p.await(1, "delivery", `status = 'MANUAL_REQUIRED'`)
	answer.Store(http.StatusOK)
	p.post(3, "paid")
	return func(client.Finding) {
		p.run("parked", "discard", "--handler", p.name, "--reason", "of no use")
		p.await(1, "outcome", `result = 'DISCARDED'`)
		if list := p.run("messages", "list", "--source", p.name, "--type", "odd"); strings.Contains(list, "DONE") {
			p.Errorf("a message that was only discarded is listed as done:\n%s", list)
		}
	}
}

// moveHandler is the repair of a handler whose URL leads nowhere.
func (p *patient) moveHandler(client.Finding) {
	p.run("handlers", "change", p.name, "--to", rig.NewDownstream(p.T, nil).URL)
	p.await(1, "outcome", `result = 'DONE'`)
}

func (p *patient) unservedHandler() func(client.Finding) {
	p.webhooks(rig.ShopSecret)
	p.run("handlers", "create", p.name, "--source", p.name, "--to", "func:elsewhere")
	p.post(1, "paid")
	return p.moveHandler
}

func (p *patient) handlersBrokerDown() func(client.Finding) {
	p.webhooks(rig.ShopSecret)
	p.run("handlers", "create", p.name, "--source", p.name, "--backoff-cap", "5s",
		"--to", "amqp://"+rig.FreeAddresses(p.T, 1)[0]+"/?routing_key=orders")
	p.post(1, "paid")
	return p.moveHandler
}

func (p *patient) silentSource() func(client.Finding) {
	p.webhooks(rig.ShopSecret)
	p.subscribe(http.StatusOK)
	p.w.Exec(p.T, `UPDATE source SET created_at = now() - interval '2 hours', silent_after = '1 hour' WHERE name = $1`,
		p.name)
	return func(client.Finding) { p.post(1, "paid") }
}

func (p *patient) wrongSecret() func(client.Finding) {
	p.webhooks("another secret of the shop")
	p.subscribe(http.StatusOK)
	p.post(2, "paid")
	rig.Eventually(p.T, "the requests, which are counted first, are in the quarantine", func() bool {
		return p.w.Count(p.T, `SELECT count(*) FROM quarantine JOIN source AS s ON s.id = source_id WHERE name = $1`,
			p.name) == 2
	})
	return func(f client.Finding) {
		p.i.Call(p.T, http.MethodPatch, "/sources/"+p.name, map[string]any{"secrets": []string{rig.ShopSecret}}, nil)
		p.allSay(client.HealthUnknown) // until a request shows whether that has helped
		p.press(f, "Verify again")
		p.await(2, "outcome", `result = 'DONE'`)
	}
}

// outbox returns a service's database with one event.
func (p *patient) outbox() (shop *rig.ShopDatabase, run func(statement string)) {
	shop = rig.OpenShop(p.T, pgtest.New(p.T).URL)
	run = func(statement string) {
		p.Helper()
		storetest.Exec(p.T, shop.Pool, statement)
	}
	run(`INSERT INTO outbox_task (message_type, body) VALUES ('paid', '{}')`)
	return shop, run
}

// connect creates a source that fetches its messages, and its handler before the first of them.
func (p *patient) connect(source map[string]any) {
	source["name"], source["enabled"] = p.name, false
	p.i.Call(p.T, http.MethodPost, "/sources", source, nil)
	p.subscribe(http.StatusOK)
	p.run("sources", "change", p.name, "--enabled")
}

func (p *patient) relay(url string) {
	p.connect(map[string]any{"provider": "outbox", "secrets": []string{url}})
}

func (p *patient) wrongPassword() func(client.Finding) {
	shop, _ := p.outbox()
	wrong, err := url.Parse(shop.URL)
	p.must(err)
	wrong.User = url.UserPassword("nobody", "made-up-7Q2x")
	p.relay(wrong.String())
	return func(client.Finding) {
		p.i.Call(p.T, http.MethodPatch, "/sources/"+p.name, map[string]any{"secrets": []string{shop.URL}}, nil)
	}
}

func (p *patient) hiddenRows() func(client.Finding) {
	shop, run := p.outbox()
	role := shop.Config().ConnConfig.Database + "_relay"
	run(`CREATE ROLE ` + role + `; GRANT ` + role + ` TO current_user;
GRANT SELECT, UPDATE, DELETE ON outbox_task, outbox_relay TO ` + role + `;
ALTER TABLE outbox_task ENABLE ROW LEVEL SECURITY`)
	p.Cleanup(func() { _, _ = shop.Exec(context.Background(), `DROP OWNED BY `+role+`; DROP ROLE `+role) })
	p.relay(shop.URL + "&role=" + role)
	return func(client.Finding) { run(`ALTER TABLE outbox_task DISABLE ROW LEVEL SECURITY`) }
}

func (p *patient) hugeHeaders() func(client.Finding) {
	shop, run := p.outbox()
	run(`UPDATE outbox_task SET headers = jsonb_build_object('note', repeat('x', 2000000))`)
	p.relay(shop.URL)
	return func(client.Finding) {
		run(`UPDATE outbox_task SET headers = '{}'`)
		p.run("sources", "tasks", "retry", p.name, "--all")
	}
}

func (p *patient) lockedRows() func(client.Finding) {
	shop, _ := p.outbox()
	tx, err := shop.Begin(p.Context())
	p.must(err)
	p.Cleanup(func() { _ = tx.Rollback(context.Background()) })
	_, err = tx.Exec(p.Context(), `SELECT FROM outbox_task FOR UPDATE`)
	p.must(err)
	p.relay(shop.URL)
	return func(client.Finding) { p.must(tx.Rollback(p.Context())) }
}

func (p *patient) noRelay() func(client.Finding) {
	shop, _ := p.outbox()
	p.relay(shop.URL)
	return func(client.Finding) { p.w.Start(p.T, withRoles([]string{"ingest"})) }
}

// rabbitQueue declares a queue with three messages, and returns its URL.
func (p *patient) rabbitQueue(name, queueType string) string {
	s := rabbittest.Shared(p.T)
	channel := rig.OpenRabbit(p.T, s)
	name += fmt.Sprint("-", p.w.Pool.Config().ConnConfig.Database)
	_, err := channel.QueueDeclare(name, true, false, false, false, amqp.Table{"x-queue-type": queueType})
	p.must(err)
	for n := range 3 {
		m := amqp.Publishing{MessageId: fmt.Sprint(n), Type: "paid", Body: []byte("{}")}
		p.must(channel.PublishWithContext(p.Context(), "", name, true, false, m))
	}
	return "amqp://" + rabbittest.User + "@" + s.Addr + "/?queue=" + name
}

func (p *patient) rabbitPassword() string {
	return rig.CredentialsFile(p.T, rig.RabbitCredentials(rabbittest.Password))
}

func (p *patient) unroutedBacklog() func(client.Finding) {
	p.run("sources", "create", p.name, "--provider", "queue", "--queue", p.rabbitQueue(p.name, "classic"),
		"--credentials-file", p.rabbitPassword())
	p.until("the backlog is counted", func() bool {
		return strings.Contains(fmt.Sprint(p.health()), `3 messages of the source `+p.name+` reached no handler: 3 "paid"`)
	})
	p.subscribe(http.StatusOK)
	return func(f client.Finding) {
		p.press(f, "Deliver them")
		p.await(3, "outcome", `result = 'DONE'`)
	}
}

func (p *patient) unwantedType() func(client.Finding) {
	p.webhooks(rig.ShopSecret)
	p.subscribe(http.StatusOK, "--type", "paid")
	p.post(2, "viewed, *")
	return func(f client.Finding) {
		runFix(p.T, p.w, p.i, client.Finding{Commands: []string{f.Actions[0].Command}}, "")
		var source client.Source
		p.i.Call(p.T, http.MethodGet, "/sources/"+p.name, nil, &source)
		if got := fmt.Sprintf("%q", source.IgnoreUnrouted); got != `["viewed, \\*"]` {
			p.Errorf("it ignores %s, want that type alone", got)
		}
	}
}

func (p *patient) streamQueue() func(client.Finding) {
	p.connect(map[string]any{
		"provider": "queue", "queue": p.rabbitQueue(p.name, "stream"),
		"credentials": map[string]any{"basic": map[string]any{"username": rabbittest.User, "password": rabbittest.Password}},
	})
	return func(client.Finding) {
		p.run("sources", "change", p.name, "--queue", p.rabbitQueue("no-stream", "classic"),
			"--credentials-file", p.rabbitPassword())
	}
}

func (p *patient) noToken() func(client.Finding) {
	var works atomic.Bool
	tokens := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if !works.Load() {
			w.WriteHeader(http.StatusUnauthorized)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprintf(w, `{"access_token": %q, "token_type": "Bearer"}`, rabbittest.Password) // its password, to RabbitMQ
	}))
	p.Cleanup(tokens.Close)
	oauth := map[string]any{"token_url": tokens.URL, "client_id": "inboxd", "client_secret": "made-up"}
	p.connect(map[string]any{
		"provider": "queue", "queue": p.rabbitQueue(p.name, "classic"), "credentials": map[string]any{"oauth2": oauth},
	})
	return func(client.Finding) { works.Store(true) }
}

// kafkaTopic connects the source to a topic, and returns once its first record is delivered.
func (p *patient) kafkaTopic() (cluster *kfake.Cluster, produce func(n int)) {
	cluster, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "in"))
	p.must(err)
	p.Cleanup(cluster.Close)
	produce = func(n int) {
		producer, err := kgo.NewClient(kgo.SeedBrokers(cluster.ListenAddrs()...), kgo.DefaultProduceTopic("in"))
		p.must(err)
		defer producer.Close()
		for range n {
			p.must(producer.ProduceSync(p.Context(), kgo.StringRecord("{}")).FirstErr())
		}
	}
	produce(1)
	url := "kafka://" + cluster.ListenAddrs()[0] + "/?topic=in&group=erp"
	p.connect(map[string]any{"provider": "queue", "queue": url})
	p.await(1, "outcome", `result = 'DONE'`)
	rig.Eventually(p.T, "its offset is committed", func() bool {
		const settled = `SELECT count(*) FROM queue_state WHERE lag = 0 AND counted_at IS NOT NULL AND `
		return p.w.Count(p.T, settled+p.record()) == 1
	})
	return cluster, produce
}

func (p *patient) deletedTopic() func(client.Finding) {
	cluster, produce := p.kafkaTopic()
	p.must(cluster.DeleteTopic("in"))
	return func(client.Finding) {
		p.must(cluster.CreateTopic("in", 1, nil))
		produce(1)
		p.await(2, "outcome", `result = 'DONE'`)
	}
}

func (p *patient) removedRecords() func(client.Finding) {
	cluster, produce := p.kafkaTopic()
	p.run("sources", "change", p.name, "--no-enabled")
	rig.Eventually(p.T, "the reader has stopped", func() bool {
		_, metrics := rig.Get(p.T, p.i.Admin+"/metrics")
		return !strings.Contains(metrics, `inboxd_queue_up{source="`+p.name+`"}`)
	})
	produce(5)
	p.must(cluster.DeleteRecords("in", 0, 4))
	p.run("sources", "change", p.name, "--enabled")
	return func(client.Finding) { // nothing brings them back, so the finding ends with time
		p.w.Exec(p.T, `UPDATE queue_gap SET seen_at = seen_at - interval '8 days' WHERE `+p.record())
	}
}

// pausedConsumer pauses inboxd's consumer at NATS, which goes on sending heartbeats.
func (p *patient) pausedConsumer() func(client.Finding) {
	b := rig.NewNATS(p.T)
	conn, err := nats.Connect(b.Address)
	p.must(err)
	p.Cleanup(conn.Close)
	js, err := jetstream.New(conn)
	p.must(err)
	publish := func() {
		_, err := js.Publish(p.Context(), "in", []byte("{}"))
		p.must(err)
	}
	publish()
	p.connect(map[string]any{"provider": "queue", "queue": b.Address + "/?stream=in&consumer=inboxd"})
	p.await(1, "outcome", `result = 'DONE'`)
	p.until("the message is counted", func() bool { return p.health().State == client.HealthHealthy })
	p.w.Exec(p.T, `UPDATE source_traffic SET accepted_at = accepted_at - interval '2 min' WHERE `+p.record())
	_, err = js.PauseConsumer(p.Context(), "in", "inboxd", time.Now().Add(time.Hour))
	p.must(err)
	publish()
	return func(client.Finding) {
		_, err := js.ResumeConsumer(p.Context(), "in", "inboxd")
		p.must(err)
	}
}
