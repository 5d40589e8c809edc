//go:build system

package access_test

import (
	"bytes"
	"encoding/binary"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
	"unicode/utf16"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/program"
	"github.com/inboxd/inboxd/providers"
)

// TestSecretsAsTheyAreSaved: however a secret file is encoded, inboxd uses the right secret or reports the cause.
func TestSecretsAsTheyAreSaved(t *testing.T) {
	t.Parallel()
	const secret = "whsec_Zm9vYmFyYmF6cXV4MTIzNDU2Nzg5"
	w := rig.NewWorld(t)
	i := w.Start(t)
	folder := t.TempDir()
	save := func(name, text string) string {
		t.Helper()
		name = filepath.Join(folder, name)
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return name
	}
	var wide []byte // as PowerShell encodes redirected output
	for _, unit := range utf16.Encode([]rune("\ufeffSTRIPE_WEBHOOK_SECRET=\"" + secret + "\"\r\n")) {
		wide = binary.LittleEndian.AppendUint16(wide, unit)
	}
	windows := save("windows", string(wide))
	shell := save("shell", "# live\nexport STRIPE_WEBHOOK_SECRET='"+secret+"'\n")
	i.Command(t, 0, "sources", "create", "by-file", "--provider", "stripe", "--secret-file", windows)
	i.Command(t, 0, "sources", "create", "by-reference", "--provider", "stripe", "--secret-ref", "file:"+windows)
	i.Command(t, 0, "sources", "create", "by-shell", "--provider", "stripe", "--secret-ref", "file:"+shell)
	i.Call(t, http.MethodPost, "/sources", map[string]any{
		"name": "by-api", "provider": "stripe", "secrets": []string{`"` + secret + `"`},
	}, nil)

	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	verifier, err := catalog.Configure(&inbox.Source{Provider: "stripe", Secrets: []inbox.Secret{secret}})
	if err != nil {
		t.Fatal(err)
	}
	send := func(source string) int {
		t.Helper()
		signed, err := verifier.Sign(providers.Draft{Path: "/in/" + source, Now: time.Now()})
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
		_ = response.Body.Close()
		return response.StatusCode
	}
	for _, source := range []string{"by-file", "by-reference", "by-shell", "by-api"} {
		if status := send(source); status != http.StatusOK {
			t.Errorf("%s answers %d", source, status)
		}
	}

	// A reference is looked up again and again.
	save("shell", "whsec_...")
	rig.Eventually(t, "the source has no secret", func() bool { return send("by-shell") == http.StatusServiceUnavailable })
	var shown client.Source
	i.Call(t, http.MethodGet, "/sources/by-shell", nil, &shown)
	if shown.SecretError == nil ||
		!strings.Contains(*shown.SecretError, "is a placeholder, or truncated; enter the signing secret") {
		t.Errorf("the source shows %v", shown.SecretError)
	}
	// An empty secret of an earlier release can be replaced, and the source can be switched off until then.
	w.Exec(t, `UPDATE source SET secrets = '{whsec_}', secret_info = '[]'
		WHERE name = 'by-api'`)
	i.Command(t, 0, "sources", "change", "by-api", "--no-enabled")
	i.Command(t, 0, "sources", "secrets", "rotate", "by-api", "--secret-file", windows)
	i.Command(t, 0, "sources", "change", "by-api", "--enabled")
	if status := send("by-api"); status != http.StatusOK {
		t.Errorf("with the right secret the source answers %d", status)
	}
	zip := save("zip", "PK\x03\x04\x00\xff")
	_, complaint := i.Say(t, 1, "sources", "create", "other", "--provider", "stripe", "--secret-file", zip)
	if !strings.Contains(complaint, "not UTF-8 text") {
		t.Errorf("a file that is no text: %s", complaint)
	}
	_, complaint = i.Say(t, 1, "sources", "create", "other", "--provider", "hmac", "--settings", "{\n “signature”: 1}")
	if !strings.Contains(complaint, "line 2, column 2") {
		t.Errorf("settings with typographic quotation marks: %s", complaint)
	}

	// Addresses and tokens come from mounted files, too.
	var out, beside bytes.Buffer
	args := []string{
		"sources", "get", "by-api", "--api", "INBOXD_API='" + i.Admin + "'\r\n", "--token", "\ufeff“" + i.Token + "”\n",
	}
	if status := program.Run(t.Context(), args, &out, &beside, nil); status != 0 {
		t.Errorf("%q ended with %d: %s", args[:5], status, beside.String())
	}
}
