package openid

import (
	"cmp"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"html"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/coreos/go-oidc/v3/oidc/oidctest"
	"github.com/go-jose/go-jose/v4"
)

type object = map[string]any

const (
	testSecret      = "Zq8~Lw3+Rt/7Ym<2>Xk&9Vb=4Hn"
	testAccessToken = "at-5d41402abc4b2a76b9719d"
)

// mockProvider answers in memory, so it can have any issuer's name. gateway/oracle tests against a real provider.
type mockProvider struct {
	issuer   string
	idToken  object           // added to the claims of a valid token; nil removes one
	userinfo object           // nil: the endpoint fails
	refuse   http.HandlerFunc // replaces the token endpoint

	key   *ecdsa.PrivateKey
	nonce string
}

func (m *mockProvider) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	w.Header().Set("Content-Type", "application/json")
	var answer any
	switch path := r.URL.Path; {
	case path == "/keys":
		answer = jose.JSONWebKeySet{Keys: []jose.JSONWebKey{{Key: m.key.Public(), KeyID: "k"}}}
	case path == "/token" && m.refuse != nil:
		m.refuse(w, r)
		return w.Result(), nil
	case path == "/token":
		claims := object{"iss": m.issuer, "aud": "inboxd", "sub": "s1", "nonce": m.nonce, "exp": time.Now().Unix() + 3600}
		maps.Copy(claims, m.idToken)
		maps.DeleteFunc(claims, func(_ string, value any) bool { return value == nil })
		text, err := json.Marshal(claims)
		if err != nil {
			return nil, err
		}
		idToken := oidctest.SignIDToken(m.key, "k", "ES256", string(text))
		answer = object{"access_token": testAccessToken, "token_type": "Bearer", "id_token": idToken}
	case path == "/userinfo" && m.userinfo == nil:
		w.WriteHeader(http.StatusUnauthorized)
		answer = "not valid here: " + r.Header.Get("Authorization")
	case path == "/userinfo":
		answer = m.userinfo
	default:
		answer = object{
			"issuer": m.issuer, "authorization_endpoint": m.issuer + "/auth", "token_endpoint": m.issuer + "/token",
			"jwks_uri": m.issuer + "/keys", "userinfo_endpoint": m.issuer + "/userinfo",
			"id_token_signing_alg_values_supported": []string{"ES256"},
		}
	}
	err := json.NewEncoder(w).Encode(answer)
	return w.Result(), err
}

