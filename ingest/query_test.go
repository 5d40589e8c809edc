package ingest

import (
	"net/http"
	"testing"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/providers"
)

// A retry of a large request uses the first try's result. A request with another query must be compared instead.
func TestLargeRequestWithAnotherQuery(t *testing.T) {
	var large largeSubmissions
	for _, tt := range []struct {
		hash  string
		again bool
	}{{"01", false}, {"02", false}, {"01", true}} {
		s := newSubmission(&inbox.Source{}, http.Header{}, []providers.Item{{MessageID: "1", QueryHash: tt.hash}})
		if _, again := large.join(s); again != tt.again {
			t.Errorf("the request with the query %s is a retry: %t, want %t", tt.hash, again, tt.again)
		}
	}
}
