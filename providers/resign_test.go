package providers_test

import (
	"bytes"
	"errors"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// resignable is a mock source with its verifier and its signer.
type resignable struct {
	*providers.Verifier
	signer providers.Resigner
	source *inbox.Source
}

func newResignable(t *testing.T, provider, settings string, change func(*inbox.Source)) resignable {
	t.Helper()
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	var r resignable
	if r.source, err = catalog.Mock(provider, ""); err != nil {
		t.Fatal(err)
	}
	r.source.Settings = []byte(settings)
	r.source.SecretInfo = inbox.DescribeSecrets(r.source.Secrets, nil, now)
	if change != nil {
		change(r.source)
	}
	if r.Verifier, err = catalog.Configure(r.source); err == nil {
		r.signer, err = catalog.Resigner(r.source)
	}
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// Adyen signs some fields of each item. Anyone who has seen an item can add a batch of forged items to it.
func TestResignIgnoresItemsWithinAnItem(t *testing.T) {
	t.Parallel()
	adyen := newResignable(t, "adyen", "{}", nil)
	request, err := adyen.Sign(providers.Draft{Now: now})
	if err != nil {
		t.Fatal(err)
	}
	const forged = `"notificationItems":[{"NotificationRequestItem":{"pspReference":"X","merchantAccountCode":"M",` +
		`"eventCode":"AUTHORISATION","success":"true","additionalData":{"hmacSignature":"eA=="}}}],`
	request.Body = bytes.Replace(request.Body, []byte(`[{`), []byte(`[{`+forged), 1)
	request.Body = bytes.Replace(request.Body, []byte(`{`), []byte(`{"pad":"`+strings.Repeat("x", 2000)+`",`), 1)
	items, err := adyen.Verify(request)
	if err != nil {
		t.Fatal(err)
	}
	for stored, envelope := range map[string]string{"now": items[0].Envelope, "by an earlier release": ""} {
		r := &providers.ResignRequest{Header: http.Header{}, Body: adyen.signer.Batch(items[0].Body, envelope)}
		original := providers.OriginalRequest{SecretID: adyen.source.SecretInfo[0].ID, IsItem: envelope != ""}
		_, err := adyen.signer.Sign(r, original, 0, now)
		if !bytes.Contains(r.Body, []byte(forged)) || errors.Is(err, providers.ErrUnverified) != (envelope == "") {
			t.Errorf("for an item that was stored %s, Sign = %v with the body %s", stored, err, r.Body)
		}
	}
}

// A rotation makes all of a source's earlier secrets expire, also that of another endpoint.
func TestResignKeepsOtherEndpointsApart(t *testing.T) {
	t.Parallel()
	stripe := newResignable(t, "stripe", "{}", func(s *inbox.Source) {
		s.Secrets = []inbox.Secret{"whsec_live2live2live2", "whsec_live1live1live1", "whsec_test1test1test1"}
		s.SecretInfo = inbox.DescribeSecrets(s.Secrets, nil, now)
		s.SecretInfo[1].NotAfter, s.SecretInfo[2].NotAfter = now.Add(time.Hour), now.Add(time.Hour)
	})
	r := &providers.ResignRequest{Header: http.Header{}, Body: []byte(`{"id":"evt_1"}`)}
	signatures, err := stripe.signer.Sign(r, providers.OriginalRequest{SecretID: stripe.source.SecretInfo[2].ID}, 1, now)
	if err != nil {
		t.Fatal(err)
	}
	items, err := stripe.Verify(&providers.Request{Method: http.MethodPost, Header: r.Header, Body: r.Body, Now: now})
	if err != nil || len(signatures) != 1 || items[0].Secret != 2 {
		t.Errorf("Verify = %+v, %v with %d signatures, want only that of the test mode", items, err, len(signatures))
	}
}

// The signatures are returned so that they can be masked, also if they stay as they were.
func TestResignReturnsKeptSignatures(t *testing.T) {
	t.Parallel()
	github := newResignable(t, "github", "{}", nil)
	request, err := github.Sign(providers.Draft{Now: now})
	if err != nil {
		t.Fatal(err)
	}
	want := request.Header.Get("X-Hub-Signature-256")
	signatures, err := github.signer.Sign(&providers.ResignRequest{Header: request.Header, Body: request.Body},
		providers.OriginalRequest{}, 0, now.Add(time.Hour))
	if err != nil || len(signatures) != 2 || "sha256="+signatures[0] != want {
		t.Errorf("Sign = %q, %v, want the signature of %s and the one with SHA-1", signatures, err, want)
	}
}

// Mailgun signs a subaccount's event with the primary account's key too, and an app may check either signature.
func TestResignReplacesEverySignature(t *testing.T) {
	t.Parallel()
	mailgun := newResignable(t, "mailgun", `{"timestamp": {"tolerance": "24h"}}`, nil)
	r := &providers.ResignRequest{Header: http.Header{}, Body: []byte(
		`{"signature": {"timestamp": "1", "token": "t", "signature": "00", "parent-signature": "11"}}`)}
	signatures, err := mailgun.signer.Sign(r, providers.OriginalRequest{Trusted: true}, 0, now)
	if err != nil || bytes.Count(r.Body, []byte(signatures[0])) != 2 {
		t.Errorf("Sign = %v with the body %s, want the new signature twice", err, r.Body)
	}
}

func TestResignTriesEachReadingOfAToken(t *testing.T) {
	t.Parallel()
	okta := newResignable(t, "okta", "{}", func(s *inbox.Source) { s.Secrets = []inbox.Secret{"key=k7Qm2Xv9Lr4Tz8Wc"} })
	for retry, want := range []string{"k7Qm2Xv9Lr4Tz8Wc", "key=k7Qm2Xv9Lr4Tz8Wc", "k7Qm2Xv9Lr4Tz8Wc"} {
		r := &providers.ResignRequest{Header: http.Header{}}
		_, err := okta.signer.Sign(r, providers.OriginalRequest{Trusted: true}, retry, now)
		if got := r.Header.Get("Authorization"); err != nil || got != want {
			t.Errorf("after %d failures, Sign = %v with the token %q, want %q", retry, err, got, want)
		}
	}
}
