package vector

import (
	"errors"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// TestResign signs each accepted vector again: a day later, for another URL, and with the same secret as well as with
// a new one. A source with that secret must then find the same message in the request.
func TestResign(t *testing.T) {
	t.Parallel()
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	files, _ := filepath.Glob("testdata/*.json")
	signed := map[string]bool{}
	for _, file := range files {
		vectors, err := Read(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, v := range vectors {
			if v.Expect == "accept" && v.Kind != "handshake" && resignVector(t, catalog, &v) {
				signed[v.Provider] = true
			}
		}
	}
	for _, name := range []string{"adyen", "gocardless", "hubspot", "linear", "mercadopago", "paytm", "stripe", "twilio"} {
		if !signed[name] {
			t.Errorf("no vector of %s was signed again", name)
		}
	}
}

// resignVector reports whether the vector's scheme can be signed.
func resignVector(t *testing.T, catalog *providers.Catalog, v *Vector) bool {
	t.Helper()
	source, request, items := acceptedBy(catalog, v)
	if source == nil {
		return false
	}
	if scheme, _ := catalog.ResignScheme(source); scheme.Kind != providers.SchemeSharedSecret {
		return false
	}
	rotated := *source
	mock, err := catalog.Mock(source.Provider, source.Variant)
	if err != nil {
		t.Fatal(err)
	}
	rotated.Secrets = mock.Secrets
	rotated.SecretInfo = inbox.DescribeSecrets(mock.Secrets, nil, request.Now)

	for name, app := range map[string]*inbox.Source{"the same secret": source, "a new secret": &rotated} {
		for _, item := range items {
			original := providers.OriginalRequest{URL: request.URL, IsItem: item.Part}
			if item.Secret >= 0 {
				original.SecretID = source.SecretInfo[item.Secret].ID
			}
			got, err := resignItem(catalog, app, request, item, original)
			switch {
			case item.Secret < 0:
				if !errors.Is(err, providers.ErrUnverified) {
					t.Errorf("%s, %s: signing an unsigned message = %v, want ErrUnverified", v.Provider, v.Name, err)
				}
			case err != nil:
				t.Errorf("%s, %s, with %s: %v", v.Provider, v.Name, name, err)
			case len(got) != 1 || got[0].MessageType != item.MessageType || got[0].OrderingKey != item.OrderingKey ||
				(!item.Derived && got[0].MessageID != item.MessageID):
				t.Errorf("%s, %s, with %s: the app finds %+v, want %+v", v.Provider, v.Name, name, got, item)
			}
		}
	}
	return true
}

// acceptedBy returns a source that accepts the vector, or nil.
func acceptedBy(catalog *providers.Catalog, v *Vector) (*inbox.Source, *providers.Request, []providers.Item) {
	provider, _ := catalog.Provider(v.Provider)
	variants := append([]string{provider.Default}, provider.VariantNames()...)
	if name := v.text("variant") + v.text("mode"); name != "" {
		variants = []string{name}
	}
	source, errSource := v.source(provider, variants)
	request, errRequest := v.request()
	if errSource != nil || errRequest != nil {
		return nil, nil, nil
	}
	source.SecretInfo = inbox.DescribeSecrets(source.Secrets, nil, request.Now)
	verifier, err := catalog.Configure(source)
	if err != nil {
		return nil, nil, nil
	}
	items, err := verifier.Verify(request)
	if err != nil {
		return nil, nil, nil
	}
	return source, request, items
}

// resignItem signs one message of a request for the source app, and returns what that source reads.
func resignItem(
	catalog *providers.Catalog, app *inbox.Source, received *providers.Request, item providers.Item,
	original providers.OriginalRequest,
) ([]providers.Item, error) {
	signer, err := catalog.Resigner(app)
	if err != nil {
		return nil, err
	}
	later := received.Now.Add(24 * time.Hour)
	r := &providers.ResignRequest{
		URL: "https://app.example/hooks", Query: item.Query, Header: received.Header.Clone(),
		Body: signer.Batch(item.Body, item.Envelope),
	}
	if item.Decoded {
		r.Header.Del("Content-Encoding")
	}
	r.Header.Del(item.TokenHeader)
	stored := slices.Clone(item.Body)
	if _, err := signer.Sign(r, original, 0, later); err != nil {
		return nil, err
	}
	if !slices.Equal(stored, item.Body) {
		return nil, errors.New("the stored body was changed in place")
	}
	verifier, err := catalog.Configure(app)
	if err != nil {
		return nil, err
	}
	return verifier.Verify(&providers.Request{
		Method: "POST", Path: "/hooks", RawQuery: r.Query, URL: strings.TrimSuffix(r.URL+"?"+r.Query, "?"),
		Header: r.Header, Body: r.Body, Now: later,
	})
}
