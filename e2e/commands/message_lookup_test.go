//go:build system

package commands_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// TestNamedByTheProvider: commands find a message by the provider's id, or by the id in a handler's log.
func TestNamedByTheProvider(t *testing.T) {
	t.Parallel()
	_, i := rig.ShopAndBooks(t)
	i.Call(t, http.MethodPost, "/sources", map[string]any{
		"name": "second", "provider": "hmac", "secrets": []string{rig.ShopSecret},
		"settings": map[string]any{
			"signature": map[string]any{"in": "header:X-Signature"}, "message_id": []string{"{header:X-Id}"},
		},
	}, nil)
	i.Post(t, "evt_1", "evt_both", "77")
	request := rig.ShopRequest(t.Context(), i.Public, "evt_both", []byte("{}"))
	request.URL.Path = "/in/second"
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	_ = response.Body.Close()

	for _, test := range []struct {
		words  string
		status int
		holds  string
	}{
		{"messages get evt_1", 0, "evt_1 "},
		{"messages get msg_1", 0, "evt_1 "},
		{"messages get msg_1#2", 0, "evt_1 "},
		{"messages get 1", 0, "evt_1 "},
		{"messages get 77", 0, " 77 "},
		{"messages timeline evt_1", 0, "received"},
		{"replay evt_1 --dry-run", rig.ExitConflict, "The delivery to books is pending"},
		{"deliveries retry evt_1", rig.ExitConflict, "No failed or parked delivery"},
		{"messages get evt_both", rig.ExitConflict, "have the id evt_both; use one of these numbers instead:\nID "},
		{"messages get evt_2", rig.ExitNotFound, `There is no message "evt_2"`},
	} {
		status, out, refused := rig.Run(t, append(strings.Fields(test.words), "--api", i.Admin, "--token", i.Token)...)
		if status != test.status || !strings.Contains(out+refused, test.holds) {
			t.Errorf("inboxd %s ended with %d, want %d and %q:\n%s%s",
				test.words, status, test.status, test.holds, out, refused)
		}
	}
}
