//go:build system

package manual_test

import (
	"flag"
	"fmt"
	"net"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/testing/installed"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
)

var fullOutage = flag.Bool("full-outage", false, "let the outage of TestThreeCommands last longer than a signature")

const (
	endpointSecret = "whsec_Yx3kQ9mVb7Lr2TnW8cZd5HfJ"
	signatureLife  = 5 * time.Minute
	rejectedType   = "invoice.will_be_due"
)

// syncApp is an app on @supabase/stripe-sync-engine, with a database of its own.
type syncApp struct {
	*rig.World
	address string
	output  *rig.LockedBuffer
	kill    func()
}

func newSyncApp(t *testing.T) *syncApp {
	t.Helper()
	installed.File(t, "../testdata/apps/node_modules", "run npm ci in e2e/testdata/apps")
	a := &syncApp{World: rig.NewWorld(t), address: rig.FreeAddresses(t, 1)[0]}
	a.start(t, 0)
	return a
}

func (a *syncApp) endpoint() string { return "http://" + a.address + "/webhooks/stripe" }

func (a *syncApp) start(t *testing.T, ahead time.Duration) {
	t.Helper()
	_, port, _ := net.SplitHostPort(a.address)
	d := rig.Developer{Env: os.Environ()}.With("DATABASE_URL="+a.URL, "SECRET="+endpointSecret, "PORT="+port,
		fmt.Sprint("SECONDS_AHEAD=", ahead.Seconds()))
	a.output, a.kill = background(t, d, "node ../testdata/apps/stripe-sync.cjs")
	rig.Eventually(t, "the app listens", func() bool { return strings.Contains(a.output.String(), "listening") })
}

// tables returns all rows of all the app's tables, without the times of writing.
func (a *syncApp) tables(t *testing.T) (rows string) {
	t.Helper()
	const all = `
SELECT string_agg(query_to_xml(
           format($$SELECT to_jsonb(t) - 'updated_at' AS %I FROM stripe.%1$I AS t ORDER BY id$$, tablename),
           false, true, '')::text, '' ORDER BY tablename)
FROM pg_tables WHERE schemaname = 'stripe' AND tablename <> 'migrations'`
	if err := a.Pool.QueryRow(t.Context(), all).Scan(&rows); err != nil {
		t.Fatal(err)
	}
	return rows
}

// billingEvents returns the events of one customer. The app ignores an old state of a subscription, but still marks
// the items that this state lacks as deleted. So its tables depend on the order.
func billingEvents(customer int) (events []string) {
	add := func(kind, object string) {
		events = append(events, fmt.Sprintf(`{"id": "evt_%d_%d", "object": "event", "type": %q, "created": %d,
			"livemode": true, "data": {"object": %s}}`, customer, len(events), kind, 1577836800+len(events), object))
	}
	subscription := func(status string) string {
		return fmt.Sprintf(`{"id": "sub_%d", "object": "subscription", "customer": "cus_%[1]d", "status": %q, "items":
			{"data": [{"id": "si_%[1]d_%[2]s", "subscription": "sub_%[1]d", "price": {"id": "price_1"}}]}}`, customer, status)
	}
	invoice := func(status string) string {
		return fmt.Sprintf(`{"id": "in_%d", "object": "invoice", "customer": "cus_%[1]d", "status": %q}`, customer, status)
	}
	add("customer.subscription.created", subscription("trialing"))
	add("customer.subscription.updated", subscription("active"))
	add("customer.subscription.deleted", subscription("canceled"))
	add("invoice.finalized", invoice("open"))
	add(rejectedType, invoice("open"))
	add("invoice.paid", invoice("paid"))
	if !*fullOutage { // an event behind the rejected one would wait for a minute
		events[4], events[5] = events[5], events[4]
	}
	return events
}

// sendOnce posts an event as Stripe does, but never retries.
func sendOnce(t *testing.T, url, event string, age time.Duration, want int) {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), http.MethodPost, url, strings.NewReader(event))
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("Content-Type", "application/json")
	r.Header.Set("Stripe-Signature", rig.StripeSignature(endpointSecret, time.Now().Add(-age), []byte(event)))
	response, err := http.DefaultClient.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	_ = response.Body.Close()
	if response.StatusCode != want {
		t.Fatalf("%s answers %d, want %d, to %s", url, response.StatusCode, want, event)
	}
}

