//go:build system

package delivery_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/eventstest"
	"github.com/inboxd/inboxd/internal/testing/long"
	"github.com/inboxd/inboxd/providers"
	"github.com/inboxd/inboxd/receiver"
)

// mockProvider sends a source's webhooks.
type mockProvider struct {
	source, url string
	secrets     []string
	settings    map[string]any
	verifier    *providers.Verifier

	messageType, query string
	body               []byte
	proxied            bool // requests have the headers of a proxy
	isTest             bool // requests are marked as test events
}

// registerMock registers a source with new secrets, on an instance whose public URL is https://hooks.example.
func registerMock(
	t *testing.T, i *rig.Instance, name, provider, variant string, settings map[string]any,
) *mockProvider {
	t.Helper()
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	mock, err := catalog.Mock(provider, variant)
	if err != nil {
		t.Fatal(err)
	}
	p := &mockProvider{
		source: name, url: "https://hooks.example/in/" + name, secrets: []string{}, settings: map[string]any{},
		proxied: true,
	}
	_ = json.Unmarshal(mock.Settings, &p.settings) // most mocks have none
	maps.Copy(p.settings, settings)
	mock.Settings, _ = json.Marshal(p.settings)
	if p.verifier, err = catalog.Configure(mock); err != nil {
		t.Fatal(err)
	}
	for _, secret := range mock.Secrets {
		p.secrets = append(p.secrets, secret.Reveal())
	}
	i.Call(t, http.MethodPost, "/sources", map[string]any{
		"name": name, "provider": provider, "variant": mock.Variant, "secrets": p.secrets, "settings": p.settings,
		"access": rig.OpenURL,
	}, nil)
	return p
}

// send posts a webhook that was signed at the given time, and returns the number of its last message.
func (p *mockProvider) send(t *testing.T, i *rig.Instance, at time.Time) string {
	t.Helper()
	draft := providers.Draft{Path: "/in/" + p.source, URL: p.url, MessageType: p.messageType, Body: p.body, Now: at}
	if p.query != "" {
		draft.URL += "?" + p.query
	}
	signed, err := p.verifier.Sign(draft)
	if err != nil {
		t.Fatalf("%s: %v", p.source, err)
	}
	if p.proxied {
		signed.Header.Set("X-Forwarded-Host", "hooks.example")
		signed.Header.Set("X-Forwarded-Proto", "https")
	}
	signed.Header.Set("User-Agent", "Provider/1.0")
	if p.isTest {
		signed.Header.Set("User-Agent", inbox.TestUserAgent)
	}
	url := strings.TrimSuffix(i.Public+signed.Path+"?"+signed.RawQuery+p.query, "?")
	request, _ := http.NewRequestWithContext(t.Context(), http.MethodPost, url, bytes.NewReader(signed.Body))
	request.Header = signed.Header
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	if answer, _ := io.ReadAll(response.Body); response.StatusCode/100 != 2 {
		t.Fatalf("%s answered %d: %s", p.source, response.StatusCode, answer)
	}
	numbers := strings.Split(response.Header.Get("Inbox-Message"), ",")
	return numbers[len(numbers)-1]
}

