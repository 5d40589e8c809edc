//go:build system

package delivery_test

import (
	"context"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/testing/otlptest"
	"github.com/inboxd/inboxd/receiver"
)

func named(name string) func(*gateway.Config) {
	return func(cfg *gateway.Config) { cfg.Settings.InstallationName = name }
}

// TestInstallationName: every kind of handler gets the name in its ids, also from an instance without the setting. The
// commands accept these ids, but not those of another installation.
func TestInstallationName(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	var got sync.Map // the id and the late mark, by handler and the provider's id
	book := func(_ context.Context, _ pgx.Tx, d *receiver.Delivery) error {
		got.Store("function "+d.MessageID, d.ID+" "+d.Late)
		return nil
	}
	books := rig.NewDownstream(t, func(_ http.ResponseWriter, r *http.Request, _ []byte) {
		got.Store("http "+r.Header.Get("Inbox-Message-Id"), r.Header.Get("Webhook-Id")+" "+r.Header.Get("Inbox-Late"))
	})
	w.Start(t, named("eu"), rig.OnlyAdmin)
	i := w.Start(t, func(cfg *gateway.Config) { cfg.Functions = map[string]gateway.Function{"book": book} })
	registerTimedOrders(t, i)
	rig.RegisterHandler(t, i, "books", books.URL, map[string]any{"late": "mark"})
	rig.RegisterHandler(t, i, "function", "func:book", map[string]any{"late": "mark"})
	worker := registerWorker(t, i, nil)
	service := newLocalService(t)
	listener := startListen(t, i, i.Token, "http://"+service.address)

	postOrderAt(t, i, "newer", 10)
	outcomes := func() int { return w.Count(t, `SELECT count(*) FROM outcome`) }
	rig.Eventually(t, "the newer message is delivered", func() bool { return outcomes() == 2 })
	pulled := worker.Pull(t, 1)[0]
	got.Store("pull", rig.HeaderOf(pulled).Get("Webhook-Id"))
	got.Store("listen", service.await(t, 1)[0].header.Get("Webhook-Id"))
	postOrderAt(t, i, "older", 0)
	rig.Eventually(t, "the older message is delivered", func() bool { return outcomes() == 4 })
	for what, want := range map[string]string{
		"http newer": "msg_eu_1 ", "http older": "msg_eu_2 msg_eu_1", "pull": "msg_eu_1", "listen": "msg_eu_1",
		"function newer": "msg_eu_1 ", "function older": "msg_eu_2 msg_eu_1",
	} {
		if id, _ := got.Load(what); id != want {
			t.Errorf("%s: %q, want %q", what, id, want)
		}
	}
	listener.await(t, "  msg_eu_1\n")
	i.Expect(t, 0, "deliveries request "+pulled.ID+" --to http://127.0.0.1:1", "msg_eu_1")

	for _, id := range []string{"msg_eu_1", "msg_eu_1#2", "msg_1", "1"} {
		i.Expect(t, 0, "messages get "+id, "newer")
	}
	i.Expect(t, 0, "messages timeline msg_eu_1", "received")
	for _, command := range []string{
		"messages get", "messages timeline", "replay", "messages erase --yes --reason asked",
	} {
		i.Expect(t, rig.ExitNotFound, command+" msg_us_1", `There is no message "msg_us_1"`)
	}
}

// TestInstallationNameInSpans sets variables of the process, so it can't run in parallel.
func TestInstallationNameInSpans(t *testing.T) {
	collector := otlptest.New(t)
	i := rig.NewWorld(t).Start(t, named("eu"), func(cfg *gateway.Config) { cfg.TraceFromEnvironment = true })
	books := rig.NewDownstream(t, nil)
	rig.RegisterShop(t, i)
	rig.RegisterHandler(t, i, "books", books.URL, nil)
	worker := registerWorker(t, i, nil)
	postEvent(t, i, "evt_1")
	worker.Report(t, "retry", worker.Pull(t, 1)...)
	rig.Eventually(t, "the message is delivered", func() bool { return books.Distinct() == 1 })
	if err := i.Stop(); err != nil {
		t.Fatal(err)
	}
	var ids []string
	for _, span := range collector.Spans() {
		if id := span.Attributes["messaging.message.id"]; id != "" {
			ids = append(ids, id)
		}
	}
	// The spans are the receipt, the attempt, the worker's pull and its result.
	if want := slices.Repeat([]string{"msg_eu_1"}, 4); !slices.Equal(ids, want) {
		t.Errorf("the spans have the ids %q, want %q", ids, want)
	}
}

func TestWrongInstallationName(t *testing.T) {
	t.Parallel()
	withName := rig.NewWorld(t)
	withName.Start(t, named("eu"))
	withMessage, i := rig.ShopAndBooks(t)
	postEvent(t, i, "evt_1")
	for _, test := range []struct{ url, name, want string }{
		{withName.URL, "us", `is "us", but the database belongs to the installation "eu"`},
		{withMessage.URL, "eu", "only before the first message"},
		{withName.URL, "eu.1", `--installation-name: "eu.1" is not a valid name`},
	} {
		status, _, refused := rig.Run(t, "serve", "--database-url", test.url, "--installation-name", test.name,
			"--listen", "127.0.0.1:0", "--admin-listen", "127.0.0.1:0")
		if status == 0 || !strings.Contains(refused, test.want) {
			t.Errorf("the name %s gives status %d, want an error with %q:\n%s", test.name, status, test.want, refused)
		}
	}
}
