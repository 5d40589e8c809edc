package providers_test

import (
	"crypto/hmac"
	"crypto/md5"
	"crypto/sha1"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"hash"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// In every sheet, no time of sending survives, and the event stays the same.
func TestResignRenewsEveryTime(t *testing.T) {
	t.Parallel()
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	const url = "https://app.example/in"
	later := now.Add(100 * time.Hour)
	ofTheEvent := []string{"Sentry-Hook-Timestamp", "X-Shopify-Triggered-At", "Shopify-Triggered-At"}
	inBody := map[string]string{
		"mailgun/json": `"timestamp": "%d", "token": "ID"`, "mailgun/json-severity": `"timestamp": "%d", "token": "ID"`,
		"mailgun/legacy-form": "timestamp=%d&token=ID", "sf-express/msg-digest": "timestamp=%d000&",
		"linear/type": `"webhookTimestamp": %d000`, "linear/type-action": `"webhookTimestamp": %d000`,
	}
	for _, provider := range catalog.Names() {
		p, _ := catalog.Provider(provider)
		for _, variant := range p.VariantNames() {
			scheme, _ := catalog.ResignScheme(&inbox.Source{Provider: provider, Variant: variant})
			if scheme.Kind != providers.SchemeSharedSecret || provider == "hmac" { // that sheet needs settings
				continue
			}
			name := provider + "/" + variant
			mock, _ := catalog.Mock(provider, variant)
			s := newResignable(t, "none", "", func(s *inbox.Source) { *s = *mock })
			sent, err := s.Sign(providers.Draft{Path: "/in", URL: url, MessageID: "ID", Now: now})
			if err != nil {
				t.Fatalf("%s: %v", name, err)
			}
			r := &providers.ResignRequest{URL: url, Query: sent.RawQuery, Header: sent.Header, Body: sent.Body}
			if _, err := s.signer.Sign(r, providers.OriginalRequest{URL: sent.URL}, 0, later); err != nil {
				t.Fatalf("%s: %v", name, err)
			}
			for header, values := range r.Header {
				old := strings.Contains(values[0], fmt.Sprint(now.Unix())) ||
					strings.Contains(values[0], now.UTC().Format(time.DateOnly))
				if old != slices.Contains(ofTheEvent, header) {
					t.Errorf("%s: the header %s is %s", name, header, values[0])
				}
			}
			want := string(sent.Body)
			if format := inBody[name]; format != "" {
				want = fmt.Sprintf(format, later.Unix())
			}
			if !strings.Contains(string(r.Body), want) {
				t.Errorf("%s: the body is %s, want %s", name, r.Body, want)
			}
			sent.Body = r.Body
			sent.Now = later
			if _, err := s.Verify(sent); err != nil {
				t.Errorf("%s: Verify = %v", name, err)
			}
		}
	}
}

func TestResignMakesOtherSignatures(t *testing.T) {
	t.Parallel()
	const secret, body, url = "k7Qm2Xv9Lr4Tz8Wc", `{"id":"1"}`, "https://app.example/in"
	mac := func(h func() hash.Hash, text string) []byte {
		m := hmac.New(h, []byte(secret))
		m.Write([]byte(text))
		return m.Sum(nil)
	}
	inHex, inBase64 := hex.EncodeToString, base64.StdEncoding.EncodeToString
	sum := func(text string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(text))) }
	seconds := fmt.Sprint(now.Unix())
	date := now.UTC().Format(time.RFC3339)
	for _, c := range []struct{ provider, variant, version, header, want string }{
		{"github", "", "", "X-Hub-Signature", inHex(mac(sha1.New, body))},
		{"meta", "", "", "X-Hub-Signature", inHex(mac(sha1.New, body))},
		{"square", "", "", "X-Square-Signature", inBase64(mac(sha1.New, url+body))},
		{"maxio", "", "", "X-Chargify-Webhook-Signature", fmt.Sprintf("%x", md5.Sum([]byte(secret+body)))},
		{"uber-direct", "", "", "X-Postmates-Signature", inHex(mac(sha256.New, body))},
		{"hubspot", "v3", "v1", "X-HubSpot-Signature", sum(secret + body)},
		{"hubspot", "v3", "v2", "X-HubSpot-Signature", sum(secret + "POST" + url + body)},
		{"hubspot", "v1", "v1", "X-HubSpot-Signature-v3", inBase64(mac(sha256.New, "POST"+url+body+seconds+"000"))},
		{"easypost", "v2", "", "X-Hmac-Signature", inHex(mac(sha256.New, body))},
		{"easypost", "v1", "", "X-Hmac-Signature-V2", inHex(mac(sha256.New, date+"POST/in"+body))},
		{"coinbase-business", "", "", "X-Hook0-Signature", inHex(mac(sha256.New, seconds+"."+body))},
		{"coinbase-business", "", "", "X-Hook0-Signature", inHex(mac(sha256.New, seconds+".content-type.a/b."+body))},
	} {
		s := newResignable(t, c.provider, "{}", func(s *inbox.Source) {
			s.Variant = c.variant
			s.Secrets = []inbox.Secret{"another-endpoints-secret", secret}
			s.SecretInfo = inbox.DescribeSecrets(s.Secrets, nil, now)
		})
		r := &providers.ResignRequest{URL: url, Body: []byte(body), Header: http.Header{"Content-Type": {"a/b"}}}
		r.Header.Set("X-HubSpot-Signature-Version", c.version)
		r.Header.Set(c.header, "t=1,v0=00")
		made, err := s.signer.Sign(r, providers.OriginalRequest{SecretID: s.source.SecretInfo[1].ID}, 0, now)
		if got := r.Header.Get(c.header); err != nil || !strings.Contains(got, c.want) || !slices.Contains(made, c.want) {
			t.Errorf("%s: Sign = %q, %v with %s: %s, want %s", c.provider, made, err, c.header, got, c.want)
		}
	}
}
