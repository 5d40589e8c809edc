package forward

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
)

func TestRedirectLocation(t *testing.T) {
	t.Parallel()
	// The hosts are reserved names, and nothing connects to them: redirects are not followed.
	for location, want := range map[string]string{
		"https://shop.example/v1/events/":         "its Location is https://shop.example/v1/events/",
		"/login?next=s3cret#s3cret":               "its Location is /login?***#***",
		"https://s3cret:s3cret@shop.example/":     "its Location is https://***@shop.example/",
		"//shop.example/hooks/T0123/s3cretAB12cd": "its Location is //shop.example/hooks/***/***",
		"":                               "",
		"http://s3cret:%zz@shop.example": "",
	} {
		srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Location", location)
			w.WriteHeader(http.StatusPermanentRedirect)
		}))
		defer srv.Close()
		withToken := handlerAt(srv.URL)
		withToken.Credentials = &inbox.Credentials{
			OAuth2: &inbox.OAuth2Credential{TokenURL: srv.URL, ClientID: "a", ClientSecret: "b"},
		}
		for _, h := range []*inbox.Handler{handlerAt(srv.URL), withToken} {
			r := forward(t, h)
			problem, advice, _ := strings.Cut(r.Error, ". If the app expects")
			if toHTTPS := strings.HasPrefix(location, "https:"); (advice != "") != (toHTTPS && h != withToken) {
				t.Errorf("%q: the advice is %q", location, advice)
			}
			if strings.Contains(advice, "inboxd ") {
				t.Errorf("%q: the stored advice has a command: %s", location, advice)
			}
			if r.Error == "" || !strings.HasSuffix(problem, want) || strings.Contains(r.Error, "s3cret") {
				t.Errorf("%q: the error is %q, want %q", location, r.Error, want)
			}
		}
	}
}
