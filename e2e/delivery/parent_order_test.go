//go:build system

package delivery_test

import (
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"go.yaml.in/yaml/v4"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

const storySecret = "whsec_Tq4nV8mKx2Lb7RcW9dHs5YfZ"

// arrivals is an app that records the ids of its messages in their order.
type arrivals struct {
	mu  sync.Mutex
	ids []string
}

func (a *arrivals) ServeHTTP(_ http.ResponseWriter, r *http.Request) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.ids = append(a.ids, strings.TrimPrefix(r.Header.Get("Inbox-Message-Id"), "evt_"))
}

func (a *arrivals) with(prefix string) []string {
	a.mu.Lock()
	defer a.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(a.ids), func(id string) bool { return !strings.HasPrefix(id, prefix) })
}

// The app is down while 20 customers go through each story of the sheet. Afterwards it gets every story in order.
func TestStoriesThroughAnOutage(t *testing.T) {
	t.Parallel()
	for _, provider := range []string{"stripe", "shopify"} {
		t.Run(provider, func(t *testing.T) {
			t.Parallel()
			w := rig.NewWorld(t)
			i := w.Start(t)
			address := rig.FreeAddresses(t, 1)[0]
			output := i.Command(t, 0,
				"connect", provider, "--to", "http://"+address, "--secret-file", rig.TempFile(t, storySecret))
			sent := postStories(t, i, provider, regexp.MustCompile(`/in/\S+`).FindString(output))
			rig.Eventually(t, "the breaker's ten attempts have failed", func() bool {
				return w.Count(t, `SELECT count(*) FROM attempt`) >= 10
			})

			var app arrivals
			listener, err := net.Listen("tcp", address)
			if err != nil {
				t.Fatal(err)
			}
			server := &httptest.Server{Listener: listener, Config: &http.Server{Handler: &app}}
			server.Start()
			t.Cleanup(server.Close)
			i.Expect(t, 0, "deliveries retry --handler "+provider)
			rig.Eventually(t, "all are sent", func() bool { return w.Count(t, `SELECT count(*) FROM delivery`) == 0 })

			for story, want := range sent {
				if got := app.with(story); !slices.Equal(got, want) {
					t.Errorf("the app got %v, want %v", got, want)
				}
			}
			w.CheckClean(t)
		})
	}
}

// postStories returns the ids that it has sent, by their common prefix for a story and a customer.
func postStories(t *testing.T, i *rig.Instance, provider, path string) map[string][]string {
	var stories []struct{ Events []struct{ Type, Body string } }
	text := rig.ReadFile(t, "../../providers/testdata/stories/"+provider+".yaml")
	if err := yaml.Unmarshal(text, &stories); err != nil {
		t.Fatal(err)
	}
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	sender, err := catalog.Configure(&inbox.Source{Provider: provider, Secrets: []inbox.Secret{storySecret}})
	if err != nil {
		t.Fatal(err)
	}
	sent := map[string][]string{}
	for customer := range 20 {
		for s, story := range stories {
			prefix := fmt.Sprintf("customer%d-story%d-", customer, s)
			for n, e := range story.Events {
				id := fmt.Sprint(prefix, n)
				now := time.Now()
				body := strings.NewReplacer("$id", id, "$type", e.Type, "$n", strconv.Itoa(10+customer),
					"$unix", fmt.Sprint(now.Unix()), "$time", now.Format(time.RFC3339)).Replace(e.Body)
				r, err := sender.Sign(providers.Draft{
					Path: path, Body: []byte(body), MessageID: id, MessageType: e.Type, Now: now,
				})
				if err != nil {
					t.Fatal(err)
				}
				if provider == "shopify" {
					r.Header.Set("X-Shopify-Webhook-Id", id)
				}
				if status := i.PostSigned(t, r); status != http.StatusOK {
					t.Fatalf("%s got %d", e.Type, status)
				}
				sent[prefix] = append(sent[prefix], id)
			}
		}
	}
	return sent
}