// refusalOf returns the error and the response of an attempt that the handler has answered with a failure, or "".
func refusalOf(t *testing.T, w *rig.World, handler string) (text string) {
	t.Helper()
	err := w.Pool.QueryRow(t.Context(), `
SELECT coalesce(max(a.error || ': ' || encode(a.response_body, 'escape')), '')
FROM attempt AS a JOIN handler AS h ON h.id = a.handler_id
WHERE h.name = $1 AND a.response_status <> 0`, handler).Scan(&text)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

func startWithPublicURL(t *testing.T) (*rig.World, *rig.Instance) {
	t.Helper()
	w := rig.NewWorld(t)
	return w, w.Start(t, func(cfg *gateway.Config) { cfg.Settings.PublicURL = "https://hooks.example" })
}

// For every sheet that can be signed, a source of a second installation accepts the handler's request and its ping.
// The first source's secret is replaced before the delivery, so no original signature can pass.
func TestAsProviderForEverySheet(t *testing.T) {
	t.Parallel()
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	first, front := startWithPublicURL(t)
	second := rig.NewWorld(t)
	app := second.Start(t, func(cfg *gateway.Config) { cfg.Settings.PublicURL = "https://app.example" })
	var names []string
	for _, provider := range rig.SomeSheets(catalog) {
		p, _ := catalog.Provider(provider)
		for _, variant := range p.VariantNames() {
			mock, _ := catalog.Mock(provider, variant)
			scheme, _ := catalog.ResignScheme(mock)
			if scheme.Kind != providers.SchemeSharedSecret && scheme.Kind != providers.SchemePlainSecret {
				continue
			}
			var settings map[string]any
			if provider == "hmac" {
				settings = map[string]any{"signature": map[string]any{"in": "header:X-Signature"}, "message_id": "{json:id}"}
			}
			name := strings.TrimSuffix(provider+"-"+variant, "-")
			names = append(names, name)
			sender := registerMock(t, front, name, provider, variant, settings)
			rig.RegisterHandler(t, front, name, app.Public+"/in/"+name, map[string]any{
				"sources": []string{name}, "as_provider": true, "signed_url": "https://app.example/in/" + name,
				"paused": true, "max_retry_count": 0,
			})
			sender.send(t, front, time.Now())
			secrets := registerMock(t, app, name, provider, variant, settings).secrets
			front.Call(t, http.MethodPatch, "/sources/"+name, map[string]any{"secrets": secrets}, nil)
			front.Call(t, http.MethodPost, "/handlers/"+name+"/resume", nil, nil)

			var ping client.Ping
			front.Call(t, http.MethodPost, "/handlers/"+name+"/ping", nil, &ping)
			if saysUnsigned := strings.Contains(*ping.Note, "lacks"); ping.OK != scheme.HasPing || saysUnsigned == ping.OK {
				t.Errorf("%s: the ping = %+v with the note %q; the sheet has a ping: %t", name, ping, *ping.Note, scheme.HasPing)
			}
		}
	}
	if len(names) < long.Or(14, 120) {
		t.Errorf("only %d variants can be signed", len(names))
	}
	rig.Eventually(t, "all attempts have ended", func() bool {
		return first.Count(t, `SELECT count(*) FROM delivery WHERE status <> 'MANUAL_REQUIRED'`) == 0
	})
	for _, name := range names {
		const query = `
SELECT message_type FROM inbox_message AS m JOIN source AS s ON s.id = m.source_id WHERE s.name = $1 LIMIT 1`
		var sent string
		if err := first.Pool.QueryRow(t.Context(), query, name).Scan(&sent); err != nil {
			t.Fatal(err)
		}
		if second.Count(t, `SELECT count(*) FROM inbox_message AS m JOIN source AS s ON s.id = m.source_id
			WHERE s.name = $1 AND message_type = $2`, name, sent) == 0 || refusalOf(t, first, name) != "" {
			t.Errorf("%s: the second source lacks the message: %s", name, refusalOf(t, first, name))
		}
	}
}

// received is a request that a handler got.
type received struct {
	*http.Request
	body []byte
}

// newRecorder returns a handler's URL and its requests. It answers with the status that answer returns, and like some
// error pages, it repeats the request's headers.
func newRecorder(t *testing.T, answer func(received) int) (url string, next func() received) {
	t.Helper()
	requests := make(chan received, 100)
	d := rig.NewDownstream(t, func(w http.ResponseWriter, r *http.Request, body []byte) {
		got := received{r.Clone(t.Context()), body}
		if answer != nil {
			w.Header().Set("Inbox-Reason", r.Header.Get("Stripe-Signature"))
			w.WriteHeader(answer(got))
			fmt.Fprint(w, r.Header["Stripe-Signature"])
		}
		requests <- got
	})
	return d.URL, func() (got received) {
		t.Helper()
		rig.Eventually(t, "the handler gets a request", func() bool { return len(requests) > 0 })
		return <-requests
	}
}

// verify returns the error with which the provider's sheet refuses a request now.
func (p *mockProvider) verify(r received) error {
	_, err := p.verifier.Verify(&providers.Request{
		Method: r.Method, Path: r.URL.Path, RawQuery: r.URL.RawQuery, URL: "http://" + r.Host + r.RequestURI,
		Header: r.Header, Body: r.body, Now: time.Now(),
	})
	return err
}

func TestAsProviderRequest(t *testing.T) {
	t.Parallel()
	_, i := startWithPublicURL(t)
	url, next := newRecorder(t, nil)
	stripe := registerMock(t, i, "stripe", "stripe", "", nil)
	svix := registerMock(t, i, "svix", "svix", "", nil)
	standard := registerMock(t, i, "standard", "standard-webhooks", "v1", nil)
	adyen := registerMock(t, i, "adyen", "adyen", "", nil)
	gocardless := registerMock(t, i, "gocardless", "gocardless", "", nil)
	secret := signingSecret.FindString(i.Command(t, 0, "handlers", "create", "app", "--as-provider", "--source", "*",
		"--to", url+"/hooks?shop=own", "--concurrency", "1"))

	stripe.query = "shop=other&topic=a%20b"
	stripe.send(t, i, time.Now())
	got := next()
	for name, want := range map[string]string{
		"User-Agent": "Provider/1.0", "X-Forwarded-Host": "", "Inbox-Original-X-Forwarded-Host": "hooks.example",
		"Inbox-Query": stripe.query, "Inbox-Source": "stripe",
	} {
		if value := got.Header.Get(name); value != want {
			t.Errorf("the header %s = %q, want %q", name, value, want)
		}
	}
	if want := "/hooks?shop=own&topic=a%20b"; got.RequestURI != want {
		t.Errorf("the request is for %s, want %s", got.RequestURI, want)
	}
	if err := receiver.Verify(got.Header, got.body, secret); err != nil {
		t.Errorf("inboxd's own signature: %v", err)
	}

	standard.send(t, i, time.Now())
	got = next()
	if standard.verify(got) != nil || got.Header.Get("Webhook-Id") != got.Header.Get("Inbox-Message-Id") {
		t.Errorf("a provider of Standard Webhooks lacks its own headers: %v", got.Header)
	}
	svix.send(t, i, time.Now())
	got = next()
	if svix.verify(got) != nil || got.Header.Get("Webhook-Id") != "" {
		t.Errorf("Svix's headers are mixed with inboxd's: %v", got.Header)
	}

	adyen.send(t, i, time.Now())
	got = next()
	if !bytes.HasPrefix(got.body, []byte(`{"live": "false", "notificationItems": [{`)) ||
		adyen.verify(got) != nil || receiver.Verify(got.Header, got.body, secret) != nil {
		t.Errorf("an item doesn't arrive in its batch, with both signatures: %s", got.body)
	}
	gocardless.body = []byte(`{"events":[{"id":"EV1"},{"id":"EV2"}],` + "\n" + `"meta":{"webhook_id":"WB1"}}`)
	gocardless.send(t, i, time.Now())
	for range 2 {
		got = next()
		want := `{"events":[{"id":"` + got.Header.Get("Inbox-Message-Id") + `"}],"meta":{"webhook_id":"WB1"}}`
		if err := gocardless.verify(got); err != nil || string(got.body) != want {
			t.Errorf("the batch is %s with the verdict %v, want %s", got.body, err, want)
		}
	}
}

// A source's other secrets may belong to other endpoints, and during a rotation the app may have either secret.
func TestAsProviderChoosesTheSecret(t *testing.T) {
	t.Parallel()
	for _, provider := range []string{"stripe", "github"} {
		t.Run(provider, func(t *testing.T) {
			t.Parallel()
			_, i := startWithPublicURL(t)
			live := registerMock(t, i, "shop", provider, "", nil)
			test := registerMock(t, i, "test", provider, "", nil)
			renewed := registerMock(t, i, "renewed", provider, "", nil)
			test.source = "shop"
			i.Call(t, http.MethodPatch, "/sources/shop", map[string]any{"secrets": append(live.secrets, test.secrets...)}, nil)
			url, next := newRecorder(t, func(r received) int {
				if live.verify(r) == nil && renewed.verify(r) != nil && r.Header.Get("Inbox-Replay") != "0" {
					return http.StatusUnauthorized
				}
				return http.StatusOK
			})
			rig.RegisterHandler(t, i, "app", url, map[string]any{"sources": []string{"shop"}, "as_provider": true})

			test.send(t, i, time.Now())
			if got := next(); test.verify(got) != nil || live.verify(got) == nil {
				t.Errorf("a message of the test mode is signed with the live secret, or not with its own")
			}
			i.Call(t, http.MethodPatch, "/sources/shop", map[string]any{"secrets": live.secrets}, nil)
			number := live.send(t, i, time.Now())
			next()
			i.Call(t, http.MethodPost, "/sources/shop/secrets/rotate",
				map[string]any{"secret": renewed.secrets[0], "overlap": "1h"}, nil)
			rig.Eventually(t, "the replay is accepted", func() bool {
				_, err := rig.Operators{URL: i.Admin, Token: i.Token}.Call(t.Context(), http.MethodPost,
					"/messages/"+number+"/replay", nil, nil)
				return err == nil // the first delivery must have been recorded
			})
			got := next()
			if err := live.verify(got); err != nil {
				t.Errorf("an app with the old secret refuses the replay: %v", err)
			}
			if provider == "github" { // its header has room for one signature
				got = next()
			}
			if err := renewed.verify(got); err != nil {
				t.Errorf("an app with the new secret refuses the replay: %v", err)
			}
		})
	}
}

func TestAsProviderSettings(t *testing.T) {
	t.Parallel()
	_, i := startWithPublicURL(t)
	for _, provider := range []string{"stripe", "linear", "github", "sendgrid", "discord", "chargebee", "plaid"} {
		i.Expect(t, 0, "sources create "+provider+" --mock --provider "+provider)
	}
	const create = "handlers create --to http://127.0.0.1:9 "
	i.Expect(t, 0, create+"plain --source linear", "expires after about 5 min",
		"inboxd handlers change plain --as-provider")
	i.Expect(t, 0, "sources create standard --mock --provider standard-webhooks")
	i.Expect(t, 0, create+"shared-headers --source standard", "inboxd handlers change shared-headers --as-provider")
	i.Expect(t, 0, "sources create hubspot --mock --provider hubspot --new-path-token")
	i.Expect(t, 0, create+"signed-url --source hubspot", "inboxd handlers change signed-url --as-provider")
	if _, stderr := i.Say(t, 0, strings.Fields(create+"lasting --source github --source stripe")...); stderr != "" {
		t.Errorf("a handler whose signatures don't expire or are renewed gets advice: %s", stderr)
	}
	i.Expect(t, 0, create+"keys --as-provider --source discord", "only the provider has the private key", "expires")
	i.Expect(t, 0, "handlers change keys --source plaid", "the app's check fails")
	i.Expect(t, 1, "handlers ping keys", "The ping lacks the provider's signature")
	i.Expect(t, 0, "handlers change keys --source chargebee")
	i.Expect(t, 0, create+"all --as-provider --source *", "the source chargebee", "only to a handler that names")
	i.Expect(t, rig.ExitUsage, create+"built --as-provider --source stripe --transform {}", "a transform")
	i.Expect(t, rig.ExitUsage, "handlers change keys --transform {}", "a transform")
	i.Expect(t, rig.ExitUsage, "handlers change keys --pull", "needs a handler with an http or https URL")
	i.Expect(t, rig.ExitUsage, "handlers change plain --signed-url https://app.example/in", "sign as the provider")
	i.Expect(t, rig.ExitUsage, "handlers change keys --signed-url https://app.example/in?a=b", "without a user, query")
	i.Expect(t, 0, "handlers change keys --signed-url https://app.example/in")
	i.Expect(t, 0, "handlers change keys --as-provider=false")

	for provider, want := range map[string]string{
		"stripe": "signs each attempt again. The provider's own signature expires after about 5 min",
		"github": "doesn't expire", "twilio": "set the signed URL", "wise": "can't sign", "chargebee": "names the source",
	} {
		if out := rig.Local(t, 0, "providers", "show", provider); !strings.Contains(out, want) {
			t.Errorf("providers show %s doesn't say %q:\n%s", provider, want, out)
		}
	}
}

// Only the app and the admins of a source see a signature that was made with its secret.
func TestAsProviderKeepsSignaturesFromOthers(t *testing.T) {
	t.Parallel()
	w, i := startWithPublicURL(t)
	ours := registerMock(t, i, "a-shop", "stripe", "", map[string]any{
		"timestamp": map[string]any{"tolerance": "2h"},
	})
	theirs := registerMock(t, i, "b-shop", "stripe", "", nil)
	as := func(token map[string]any) *rig.Instance {
		return &rig.Instance{Admin: i.Admin, Token: rig.CreateToken(t, i, token)}
	}
	operator := as(map[string]any{"name": "operator", "role": "operate"})
	teamB := as(map[string]any{"name": "b", "role": "admin", "sources": []string{"b-*"}, "handlers": []string{"b-*"}})
	url, next := newRecorder(t, func(received) int { return http.StatusBadRequest })
	i.Expect(t, 0, "handlers create b-app --max-retry-count 0 --source a-shop --source b-shop --to "+url)

	operator.Expect(t, rig.ExitRefused, "handlers change b-app --as-provider")
	teamB.Expect(t, rig.ExitRefused, "handlers change b-app --as-provider")
	i.Expect(t, 0, "handlers change b-app --as-provider")
	teamB.Expect(t, rig.ExitRefused, "handlers change b-app --to http://127.0.0.1:9")
	teamB.Expect(t, rig.ExitRefused, "handlers change b-app --source b-shop")
	teamB.Expect(t, rig.ExitRefused, "handlers ping b-app")
	operator.Expect(t, rig.ExitRefused, "sources test a-shop", "needs the role admin")

	number := ours.send(t, i, time.Now().Add(-time.Hour))
	_, signature, _ := strings.Cut(next().Header.Get("Stripe-Signature"), "v1=")
	rig.Eventually(t, "the attempt is recorded", func() bool { return refusalOf(t, w, "b-app") != "" })
	if stored := refusalOf(t, w, "b-app"); strings.Contains(stored, signature) || strings.Count(stored, "v1=***") != 2 {
		t.Errorf("the stored attempt is %q, want the signature masked", stored)
	}
	if out, _ := operator.Say(t, 1, "handlers", "ping", "b-app"); strings.Count(out, "v1=***") != 2 {
		t.Errorf("the ping's response is %q, want the signature masked", out)
	}
	next()
	var deliveries client.DeliveryList
	i.Call(t, http.MethodGet, "/deliveries", nil, &deliveries)
	delivery := deliveries.Items[0].ID
	if curl := operator.Command(t, 0, "deliveries", "request", delivery); strings.Contains(curl, "Stripe-Signature") {
		t.Errorf("an operator's curl command has the provider's signature:\n%s", curl)
	}
	var request client.DeliveryRequest
	i.Call(t, http.MethodGet, "/deliveries/"+delivery+"/request", nil, &request)
	if !strings.Contains(request.Curl, "Stripe-Signature: t=") || strings.Contains(request.Curl, "\n  --header 'X-Forw") {
		t.Errorf("an admin's curl command isn't the provider's request:\n%s", request.Curl)
	}
	for who, want := range map[*rig.Instance]int{operator: http.StatusForbidden, teamB: http.StatusNotFound} {
		status, _ := rig.Operators{URL: who.Admin, Token: who.Token}.Call(t.Context(), http.MethodPost,
			"/messages/"+number+"/as-provider",
			map[string]any{"url": url}, nil)
		if status != want {
			t.Errorf("asking for a signature = %d, want %d", status, want)
		}
	}

	// The handler now belongs to team B. Its parked delivery is signed for the URL that it had, and for no other.
	i.Expect(t, 0, "handlers change b-app --source "+theirs.source+" --retry")
	if !isFresh(next()) {
		t.Error("the delivery that was unfinished at the change has no fresh signature")
	}
	rig.Eventually(t, "it is parked again", func() bool {
		return w.Count(t, `SELECT count(*) FROM delivery WHERE status = 'MANUAL_REQUIRED' AND requested`) == 1
	})
	i.Expect(t, 0, "handlers change b-app --to "+url+"/b --retry")
	if got := next(); !strings.HasPrefix(got.Header.Get("Stripe-Signature"), "t=") || isFresh(got) {
		t.Errorf("a former source's message has the signature %q, want the original", got.Header.Get("Stripe-Signature"))
	}
	rig.Eventually(t, "the error says why", func() bool {
		return w.Count(t, `SELECT count(*) FROM delivery WHERE last_error LIKE $1`, "%doesn't subscribe to the source%") == 1
	})
}

// isFresh reports whether a request's Stripe-Signature is less than half an hour old.
func isFresh(r received) bool {
	var at int64
	_, _ = fmt.Sscanf(r.Header.Get("Stripe-Signature"), "t=%d", &at)
	return time.Since(time.Unix(at, 0)) < 30*time.Minute
}

// A message that nobody has verified must not look authentic afterwards.
func TestAsProviderSignsOnlyVerifiedMessages(t *testing.T) {
	t.Parallel()
	w, i := startWithPublicURL(t)
	open := registerMock(t, i, "shop", "none", "", nil)
	url, next := newRecorder(t, func(received) int { return http.StatusBadRequest })
	i.Expect(t, 0, "handlers create app --as-provider --paused --source shop --to "+url)
	open.send(t, i, time.Now())
	i.Call(t, http.MethodPatch, "/sources/shop", map[string]any{
		"provider": "stripe", "variant": "", "secrets": []string{"whsec_8Zs1mQk4Tt0vXw7Lr2Yb9Nc5"},
	}, nil)
	i.Expect(t, 0, "handlers resume app")
	if signature := next().Header.Get("Stripe-Signature"); signature != "" {
		t.Errorf("an unsigned message got the signature %s", signature)
	}
	rig.Eventually(t, "the error says why", func() bool {
		return strings.Contains(refusalOf(t, w, "app"), "the provider didn't sign this message")
	})
}

func TestFindingSuggestsAsProvider(t *testing.T) {
	t.Parallel()
	w, i := startWithPublicURL(t)
	lenient := map[string]any{"timestamp": map[string]any{"tolerance": "24h"}} // the app's library isn't
	// Its time is in the body, so only as_provider renews it.
	linear := registerMock(t, i, "shop", "linear", "", lenient)
	url, _ := newRecorder(t, func(received) int { return http.StatusBadRequest })
	i.Expect(t, 0, "handlers create app --max-retry-count 0 --source shop --to "+url)
	linear.send(t, i, time.Now())
	rig.Eventually(t, "the delivery is parked", func() bool {
		return w.Count(t, `SELECT count(*) FROM delivery WHERE status = 'MANUAL_REQUIRED'`) == 1
	})
	const advice = "inboxd handlers change app --as-provider --retry"
	if out := i.Command(t, 0, "handlers", "get", "app"); strings.Contains(out, advice) {
		t.Errorf("a message that was refused when it was new leads to the advice:\n%s", out)
	}
	w.Exec(t, `UPDATE delivery SET received_at = received_at - interval '6 minutes'`)
	i.Expect(t, 0, "handlers get app", advice, "expires after 5 min")
}

func TestListenAsProvider(t *testing.T) {
	t.Parallel()
	_, i := startWithPublicURL(t)
	twilio := registerMock(t, i, "twilio", "twilio", "", nil)
	stripe := registerMock(t, i, "stripe", "stripe", "", map[string]any{"timestamp": map[string]any{"tolerance": "2h"}})
	standard := registerMock(t, i, "standard", "standard-webhooks", "v1", nil)
	i.Expect(t, 0, "sources create keys --mock --provider discord")
	url, next := newRecorder(t, nil)

	operator := rig.CreateToken(t, i, map[string]any{"name": "operator", "role": "operate"})
	status, _, stderr := rig.Run(t, "listen", url, "--as-provider", "--api", i.Admin, "--token", operator)
	if status != rig.ExitRefused || !strings.Contains(stderr, "role admin") {
		t.Errorf("listen with the role operate ended with %d: %s", status, stderr)
	}
	l := startListen(t, i, i.Token, url+"/hooks", "--as-provider")
	l.await(t, "Signing as the provider of the source keys")

	twilio.query = "order=1001"
	twilio.send(t, i, time.Now())
	if got := next(); twilio.verify(got) != nil || got.RequestURI != "/hooks?order=1001" {
		t.Errorf("the request for %s has the verdict %v", got.RequestURI, twilio.verify(got))
	}
	stripe.send(t, i, time.Now().Add(-time.Hour))
	got := next()
	if err := receiver.Verify(got.Header, got.body, signingSecret.FindString(l.output.String())); err != nil {
		t.Errorf("the listener's own signature: %v", err)
	}
	if stripe.verify(got) != nil || !isFresh(got) {
		t.Errorf("the signature %q isn't new and valid", got.Header.Get("Stripe-Signature"))
	}
	standard.send(t, i, time.Now())
	if err := standard.verify(next()); err != nil {
		t.Errorf("a provider of Standard Webhooks: %v", err)
	}
}

// An event that the gap check has fetched never had a signature.
func TestAsProviderSignsFetchedEvents(t *testing.T) {
	t.Parallel()
	for _, provider := range []string{"stripe", "paddle", "polar", "square", "gocardless", "easypost", "github"} {
		t.Run(provider, func(t *testing.T) {
			t.Parallel()
			f := eventstest.New(t, provider)
			i := rig.NewWorld(t).Start(t, rig.WithSheets(f))
			source := rig.ListedSource(f, "shop")
			source["gap_types"] = []string{"*"}
			i.Call(t, http.MethodPost, "/sources", source, nil)
			url, next := newRecorder(t, nil)
			rig.RegisterHandler(t, i, "app", url+"/hooks", map[string]any{"as_provider": true})
			f.Add(1, time.Now().Add(-2*time.Hour), time.Minute, "")
			i.Expect(t, 0, "gaps check shop --since 1d --store")

			verifier, err := f.Catalog().Configure(f.Source())
			if err != nil {
				t.Fatal(err)
			}
			got := next()
			if err := (&mockProvider{verifier: verifier}).verify(got); err != nil || got.Header.Get("Inbox-Fetched") == "" {
				t.Errorf("the fetched event has the verdict %v, and the headers %v", err, got.Header)
			}
		})
	}
}
