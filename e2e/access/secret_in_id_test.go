//go:build system

package access_test

import (
	"net/http"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// An earlier release stored ids with a credential header in them. Retries of such messages are still duplicates, and
// nothing new is stored with the header's value.
func TestRetryOfIDWithSecret(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	i := w.Start(t)
	askAPI(t, i, http.StatusCreated, http.MethodPost, "/sources", `{"name": "in", "provider": "none",
		"access": {"path_token": ""},
		"settings": {"message_id": "{header:X-Tenant}:{json:id}", "duplicate": {"own_message": true}}}`)
	send := func(header, body string, messages int) {
		t.Helper()
		status, answer := exchange(t, http.MethodPost, i.Public+"/in/in", body,
			header, hiddenWord, "Content-Type", "application/json")
		if n := w.Count(t, `SELECT count(*) FROM inbox_message`); status != http.StatusOK || n != messages {
			t.Fatalf("%s with %s = %d %s and %d messages, want %d", body, header, status, answer, n, messages)
		}
	}
	change := func(settings string) {
		t.Helper()
		w.Exec(t, `UPDATE source SET settings = $1 WHERE name = 'in'`, settings)
		askAPI(t, i, http.StatusOK, http.MethodPatch, "/sources/in", `{"body_limit": 100000}`) // reloads it
	}
	send("X-Tenant", `{"id": "1"}`, 1)
	send("X-Tenant", `{"id": "1", "try": 2}`, 2)

	const header = "X-Tenant-Api-Key"
	change(`{"message_id": "{header:` + header + `}:{json:id}", "duplicate": {"own_message": true}}`)
	send(header, `{"id": "1"}`, 2)
	send(header, `{"id": "1", "try": 2}`, 2)
	send(header, `{"id": "1", "try": 3}`, 3)
	send(header, `{"id": "1", "try": 3}`, 3)
	change(`{"message_id": "{header:` + header + `}:{json:id}"}`)
	send(header, `{"id": "1", "try": 4}`, 3)
	send(header, `{"id": "2"}`, 4)
	if n := w.Count(t, `
SELECT count(*) FROM (SELECT k::text FROM inbox_key AS k UNION ALL SELECT q::text FROM quarantine AS q) AS rows (text)
WHERE strpos(text, $1) > 0`, hiddenWord); n != 2 {
		t.Errorf("%d rows have the header's value, want the 2 of the earlier release", n)
	}
}
