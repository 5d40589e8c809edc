package vector_test

import (
	"encoding/json"
	"slices"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/mocksource"
	"github.com/inboxd/inboxd/providers"
	"github.com/inboxd/inboxd/providers/vector"
)

// furtherTypes are the types whose samples have other fields than the default one.
var furtherTypes = map[string][]string{
	"stripe": {"checkout.session.completed"}, "square": {"refund.created"}, "shopify": {"refunds/create"},
}

// TestSuggestedLookupKeys: each key that a sheet suggests has a value in one of the provider's vectors or samples, and
// the keys of a variant fit that variant's own sample.
func TestSuggestedLookupKeys(t *testing.T) {
	t.Parallel()
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	// ShipStation's webhooks carry only a URL from which the shipments must be fetched.
	const withoutKeys = "shipstation"
	for _, name := range catalog.Names() {
		p, _ := catalog.Provider(name)
		suggests := false
		for _, variant := range p.Variants {
			if len(variant.LookupKeys) == 0 || variant.ParentKey != "" { // TestStories has the requests for those
				continue
			}
			suggests = true
			source, err := mocksource.Shared(catalog, name, variant.Name)
			if err != nil {
				t.Fatal(err)
			}
			samples, isSplit := samplesOf(t, catalog, source)
			all := slices.Concat(samples, vectorMessages(t, name, isSplit))
			fitsSample := false
			for _, key := range variant.LookupKeys {
				source.LookupKeys = []string{key}
				read, err := catalog.LookupKeys(source)
				hasValue := func(m *inbox.Message) bool { return len(read(m)) == 1 }
				if err != nil || !slices.ContainsFunc(all, hasValue) {
					t.Errorf("%s %s: %s has no value in any request: %v", name, variant.Name, key, err)
				}
				fitsSample = fitsSample || slices.ContainsFunc(samples, hasValue)
			}
			if !fitsSample && name != "apple-app-store" { // its sample has no transaction
				t.Errorf("%s %s: no suggested key has a value in the sample", name, variant.Name)
			}
		}
		needs := slices.Contains([]string{"payment", "subscription", "logistics"}, p.Facts.Category)
		if needs && !suggests && name != withoutKeys {
			t.Errorf("%s suggests no lookup keys", name)
		}
	}
}

func samplesOf(t *testing.T, catalog *providers.Catalog, source *inbox.Source) (all []*inbox.Message, isSplit bool) {
	t.Helper()
	verifier, err := catalog.Configure(source)
	if err != nil {
		t.Fatal(err)
	}
	for _, messageType := range append([]string{""}, furtherTypes[source.Provider]...) {
		request, err := verifier.Sign(providers.Draft{
			Path: "/in/mock", URL: "https://mock.example/in/mock", MessageType: messageType, Now: time.Now(),
		})
		if err != nil {
			t.Fatal(err)
		}
		items, err := verifier.Verify(request)
		if err != nil {
			t.Fatal(err)
		}
		isSplit = items[0].Part
		all = append(all, &inbox.Message{Body: items[0].Body, ContentType: request.Header.Get("Content-Type")})
	}
	return all, isSplit
}

// vectorMessages returns the bodies of a provider's genuine requests, or their items if isSplit is set.
func vectorMessages(t *testing.T, provider string, isSplit bool) []*inbox.Message {
	t.Helper()
	vectors, err := vector.Read("testdata/" + provider + ".json")
	if err != nil {
		t.Fatal(err)
	}
	all := []*inbox.Message{{Body: []byte(furtherBodies[provider])}}
	for _, v := range vectors {
		if v.Expect != "accept" {
			continue
		}
		if !isSplit {
			all = append(all, &inbox.Message{Body: v.Body})
			continue
		}
		var batch map[string][]json.RawMessage
		_ = json.Unmarshal(v.Body, &batch) // members that are no arrays stay empty
		for _, items := range batch {
			for _, item := range items {
				all = append(all, &inbox.Message{Body: item})
			}
		}
	}
	return all
}
