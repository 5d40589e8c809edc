package keys_test

import (
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/inboxd/inboxd/providers/keys"
)

func TestVerifyToken(t *testing.T) {
	t.Parallel()
	const leeway = time.Minute
	private := parse(t, jwk(rsaKey(), "k1"), keys.RS256)
	set := keys.Set{
		parse(t, jwk(rsaKey().Public(), "k1"), keys.RS256), parse(t, jwk(otherRSA().Public(), "k2"), keys.RS256),
	}
	nameless := keys.Set{parse(t, jwk(rsaKey().Public(), ""), keys.RS256)}
	secret := keys.Set{parse(t, "webh_0123456789abcdef0123456789abcdef", keys.HS256)}
	curve := keys.Set{parse(t, jwk(ecKey(), ""), keys.ES256)}

	signed := func(key *keys.Key, alg keys.Algorithm, claims string) string {
		token, err := key.SignToken(alg, []byte(claims))
		if err != nil {
			t.Fatal(err)
		}
		return token
	}
	times := func(format string, offset time.Duration) string { return fmt.Sprintf(format, now.Add(offset).Unix()) }
	fine := signed(private, keys.RS256, `{"a":1}`)
	// Algorithm confusion: the public key is used as an HMAC secret, in the hope that the token's alg is trusted.
	spki := pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: must(x509.MarshalPKIXPublicKey(rsaKey().Public()))})
	confused := signed(parse(t, string(spki), keys.HS256), keys.HS256, `{"a":1}`)
	head, rest, _ := strings.Cut(fine, ".")
	body, _, _ := strings.Cut(rest, ".")
	none := base64.RawURLEncoding.EncodeToString([]byte(`{"alg":"none"}`)) + "." + body + "."

	for _, tt := range []struct {
		name, token string
		alg         keys.Algorithm
		set         keys.Set
		want        error
	}{
		{"authentic", fine, keys.RS256, set, nil},
		{"by a key without an id", fine, keys.RS256, nameless, nil},
		{"by a secret", signed(secret[0], keys.HS256, `{}`), keys.HS256, secret, nil},
		{"on a curve", signed(curve[0], keys.ES256, `{}`), keys.ES256, curve, nil},
		{
			"within all times", signed(private, keys.RS256, times(`{"iat":%d,`, 0)+times(`"nbf":%d,`, 0)+times(`"exp":%d}`, 0)),
			keys.RS256, set, nil,
		},
		{"ended within the leeway", signed(private, keys.RS256, times(`{"exp":%d}`, -leeway)), keys.RS256, set, nil},
		{"ended", signed(private, keys.RS256, times(`{"exp":%d}`, -leeway-time.Second)), keys.RS256, set, keys.ErrTooOld},
		{
			"not valid yet", signed(private, keys.RS256, times(`{"nbf":%d}`, leeway+time.Second)), keys.RS256, set,
			keys.ErrTooNew,
		},
		{
			"from the future", signed(private, keys.RS256, times(`{"iat":%d}`, leeway+time.Second)), keys.RS256, set,
			keys.ErrTooNew,
		},
		{"a time that is a text", signed(private, keys.RS256, `{"exp":"never"}`), keys.RS256, set, keys.ErrMalformed},
		{"no object", signed(private, keys.RS256, `[]`), keys.RS256, set, keys.ErrMalformed},
		{
			"of another key with its id", signed(parse(t, jwk(otherRSA(), "k1"), keys.RS256), keys.RS256, `{}`), keys.RS256, set,
			keys.ErrSignature,
		},
		{
			"of an unknown key", signed(parse(t, jwk(rsaKey(), "k3"), keys.RS256), keys.RS256, `{}`), keys.RS256, set,
			keys.ErrUnknownKey,
		},
		{
			"of another secret", signed(parse(t, strings.Repeat("x", 32), keys.HS256), keys.HS256, `{}`), keys.HS256, secret,
			keys.ErrSignature,
		},
		{"other claims", head + "." + base64.RawURLEncoding.EncodeToString([]byte(`{"a":2}`)) +
			fine[strings.LastIndex(fine, "."):], keys.RS256, set, keys.ErrSignature},
		{"unsigned", none, keys.RS256, set, keys.ErrMalformed},
		{"signed with the public key as a secret", confused, keys.RS256, nameless, keys.ErrMalformed},
		{"a public key where a secret is wanted", confused, keys.HS256, nameless, keys.ErrSignature},
		{"of another algorithm", signed(curve[0], keys.ES256, `{}`), keys.RS256, curve, keys.ErrMalformed},
		{"nothing", "", keys.RS256, set, keys.ErrMalformed},
		{"no token", "8a69cafc", keys.RS256, set, keys.ErrMalformed},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			claims, key, err := keys.VerifyToken(tt.token, tt.alg, tt.set, now, leeway)
			if !errors.Is(err, tt.want) {
				t.Fatalf("VerifyToken = %v, want %v", err, tt.want)
			}
			if err == nil && (!json.Valid(claims) || key != tt.set[0]) {
				t.Errorf("VerifyToken = %q by %v", claims, key)
			}
		})
	}
}
