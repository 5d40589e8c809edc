//go:build system

package sources_test

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

func TestSendSignsEverySheet(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	catalog, err := providers.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	settings := map[string]string{ // for sheets that require settings
		"hmac": `{"signature": {"in": "header:X-Signature"}, "message_id": "{json:id}"}`,
		"none": `{"message_id": "{json:id}"}`,
	}
	// A source that reads a queue accepts no requests.
	names := slices.DeleteFunc(rig.SomeSheets(catalog), func(name string) bool { return name == inbox.ProviderQueue })
	t.Run("sheets", func(t *testing.T) {
		for _, name := range names {
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				p, _ := catalog.Provider(name)
				// One variant is enough: the tests of package providers try them all.
				create := []string{"sources", "create", name, "--provider", name, "--mock"}
				if variant := p.VariantNames()[0]; variant != "" {
					create = append(create, "--variant", variant)
				}
				if settings[name] != "" {
					create = append(create, "--settings", settings[name])
				}
				i.Command(t, 0, create...)
				send := []string{
					"send", name, "--count=2", "--to", i.Public, "--database-url", w.URL, "--secret-keys", rig.SecretKeys,
				}
				if w.Count(t, `SELECT cardinality(secrets) FROM source WHERE name = $1`, name) == 0 {
					send = append(send, "--yes") // nothing distinguishes it from a real source
				}
				rig.Local(t, 0, send...)
			})
		}
	})
	if n := w.Count(t, `SELECT count(*) FROM inbox_message`); n != 2*len(names) {
		t.Errorf("%d rows, want two of each sheet", n)
	}
}

// TestSend: send finds the instance on this machine, and explains what to do if it can't send.
func TestSend(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	for _, source := range []map[string]any{
		{"name": "shop", "provider": "stripe", "secrets": []string{"whsec_sample"}},
		{"name": "orders", "provider": "outbox", "secrets": []string{w.URL}},
	} {
		i.Call(t, http.MethodPost, "/sources", source, nil)
	}
	send := func(words ...string) (int, string, string) {
		return rig.Run(t, append([]string{"send", "--database-url", w.URL, "--secret-keys", rig.SecretKeys}, words...)...)
	}

	status, out, refused := send("shop", "--type", "charge.refunded", "--yes")
	if status != 0 || !strings.Contains(out, "200 OK") {
		t.Fatalf("send ended with %d: %s%s", status, out, refused)
	}
	i.Command(t, 0, "sources", "create", "mock", "--provider", "stripe", "--mock")
	_, _, refused = send("mock")
	if _, beside := i.Say(t, 0, "send", "mock"); refused+beside != "" {
		t.Errorf("send to a mock prints %q and %q", refused, beside)
	}
	const invalid = "inboxd: The test event can't be made: the body is not valid JSON: line 1"
	_, refused = i.Say(t, rig.ExitConflict, "send", "mock", "-f", rig.TempFile(t, "{oops"))
	if !strings.HasPrefix(refused, invalid) {
		t.Errorf("of invalid JSON send says %q", refused)
	}
	var event struct {
		Data struct{ Object struct{ Object string } }
	}
	_, body, _ := rig.Run(t, "messages", "get", "1", "--body", "--api", i.Admin, "--token", i.Token)
	if err := json.Unmarshal([]byte(body), &event); err != nil || event.Data.Object.Object != "charge" {
		t.Errorf("the event is about a %q (%v): %s", event.Data.Object.Object, err, body)
	}

	status, _, refused = send("orders")
	if status == 0 || !strings.Contains(refused, "INSERT INTO outbox_task") {
		t.Errorf("send to an outbox ended with %d: %s", status, refused)
	}
	status, _, refused = send("shpo")
	if status == 0 || !strings.HasSuffix(refused, "Did you mean shop?\n") {
		t.Errorf("send to no source ended with %d: %s", status, refused)
	}
}
