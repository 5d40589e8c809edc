//go:build system

package delivery_test

import (
	"bufio"
	"encoding/json"
	"net/http"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/testing/installed"
)

// startApps runs the apps of testdata/apps with the secrets, by provider. It returns their URL, and their output.
func startApps(t *testing.T, secrets map[string]string) (url string, accepted *rig.LockedBuffer) {
	t.Helper()
	installed.File(t, "../testdata/apps/node_modules", "run npm ci in e2e/testdata/apps")
	argument, _ := json.Marshal(secrets)
	cmd := exec.CommandContext(t.Context(), "node", "../testdata/apps/apps.mjs", string(argument))
	accepted = &rig.LockedBuffer{}
	cmd.Stderr = accepted
	output, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	lines := bufio.NewReader(output)
	port, err := lines.ReadString('\n')
	copied := make(chan struct{})
	go func() { _, _ = lines.WriteTo(accepted); close(copied) }()
	t.Cleanup(func() { <-copied; _ = cmd.Wait() }) // the end of the test kills it
	if err != nil {
		t.Fatalf("the apps didn't start: %v\n%s", err, accepted.String())
	}
	return "http://127.0.0.1:" + strings.TrimSpace(port), accepted
}

// TestUnchangedApps puts apps on the vendors' official libraries behind inboxd. The libraries read the real clock, so
// the late attempts are those of a webhook that was signed an hour ago, which the source is set to accept.
func TestUnchangedApps(t *testing.T) {
	t.Parallel()
	apps := []struct {
		provider, event, ping string
		expires               bool
	}{
		{"stripe", "payment_intent.succeeded", "inboxd.ping", true},
		{"shopify", "ORDERS_PAID", "INBOXD_PING", false},
		{"paddle", "customer.created", "inboxd.ping", true},
		{"slack", "event_callback", "url_verification", true},
		{"twilio", "delivered 1001", "inboxd.ping", false},
		{"github", "push", "ping", false},
		{"svix", "invoice.paid", "inboxd.ping", true},
	}
	w := rig.NewWorld(t)
	i := w.Start(t, func(cfg *gateway.Config) { cfg.Settings.PublicURL = "https://hooks.example" })
	senders := map[string]*mockProvider{}
	secrets := map[string]string{}
	for _, app := range apps {
		var settings map[string]any
		if app.expires {
			settings = map[string]any{"timestamp": map[string]any{"tolerance": "2h"}}
		}
		senders[app.provider] = registerMock(t, i, app.provider, app.provider, "", settings)
		secrets[app.provider] = senders[app.provider].secrets[0]
	}
	url, accepted := startApps(t, secrets)

	for _, app := range apps {
		t.Run(app.provider, func(t *testing.T) {
			name, sender := app.provider, senders[app.provider]
			sender.query = "order=1001"
			sender.messageType = map[string]string{"paddle": app.event, "github": app.event, "svix": app.event}[name]
			awaitAccepted := func(what string, n int) {
				t.Helper()
				rig.Eventually(t, "the app accepts "+what, func() bool {
					if refused := refusalOf(t, w, name); refused != "" {
						t.Fatalf("the app refused %s: %s", what, refused)
					}
					return strings.Count(accepted.String(), name+" "+app.event+"\n") == n
				})
			}
			i.Expect(t, 0, "handlers create "+name+" --as-provider --backoff-base 1h --source "+name+" --to "+url+"/"+name)
			sender.send(t, i, time.Now())
			awaitAccepted("a first attempt", 1)

			i.Expect(t, 0, "handlers change "+name+" --to http://127.0.0.1:9/down")
			old := sender.send(t, i, time.Now().Add(-time.Hour))
			rig.Eventually(t, "the attempt in the outage fails", func() bool {
				return w.Count(t, `SELECT count(*) FROM delivery WHERE id = $1::text::bigint AND status = 'FAILED'`, old) == 1
			})
			i.Expect(t, 0, "handlers change "+name+" --retry --to "+url+"/"+name)
			awaitAccepted("a retry", 2)
			rig.Eventually(t, "the retry is recorded", func() bool {
				return w.Count(t, `SELECT count(*) FROM delivery WHERE id = $1::text::bigint`, old) == 0
			})
			i.Call(t, http.MethodPost, "/messages/"+old+"/replay", nil, nil)
			awaitAccepted("a replay", 3)

			i.Expect(t, 0, "handlers ping "+name, "ok: answered 200", "signed with the secret of the source "+name)
			rig.Eventually(t, "the app reports the ping", func() bool {
				return strings.Contains(accepted.String(), name+" "+app.ping+"\n")
			})

			if app.expires { // the library does refuse the original signature
				i.Expect(t, 0, "handlers change "+name+" --as-provider=false")
				sender.proxied = false
				sender.isTest = true // or a slow first attempt would get a renewed signature
				sender.send(t, i, time.Now().Add(-time.Hour))
				rig.Eventually(t, "the app refuses an old signature", func() bool {
					return strings.HasPrefix(refusalOf(t, w, name), "answered 400")
				})
			}
		})
	}

	// Shopify's library demands other headers for each kind of webhook.
	variants := []string{"webhooks", "deliveries-by-resource", "events", "events-by-resource", "events-by-object"}
	for _, variant := range variants {
		i.Call(t, http.MethodPatch, "/sources/shopify", map[string]any{"variant": variant}, nil)
		before := strings.Count(accepted.String(), "shopify ")
		i.Expect(t, 0, "sources test shopify")
		rig.Eventually(t, "the app accepts the sample of "+variant, func() bool {
			if refused := refusalOf(t, w, "shopify"); refused != "" {
				t.Fatalf("the app refused the sample of %s: %s", variant, refused)
			}
			return strings.Count(accepted.String(), "shopify ") > before
		})
	}
}
