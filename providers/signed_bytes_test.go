package providers_test

import (
	"net/http"
	"strconv"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/mocksource"
	"github.com/inboxd/inboxd/providers"
)

// These tests cover known failures of other webhook receivers.

// The signature covers the received bytes. An equivalent body with different bytes has a different signature.
func TestBytesAsTheyCame(t *testing.T) {
	bodies := []string{
		// as Meta escapes
		`{"object":"page","entry":[{"id":"1","text":"\ud83d\ude00 caf\u00e9","url":"https:\/\/x.example"}]}`,
		`{"object":"page","entry":[{"id":"1","text":"😀 café","url":"https://x.example"}]}`,
		"{ \"entry\" : [ {\"url\":\"https://x.example\", \"text\":\"😀 café\", \"id\":\"1\"} ],\r\n  \"object\":\"page\" }\n",
		`{"entry":{},"object":"page","list":[]}`,
		`{"entry":[],"object":"page","list":{}}`,
	}
	v := configure(t, &inbox.Source{Provider: "meta", Secrets: []inbox.Secret{"secret"}})
	for i, signed := range bodies {
		for j, sent := range bodies {
			r := &providers.Request{
				Method: http.MethodPost, Body: []byte(sent), Now: now,
				Header: http.Header{
					"Content-Type": {"application/json"}, "X-Hub-Signature-256": {"sha256=" + hexMAC("secret", signed)},
				},
			}
			if _, err := v.Verify(r); (err == nil) != (i == j) {
				t.Errorf("the signature of body %d with body %d: Verify = %v", i, j, err)
			}
		}
	}
}

// Mailgun's signature is inside the body.
func TestSignatureInTheBody(t *testing.T) {
	v := configure(t, &inbox.Source{Provider: "mailgun", Variant: "json", Secrets: []inbox.Secret{"secret"}})
	unix := strconv.FormatInt(now.Unix(), 10)
	for token, want := range map[string]providers.Reason{"t1": "", "t2": providers.SignatureMismatch} {
		r := &providers.Request{
			Method: http.MethodPost, Header: http.Header{"Content-Type": {"application/json"}}, Now: now,
			Body: []byte(
				`{"event-data": {"id": "e1", "event": "delivered"}, "signature": {"token": "` + token + `", "timestamp": "` + unix +
					`", "signature": "` + hexMAC("secret", unix+"t1") + `"}}`,
			),
		}
		if _, err := v.Verify(r); reasonOf(err) != want {
			t.Errorf("with the token %s Verify = %v, want %q", token, err, want)
		}
	}
}

// During a rotation the vendor sends one signature for each secret, and the source has both secrets. Any matching pair
// is accepted.
func TestRotationOnBothSides(t *testing.T) {
	unix := strconv.FormatInt(now.Unix(), 10)
	const body = `{"notification_id": "n1", "event_id": "e1", "event_type": "transaction.paid"}`
	for _, ours := range [][]inbox.Secret{{"new", "old"}, {"old", "new"}, {"new"}, {"old"}, {"other"}} {
		v := configure(t, &inbox.Source{Provider: "paddle", Secrets: ours})
		for _, theirs := range [][]string{{"old", "new"}, {"new", "old"}} {
			header := "ts=" + unix
			for _, secret := range theirs {
				header += ";h1=" + hexMAC(secret, unix+":"+body)
			}
			_, err := v.Verify(&providers.Request{
				Method: http.MethodPost, Header: http.Header{"Paddle-Signature": {header}}, Body: []byte(body), Now: now,
			})
			if (err == nil) != (ours[0] != "other") {
				t.Errorf("our secrets %v, theirs %v: Verify = %v", len(ours), theirs, err)
			}
		}
	}
}

// Every provider and variant refuses a source with a missing or blank secret, except those that explicitly verify
// nothing. An unknown provider or variant is refused, and never disables verification.
func TestNothingIsVerifiedWithNothing(t *testing.T) {
	catalog := embedded(t)
	for _, name := range catalog.Names() {
		provider, _ := catalog.Provider(name)
		for _, variant := range provider.VariantNames() {
			if v, _ := provider.Variant(variant); v.Scheme == "none" {
				continue
			}
			mock, err := mocksource.Shared(catalog, name, variant)
			if err != nil {
				t.Fatal(err)
			}
			for _, blank := range []inbox.Secret{"", "  \n"} {
				source := *mock
				source.Secrets = []inbox.Secret{blank}
				if v, err := catalog.Configure(&source); err == nil {
					t.Errorf("%s %s is configured with the secret %q: %v", name, variant, blank.Reveal(), v.Answer())
				}
			}
		}
	}
	for _, source := range []inbox.Source{
		{Provider: "nobody"}, {Provider: ""}, {Provider: "stripe", Variant: "none", Secrets: []inbox.Secret{"x"}},
	} {
		if _, err := catalog.Configure(&source); err == nil {
			t.Errorf("%+v is configured", source)
		}
	}
}
