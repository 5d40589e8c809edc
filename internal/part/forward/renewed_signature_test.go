package forward

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/feature/asprovider"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

const shopURL = "https://hooks.example/in/shop"

var signedAt = time.Date(2024, 3, 1, 12, 0, 0, 0, time.UTC)

// waitingEvent is a provider's message that waits for a handler with the default settings.
type waitingEvent struct {
	catalog  *providers.Catalog
	verifier *providers.Verifier // the app's
	source   *inbox.Source
	handler  *inbox.Handler
	snapshot *inbox.Snapshot

	request *providers.Request // as it arrived
	notes   inbox.Notes
	age     time.Duration // of the signature
	late    time.Duration // its age on arrival
}

func newWaitingEvent(t *testing.T, provider, variant string) *waitingEvent {
	t.Helper()
	e := &waitingEvent{handler: handlerAt(""), age: time.Hour}
	var err error
	if e.catalog, err = providers.Embedded(); err != nil {
		t.Fatal(err)
	}
	if e.source, err = e.catalog.Mock(provider, variant); err != nil {
		t.Fatal(err)
	}
	e.source.ID = 1
	e.source.Name = "shop"
	e.source.PublicURL = ""
	e.source.SecretInfo = inbox.DescribeSecrets(e.source.Secrets, nil, signedAt)
	e.handler.Sources = []string{"shop"}
	e.snapshot = &inbox.Snapshot{Sources: []*inbox.Source{e.source}, Handlers: []*inbox.Handler{e.handler}}

	if e.verifier, err = e.catalog.Configure(e.source); err != nil {
		t.Fatal(err)
	}
	if e.request, err = e.verifier.Sign(providers.Draft{Path: "/in/shop", URL: shopURL, Now: signedAt}); err != nil {
		t.Fatal(err)
	}
	e.notes = inbox.Notes{SecretID: e.source.SecretInfo[0].ID, Query: e.request.RawQuery}
	return e
}

func (e *waitingEvent) now() time.Time { return signedAt.Add(e.age) }

func (e *waitingEvent) builder() *asprovider.Builder {
	return &asprovider.Builder{
		Sheets: e.catalog, Snapshot: func() *inbox.Snapshot { return e.snapshot }, PublicURL: "https://hooks.example",
	}
}

func (e *waitingEvent) message() (inbox.Claim, *inbox.Message) {
	c, m := testMessage(string(e.request.Body))
	m.ReceivedAt = signedAt.Add(e.late)
	m.ContentType = e.request.Header.Get("Content-Type")
	m.Headers = inbox.NewHeaders(e.notes, e.request.Header, func(name string) bool {
		return name != "Content-Type" && !inbox.IsDroppedHeader(name)
	})
	return c, m
}

// deliver returns the headers that the app gets. builder is nil for a forwarder that renews nothing.
func (e *waitingEvent) deliver(t *testing.T, builder *asprovider.Builder) http.Header {
	t.Helper()
	headers := make(chan http.Header, 1)
	app := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		if body, _ := io.ReadAll(r.Body); !bytes.Equal(body, e.request.Body) || r.URL.RawQuery != "" {
			t.Errorf("the app got %s with the body %s, want the original", r.URL, body)
		}
		r.Header.Del("Traceparent") // it is random
		headers <- r.Header
	}))
	defer app.Close()

	h := *e.handler
	h.URL = app.URL
	c, m := e.message()
	r := newForwarder(t, Config{AsProvider: builder, Clock: e.now}).Forward(t.Context(), &h, "shop", c, m)
	if r.Verdict != inbox.VerdictDone {
		t.Fatalf("Forward = %s", show(r))
	}
	return <-headers
}

// renewed returns the headers that the app gets, and the names of those that a renewal has changed.
func (e *waitingEvent) renewed(t *testing.T) (got http.Header, changed []string) {
	t.Helper()
	original := e.deliver(t, nil)
	got = e.deliver(t, e.builder())
	if !slices.Equal(slices.Sorted(maps.Keys(got)), slices.Sorted(maps.Keys(original))) {
		t.Errorf("the app got the headers %v, want those of %v", got, original)
	}
	for name := range original {
		if !slices.Equal(got[name], original[name]) {
			changed = append(changed, name)
		}
	}
	return got, changed
}

