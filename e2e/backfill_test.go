package e2e

import (
	"regexp"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/inboxd/inboxd/queue/rabbit/rabbittest"
)

func TestNewHandlerIsOfferedStoredMessages(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	i := w.start(t)
	crm := newDownstream(t, nil)
	registerShop(t, i)
	postMany(t, i, 3)
	const offer = "inboxd handlers change crm --since all"
	i.expect(t, 0, "handlers create crm --source shop --to "+crm.URL, "crm matches 3 stored messages", offer)
	i.expect(t, 0, "handlers change crm --since 2100-01-01T00:00:00Z", "0 stored messages")
	i.expect(t, 0, "handlers change crm --since all --wait", "3 delivered")

	// The next handler gets them too, although they are no longer UNROUTED, and only if they match.
	i.expect(t, 0, "handlers create tax --source shop --since 1h --wait --to "+crm.URL, "3 delivered")
	_, said := i.say(t, 0, "handlers", "create", "few", "--source", "shop", "--to", crm.URL, "--expression", "false")
	if said != "" {
		t.Errorf("a handler that matches nothing is told %q", said)
	}
	i.expect(t, 0, "replay --missed --to-handler crm", "no deliveries")
	w.checkClean(t)
}

// typeExample runs the first `inboxd COMMAND` of a page of the manual, with the reader's own addresses.
func typeExample(t *testing.T, i *instance, page, command string, own *strings.Replacer, more ...string) {
	t.Helper()
	line := regexp.MustCompile(`(?m)^inboxd (` + command + ` .*)$`).FindStringSubmatch(string(readFile(t, page)))
	words := quotedWord.FindAllString(own.Replace(line[1]), -1)
	for n := range words {
		words[n] = strings.Trim(words[n], "'")
	}
	i.say(t, 0, append(words, more...)...)
}

// TestManualDeliversBacklog: messages that were in a queue or an outbox before the manual's commands ran are
// delivered.
func TestManualDeliversBacklog(t *testing.T) {
	t.Parallel()
	stored := func(t *testing.T, w *world) {
		t.Helper()
		eventually(t, "the backlog is read", func() bool { return w.count(t, `SELECT count(*) FROM inbox_message`) == 3 })
	}
	t.Run("queue", func(t *testing.T) {
		t.Parallel()
		s, w, picking := rabbittest.Shared(t), newWorld(t), newDownstream(t, nil)
		i, channel := w.start(t), openRabbit(t, s, "backlog")
		for _, id := range []string{"1", "2", "3"} {
			m := amqp.Publishing{MessageId: id, Type: "order.paid", Body: []byte("{}")}
			if err := channel.PublishWithContext(t.Context(), "", "backlog", true, false, m); err != nil {
				t.Fatal(err)
			}
		}
		own := strings.NewReplacer("localhost/?queue=orders", s.Addr+"/?queue=backlog", "http://127.0.0.1:9000", picking.URL)
		typeExample(t, i, "../docs/queues.md", "sources create", own,
			"--credentials-file", credentialsFile(t, rabbitCredentials(rabbittest.Password)))
		stored(t, w)
		typeExample(t, i, "../docs/queues.md", "handlers create", own)
		eventually(t, "the backlog is delivered", func() bool { return picking.distinct() == 3 })
	})
	t.Run("outbox", func(t *testing.T) {
		t.Parallel()
		w, stock, orders := newWorld(t), newDownstream(t, nil), openShop(t, newWorld(t).url)
		i := w.start(t)
		for order := range 3 {
			if _, err := orders.change(t.Context(), order, func() {}, true); err != nil {
				t.Fatal(err)
			}
		}
		registerOutbox(t, i, "orders", orders.url)
		stored(t, w)
		typeExample(t, i, "../docs/outbox.md", "handlers create", strings.NewReplacer("http://stock.internal", stock.URL))
		eventually(t, "the backlog is delivered", func() bool { return stock.distinct() == 3 })
	})
}
