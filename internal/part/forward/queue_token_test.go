package forward

import (
	"encoding/base64"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// tokenAnswers is a token endpoint that returns the status and body of each answer.
type tokenAnswers func() (int, string)

func (answer tokenAnswers) RoundTrip(*http.Request) (*http.Response, error) {
	status, body := answer()
	header := http.Header{"Content-Type": {"application/json"}}
	return &http.Response{StatusCode: status, Header: header, Body: io.NopCloser(strings.NewReader(body))}, nil
}

func TestQueueTokenIsRenewedEarly(t *testing.T) {
	for name, expiresIn := range map[string]string{"by expires_in": `, "expires_in": 90`, "by exp alone": ""} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				source, err := newTokenSource(&inbox.OAuth2Credential{
					TokenURL: "http://id.test", ClientID: "a", ClientSecret: "b",
				})
				if err != nil {
					t.Fatal(err)
				}
				status := http.StatusOK
				source.client = &http.Client{Transport: tokenAnswers(func() (int, string) {
					claims := base64.RawURLEncoding.EncodeToString(fmt.Appendf(nil, `{"exp": %d}`, time.Now().Unix()+90))
					return status, `{"access_token": "a.` + claims + `.c"` + expiresIn + `}`
				})}
				q := &queueTokens{source: source}
				after := func(seconds time.Duration) string {
					time.Sleep(seconds * time.Second)
					token, _ := q.get(t.Context())
					return token
				}
				first := after(0)
				if first == "" || after(59) != first {
					t.Error("the token isn't kept for two thirds of its lifetime")
				}
				second := after(2)
				if second == first {
					t.Error("the token isn't renewed after two thirds of its lifetime")
				}
				status = http.StatusServiceUnavailable
				if after(80) != second {
					t.Error("a valid token is given up while the endpoint is down")
				}
				if after(11) != "" {
					t.Error("an expired token is returned")
				}
			})
		})
	}
}
