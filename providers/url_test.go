package providers_test

import (
	"crypto/hmac"
	"crypto/sha1"
	"encoding/base64"
	"fmt"
	"net/http"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// Twilio signs a URL as it was entered, and calls it with a sorted query.
func TestTwilioSortedQuery(t *testing.T) {
	const host, body = "https://hooks.example.com/in/calls", "CallSid=CA1&CallStatus=completed"
	v := configure(t, &inbox.Source{Provider: "twilio", Secrets: []inbox.Secret{"token"}, PublicURL: host})
	for _, tt := range []struct {
		name, signed, sent string
		want               providers.Reason
	}{
		{"as entered", "a=1&b=2", "a=1&b=2", ""},
		{"sorted", "b=2&a=1", "a=1&b=2", ""},
		{"five, sorted", "e=5&c=3&a=1&d=4&b=2", "a=1&b=2&c=3&d=4&e=5", ""},
		{"another value", "b=2&a=1", "a=1&b=3", providers.SignatureMismatch},
		{"one more", "b=2&a=1", "a=1&b=2&c=3", providers.SignatureMismatch},
		{"the order of one name", "a=2&a=1", "a=1&a=2", providers.SignatureMismatch},
		{"six", "f=6&e=5&c=3&a=1&d=4&b=2", "a=1&b=2&c=3&d=4&e=5&f=6", providers.SignatureMismatch},
	} {
		mac := hmac.New(sha1.New, []byte("token"))
		fmt.Fprintf(mac, "%s?%sCallSidCA1CallStatuscompleted", host, tt.signed)
		r := &providers.Request{
			Method: "POST", Path: "/in/calls", RawQuery: tt.sent, URL: host + "?" + tt.sent,
			Body: []byte(body), Now: now,
			Header: http.Header{
				"Content-Type":       {"application/x-www-form-urlencoded"},
				"X-Twilio-Signature": {base64.StdEncoding.EncodeToString(mac.Sum(nil))},
			},
		}
		if _, err := v.Verify(r); reasonOf(err) != tt.want {
			t.Errorf("%s: Verify = %v, want %q", tt.name, err, tt.want)
		}
	}
}
