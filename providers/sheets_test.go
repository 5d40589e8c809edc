package providers_test

import (
	"cmp"
	"crypto/sha256"
	"encoding"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/mocksource"
	"github.com/inboxd/inboxd/providers"
)

// Two similar events are two messages if the vendor's id is missing or identifies something else. A retry of one event
// is one message.
func TestStrangers(t *testing.T) {
	for _, tt := range []struct {
		name, provider, variant string
		without                 string // a header that the requests lack
		first, second           string // bodies
		same                    bool
	}{
		{
			"a table that doesn't keep updated_at", "supabase", "db-webhook-header", "",
			`{"type":"UPDATE","schema":"public","table":"orders","record":{"id":7,"updated_at":"2026-11-30"},` +
				`"old_record":{"id":7,"updated_at":"2026-11-30"}}`,
			`{"type":"UPDATE","schema":"public","table":"orders","record":{"id":7,"updated_at":"2026-11-30"},` +
				`"old_record":{"id":7,"updated_at":"2026-11-30"}}`, false,
		},
		{
			"a table without updated_at", "supabase", "db-webhook-header", "",
			`{"type":"DELETE","schema":"public","table":"orders","record":null,"old_record":{"id":7}}`,
			`{"type":"DELETE","schema":"public","table":"orders","record":null,"old_record":{"id":7}}`, false,
		},
		{
			"a GitLab without Idempotency-Key", "gitlab", "secret-token", "Idempotency-Key",
			`{"object_kind":"push","after":"1"}`, `{"object_kind":"push","after":"2"}`, false,
		},
		{
			"two triggers that send the ticket's id", "zendesk", "", "",
			`{"id":"1001","status":"open"}`, `{"id":"1001","status":"solved"}`, false,
		},
		{
			"two links of a mail in one second", "postmark", "header", "",
			`{"RecordType":"Click","MessageID":"m1","Recipient":"a@b.c","ReceivedAt":"2026-11-30T08:00:00Z","UserAgent":"x",` +
				`"OriginalLink":"https://a"}`,
			`{"RecordType":"Click","MessageID":"m1","Recipient":"a@b.c","ReceivedAt":"2026-11-30T08:00:00Z","UserAgent":"x",` +
				`"OriginalLink":"https://b"}`, false,
		},
		{
			"a mail's delivery, told again", "postmark", "header", "",
			`{"RecordType":"Delivery","MessageID":"m1","Recipient":"a@b.c","DeliveredAt":"2026-11-30T08:00:00Z"}`,
			`{"RecordType":"Delivery","MessageID":"m1","Recipient":"a@b.c","DeliveredAt":"2026-11-30T08:00:00Z",` +
				`"Details":"again"}`, true,
		},
		{
			"publishers who count", "azure-event-grid", "header", "",
			`[{"id":"1","topic":"/shop/orders","eventType":"paid"}]`, `[{"id":"1","topic":"/shop/returns","eventType":"paid"}]`,
			false,
		},
		{
			"requests that begin with the same log entry", "auth0", "", "",
			`[{"log_id":"1"},{"log_id":"2"}]`, `[{"log_id":"1"},{"log_id":"3"}]`, false,
		},
		{
			"two keys pressed in a call", "twilio", "form", "I-Twilio-Idempotency-Token",
			`CallSid=CA1&CallStatus=in-progress&Digits=1`, `CallSid=CA1&CallStatus=in-progress&Digits=2`, false,
		},
		{
			"an event of a batch, tried again", "hubspot", "v3", "",
			`[{"portalId":1,"subscriptionId":2,"eventId":3,"objectId":4,"occurredAt":5,"attemptNumber":0},{"portalId":1,` +
				`"eventId":6,"occurredAt":7}]`,
			`[{"portalId":1,"subscriptionId":2,"eventId":3,"objectId":4,"occurredAt":5,"attemptNumber":1}]`, true,
		},
		{
			"JSON that isn't a CloudEvent", "twilio", "body-sha256", "",
			`{"id":"1","step":1}`, `{"id":"1","step":2}`, false,
		},
	} {
		t.Run(tt.name, func(t *testing.T) {
			source, err := mocksource.Shared(embedded(t), tt.provider, tt.variant)
			if err != nil {
				t.Fatal(err)
			}
			if tt.provider == "hubspot" {
				source.Settings = []byte(`{"items": {"split": true}}`) // as its sheet advises
			}
			v := configure(t, source)
			var ids []string
			for _, body := range []string{tt.first, tt.second} {
				r, err := v.Sign(providers.Draft{
					Path: "/in/x", URL: "https://hooks.example.com/in/x", Now: now, MessageID: "one", Body: []byte(body),
				})
				if err != nil {
					t.Fatal(err)
				}
				r.Header.Del(tt.without)
				items, err := v.Verify(r)
				if err != nil {
					t.Fatal(err)
				}
				ids = append(ids, items[0].MessageID)
			}
			if (ids[0] == ids[1]) != tt.same {
				t.Errorf("the ids are %q", ids)
			}
		})
	}
}