// verify returns the error with which the app refuses the provider's signature.
func (e *waitingEvent) verify(got http.Header) error {
	request := *e.request
	request.Now = e.now()
	request.Header = got.Clone()
	for name, values := range got {
		if own, ok := strings.CutPrefix(name, originalPrefix); ok {
			request.Header[own] = values
		}
	}
	_, err := e.verifier.Verify(&request)
	return err
}

func TestOldSignatureOfEverySheet(t *testing.T) {
	t.Parallel()
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	// Twitch's time is also that of the event. The others have their time in the body.
	keepsTime := []string{"linear", "mailgun", "usps", "twitch"}
	renewed := 0
	for _, provider := range catalog.Names() {
		sheet, _ := catalog.Provider(provider)
		for _, variant := range sheet.VariantNames() {
			mock, err := catalog.Mock(provider, variant)
			if err != nil {
				t.Fatal(err)
			}
			scheme, _ := catalog.ResignScheme(mock)
			if scheme.Kind != providers.SchemeSharedSecret || provider == "hmac" { // hmac needs settings
				continue
			}

			e := newWaitingEvent(t, provider, variant)
			got, changed := e.renewed(t)
			name := provider + " " + variant
			if want := scheme.HasTime && !slices.Contains(keepsTime, provider); (changed != nil) != want {
				t.Errorf("%s: the headers %v have changed, want a renewal: %t", name, changed, want)
			}
			if changed == nil {
				continue
			}

			renewed++
			if err := e.verify(got); err != nil {
				t.Errorf("%s: the app refuses the renewed signature: %v", name, err)
			}
			isOwn := func(name string) bool { return isReserved(name) && !strings.HasPrefix(name, originalPrefix) }
			if slices.ContainsFunc(changed, isOwn) {
				t.Errorf("%s: one of %v is inboxd's own header", name, changed)
			}
		}
	}
	if renewed < 20 {
		t.Errorf("only %d variants were renewed", renewed)
	}
}

// A provider's retry may have the signature of its first try.
func TestSignatureThatArrivesOld(t *testing.T) {
	t.Parallel()
	for _, provider := range []string{"cashfree", "stripe", "svix"} {
		e := newWaitingEvent(t, provider, "")
		e.late = e.age
		if got, changed := e.renewed(t); changed == nil || e.verify(got) != nil {
			t.Errorf("%s: %v have changed, and the app's verdict is %v; want a renewal", provider, changed, e.verify(got))
		}
	}
}

// The app gets the pair of headers that came, with the time in the unit that came.
func TestCashfreeKeepsItsPairOfHeaders(t *testing.T) {
	t.Parallel()
	for _, asProvider := range []bool{false, true} {
		for _, write := range []func(time.Time) int64{time.Time.Unix, time.Time.UnixMilli} {
			e := newWaitingEvent(t, "cashfree", "")
			e.handler.AsProvider = asProvider
			sent := strconv.FormatInt(write(signedAt), 10)
			mac := hmac.New(sha256.New, []byte(e.source.Secrets[0].Reveal()))
			mac.Write(append([]byte(sent), e.request.Body...))
			e.request.Header = http.Header{
				"X-Cashfree-Timestamp": {sent}, "X-Cashfree-Signature": {base64.StdEncoding.EncodeToString(mac.Sum(nil))},
			}

			builder := e.builder()
			builder.Clock = e.now
			got := e.deliver(t, builder)

			isRenewed := got.Get("X-Cashfree-Timestamp") == strconv.FormatInt(write(e.now()), 10)
			if err := e.verify(got); err != nil || !isRenewed || got["X-Webhook-Signature"] != nil {
				t.Errorf("as_provider %t, sent at %s: the app got %v, and its verdict is %v", asProvider, sent, got, err)
			}
		}
	}
}

const otherStripeSecret = "whsec_8Zs1mQk4Tt0vXw7Lr2Yb9Nc5"

func (e *waitingEvent) setSecrets(secrets ...inbox.Secret) {
	e.source.Secrets = secrets
	e.source.SecretInfo = inbox.DescribeSecrets(secrets, e.source.SecretInfo, signedAt)
}

