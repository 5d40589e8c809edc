package rig

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha256"
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/testing/eventstest"
	"github.com/inboxd/inboxd/internal/testing/long"
	"github.com/inboxd/inboxd/providers"
)

// Acme is the sheet of a user's own provider.
const Acme = `name: acme
about: Ask Acme for a secret.
facts: {vendor: Acme Parcels, category: logistics, sure: verified}
secrets: {secret: the one that Acme sends by post}
signature: {scheme: digest, algorithm: sha256, in: "form:sign", encoding: hex-upper}
signed: "{form:data}{secret}"
payload: {in: "form:data"}
message_id: "{payload:id}"
message_type: "{payload:event}"
answer: {body: OK}
sample:
  content_type: application/x-www-form-urlencoded
  message_type: delivered
  payload: '{"id": "$id", "event": "$type"}'
  body: data=$payload&sign=$signature
`

// WithSheets makes an instance ask the fake instead of the vendor.
func WithSheets(f *eventstest.Fake) func(*gateway.Config) {
	return func(cfg *gateway.Config) { cfg.Settings.ProvidersDir = f.SheetsDir() }
}

// ListedSource returns the request that creates a source of the fake's provider, with its API key.
func ListedSource(f *eventstest.Fake, name string) map[string]any {
	s := f.Source()
	source := map[string]any{
		"name": name, "provider": s.Provider, "secrets": []string{s.Secrets[0].Reveal()}, "api_key": f.Key().Reveal(),
	}
	if len(f.Config()) > 0 {
		source["api_config"] = f.Config()
	}
	return source
}

// Tests of the whole gateway over HTTP: real requests, real PostgreSQL, real handlers.

// StripeSignature is the header Stripe-Signature as Stripe writes it (stripe-go, webhook).
func StripeSignature(secret string, at time.Time, body []byte) string {
	mac := hmac.New(sha256.New, []byte(secret))
	fmt.Fprintf(mac, "%d.%s", at.Unix(), body)
	return fmt.Sprintf("t=%d,v1=%x", at.Unix(), mac.Sum(nil))
}

// PostStripe sends a Stripe event that is signed with the secret, and returns the status of the answer.
func PostStripe(t *testing.T, i *Instance, source, secret string, body []byte) (int, http.Header) {
	t.Helper()
	r, err := http.NewRequestWithContext(t.Context(), http.MethodPost, i.Public+"/in/"+source, bytes.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("Stripe-Signature", StripeSignature(secret, time.Now(), body))
	response, err := http.DefaultClient.Do(r)
	if err != nil {
		t.Fatal(err)
	}
	_ = response.Body.Close()
	return response.StatusCode, response.Header
}

// SomeSheets returns sheets that sign in different ways, and in the long run all sheets. The tests of the packages
// providers and ingest always try all.
func SomeSheets(catalog *providers.Catalog) []string {
	return long.Or([]string{
		"adyen", "discord", "github", "gitlab", "gocardless", "hmac", "hubspot", "mailgun", "none", "paddle", "paypal",
		"shopify", "slack", "square", "stripe", "svix", "twilio",
	}, catalog.Names())
}