// TestThreeCommands: setup, serve and connect keep an unchanged app right through an outage of the app and of
// PostgreSQL. Without -full-outage, the signatures expire because the sender's clock is behind and the app's is ahead.
func TestThreeCommands(t *testing.T) {
	t.Parallel()
	customers, skew, alert := 6, signatureLife/2+time.Second, "database.recovered"
	if *fullOutage {
		customers, skew, alert = 40, 0, "The database was unavailable from"
	}
	app := newSyncApp(t)
	direct := newSyncApp(t)
	cluster := pgtest.Cluster(t, nil)
	w := emptied(t, rig.WorldAt(t, cluster.URL("")))
	monitor, monitored := recorder(t)
	d := newMachine(t, w).With("MONITOR="+monitor, "APP="+app.endpoint(), "SECRET="+endpointSecret)

	i, _ := serveAsPrinted(t, d, d.Expect(t, 0,
		`$SETUP --database-url "$DB" --public-url $PUBLIC --alert-url $MONITOR/alerts --heartbeat-url $MONITOR/beat`))
	source := i.Public + "/in/stripe"
	d.Expect(t, 0, `echo $SECRET | inboxd connect stripe --to $APP --secret-file -`, source)

	accepted := 0
	send := func(from, to int) {
		for customer := from; customer < to; customer++ {
			for _, event := range billingEvents(customer) {
				sendOnce(t, source, event, skew, http.StatusOK)
				if strings.Contains(event, rejectedType) {
					sendOnce(t, direct.endpoint(), event, 0, http.StatusBadRequest)
				} else {
					sendOnce(t, direct.endpoint(), event, 0, http.StatusOK)
					accepted++
				}
			}
		}
	}
	app.kill()
	send(0, customers/4)
	if err := cluster.Kill(); err != nil {
		t.Fatal(err)
	}
	send(customers/4, customers)
	if *fullOutage {
		<-time.After(signatureLife + 10*time.Second)
	}
	app.start(t, skew)
	if err := cluster.Restart(t.Context()); err != nil {
		t.Fatal(err)
	}

	w.Pool.Reset()
	rig.Eventually(t, "the app has accepted all other events", func() bool {
		return accepted == w.Count(t, `SELECT count(*) FROM outcome AS o JOIN handler AS h ON h.id = o.handler_id
			WHERE h.name = 'stripe' AND o.result = 'DONE'`)
	})
	if got, want := app.tables(t), direct.tables(t); got != want || strings.Count(want, `"status": "paid"`) != customers {
		t.Errorf("the app's tables are\n%s\nwant those of the copy, with all invoices paid:\n%s", got, want)
	}
	rig.Eventually(t, "an alert is sent", func() bool { return strings.Contains(monitored.String(), alert) })
}

// TestThreeCommandsSatisfyTheDoctor has its own server, because the shared one isn't fit for production.
func TestThreeCommandsSatisfyTheDoctor(t *testing.T) {
	t.Parallel()
	cluster := pgtest.Cluster(t, map[string]string{"fsync": "on", "full_page_writes": "on", "autovacuum": "on"})
	monitor, _ := recorder(t)
	d := newMachine(t, emptied(t, rig.WorldAt(t, cluster.URL("")))).With("MONITOR="+monitor, "SECRET="+endpointSecret)
	_, log := serveAsPrinted(t, d.With(rig.AllTasks+"=1"), d.Expect(t, 0,
		`$SETUP --database-url "$DB" --public-url $PUBLIC --alert-url $MONITOR/alerts --heartbeat-url $MONITOR/beat`))
	d.Expect(t, 0, `echo $SECRET | inboxd connect stripe --to $MONITOR/app --secret-file -`)
	rig.Eventually(t, "the leader works", func() bool { return strings.Contains(log.String(), "created partitions") })
	d.Expect(t, 1, `inboxd doctor --production`, "spool_temporary") // as all folders of a test are
	d.Expect(t, 0, `inboxd doctor --accept spool_temporary && inboxd doctor --production`)
}