func TestSignaturesThatStay(t *testing.T) {
	t.Parallel()
	unsubscribed := func(h inbox.Handler) *inbox.Handler {
		h.Sources = []string{"other"}
		return &h
	}
	for name, change := range map[string]func(*waitingEvent){
		"a young one":               func(e *waitingEvent) { e.age = 29 * time.Second },
		"none, as after a fetch":    func(e *waitingEvent) { e.request.Header.Del("Stripe-Signature") },
		"one that wasn't verified":  func(e *waitingEvent) { e.notes.SecretID = "" },
		"one of another body":       func(e *waitingEvent) { e.request.Body = []byte(`{"id": "evt_1"}`) },
		"a test event's":            func(e *waitingEvent) { e.request.Header.Set("User-Agent", inbox.TestUserAgent) },
		"the secret was replaced":   func(e *waitingEvent) { e.setSecrets(otherStripeSecret) },
		"the secret can't be read":  func(e *waitingEvent) { e.source.SecretFault = "the variable isn't set" },
		"the source was deleted":    func(e *waitingEvent) { e.snapshot.Sources = nil },
		"the handler was deleted":   func(e *waitingEvent) { e.snapshot.Handlers = nil },
		"the handler has just left": func(e *waitingEvent) { e.snapshot.Handlers[0] = unsubscribed(*e.handler) },
		"an older URL is in use":    func(e *waitingEvent) { e.handler = unsubscribed(*e.handler) },
		"a transform":               func(e *waitingEvent) { e.handler.Transform = "body" },
	} {
		e := newWaitingEvent(t, "stripe", "")
		change(e)
		if _, changed := e.renewed(t); changed != nil {
			t.Errorf("%s: %v has changed", name, changed)
		}
	}
}

// TestRenewalDuringRotation: the app gets a signature from a secret only if the provider has used that secret.
func TestRenewalDuringRotation(t *testing.T) {
	t.Parallel()
	e := newWaitingEvent(t, "stripe", "")
	withOld := *e
	old := e.source.Secrets[0]

	e.setSecrets(otherStripeSecret)
	var err error
	if e.verifier, err = e.catalog.Configure(e.source); err != nil {
		t.Fatal(err)
	}
	e.setSecrets(otherStripeSecret, old)
	e.source.SecretInfo[1].NotAfter = signedAt.Add(24 * time.Hour)

	got, _ := e.renewed(t)
	if withOld.verify(got) != nil || e.verify(got) == nil {
		t.Errorf("the old secret gives %v and the new one %v, want only the old to pass", withOld.verify(got), e.verify(got))
	}

	second, err := e.verifier.Sign(providers.Draft{Path: "/in/shop", Body: e.request.Body, Now: signedAt})
	if err != nil {
		t.Fatal(err)
	}
	_, signature, _ := strings.Cut(second.Header.Get("Stripe-Signature"), "v1=")
	e.request.Header["Stripe-Signature"][0] += ",v1=" + signature
	got, _ = e.renewed(t)
	if withOld.verify(got) != nil || e.verify(got) != nil {
		t.Errorf("the old secret gives %v and the new one %v, want both to pass", withOld.verify(got), e.verify(got))
	}
}

// TestRenewalOfAnotherSignature: the source verifies HubSpot's first scheme, which has no time, and the app its third.
func TestRenewalOfAnotherSignature(t *testing.T) {
	t.Parallel()
	e := newWaitingEvent(t, "hubspot", "v3")
	e.source.Variant = "v1"
	first, err := e.catalog.Configure(e.source)
	if err != nil {
		t.Fatal(err)
	}
	signed, err := first.Sign(providers.Draft{Path: "/in/shop", URL: shopURL, Body: e.request.Body, Now: signedAt})
	if err != nil {
		t.Fatal(err)
	}
	maps.Copy(e.request.Header, signed.Header)

	if got, changed := e.renewed(t); e.verify(got) != nil || len(changed) != 2 {
		t.Errorf("the app's verdict is %v, and %v have changed; want the time and one signature", e.verify(got), changed)
	}
}
