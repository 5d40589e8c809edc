package providers_test

import (
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// TestReadUnverified reads each sheet's sample without a secret, and expects what Verify has read.
func TestReadUnverified(t *testing.T) {
	t.Parallel()
	catalog := embedded(t)
	compared := 0
	for _, name := range catalog.Names() {
		provider, _ := catalog.Provider(name)
		for _, variant := range provider.Variants {
			if readSampleUnverified(t, catalog, name, variant.Name) {
				compared++
			}
		}
	}
	if compared < len(catalog.Names()) {
		t.Errorf("only %d variants were compared", compared)
	}
	if n := len(catalog.ReadUnverified(&inbox.Source{Provider: inbox.ProviderOutbox})(&inbox.Message{})); n != 1 {
		t.Errorf("an outbox's event has %d messages, want 1", n)
	}
}

func readSampleUnverified(t *testing.T, catalog *providers.Catalog, provider, variant string) (compared bool) {
	t.Helper()
	name := provider + " " + variant
	src, err := catalog.Mock(provider, variant)
	if err != nil {
		t.Fatalf("%s: Mock = %v", name, err)
	}
	v, err := catalog.Configure(src)
	if err != nil { // a generic sheet needs settings
		return false
	}
	signed, err := v.Sign(providers.Draft{Path: "/in/shop", URL: "https://shop.example/in/shop", Now: now})
	if err != nil {
		t.Fatalf("%s: Sign = %v", name, err)
	}
	items, err := v.Verify(signed)
	if err != nil {
		t.Fatalf("%s: Verify = %v", name, err)
	}

	request := &inbox.Message{Body: signed.Body, Headers: inbox.NewHeaders(inbox.Notes{Query: signed.RawQuery}, nil, nil)}
	for name := range signed.Header {
		request.Headers = request.Headers.Append(name, signed.Header.Get(name))
	}
	if provider != "wechatpay" { // its keys are in the encrypted event
		src.Secrets = nil
	}
	read := catalog.ReadUnverified(src)
	messages := read(request)
	if len(messages) != len(items) {
		t.Fatalf("%s: %d messages, want %d", name, len(messages), len(items))
	}
	for i, want := range items {
		got := messages[i]
		hasID := want.Derived || got.MessageID == want.MessageID
		if !hasID || got.MessageType != want.MessageType || got.OrderingKey != want.OrderingKey {
			t.Errorf("%s: the id, type and key are %q, %q and %q, want %q, %q and %q", name, got.MessageID,
				got.MessageType, got.OrderingKey, want.MessageID, want.MessageType, want.OrderingKey)
		}
	}

	request.Body = request.Body[:len(request.Body)/2]
	if n := len(read(request)); n != 1 {
		t.Errorf("%s: a truncated request has %d messages, want 1", name, n)
	}
	return true
}
