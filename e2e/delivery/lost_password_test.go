//go:build system

package delivery_test

import (
	"fmt"
	"net/http"
	"os"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/providers"
)

// A handler loses a source whose provider sends a password, while one message waits.
func TestABacklogGetsNoNewPassword(t *testing.T) {
	t.Parallel()
	const (
		old, next = "k7Qw2mZx9Lp4Vb8Rt5Ny", "Hs5YfZ8mKx2Lb7RcW9dT"
		lose      = "handlers change shop --source other"
		rotate    = "sources secrets rotate shop --secret-file NEXT --overlap "
	)
	for name, test := range map[string]struct {
		commands  []string
		want, why string
	}{
		"nothing else changes":  {[]string{lose}, old, ""},
		"rotated before":        {[]string{rotate + "0s", lose}, next, ""},
		"rotated with overlap":  {[]string{lose, rotate + "1h"}, old, ""},
		"rotated":               {[]string{lose, rotate + "0s"}, "", "has been replaced"},
		"rotated and deleted":   {[]string{lose, rotate + "0s", "sources delete shop"}, "", "has been replaced"},
		"rotated by that apply": {[]string{"apply BOTH"}, "", "has been replaced"},
		"a reference":           {[]string{"sources change shop --secret-ref file:REFERENCE", lose}, "", "is a reference"},
		"another URL":           {[]string{lose, "handlers change shop --to APP?token=two"}, "", "the handler's URL"},
		"another URL at once":   {[]string{lose + " --to APP?token=two"}, "", "the handler's URL"},
		"the first URL again": {
			[]string{lose + " --to APP?token=two", "handlers change shop --to APP?token=one"}, old, "",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := rig.NewWorld(t)
			reference := rig.TempFile(t, old)
			i := w.Start(t, func(c *gateway.Config) { c.Settings.CredentialRefs = []string{"file:" + reference} })
			app, request := newRecorder(t, func(received) int { return http.StatusInternalServerError })
			i.Expect(t, 0, "connect revenuecat --name shop --to "+app+"?token=one --secret-file "+reference)
			i.Expect(t, 0, "handlers change shop --backoff-base 100ms")
			i.Expect(t, 0, "handlers pause shop")
			registerMock(t, i, "other", "stripe", "", nil)
			if status := i.PostSigned(t, &providers.Request{
				Method: http.MethodPost, Path: "/in/shop", Header: http.Header{"Authorization": {old}},
				Body: []byte(`{"event": {"id": "1", "type": "RENEWAL"}}`),
			}); status != http.StatusOK {
				t.Fatalf("the webhook got %d", status)
			}
			both := fmt.Sprintf(`{"sources": [{"name": "shop", "provider": "revenuecat", "secrets": [%q]}],
				"handlers": [{"name": "shop", "url": "%s?token=one", "sources": ["other"], "as_provider": true,
				"backoff_base": "100ms"}]}`, next, app)
			values := strings.NewReplacer(
				"NEXT", rig.TempFile(t, next), "BOTH", rig.TempFile(t, both), "REFERENCE", reference, "APP", app)
			for _, command := range test.commands {
				i.Expect(t, 0, values.Replace(command))
			}
			if err := os.WriteFile(reference, []byte(next), 0o600); err != nil {
				t.Fatal(err)
			}
			i.Expect(t, 0, "handlers resume shop")
			for attempt := range 3 { // a subscribed handler gets two passwords in turn
				if got := request().Header.Get("Authorization"); got != test.want {
					t.Errorf("attempt %d has the password %q, want %q", attempt+1, got, test.want)
				}
			}
			i.Expect(t, 0, "messages timeline 1 --json", test.why)
		})
	}
}
