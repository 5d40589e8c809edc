//go:build system

package sources_test

import (
	"bytes"
	"io"
	"net/http"
	"testing"
	"time"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/providers"
)

// mockSource registers a source of the provider with generated secrets, and returns a verifier that signs for it.
func mockSource(t *testing.T, i *rig.Instance, name, provider, variant string) *providers.Verifier {
	t.Helper()
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	source, err := catalog.Mock(provider, variant)
	if err != nil {
		t.Fatal(err)
	}
	verifier, err := catalog.Configure(source)
	if err != nil {
		t.Fatal(err)
	}
	secrets := make([]string, len(source.Secrets))
	for n, secret := range source.Secrets {
		secrets[n] = secret.Reveal()
	}
	body := map[string]any{"name": name, "provider": provider, "variant": variant, "secrets": secrets}
	body["access"] = rig.OpenURL
	if source.Settings != nil {
		body["settings"] = source.Settings
	}
	i.Call(t, http.MethodPost, "/sources", body, nil)
	return verifier
}

// The provider gets the same response body for every accepted message. Adyen blocks its whole queue after any body but
// [accepted], even one with a trailing newline.
func TestAnswerInTheProvidersWords(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	verifier := mockSource(t, i, "pay", "adyen", "standard")
	rig.RegisterHandler(t, i, "books", rig.NewDownstream(t, nil).URL,
		map[string]any{"message_types": []string{"AUTHORISATION"}})
	for _, test := range []struct{ name, id, kind string }{
		{"delivered", "psp1", "AUTHORISATION"}, {"a duplicate", "psp1", "AUTHORISATION"}, {
			"of a type that nobody knows", "psp2", "SOMETHING_NEW",
		},
	} {
		signed, err := verifier.Sign(providers.Draft{
			Path: "/in/pay", MessageID: test.id, MessageType: test.kind, Now: time.Now(),
		})
		if err != nil {
			t.Fatal(err)
		}
		request, err := http.NewRequestWithContext(t.Context(), signed.Method, i.Public+signed.Path,
			bytes.NewReader(signed.Body))
		if err != nil {
			t.Fatal(err)
		}
		request.Header = signed.Header
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		answer, err := io.ReadAll(response.Body)
		_ = response.Body.Close()
		if err != nil || response.StatusCode != http.StatusOK || string(answer) != "[accepted]" {
			t.Errorf("%s: answered %d %q, %v", test.name, response.StatusCode, answer, err)
		}
	}
	if n := w.Count(t, `SELECT count(*) FROM inbox_message`); n != 2 {
		t.Errorf("%d messages, want 2", n)
	}
}

// TestUnknownKeyWaitsInQuarantine: a request that names an unknown key is refused and kept. One with the right key is
// accepted.
func TestUnknownKeyWaitsInQuarantine(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	verifier := mockSource(t, i, "pay", "wechatpay", "")
	signed, err := verifier.Sign(providers.Draft{Path: "/in/pay", Now: time.Now()})
	if err != nil {
		t.Fatal(err)
	}
	serial := signed.Header.Get("Wechatpay-Serial")
	for _, test := range []struct {
		serial string
		status int
	}{{"PUB_KEY_ID_OF_ANOTHER_TIME", http.StatusUnauthorized}, {serial, http.StatusOK}} {
		signed.Header.Set("Wechatpay-Serial", test.serial)
		if status := i.PostSigned(t, signed); status != test.status {
			t.Errorf("with the key %s: answered %d, want %d", test.serial, status, test.status)
		}
	}
	if kept := i.Quarantined(t, 1); kept[0].RefusedFor != string(providers.UnknownKey) {
		t.Errorf("it is kept for %s, want %s", kept[0].RefusedFor, providers.UnknownKey)
	}
}