// eachValue visits each string in a document, and restores it afterwards.
func eachValue(in any, path string, visit func(path string, set func(any))) {
	switch in := in.(type) {
	case map[string]any:
		for name, value := range in {
			if _, ok := value.(string); ok {
				visit(path+"."+name, func(v any) { in[name] = v })
				in[name] = value
			}
			eachValue(value, path+"."+name, visit)
		}
	case []any:
		for _, value := range in {
			eachValue(value, path, visit)
		}
	}
}

// Supabase's dashboard shows a secret with the signature's version in front.
func TestVersionBeforeSecret(t *testing.T) {
	const secret = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw"
	r, err := configure(t, &inbox.Source{
		Provider: "supabase", Variant: "auth-hook",
		Secrets: []inbox.Secret{secret},
	}).Sign(providers.Draft{Now: now})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := configure(t, &inbox.Source{
		Provider: "supabase", Variant: "auth-hook", Secrets: []inbox.Secret{"v1," + secret},
	}).Verify(r); err != nil {
		t.Errorf("Verify = %v", err)
	}
}

// If two signed parts have no separator, the signature also matches the same bytes split differently, such as with a
// byte moved between header and body. Such a request must be refused.
func TestDividedElsewhere(t *testing.T) {
	catalog := embedded(t)
	for _, name := range catalog.Names() {
		provider, _ := catalog.Provider(name)
		for _, variant := range provider.Variants {
			if variant.Unsigned || name == "hmac" {
				continue
			}
			source, err := mocksource.Shared(catalog, name, variant.Name)
			if err != nil {
				t.Fatal(err)
			}
			v := configure(t, source)
			r, err := v.Sign(providers.Draft{Path: "/in/x", URL: "https://hooks.example.com/in/x", Now: now})
			if err != nil {
				t.Fatal(err)
			}
			for header, lines := range r.Header {
				text := lines[0]
				body := string(r.Body)
				if text == "" || header == "Content-Type" { // which nobody signs
					continue
				}
				last := len(text) - 1
				end := len(body) - 1
				for _, divided := range [][2]string{
					{text[:last], text[last:] + body},
					{text + body[:1], body[1:]},
					{body[end:] + text, body[:end]},
					{text[1:], body + text[:1]},
				} {
					changed := *r
					changed.Header = r.Header.Clone()
					changed.Header.Set(header, divided[0])
					changed.Body = []byte(divided[1])
					if _, err := v.Verify(&changed); err == nil {
						t.Errorf("%s %s: Verify took %s as %q, and the rest as the body", name, variant.Name, header, divided[0])
					}
				}
			}
		}
	}
}

// A signature of only the URL must not verify a body whose fields can't be parsed.
func TestTwilioUnreadableForm(t *testing.T) {
	source, err := embedded(t).Mock("twilio", "form")
	if err != nil {
		t.Fatal(err)
	}
	v := configure(t, source)
	const url = "https://hooks.example.com/in/x"
	r, err := v.Sign(providers.Draft{URL: url, Now: now, Body: []byte{}})
	if err != nil {
		t.Fatal(err)
	}
	for contentType, body := range map[string]string{
		"application/x-www-form-urlencoded":     "CallSid=CA1&Digits=%",
		"multipart/form-data; boundary=x":       "CallSid=CA1",
		"application/x-www-form-urlencoded;a=b": "&&",
	} {
		forged := &providers.Request{Method: r.Method, URL: url, Header: http.Header{
			"Content-Type": {contentType}, "X-Twilio-Signature": r.Header["X-Twilio-Signature"],
		}, Body: []byte(body), Now: now}
		if items, err := v.Verify(forged); err == nil {
			t.Errorf("%s: Verify took %q as %q", contentType, body, items[0].MessageID)
		}
	}
}

