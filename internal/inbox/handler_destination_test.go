package inbox_test

import (
	"bytes"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
)

func newApp(name string) *inbox.Handler {
	return &inbox.Handler{
		Name: name, URL: "https://app.example/hooks?token=***", SecretURL: "https://app.example/hooks?token=one",
		Sources: []string{"shop"}, MessageTypes: []string{"order.paid"},
	}
}

func withHost(h *inbox.Handler) {
	h.Credentials = &inbox.Credentials{Headers: []inbox.CredentialHeader{{Name: "host", Value: "other.example"}}}
}

func TestDestinationAndTwins(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		change          func(*inbox.Handler)
		sameURL, isTwin bool
	}{
		"nothing":       {func(*inbox.Handler) {}, true, true},
		"resolved":      {func(h *inbox.Handler) { h.URL = h.SecretURL.Reveal() }, true, true},
		"all sources":   {func(h *inbox.Handler) { h.Sources = []string{"*"} }, true, true},
		"all types":     {func(h *inbox.Handler) { h.MessageTypes = []string{"*"} }, true, true},
		"a second type": {func(h *inbox.Handler) { h.MessageTypes = []string{"refund", "order.paid"} }, true, true},
		"the source":    {func(h *inbox.Handler) { h.Sources = []string{"bank"} }, true, false},
		"the type":      {func(h *inbox.Handler) { h.MessageTypes = []string{"refund"} }, true, false},
		"an expression": {func(h *inbox.Handler) { h.Expression = "body.live" }, true, false},
		"a pause":       {func(h *inbox.Handler) { h.Paused = true }, true, false},
		"the token":     {func(h *inbox.Handler) { h.SecretURL = "https://app.example/hooks?token=two" }, true, false},
		"the path":      {func(h *inbox.Handler) { h.SecretURL = "https://app.example/v2?token=one" }, false, false},
		"a Host header": {withHost, false, false},
		"a signed URL":  {func(h *inbox.Handler) { h.SignedURL = "https://other.example/" }, false, true},
	} {
		a := newApp("a")
		b := newApp("b")
		test.change(b)
		if same := bytes.Equal(a.Destination(), b.Destination()); same != test.sameURL {
			t.Errorf("after a change of %s, the destination is the same = %t, want %t", name, same, test.sameURL)
		}
		twins := inbox.Twins([]*inbox.Handler{a, b})
		if isTwin := twins["a"] == "b" && twins["b"] == "a"; isTwin != test.isTwin || (!isTwin && len(twins) > 0) {
			t.Errorf("after a change of %s, Twins = %v, want twins = %t", name, twins, test.isTwin)
		}
	}
}
