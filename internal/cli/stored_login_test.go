package cli

import (
	"io"
	"net/url"
	"testing"
)

// TestLoginHint: an error names the profile only if the profile's URL has failed.
func TestLoginHint(t *testing.T) {
	t.Parallel()
	login := &StoredLogin{}
	login.Name = "work"
	login.URL = "http://127.0.0.1:8081"
	for failed, want := range map[string]string{
		"http://127.0.0.1:8081/api/v1/sources": "\nThe URL comes from profile work (http://127.0.0.1:8081).",
		"https://127.0.0.1:8443/in/shop":       "",
	} {
		if got := login.Hint(&url.Error{Op: "Post", URL: failed, Err: io.EOF}); got != want {
			t.Errorf("hint after a request to %s = %q, want %q", failed, got, want)
		}
	}
}