// A SHA-256 over a secret and a body allows a length extension attack.
func TestHubSpotContinuedDigest(t *testing.T) {
	const secret, body = "yyyyyyyy-yyyy-yyyy-yyyy-yyyyyyyyyyyy", `[{"eventId":1}]`
	v := configure(t, &inbox.Source{Provider: "hubspot", Variant: "v1", Secrets: []inbox.Secret{secret}})
	request := func(digest []byte, body string) *providers.Request {
		return &providers.Request{
			Header: http.Header{"X-Hubspot-Signature": {hex.EncodeToString(digest)}}, Body: []byte(body), Now: now,
		}
	}
	seen := sha256.Sum256([]byte(secret + body))
	if _, err := v.Verify(request(seen[:], body)); err != nil {
		t.Fatal(err)
	}

	// FIPS 180-4, section 5.1.1: a one, zeros up to the end of a block, and the length in bits.
	padding := append([]byte{0x80}, make([]byte, 64-(len(secret)+len(body)+1+8)%64)...)
	padding = binary.BigEndian.AppendUint64(padding, uint64(len(secret)+len(body))*8)
	state := append([]byte("sha\x03"), seen[:]...)
	state = append(state, make([]byte, 64)...)
	state = binary.BigEndian.AppendUint64(state, uint64(len(secret)+len(body)+len(padding)))
	more := sha256.New()
	if err := more.(encoding.BinaryUnmarshaler).UnmarshalBinary(state); err != nil {
		t.Fatal(err)
	}
	more.Write([]byte("more"))
	if _, err := v.Verify(request(more.Sum(nil),
		body+string(padding)+"more")); reasonOf(err) != providers.RequirementFailed {
		t.Errorf("Verify = %v, want %s", err, providers.RequirementFailed)
	}
}

// A subscription's revocation has the same subscription type as its events.
func TestTwitchRevocation(t *testing.T) {
	source, err := embedded(t).Mock("twitch", "")
	if err != nil {
		t.Fatal(err)
	}
	v := configure(t, source)
	for status, want := range map[string]string{"enabled": "channel.follow", "authorization_revoked": "revocation"} {
		r, err := v.Sign(providers.Draft{
			Now: now, Body: []byte(`{"subscription":{"type":"channel.follow","status":"` + status + `"}}`),
		})
		if err != nil {
			t.Fatal(err)
		}
		if items, err := v.Verify(r); err != nil || items[0].MessageType != want {
			t.Errorf("%s: Verify = %+v, %v, want the type %s", status, items, err, want)
		}
	}
}

// A sheet's keys are found in its sample, and its once-only types are types of the vendor.
func TestKeysOfSamples(t *testing.T) {
	t.Parallel()
	catalog := embedded(t)
	without := map[string]string{
		"recurly xml": "the older format names no id at a place of its own",

		"braintree original":    "a subscription is paid again and again",
		"braintree by-resource": "a subscription is paid again and again",
		"braintree by-payment":  "a subscription is paid again and again",
	}
	for _, name := range catalog.Names() {
		p, _ := catalog.Provider(name)
		for _, variant := range p.Variants {
			if without[name+" "+variant.Name] != "" || (variant.OrderingKey == "" && variant.BizKey == "") {
				continue
			}
			source, err := mocksource.Shared(catalog, name, variant.Name)
			if err != nil {
				t.Fatal(err)
			}
			settings := map[string]any{}
			if source.Settings != nil {
				if err := json.Unmarshal(source.Settings, &settings); err != nil {
					t.Fatal(err)
				}
			}
			if variant.BizKey != "" {
				settings["biz_key"] = map[string]any{"types": strings.Fields(cmp.Or(strings.Join(variant.BizKeyTypes, " "), "*"))}
			}
			if source.Settings, err = json.Marshal(settings); err != nil {
				t.Fatal(err)
			}
			v, err := catalog.Configure(source)
			if err != nil {
				t.Fatalf("%s %s: %v", name, variant.Name, err)
			}
			r, err := v.Sign(providers.Draft{Path: "/in/x", URL: "https://hooks.example.com/in/x", Now: time.Now()})
			if err != nil {
				t.Fatal(err)
			}
			items, err := v.Verify(r)
			if err != nil {
				t.Fatal(err)
			}
			if variant.OrderingKey != "" && items[0].OrderingKey == "" {
				t.Errorf("%s %s: the sample has no ordering key", name, variant.Name)
			}
			if variant.BizKey != "" && items[0].BizKey == "" {
				t.Errorf("%s %s: the sample, a %s, has no business key", name, variant.Name, items[0].MessageType)
			}
		}
	}
}

