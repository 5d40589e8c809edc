package providers_test

import (
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/testing/mocksource"
	"github.com/inboxd/inboxd/providers"
)

func TestEveryMockIsRecognized(t *testing.T) {
	t.Parallel()
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range catalog.Names() {
		p, _ := catalog.Provider(name)
		for _, variant := range p.VariantNames() {
			mock, err := mocksource.Shared(catalog, name, variant)
			if err != nil {
				t.Fatal(err)
			}
			// A source without secrets accepts real requests.
			if got, want := providers.AreMockSecrets(mock.Secrets), len(mock.Secrets) > 0; got != want {
				t.Errorf("All of the mock of %s, %s = %v, want %v", name, variant, got, want)
			}
			for _, own := range []inbox.Secret{
				"whsec_" + inbox.Secret(strings.Repeat("aB3x", 8)), inbox.Secret(strings.Repeat("0f", 32)), "env:SECRET", "",
				"-----BEGIN PUBLIC KEY-----\nAAAA\n-----END PUBLIC KEY-----\n",
			} {
				if providers.AreMockSecrets(append(mock.Secrets, own)) {
					t.Errorf("%s, %s is still a mock with the secret %q", name, variant, own.Reveal())
				}
			}
		}
	}
}
