//go:build system

package commands_test

import (
	"fmt"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
)

const appChecks = "docs/existing-endpoint.md#what-your-app-may-check"

func TestRefusedPingLinksToTheChecks(t *testing.T) {
	t.Parallel()
	app := rig.NewDownstream(t, func(w http.ResponseWriter, r *http.Request, _ []byte) {
		if r.URL.Path == "/down" {
			w.WriteHeader(http.StatusBadGateway)
		} else if r.Host != "shop.example" || r.Header.Get("X-Forwarded-For") != "192.0.2.10" {
			w.WriteHeader(http.StatusBadRequest)
		}
	})
	_, i := connected(t, app.URL)
	ping := func(status int, linked bool) {
		t.Helper()
		out, _ := i.Say(t, status, "handlers", "ping", "stripe")
		if strings.Contains(out, appChecks) != linked || strings.Contains(out, "Host") {
			t.Errorf("the ping should guess no cause, and have the link: %t. It prints:\n%s", linked, out)
		}
	}
	change := func(headers string) string {
		return "handlers change stripe --credentials-file " + rig.TempFile(t, `{"headers": [`+headers+`]}`)
	}
	const (
		host    = `{"name": "Host", "value": "shop.example"}`
		address = `{"name": "X-Forwarded-For", "value": "192.0.2.10"}`
	)
	ping(1, true)
	i.Expect(t, 0, change(host))
	i.Expect(t, 0, change(address), "no longer uses the header Host")
	ping(1, true)
	i.Expect(t, 0, change(host+","+address))
	ping(0, false)
	i.Expect(t, 0, change(host)+" --to "+app.URL+"/down")
	ping(1, false)

	i.Expect(t, 0, "handlers create plain --source stripe --to "+app.URL)
	i.Expect(t, 1, "handlers ping plain", appChecks, "may refuse real events")
}

func TestAdviceForAdyenCanBePasted(t *testing.T) {
	t.Parallel()
	i := rig.NewWorld(t).Start(t)
	pasteAdvice(t, i, 0, "connect adyen --to "+rig.NewDownstream(t, nil).URL)
	i.Expect(t, 0, "export", "basic")
}

func TestConnectWarnsOfASecretInItsOutput(t *testing.T) {
	t.Parallel()
	flags := " --to " + rig.NewDownstream(t, nil).URL + " --secret-file " + rig.TempFile(t, appSecret)
	i := rig.NewWorld(t).Start(t)
	i.Expect(t, 0, "connect mpesa --name daraja"+flags, "This URL contains the secret")
}

// pasteAdvice runs a command, and then in a shell the pipeline that it has printed.
func pasteAdvice(t *testing.T, i *rig.Instance, status int, line string) {
	t.Helper()
	stdout, stderr := i.Say(t, status, strings.Fields(line)...)
	i.Shell(t, regexp.MustCompile(`echo .*`).FindString(stdout+stderr))
}

// TestAdviceForUnwantedTypes: the app accepts only checkouts and subscriptions, and answers 400 to the rest.
func TestAdviceForUnwantedTypes(t *testing.T) {
	t.Parallel()
	wanted := []string{"checkout.session.completed", "customer.subscription.created"}
	for name, earlier := range map[string]string{
		"at first": "", "after a list of types": "handlers change stripe --type " + strings.Join(wanted, ","),
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w, i := connected(t, rig.NewDownstream(t, func(w http.ResponseWriter, r *http.Request, _ []byte) {
				if !slices.Contains(wanted, r.Header.Get("Inbox-Message-Type")) {
					w.WriteHeader(http.StatusBadRequest)
				}
			}).URL)
			i.Expect(t, 0, "handlers change stripe --backoff-base 1h")
			post := func(n int, object, messageType string) {
				const event = `{"id": "evt_%s_%d", "type": %[1]q, "data": {"object": {"id": "%[3]s_%[2]d"}}}`
				body := fmt.Appendf(nil, event, messageType, n, object)
				if status, _ := rig.PostStripe(t, i, "stripe", appSecret, body); status != http.StatusOK {
					t.Fatalf("%s got %d", body, status)
				}
			}
			await := func(what string, n int) {
				rig.Eventually(t, what, func() bool { return w.Count(t, `SELECT count(*) FROM `+what) == n })
			}
			post(0, "pi", "payment_intent.succeeded")
			post(0, "pi", "payment_intent.created") // it waits, until it may pass the first
			post(1, "pi", "payment_intent.created")
			post(0, "ch", "charge.succeeded")
			await(`delivery JOIN inbox_message USING (id)
				WHERE status = 'FAILED' AND message_id <> 'evt_payment_intent.created_0'`, 3)
			post(0, "cs", wanted[0])
			await(`outcome WHERE result = 'DONE'`, 1)
			if earlier != "" {
				i.Expect(t, 0, earlier)
			}

			commands := i.FindingWith(t, "types_rejected", `"charge.succeeded"`).Commands
			i.Expect(t, 0, "handlers get stripe", commands...) // an alert names this command
			// A discard leaves a delivery that is in flight, and the extra attempts begin 5 s after a failure.
			i.Expect(t, 0, "handlers pause stripe")
			await(`delivery WHERE status = 'PROCESSING'`, 0)
			for _, command := range commands {
				i.Shell(t, command)
			}
			await(`delivery`, 0)
			i.Expect(t, 0, "handlers resume stripe")
			post(2, "pi", "payment_intent.created")
			post(2, "ch", "charge.succeeded")
			post(2, "sub", wanted[1])
			await(`outcome WHERE result = 'DONE'`, 2)
			await(`outcome WHERE result = 'UNROUTED'`, 2)
			if err := i.RunTask(t, "health"); err != nil {
				t.Fatal(err)
			}
			isOfSubject := func(f client.Finding) bool { return f.Handler != nil || f.Source != nil }
			i.Reported(t, "the trouble has ended", func() bool {
				return !slices.ContainsFunc(i.Findings(t), isOfSubject)
			})
			w.CheckClean(t)
		})
	}
}