// The keys of notifications that name their object in an unusual place.
func TestKeysOfOtherShapes(t *testing.T) {
	for _, tt := range []struct{ provider, body, orderingKey, bizKey string }{
		{"stripe", `"type":"v1.payment_intent.succeeded","related_object":{"id":"pi_1"}`, "pi_1", "pi_1"},
		{"paypal", `"event_type":"T","resource":{"dispute_id":"PP-D-1"}`, "PP-D-1", "PP-D-1/T"},
		{"paypal", `"event_type":"T","resource":{"payout_item_id":"I1","payout_batch_id":"B1"}`, "I1", "I1/T"},
		{"paypal", `"event_type":"T","resource":{"batch_header":{"payout_batch_id":"B1"}}`, "B1", "B1/T"},
		{"paypal", `"event_type":"T","resource":{"invoice":{"id":"INV2-1"}}`, "INV2-1", "INV2-1/T"},
		{
			"paypal", `"event_type":"T","resource_type":"sale","resource":{"id":"S1","billing_agreement_id":"I-1"}`,
			"I-1", "S1/T",
		},
		{
			"razorpay", `"event":"subscription.charged",` +
				`"payload":{"subscription":{"entity":{"id":"sub_1"}},"payment":{"entity":{"id":"pay_1"}}}`,
			"sub_1", "pay_1",
		},
	} {
		source, err := mocksource.Shared(embedded(t), tt.provider, "")
		if err != nil {
			t.Fatal(err)
		}
		settings := map[string]any{"biz_key": map[string]any{"types": []string{"*"}}}
		if source.Settings != nil {
			if err := json.Unmarshal(source.Settings, &settings); err != nil {
				t.Fatal(err)
			}
		}
		if source.Settings, err = json.Marshal(settings); err != nil {
			t.Fatal(err)
		}
		v := configure(t, source)
		r, err := v.Sign(providers.Draft{Now: now, Body: []byte(`{"id":"1",` + tt.body + `}`)})
		if err != nil {
			t.Fatal(err)
		}
		items, err := v.Verify(r)
		if err != nil || items[0].OrderingKey != tt.orderingKey || items[0].BizKey != tt.bizKey {
			t.Errorf("%s %s: Verify = %+v, %v, want the keys %s and %s",
				tt.provider, tt.body, items, err, tt.orderingKey, tt.bizKey)
		}
	}
}

// A secret that gives two keys is still one secret of the source.
func TestSecondKeyFormat(t *testing.T) {
	secrets := []inbox.Secret{
		"polar_whs_NotBase64Secret01",
		"whsec_iFOFY3OqnLVczYcpy5/nOsT1nVyvHyaxb1r28BmJ1rc=",
		"whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw", // 24 bytes, so Polar uses it as text
	}
	polar := configure(t, &inbox.Source{Provider: "polar", Secrets: secrets})
	for _, tt := range []struct {
		signer  string
		secret  int
		refused bool
	}{
		{"polar", 0, false},
		{"polar", 1, false},
		{"polar", 2, false},
		{"standard-webhooks", 1, false},
		{"standard-webhooks", 2, true},
	} {
		signer := configure(t, &inbox.Source{Provider: tt.signer, Secrets: secrets[tt.secret:][:1]})
		r, err := signer.Sign(providers.Draft{Now: now})
		if err != nil {
			t.Fatal(err)
		}
		if items, err := polar.Verify(r); (err != nil) != tt.refused || (err == nil && items[0].Secret != tt.secret) {
			t.Errorf("%+v: Verify = %+v, %v", tt, items, err)
		}
	}
}

func TestShopifyOrdersAParcelsEvents(t *testing.T) {
	source, err := embedded(t).Mock("shopify", "deliveries-by-parcel")
	if err != nil {
		t.Fatal(err)
	}
	v := configure(t, source)
	for topic, body := range map[string]string{
		"fulfillments/update":       `{"id": 7, "order_id": 1001}`,
		"fulfillment_events/create": `{"id": 8, "fulfillment_id": 7, "happened_at": "2026-01-01T00:00:00Z"}`,
	} {
		r, err := v.Sign(providers.Draft{Now: now, MessageType: topic, Body: []byte(body)})
		if err != nil {
			t.Fatal(err)
		}
		if items, err := v.Verify(r); err != nil || items[0].OrderingKey != "7" {
			t.Errorf("%s: Verify = %+v, %v, want the ordering key 7", topic, items, err)
		}
	}
}
