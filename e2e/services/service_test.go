//go:build services

package services_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// service is an example that was started from its README, with `inboxd dev` in front of it.
type service struct {
	db                     *database
	shell                  rig.Developer // in the example's folder
	settings               string        // the README's command that loads the settings
	checks                 string        // the README's linters
	address                string
	launch                 func() *process // runs the README's last command for the start
	process                *process
	pay, receipt, payments endpoint // the two handlers, and their source

	mu     sync.Mutex
	events map[string]event // what a handler of the outbox has received, by webhook-id; guarded by mu
}

type event struct {
	Type  string
	Order int
	Note  string
}

// freshCopy copies the examples' files that a clone would have.
func freshCopy(t *testing.T) string {
	t.Helper()
	dir := rig.DevDir(t)
	// A repository of its own lets this work in a source archive too.
	git := newShell(t, examplesDir).With("GIT_DIR="+t.TempDir(), "GIT_WORK_TREE=.", "COPY="+dir)
	git.Expect(t, 0, `git init --quiet && git add . && git checkout-index --all --prefix "$COPY/"`)
	return dir
}

// edit replaces a pattern in a file.
func edit(t *testing.T, file, pattern, replacement string) {
	t.Helper()
	text := regexp.MustCompile(pattern).ReplaceAllLiteralString(read(t, file), replacement)
	must(t, os.WriteFile(file, []byte(text), 0o644))
}

// startService follows an example's README. It changes only the ports, and the names of the user and its database.
func startService(t *testing.T, name, server string) *service {
	t.Helper()
	dir := filepath.Join(freshCopy(t), name)
	readme := blocks(t, dir+"/README.md", "sh", 3)
	s := &service{
		db: exampleDatabase(t, server, name), shell: newShell(t, dir), settings: readme[0] + "\n", checks: readme[2],
		address: rig.FreeAddresses(t, 1)[0], events: map[string]event{},
	}
	edit(t, dir+"/../inboxd.yaml", `127\.0\.0\.1:9000`, s.address)
	edit(t, dir+"/env.sh", "PORT=9000", "PORT="+portOf(s.address))
	edit(t, dir+"/env.sh", `//orders:`, "//"+s.db.url.User.Username()+":")
	edit(t, dir+"/env.sh", `127\.0\.0\.1:\d+/orders`, s.db.url.Host+s.db.url.Path)
	edit(t, dir+"/env.sh", `\?user=`, "?sslmode=disable&user=") // as in jdbcURL
	s.pay = endpoint{"http://" + s.address + "/webhooks/pay", s.run(t, `printf %s "$PAY_SECRET"`)}
	s.receipt = endpoint{"http://" + s.address + "/webhooks/receipt", s.run(t, `printf %s "$RECEIPT_SECRET"`)}

	commands := strings.Split(readme[1], "\n")
	if len(commands) != 2 {
		t.Fatalf("the service starts with %q, want two commands", commands)
	}
	s.run(t, commands[0])
	s.launch = func() *process { return start(t, s.shell, s.settings+commands[1]) }
	s.start(t)
	return s
}

func (s *service) start(t *testing.T) {
	t.Helper()
	s.process = s.launch()
	s.process.awaitListening(t, s.address)
}

// run runs commands with the example's settings. They must succeed, and print the texts.
func (s *service) run(t *testing.T, commands string, texts ...string) string {
	t.Helper()
	return s.shell.Expect(t, 0, "set -e\n"+s.settings+commands, texts...)
}

// startInboxd follows the README that the examples share, and then subscribes to the service's events.
func (s *service) startInboxd(t *testing.T) {
	t.Helper()
	readme := blocks(t, examplesDir+"README.md", "sh", 3)
	addresses := rig.FreeAddresses(t, 2)
	dev := start(t, s.shell.With("INBOXD_LISTEN="+addresses[0], "INBOXD_ADMIN_LISTEN="+addresses[1]), readme[0])
	dev.await(t, "inboxd is ready", func() bool { return strings.Contains(dev.log.String(), "Open the console") })
	s.shell.Expect(t, 0, readme[1])
	dev.await(t, "both events are listed", func() bool {
		list := s.shell.Expect(t, 0, readme[2])
		return strings.Contains(list, "order.paid") && strings.Contains(list, "receipt.requested")
	})

	s.payments = endpoint{"http://" + addresses[0] + "/in/payments", s.run(t, `printf %s "$PROVIDER_SECRET"`)}
	downstream := rig.NewDownstream(t, func(_ http.ResponseWriter, r *http.Request, body []byte) {
		e := event{Type: r.Header.Get("inbox-message-type")}
		if err := json.Unmarshal(body, &e); err != nil {
			t.Errorf("the event %.200q: %v", body, err)
		}
		s.mu.Lock()
		defer s.mu.Unlock()
		s.events[r.Header.Get("webhook-id")] = e
	})
	s.run(t, "inboxd handlers create downstream --source orders --to "+downstream.URL)
}

// order is a new order with the message that pays it.
type order struct {
	id      int
	note    string
	payment delivery
}

func (s *service) newOrder(t *testing.T, note string) order {
	t.Helper()
	s.db.exec(t, `INSERT INTO orders (status, note, receipts) VALUES ('NEW', '', 0)`)
	id, err := strconv.Atoi(s.db.value(t, `SELECT max(id) FROM orders`))
	must(t, err)
	return order{id, note, newDelivery(toJSON(t, map[string]any{"type": "payment.succeeded", "order": id, "note": note}))}
}

// send posts the order's payment to inboxd until it is accepted, as a provider does.
func (s *service) send(t *testing.T, o order) {
	t.Helper()
	rig.Eventually(t, "inboxd accepts the payment", func() bool { return s.payments.post(t, o.payment) == http.StatusOK })
}

// settle waits until all payments are processed, and all events are delivered.
func (s *service) settle(t *testing.T) {
	t.Helper()
	delivered := func() bool {
		list := s.run(t, "inboxd messages list --status PENDING,PROCESSING,FAILED --json")
		return len(rig.Read[rig.List[any]](t, []byte(list)).Items) == 0
	}
	s.process.await(t, "the payments are delivered", delivered)
	s.process.await(t, "the events are relayed", func() bool {
		return s.db.value(t, `SELECT count(*) FROM outbox_task WHERE status <> 'SUCCESS'`) == "0"
	})
	s.process.await(t, "the events are delivered", delivered)
}

// wantPaid checks that each order was paid once and has this many receipts, both in its row and by its events.
func (s *service) wantPaid(t *testing.T, receipts int, orders ...order) {
	t.Helper()
	s.settle(t)
	s.mu.Lock()
	defer s.mu.Unlock()
	counts := map[event]int{}
	for _, e := range s.events {
		counts[e]++
	}
	for _, o := range orders {
		s.db.want(t, fmt.Sprint(`SELECT concat_ws(' ', status, receipts, note) FROM orders WHERE id = `, o.id),
			fmt.Sprintf("PAID %d %s", receipts, o.note))
		paid := counts[event{"order.paid", o.id, o.note}]
		requested := counts[event{"receipt.requested", o.id, ""}]
		if paid != 1 || requested != receipts {
			t.Errorf("order %d has %d order.paid with its note and %d receipt.requested, want 1 and %d",
				o.id, paid, requested, receipts)
		}
	}
}
