package oracles

import (
	"testing"
	"time"

	"github.com/google/go-github/v93/github"

	"github.com/inboxd/inboxd/providers"
)

// The libraries accept what as_provider makes of a request that is a day old and was signed with another secret.
func TestLibrariesAcceptRenewedRequests(t *testing.T) {
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	sha1 := oracle{provider: "github", verify: func(secret string, r *providers.Request) error {
		return github.ValidateSignature(r.Header.Get(github.SHA1SignatureHeader), r.Body, []byte(secret))
	}}
	for _, o := range append([]oracle{sha1}, oracles...) {
		must := func(err error) {
			t.Helper()
			if err != nil {
				t.Fatalf("%s %s: %v", o.provider, o.variant, err)
			}
		}
		former, _ := catalog.Mock(o.provider, o.variant)
		source, _ := catalog.Mock(o.provider, o.variant)
		signer, err := catalog.Resigner(source)
		must(err)
		if signer.Scheme().Kind != providers.SchemeSharedSecret {
			continue
		}
		const url = "https://app.example/in"
		sender, err := catalog.Configure(former)
		must(err)
		sent, err := sender.Sign(providers.Draft{Path: "/in", URL: url, Now: time.Now().Add(-24 * time.Hour)})
		must(err)
		r := &providers.ResignRequest{URL: url, Query: sent.RawQuery, Header: sent.Header, Body: sent.Body}
		_, err = signer.Sign(r, providers.OriginalRequest{Trusted: true}, 0, time.Now())
		must(err)
		sent.Body = r.Body
		must(o.verify(source.Secrets[0].Reveal(), sent))
	}
}
