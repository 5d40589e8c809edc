//go:build system

package manual_test

import (
	"regexp"
	"strings"
	"testing"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/part/queue/rabbit/rabbittest"
)

func TestNewHandlerIsOfferedStoredMessages(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	crm := rig.NewDownstream(t, nil)
	rig.RegisterShop(t, i)
	rig.PostMany(t, i, 3)
	const offer = "inboxd handlers change crm --since all"
	i.Expect(t, 0, "handlers create crm --source shop --to "+crm.URL, "crm matches 3 stored messages", offer)
	i.Expect(t, 0, "handlers change crm --since 2100-01-01T00:00:00Z", "0 stored messages")
	i.Expect(t, 0, "handlers change crm --since all --wait", "3 delivered")

	// The next handler gets them too, although they are no longer UNROUTED, and only if they match.
	i.Expect(t, 0, "handlers create tax --source shop --since 1h --wait --to "+crm.URL, "3 delivered")
	other := crm.URL + "/few"
	_, said := i.Say(t, 0, "handlers", "create", "few", "--source", "shop", "--to", other, "--expression", "false")
	if said != "" {
		t.Errorf("a handler that matches nothing is told %q", said)
	}
	i.Expect(t, 0, "replay --missed --to-handler crm", "no deliveries")
	w.CheckClean(t)
}

// createHandlerOf runs the first `inboxd handlers create` of a guide, with the app's own URL.
func createHandlerOf(t *testing.T, i *rig.Instance, page, app string) {
	t.Helper()
	line := regexp.MustCompile(`(?m)^inboxd (handlers create .*)$`).FindStringSubmatch(readPage(t, page))
	words := quotedWord.FindAllString(strings.Replace(line[1], "http://127.0.0.1:9000", app, 1), -1)
	for n := range words {
		words[n] = strings.Trim(words[n], "'")
	}
	i.Say(t, 0, words...)
}

// TestManualDeliversBacklog: messages that were in a queue or an outbox before the manual's commands ran are
// delivered.
func TestManualDeliversBacklog(t *testing.T) {
	t.Parallel()
	stored := func(t *testing.T, w *rig.World) {
		t.Helper()
		rig.Eventually(t, "the backlog is read", func() bool { return w.Count(t, `SELECT count(*) FROM inbox_message`) == 3 })
	}
	t.Run("queue", func(t *testing.T) {
		t.Parallel()
		s := rabbittest.Shared(t)
		w := rig.NewWorld(t)
		picking := rig.NewDownstream(t, nil)
		i := w.Start(t)
		channel := rig.OpenRabbit(t, s, "backlog")
		for _, id := range []string{"1", "2", "3"} {
			m := amqp.Publishing{MessageId: id, Type: "order.paid", Body: []byte("{}")}
			if err := channel.PublishWithContext(t.Context(), "", "backlog", true, false, m); err != nil {
				t.Fatal(err)
			}
		}
		i.Say(t, 0, "sources", "create", "warehouse", "--provider", "queue",
			"--queue", "amqp://"+s.Addr+"/?queue=backlog",
			"--credentials-file", rig.CredentialsFile(t, rig.RabbitCredentials(rabbittest.Password)))
		stored(t, w)
		createHandlerOf(t, i, "docs/guides/read-a-queue.md", picking.URL)
		rig.Eventually(t, "the backlog is delivered", func() bool { return picking.Distinct() == 3 })
	})
	t.Run("outbox", func(t *testing.T) {
		t.Parallel()
		w := rig.NewWorld(t)
		stock := rig.NewDownstream(t, nil)
		orders := rig.OpenShop(t, rig.NewWorld(t).URL)
		i := w.Start(t)
		for order := range 3 {
			if _, err := orders.Change(t.Context(), order, func() {}, true); err != nil {
				t.Fatal(err)
			}
		}
		rig.RegisterOutbox(t, i, "orders", orders.URL)
		stored(t, w)
		createHandlerOf(t, i, "docs/guides/publish-from-an-outbox.md", stock.URL)
		rig.Eventually(t, "the backlog is delivered", func() bool { return stock.Distinct() == 3 })
	})
}
