package providers_test

import (
	"encoding/base64"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// The scheme name in Authorization is case-insensitive and may be followed by several spaces (RFC 9110, sections 11.1
// and 11.4). The credentials must match exactly.
func TestSchemeInAnyCase(t *testing.T) {
	tried := 0
	for _, mk := range mocks(t) {
		credentials := mk.genuine.Header.Get("Authorization")
		if credentials == "" {
			continue
		}
		v, r := mk.v, *mk.genuine
		scheme, proof, found := strings.Cut(credentials, " ")
		if !found { // the operator enters the whole value
			source := *mk.source
			scheme, proof = "Bearer", credentials
			source.Secrets = []inbox.Secret{inbox.Secret("Bearer " + proof)}
			v = configure(t, &source)
		}
		lower := strings.ToLower(scheme)
		otherProof := strings.ToLower(proof[:9]) + proof[9:]
		for written, want := range map[string]bool{
			scheme + " " + proof:                    true,
			lower + " " + proof:                     true,
			strings.ToUpper(scheme) + "   " + proof: true,
			scheme + " " + otherProof:               otherProof == proof,
			scheme + proof:                          false,
			proof:                                   false,
			"X" + scheme + " " + proof:              false,
			lower + " " + proof[:len(proof)-2]:      false,
			lower + " " + proof + " " + proof[:2]:   false,
		} {
			r.Header = mk.genuine.Header.Clone()
			r.Header.Set("Authorization", written)
			if _, err := v.Verify(&r); (err == nil) != want {
				t.Errorf("%s: with %q for %q Verify = %v, want it accepted: %v", mk, written, credentials, err, want)
			}
		}
		tried++
	}
	if tried < 15 {
		t.Errorf("%d sheets look at Authorization, want more", tried)
	}
}

// A 401 names the authentication scheme that the sender must use.
func TestChallenge(t *testing.T) {
	for _, tt := range []struct {
		provider, variant string
		secret            inbox.Secret
		want              string
	}{
		{"chargebee", "", "user:password", `Basic realm="webhooks"`},
		{"zuora", "basic", "user:password", `Basic realm="webhooks"`},
		{"ship24", "", "secret", "Bearer"},
		{"google-pubsub", "", "", "Bearer"},
		{"okta", "", "basic dXNlcjpwYXNz", `Basic realm="webhooks"`},
		{"okta", "", "Bearer secret", "Bearer"},
		{"okta", "", "secret words", "Bearer"},
		{"stripe", "", "secret", ""},
		{"gitlab", "secret-token", "secret", ""},
	} {
		source, err := embedded(t).Mock(tt.provider, tt.variant)
		if err != nil {
			t.Fatal(err)
		}
		if tt.secret != "" {
			source.Secrets = []inbox.Secret{tt.secret}
		}
		if got := configure(t, source).Challenge(&providers.Request{}); got != tt.want {
			t.Errorf("%s %s: Challenge = %q, want %q", tt.provider, tt.variant, got, tt.want)
		}
	}
	for prefix, want := range map[string]string{"HMAC ": "HMAC", "sha256=": "Bearer"} { // Microsoft Teams writes the first
		source := &inbox.Source{Provider: "hmac", Secrets: []inbox.Secret{"secret"}, Settings: []byte(`{
			"signature": {"in": "header:Authorization", "prefix": "` + prefix + `"}, "message_id": "{json:id}"
		}`)}
		if got := configure(t, source).Challenge(&providers.Request{}); got != want {
			t.Errorf("%s: Challenge = %q, want %q", prefix, got, want)
		}
	}
}

// A list in a header is the same after it was cut at its commas and joined again (RFC 9110, section 5.3).
func TestListsCutAndJoined(t *testing.T) {
	tried := 0
	for _, mk := range mocks(t) {
		for name, lines := range mk.genuine.Header {
			if len(lines) != 1 || !strings.Contains(lines[0], ",") || !strings.Contains(name, "Signature") {
				continue
			}
			tried++
			parts := strings.Split(lines[0], ",")
			for how, lines := range map[string][]string{
				"cut":                       parts,
				"joined with a space":       {strings.Join(parts, ", ")},
				"joined with spaces":        {strings.Join(parts, " ,\t")},
				"joined after a gap":        {strings.Join(parts, ",,")},
				"cut, with an empty line":   append(slices.Clone(parts), ""),
				"cut, with spaces":          {parts[0] + " ", " " + strings.Join(parts[1:], ",")},
				"cut, and the second alone": parts[1:],
			} {
				r := *mk.genuine
				r.Header = r.Header.Clone()
				r.Header[name] = lines
				if _, err := mk.v.Verify(&r); (err == nil) != (how != "cut, and the second alone") {
					t.Errorf("%s: %s: with %s %q Verify = %v", mk, how, name, lines, err)
				}
				r = *mk.forged
				r.Header = mk.genuine.Header.Clone()
				r.Header[name] = append(slices.Clone(mk.forged.Header[name]), lines...)
				r.Body = append(slices.Clone(r.Body), ' ')
				if items, err := mk.v.Verify(&r); err == nil && !mk.variant.Unsigned {
					t.Errorf("%s: %s: Verify took another body as %+v", mk, how, mk.facts(items))
				}
			}
		}
	}
	if tried < 10 {
		t.Errorf("%d sheets have lists, want more", tried)
	}
}

// While a secret is rotated there are two signatures, each maybe in a line of its own.
func TestListOfTwoCut(t *testing.T) {
	v := configure(t, signers["standard-webhooks v1"])
	r, err := v.Sign(providers.Draft{Now: now})
	if err != nil {
		t.Fatal(err)
	}
	right := r.Header.Get("Webhook-Signature")
	other := "v1," + base64.StdEncoding.EncodeToString(make([]byte, 32))
	value := strings.TrimPrefix(right, "v1,")
	for _, lines := range [][]string{
		{other + " " + right},
		{other, right},
		{right, other},
		{other + ", " + right},
		{"v1", strings.TrimPrefix(other, "v1,") + " v1", value},
	} {
		r.Header[http.CanonicalHeaderKey("webhook-signature")] = lines
		if _, err := v.Verify(r); err != nil {
			t.Errorf("with %q Verify = %v", lines, err)
		}
	}
	for _, lines := range [][]string{{value}, {"v1", ""}, {"v1", "v1"}, {"v1", value, "v1"}, {"v2", value}} {
		r.Header[http.CanonicalHeaderKey("webhook-signature")] = lines
		if _, err := v.Verify(r); err == nil {
			t.Errorf("Verify took %q", lines)
		}
	}
}

// Identical lines of a header count as one.
func TestRepeatedLines(t *testing.T) {
	for _, mk := range mocks(t) {
		want, err := mk.v.Verify(mk.genuine)
		if err != nil {
			t.Fatal(err)
		}
		repeated := *mk.genuine
		repeated.Header = http.Header{}
		for name, lines := range mk.genuine.Header {
			repeated.Header[name] = slices.Concat(lines, lines)
		}
		items, err := mk.v.Verify(&repeated)
		if err != nil || !reflect.DeepEqual(mk.facts(items), mk.facts(want)) {
			t.Errorf("%s: Verify = %+v, %v, want %+v", mk, items, err, want)
		}
	}
}

// A user and a password that aren't ASCII come in UTF-8 or in Latin-1.
func TestBasicInLatin1(t *testing.T) {
	v := configure(t, &inbox.Source{Provider: "chargebee", Secrets: []inbox.Secret{"user:pässword"}})
	r, err := v.Sign(providers.Draft{Now: now})
	if err != nil {
		t.Fatal(err)
	}
	for shown, want := range map[string]bool{
		"user:pässword": true, "user:p\xe4ssword": true, "user:p\xe5ssword": false,
	} {
		r.Header.Set("Authorization", "Basic "+base64.StdEncoding.EncodeToString([]byte(shown)))
		if _, err := v.Verify(r); (err == nil) != want {
			t.Errorf("%q: Verify = %v, want it accepted: %v", shown, err, want)
		}
	}
}

// The names of media types have no case (RFC 9110, section 8.3.1).
func TestMediaTypeInAnyCase(t *testing.T) {
	for _, mk := range mocks(t) {
		contentType := mk.genuine.Header.Get("Content-Type")
		if mk.source.Provider == "coinbase-business" { // signs the header
			continue
		}
		r := *mk.genuine
		r.Header = r.Header.Clone()
		r.Header.Set("Content-Type", strings.ToUpper(contentType))
		if _, err := mk.v.Verify(&r); err != nil {
			t.Errorf("%s: with %s Verify = %v", mk, r.Header["Content-Type"], err)
		}
	}
}
