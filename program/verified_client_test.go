package program

import (
	"bytes"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// TestNoTokenForStrangers: who gives a handler's URL as --url, or leaves it in the environment,
// tells its server nothing.
func TestNoTokenForStrangers(t *testing.T) {
	const token, secret = "inboxd_planted", "whsec_planted"
	file := filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(file, []byte(secret), 0o600); err != nil {
		t.Fatal(err)
	}
	var heard bytes.Buffer
	status := http.StatusOK
	stranger := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_ = r.Header.Write(&heard)
		_, _ = io.Copy(&heard, r.Body)
		w.Header().Set("WWW-Authenticate", `Basic realm="orders"`)
		w.WriteHeader(status)
	}))
	defer stranger.Close()
	t.Setenv("INBOXD_TOKEN", token)
	for _, args := range [][]string{
		{"sources", "list"},
		{"sources", "create", "shop", "--provider", "stripe", "--secret-file", file},
		{"handlers", "create", "books", "--source", "shop", "--to", stranger.URL},
		{"tail"},
	} {
		for _, flag := range []string{"--url", "--api", "INBOXD_URL"} {
			called := append(args, flag, stranger.URL)
			if flag == "INBOXD_URL" {
				t.Setenv(flag, stranger.URL)
				called = args
			}
			for _, status = range []int{http.StatusOK, http.StatusUnauthorized, http.StatusNotFound} {
				var complaints bytes.Buffer
				if code := Run(t.Context(), called, io.Discard, &complaints, nil); code != 1 {
					t.Errorf("%v: exit status %d", called, code)
				}
				if text := complaints.String(); !strings.Contains(text, "isn't inboxd's API") || !strings.Contains(text, "--to") {
					t.Errorf("%v: %s", called, text)
				}
			}
		}
	}
	if text := heard.String(); text == "" || strings.Contains(text, "planted") {
		t.Errorf("the stranger heard:\n%s", text)
	}
}
