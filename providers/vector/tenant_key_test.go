package vector_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/mocksource"
	"github.com/inboxd/inboxd/providers"
	"github.com/inboxd/inboxd/providers/vector"
)

// TestSuggestedTenantKeys: the key that a sheet suggests is valid, and has a value in one of the provider's requests.
func TestSuggestedTenantKeys(t *testing.T) {
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range catalog.Names() {
		p, _ := catalog.Provider(name)
		for _, variant := range p.Variants {
			if variant.TenantKey == "" {
				continue
			}
			source, err := mocksource.Shared(catalog, name, variant.Name)
			if err != nil {
				t.Fatal(err)
			}
			source.LookupKeys = []string{variant.TenantKey}
			read, err := catalog.LookupKeys(source)
			if err == nil && strings.HasPrefix(variant.TenantKey, "{query:") {
				continue // the vendor names no tenant, so the operator puts it into the URL
			}
			hasValue := func(m *inbox.Message) bool { return len(read(m)) == 1 }
			samples, _ := samplesOf(t, catalog, source)
			if err != nil || !slices.ContainsFunc(slices.Concat(samples, storedVectors(t, name)), hasValue) {
				t.Errorf("%s %s: %s has no value in any request: %v", name, variant.Name, variant.TenantKey, err)
			}
		}
	}
}

// storedVectors returns a provider's genuine requests as messages.
func storedVectors(t *testing.T, provider string) (all []*inbox.Message) {
	t.Helper()
	keep := func(string) bool { return true }
	switch provider {
	case "gitlab": // the vectors have only the headers that verification needs
		header := http.Header{"X-Gitlab-Instance": {"https://gitlab.example"}}
		return []*inbox.Message{{Headers: inbox.NewHeaders(inbox.Notes{}, header, keep)}}
	case "hubspot": // the key is for items
		return []*inbox.Message{{Body: []byte(`{"portalId": 1}`)}}
	case "github": // only the events of an app have this field, and no vector is from one
		return []*inbox.Message{{Body: []byte(`{"installation": {"id": 1}}`)}}
	}
	vectors, err := vector.Read("testdata/" + provider + ".json")
	if err != nil {
		t.Fatal(err)
	}
	for _, v := range vectors {
		header := http.Header{}
		for name, value := range v.Headers {
			if text, ok := value.(string); ok {
				header.Set(name, text)
			}
		}
		if v.Expect == "accept" {
			all = append(all, &inbox.Message{Headers: inbox.NewHeaders(inbox.Notes{}, header, keep), Body: v.Body})
		}
	}
	return all
}
