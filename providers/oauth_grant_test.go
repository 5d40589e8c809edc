package providers_test

import (
	"encoding/json"
	"net/http"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// UPS fetches a token from its customer, and calls with it.
func TestTokenEndpoint(t *testing.T) {
	secrets := []inbox.Secret{"t0ken", "client=ups:a+b c"}
	source := &inbox.Source{Provider: "ups-track-alert", Variant: "bearer", Secrets: secrets}
	v := configure(t, source)
	request := func(id, secret string) *providers.Request {
		r := &http.Request{Header: http.Header{"Content-Type": {"application/x-www-form-urlencoded"}}}
		if id != "" {
			r.SetBasicAuth(id, secret)
		}
		body := []byte("grant_type=client_credentials")
		return &providers.Request{Method: "POST", Header: r.Header, Body: body, Now: now}
	}
	for _, tt := range []struct {
		name, id, secret string
		want             providers.Reason
	}{
		{"as entered", "ups", "a+b c", ""},
		{"encoded as in a form", "ups", "a%2Bb+c", ""},
		{"another secret", "ups", "a+b", providers.SignatureMismatch},
		{"another client", "usp", "a+b c", providers.SignatureMismatch},
		{"without credentials", "", "", providers.NoSignature},
	} {
		greeting, err := v.Handshake(request(tt.id, tt.secret))
		if reasonOf(err) != tt.want {
			t.Errorf("%s: Handshake = %v, want %q", tt.name, err, tt.want)
		}
		if tt.want != "" {
			// Its events come with the token.
			if challenge := v.Challenge(request(tt.id, tt.secret)); challenge != providers.BasicChallenge {
				t.Errorf("%s: Challenge = %q", tt.name, challenge)
			}
			continue
		}
		var granted struct {
			Token string `json:"access_token"`
			Type  string `json:"token_type"`
		}
		err = json.Unmarshal(greeting.Answer.Body, &granted)
		if err != nil || greeting.Answer.Headers["Cache-Control"] != "no-store" {
			t.Errorf("%s: the answer is %+v", tt.name, greeting.Answer)
		}
		event := &providers.Request{
			Header: http.Header{"Authorization": {granted.Type + " " + granted.Token}},
			Body:   []byte(`{"trackingNumber": "1Z"}`), Now: now,
		}
		if _, err := v.Verify(event); err != nil {
			t.Errorf("%s: an event with the token: %v", tt.name, err)
		}
	}

	source.Secrets = source.Secrets[:1]
	if _, err := configure(t, source).Handshake(request("ups", "a+b c")); reasonOf(err) != providers.SignatureMismatch {
		t.Errorf("without a client: Handshake = %v, want %s", err, providers.SignatureMismatch)
	}
}
