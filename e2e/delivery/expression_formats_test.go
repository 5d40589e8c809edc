//go:build system

package delivery_test

import (
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/providers"
)

// TestExpressionsReadWrappedEvents uses one expression to route, search, test and erase. The searching instance has
// only the admin role, and the secrets are references.
func TestExpressionsReadWrappedEvents(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	tests := []struct{ provider, cents string }{
		{"alipay", `toMinor(form.total_amount,"CNY")`},
		{"braintree", `toMinor(event.notification.subject.subscription.price,2)`},
		{"wechatpay", `event.amount.total`},
	}
	for _, test := range tests {
		source, err := catalog.Mock(test.provider, "")
		if err != nil {
			t.Fatal(err)
		}
		verifier, err := catalog.Configure(source)
		if err != nil {
			t.Fatal(err)
		}
		var references []string
		for _, secret := range source.Secrets {
			file := filepath.Join(t.TempDir(), "secret")
			if err := os.WriteFile(file, []byte(secret.Reveal()), 0o600); err != nil {
				t.Fatal(err)
			}
			references = append(references, "file:"+file)
		}
		create := map[string]any{"name": test.provider, "provider": test.provider, "secrets": references}
		if source.Settings != nil {
			create["settings"] = source.Settings
		}
		i.Call(t, http.MethodPost, "/sources", create, nil)
		to, requests := recordingHandler(t)
		rig.RegisterHandler(t, i, test.provider, to, map[string]any{
			"sources": []string{test.provider}, "expression": test.cents + "==4200", "transform": "[" + test.cents + "]",
		})
		signed, err := verifier.Sign(providers.Draft{Path: "/in/" + test.provider, Now: time.Now()})
		if err != nil {
			t.Fatal(err)
		}
		if status := i.PostSigned(t, signed); status != http.StatusOK {
			t.Fatalf("%s got %d, want 200", test.provider, status)
		}
		rig.Eventually(t, "the handler gets "+test.provider, func() bool { return len(requests) > 0 })
		if got := <-requests; got.body != "[4200]" {
			t.Errorf("%s: the handler got %s, want [4200]", test.provider, got.body)
		}
	}

	admin := w.Start(t, rig.OnlyAdmin)
	for _, test := range tests {
		expression := test.cents + "==4200"
		var page client.MessageList
		query := url.Values{"source": {test.provider}, "expression": {expression}}
		admin.Call(t, http.MethodGet, "/messages?"+query.Encode(), nil, &page)
		if len(page.Items) != 1 {
			t.Errorf("%s: the search found %d messages, want 1", test.provider, len(page.Items))
		}
		admin.Expect(t, 0, "handlers try --source "+test.provider+" --transform ["+test.cents+"]", "output: [4200]")
		rig.Eventually(t, "the deliveries are done", func() bool {
			return w.Count(t, `SELECT count(*) FROM delivery`) == 0
		})
		admin.Expect(t, 0, "messages erase --dry-run --source "+test.provider+" --expression "+expression,
			"Would erase 1 message")
	}
	// A text search reads an encrypted event too.
	admin.Expect(t, 0, `messages list --source wechatpay --text "total":4200`, "wechatpay")
	admin.Expect(t, 0, `messages erase --dry-run --source wechatpay --text "total":4200`, "Would erase 1 message")
}
