package providers_test

import (
	"bytes"
	"compress/gzip"
	"errors"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

func TestLookupKeys(t *testing.T) {
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	var packed bytes.Buffer
	packer := gzip.NewWriter(&packed)
	_, _ = packer.Write([]byte(`{"order": 123}`))
	_ = packer.Close()
	headers := inbox.NewHeaders(inbox.Notes{Query: "order=7"}, map[string][]string{"X-Order": {"8"}},
		func(string) bool { return true })
	for _, tt := range []struct{ name, provider, key, body, want, refusal string }{
		{name: "an outbox has no sheet", provider: "outbox", key: "{json:order}", body: `{"order": 123}`, want: "123"},
		{name: "compressed", provider: "queue", key: "{json:order}", body: packed.String(), want: "123"},
		{name: "form", provider: "none", key: "{form:order}", body: "order=a+b", want: "a b"},
		{name: "query and header", provider: "none", key: "{query:order}-{header:x-order}", want: "7-8"},
		{name: "white space and case", provider: "none", key: "{lower:json:to}", body: `{"to": " A@B "}`, want: "a@b"},
		{name: "an escaped name", provider: "none", key: "{json:order}", body: `{"\u006frder": 1}`, want: "1"},
		{name: "an element", provider: "none", key: "{json:[0]}", body: `[1]`, want: "1"},
		{name: "an object", provider: "none", key: "{json:order}", body: `{"order": {"id": 1}}`},
		{name: "no JSON", provider: "none", key: "{json:order}", body: `{"order": 1`},
		{name: "no JWS", provider: "apple-app-store", key: "{opened:data.bundleId}", body: `{"signedPayload": 1}`},
		{name: "no place", provider: "stripe", key: "data.object.customer", refusal: "a place in braces"},
		{name: "a credential", provider: "none", key: "{lower:header:Authorization}", refusal: "secret"},
		{name: "the signature", provider: "stripe", key: "{header:Stripe-Signature}", refusal: "secret"},
		{name: "the claims of a token", provider: "google-pubsub", key: "{opened:email}", refusal: "never has a value"},
		{name: "no payload", provider: "stripe", key: "{payload:id}", refusal: "never has a value"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			source := &inbox.Source{Provider: tt.provider, LookupKeys: []string{tt.key}}
			read, err := catalog.LookupKeys(source)
			invalid, refused := errors.AsType[*inbox.InvalidError](err)
			if refused != (tt.refusal != "") || (refused && !strings.Contains(invalid.Detail, tt.refusal)) {
				t.Errorf("LookupKeys = %v, want the refusal %q", err, tt.refusal)
			}
			got := ""
			for _, v := range read(&inbox.Message{Body: []byte(tt.body), Headers: headers}) {
				got += v.Value
			}
			if got != tt.want {
				t.Errorf("the value is %q, want %q", got, tt.want)
			}
		})
	}
}
