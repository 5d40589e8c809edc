package ingest

import (
	"net/http"
	"testing"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// A request can contain signed messages and a message that its provider never signs. No secret verified that message.
func TestUnsignedBesideSigned(t *testing.T) {
	source := &inbox.Source{SecretInfo: []inbox.SecretInfo{{ID: "s1"}}}
	for _, secrets := range [][]int{{-1, 0}, {0, -1}, {-1, -1}, {0, 0}} {
		items := []providers.Item{{MessageID: "1", Secret: secrets[0], Derived: true}, {MessageID: "2", Secret: secrets[1]}}
		s := newSubmission(source, http.Header{"X-Id": {"1"}}, items)
		for i, m := range s.messages {
			if got, want := m.Headers.SecretID(), []string{"", "s1"}[secrets[i]+1]; got != want {
				t.Errorf("%v: message %d is verified by %q, want %q", secrets, i, got, want)
			}
		}
	}
}