func (m *mockProvider) signIn(t *testing.T, claim string) (Person, error) {
	t.Helper()
	var err error
	if m.key, err = ecdsa.GenerateKey(elliptic.P256(), rand.Reader); err != nil {
		t.Fatal(err)
	}
	m.issuer = cmp.Or(m.issuer, "https://id.test")
	p := New(Config{
		Issuer: m.issuer, ClientID: "inboxd", ClientSecret: testSecret, Claim: claim, Client: &http.Client{Transport: m},
	})
	address, kept, err := p.Begin(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	asked, err := url.Parse(address)
	if err != nil {
		t.Fatal(err)
	}
	m.nonce = asked.Query().Get("nonce")
	return p.Finish(t.Context(), kept, url.Values{"state": {asked.Query().Get("state")}, "code": {"c"}})
}

// TestEachSignInHasItsOwnSecrets: a value that repeats would let one sign-in's answer finish another.
func TestEachSignInHasItsOwnSecrets(t *testing.T) {
	t.Parallel()
	m := &mockProvider{issuer: "https://id.test"}
	p := New(Config{Issuer: m.issuer, ClientID: "inboxd", Client: &http.Client{Transport: m}})
	seen := make(map[string]bool)
	for range 2 {
		address, _, err := p.Begin(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		asked, err := url.Parse(address)
		if err != nil {
			t.Fatal(err)
		}

		for _, name := range []string{"state", "nonce", "code_challenge"} {
			value := asked.Query().Get(name)
			if len(value) < 22 || seen[value] {
				t.Errorf("%s is %q, want a new value of at least 128 bits", name, value)
			}
			seen[value] = true
		}
	}
}

func TestRefusedTokens(t *testing.T) {
	t.Parallel()
	both := []string{"inboxd", "other"}
	for _, test := range []struct {
		name              string
		idToken, userinfo object
		want              string // in the error; "" if the person signs in
	}{
		{"own azp", object{"aud": both, "azp": "inboxd"}, object{"sub": "s1"}, ""},
		{"foreign azp", object{"aud": both, "azp": "other"}, object{"sub": "s1"}, `azp is "other"`},
		{"foreign azp, one audience", object{"azp": "other"}, object{"sub": "s1"}, `azp is "other"`},
		{"azp is a list", object{"azp": both}, object{"sub": "s1"}, "azp is"},
		{"several audiences without azp", object{"aud": both}, object{"sub": "s1"}, "no azp"},
		{"another nonce", object{"nonce": "other"}, object{"sub": "s1"}, "another sign-in"},
		{"no nonce", object{"nonce": nil}, object{"sub": "s1"}, "another sign-in"},
		{"no sub", object{"sub": nil}, object{}, "no sub"},
		{"blank sub", object{"sub": " "}, object{"sub": " "}, "no sub"},
		{"userinfo of another person", nil, object{"sub": "s2", "groups": "ops"}, "another person"},
		{"userinfo fails and is needed", nil, nil, `the claim "groups" is missing`},
	} {
		_, err := (&mockProvider{idToken: test.idToken, userinfo: test.userinfo}).signIn(t, "groups")
		if (err == nil) != (test.want == "") || (err != nil && !strings.Contains(err.Error(), test.want)) {
			t.Errorf("%s: Finish = %v, want %q", test.name, err, test.want)
		}
	}
}

func TestAddresses(t *testing.T) {
	t.Parallel()
	const google, ada = "https://accounts.google.com", "ada@example.com"
	for _, test := range []struct {
		name, issuer      string
		idToken, userinfo object
		wantName          string
		wantReason        string // why the address doesn't count; "" if it does
	}{
		{"verified", "", object{"email": ada, "email_verified": true}, nil, ada, ""},
		{"verified, as text", "", object{"email": ada, "email_verified": "true"}, nil, ada, ""},
		{
			"not verified", "",
			object{"email": ada, "email_verified": false, "preferred_username": "mal"},
			nil, "mal", "email_verified is false",
		},
		{
			"not verified, and also the username", "",
			object{"email": ada, "email_verified": false, "preferred_username": ada},
			nil, "s1", "email_verified is false",
		},
		{
			"verified in userinfo only", "",
			object{"email": ada},
			object{"sub": "s1", "email": ada, "email_verified": true},
			ada, "",
		},
		{
			"userinfo verifies another address", "",
			object{"email": ada},
			object{"sub": "s1", "email": "mal@example.com", "email_verified": true},
			"mal@example.com", "mal@example.com",
		},
		{
			"the token's verdict is not about userinfo's address", "",
			object{"email_verified": true},
			object{"sub": "s1", "email": ada},
			"s1", "neither email_verified nor xms_edov",
		},
		{"Google Workspace", google, object{"email": ada, "email_verified": true, "hd": "example.com"}, nil, ada, ""},
		{"Gmail", google, object{"email": "ada@gmail.com", "email_verified": true}, nil, "ada@gmail.com", ""},
		{"private Google account", google, object{"email": ada, "email_verified": true}, nil, "s1", "hd is missing"},
		{
			"Entra ID", "",
			object{"email": ada, "preferred_username": "mal@example.org"},
			object{"sub": "s1", "email": ada},
			"mal@example.org", "neither email_verified nor xms_edov",
		},
		{"Entra ID, verified domain", "", object{"email": ada, "xms_edov": true}, nil, ada, ""},
		{"Entra ID, other domain", "", object{"email": ada, "xms_edov": false}, nil, "s1", "xms_edov is false"},
		{"AD FS", "", object{"email": ada, "upn": "a.l@example.com"}, object{"sub": "s1"}, "a.l@example.com", "neither"},
	} {
		m := &mockProvider{issuer: test.issuer, idToken: test.idToken, userinfo: test.userinfo}
		person, err := m.signIn(t, "email")
		if err != nil || person.Name != test.wantName {
			t.Errorf("%s: name = %q, %v, want %q", test.name, person.Name, err, test.wantName)
		}
		address, _ := cmp.Or(test.idToken["email"], any(ada)).(string)
		if person.In(address) != (test.wantReason == "") || !strings.Contains(person.Summary, test.wantReason) {
			t.Errorf("%s: In = %t, because %q, want %q", test.name, person.In(address), person.Summary, test.wantReason)
		}
	}
}

func TestGroups(t *testing.T) {
	t.Parallel()
	ops := []string{"dev", "ops"}
	for _, test := range []struct {
		name, claim, group string
		idToken, userinfo  object
		wantReason         string // why the person isn't in the group; "" if the person is
	}{
		{"userinfo fails and isn't needed", "groups", "ops", object{"groups": ops}, nil, ""},
		{"in userinfo", "groups", "ops", nil, object{"sub": "s1", "groups": ops}, ""},
		{"nested", "realm_access.roles", "ops", object{"realm_access": object{"roles": ops}}, nil, ""},
		{
			"nested under a name with dots", "resource_access.in.example.com.roles", "ops",
			object{"resource_access": object{"in.example.com": object{"roles": ops}}},
			nil, "",
		},
		{"a name with dots", "https://example.com/roles", "ops", object{"https://example.com/roles": ops}, nil, ""},
		{
			"an address in another case", "email", "kim@Example.com",
			object{"email": "Kim@example.COM", "email_verified": true},
			nil, "",
		},
		{"a UPN in another case", "upn", "kim@example.com", object{"upn": "Kim@example.com"}, nil, ""},
		{
			"the Kelvin sign is no K", "email", "kim@example.com",
			object{"email": "\u212aim@example.com", "email_verified": true},
			nil, "im@example.com",
		},
		{"a group in another case", "groups", "OPS", object{"groups": ops}, nil, `contains "dev", "ops"`},
		{"missing", "groups", "ops", object{"roles": ops}, object{"sub": "s1"}, "is missing; the provider sent aud, exp"},
		{"empty", "groups", "ops", object{"groups": []string{}}, nil, "is empty"},
		{"numbers", "groups", "7", object{"groups": []int{7}}, nil, "contains [7]"},
		{"an object", "realm_access", "ops", object{"realm_access": object{"roles": ops}}, nil, `contains {"roles":`},
		{
			"overage", "groups", "ops",
			object{
				"_claim_names":   object{"groups": "src1"},
				"_claim_sources": object{"src1": object{"endpoint": "https://graph.test/"}},
			},
			object{"sub": "s1"},
			"group overage",
		},
		{"overage by hasgroups", "groups", "ops", object{"hasgroups": true}, object{"sub": "s1"}, "group overage"},
	} {
		person, err := (&mockProvider{idToken: test.idToken, userinfo: test.userinfo}).signIn(t, test.claim)
		in := person.In(test.group)
		if err != nil || in != (test.wantReason == "") || !strings.Contains(person.Summary, test.wantReason) {
			t.Errorf("%s: In = %t, %v, because %q, want %q", test.name, in, err, person.Summary, test.wantReason)
		}
	}
}

func TestErrorsHoldNoSecrets(t *testing.T) {
	t.Parallel()
	check := func(name string, err error, want string) {
		t.Helper()
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Fatalf("%s: the error is %v, want %q in it", name, err, want)
		}
		for _, part := range []string{"Zq8", "Lw3", "7Ym", "9Vb", "aW5ib3hk", "5d41402"} {
			if strings.Contains(err.Error(), part) {
				t.Errorf("%s: the error shows a secret: %v", name, err)
				break
			}
		}
	}
	basic := &http.Request{Header: http.Header{}}
	basic.SetBasicAuth("inboxd", url.QueryEscape(testSecret))
	for name, echo := range map[string]string{
		"plain": testSecret, "form": "client_secret=" + url.QueryEscape(testSecret), "cut short": testSecret[:12] + "...",
		"header": basic.Header.Get("Authorization"), "HTML": html.EscapeString(testSecret),
	} {
		_, err := (&mockProvider{refuse: func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(http.StatusUnauthorized)
			_ = json.NewEncoder(w).Encode(object{"error": "invalid_client", "error_description": "AADSTS70 bad " + echo})
		}}).signIn(t, "groups")
		check(name, err, `"invalid_client" "AADSTS70 bad`)

		_, err = (&mockProvider{refuse: func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(http.StatusBadGateway)
			fmt.Fprintf(w, "<p>%s</p>", echo)
		}}).signIn(t, "groups")
		check(name+" in a page", err, "502")
	}

	_, err := (&mockProvider{}).signIn(t, "groups")
	check("userinfo is needed", err, "401")
	person, _ := (&mockProvider{idToken: object{"groups": "ops"}}).signIn(t, "groups")
	check("userinfo isn't needed", person.UserinfoErr, "401")
}