// postRefund reports a refund of the payment pi_1, at some seconds after a fixed time. The event's id has both.
func postRefund(t *testing.T, i *rig.Instance, refund string, at int) {
	t.Helper()
	body := fmt.Appendf(nil, `{"id": "evt_%s@%d", "type": "refund.updated", "created": %d,
		"data": {"object": {"id": "re_%[1]s", "object": "refund", "payment_intent": "pi_1"}}}`,
		refund, at, 1700000000+at)
	if status, _ := rig.PostStripe(t, i, "stripe", storySecret, body); status != http.StatusOK {
		t.Fatalf("%s got %d", body, status)
	}
}

// Two refunds share their payment's order. Neither supersedes the other or makes it late, and a lookup finds each.
func TestSiblingsAreNotDroppedOrParked(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	apps := map[string]*arrivals{"stripe": {}, "latest": {}, "hold": {}}
	for _, h := range []struct{ name, connect, change string }{
		{"stripe", "--secret-file " + rig.TempFile(t, storySecret), "--late mark"},
		{"latest", "--source stripe --name latest", "--type refund.updated --latest-only"},
		{"hold", "--source stripe --name hold", "--late hold"},
	} {
		app := httptest.NewServer(apps[h.name])
		t.Cleanup(app.Close)
		i.Expect(t, 0, "connect stripe --to "+app.URL+" "+h.connect)
		i.Expect(t, 0, "handlers change "+h.name+" "+h.change)
	}
	i.Expect(t, 0, "handlers pause latest")
	postRefund(t, i, "a", 10)
	postRefund(t, i, "b", 5)
	postRefund(t, i, "a", 20)
	postRefund(t, i, "b", 1)
	i.Expect(t, 0, "handlers resume latest")
	rig.Eventually(t, "the others are finished or parked", func() bool {
		return w.Count(t, `SELECT count(*) FROM delivery WHERE status <> 'MANUAL_REQUIRED'`) == 0
	})

	for name, want := range map[string]string{
		"stripe": "a@10 b@5 a@20 b@1", "latest": "b@5 a@20", "hold": "a@10 b@5 a@20",
	} {
		if got := strings.Join(apps[name].with(""), " "); got != want {
			t.Errorf("%s got %s, want %s", name, got, want)
		}
	}
	if n := w.Count(t, `SELECT count(*) FROM outcome WHERE late_after IS NOT NULL`); n != 1 {
		t.Errorf("%d outcomes are late, want only that of b@1", n)
	}
	for key, want := range map[string]string{"re_b": "evt_b@1 evt_b@5", "pi_1": "evt_b@1 evt_a@20 evt_b@5 evt_a@10"} {
		var found struct{ Items []client.Found }
		var ids []string
		i.Call(t, http.MethodGet, "/lookup?key="+key, nil, &found)
		for _, item := range found.Items {
			ids = append(ids, item.Message.MessageID)
		}
		if got := strings.Join(ids, " "); got != want {
			t.Errorf("a lookup of %s finds %s, want %s", key, got, want)
		}
	}
	w.CheckClean(t)
}

// A stored source keeps its keys until an operator runs the command of doctor.
func TestParentKeyIsOffered(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	i.Expect(t, 0, "connect stripe --variant objects --to "+rig.NewDownstream(t, nil).URL+
		" --secret-file "+rig.TempFile(t, storySecret), "by-payment is recommended")
	w.Exec(t, `UPDATE source SET safe_defaults = false`)
	postRefund(t, i, "a", 1)
	rig.Eventually(t, "it is delivered, and doctor offers the variant", func() bool { return offersVariant(t, i) })

	i.Expect(t, 0, "sources change stripe --variant by-payment")
	postRefund(t, i, "b", 2)
	if n := w.Count(t, `SELECT count(*) FROM inbox_message WHERE ordering_key IN ('re_a', 'pi_1')`); n != 2 {
		t.Errorf("%d of the two refunds have the key of their variant", n)
	}
	i.Expect(t, 0, "lookup re_b --json", "evt_b@2")
}
