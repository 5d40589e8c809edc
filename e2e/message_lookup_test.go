package e2e

import (
	"net/http"
	"strings"
	"testing"
)

// TestNamedByTheProvider: commands find a message by the provider's id, or by the id in a handler's log.
func TestNamedByTheProvider(t *testing.T) {
	t.Parallel()
	_, i := shopAndBooks(t)
	i.call(t, http.MethodPost, "/sources", map[string]any{
		"name": "second", "provider": "hmac", "secrets": []string{shopSecret},
		"settings": map[string]any{
			"signature": map[string]any{"in": "header:X-Signature"}, "message_id": []string{"{header:X-Id}"},
		},
	}, nil)
	i.post(t, "evt_1", "evt_both", "77")
	request := shopRequest(t.Context(), i.public, "evt_both", []byte("{}"))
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
		{"replay evt_1 --dry-run", exitConflict, "The delivery to books is PENDING"},
		{"deliveries retry evt_1", exitConflict, "is FAILED or parked"},
		{"messages get evt_both", exitConflict, "have the id evt_both; use one of these numbers instead:\nID "},
		{"messages get evt_2", exitNotFound, `There is no message "evt_2"`},
	} {
		status, out, refused := run(t, append(strings.Fields(test.words), "--api", i.admin, "--token", i.token)...)
		if status != test.status || !strings.Contains(out+refused, test.holds) {
			t.Errorf("inboxd %s ended with %d, want %d and %q:\n%s%s",
				test.words, status, test.status, test.holds, out, refused)
		}
	}
}
