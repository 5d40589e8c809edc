//go:build system

package sources_test

import (
	"encoding/json"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/gateway"
)

// TestURLForTheProvider: the URL that commands and the API show for a provider accepts its requests.
func TestURLForTheProvider(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	here := w.Start(t)
	shown := regexp.MustCompile(`(?m)^Enter this URL at the provider: (.*)$`)
	urlIn := func(text string) string {
		t.Helper()
		found := shown.FindStringSubmatch(text)
		if found == nil {
			t.Fatalf("no URL in\n%s", text)
		}
		return found[1]
	}
	takes := func(url string) {
		t.Helper()
		request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, url, strings.NewReader("{}"))
		if err != nil {
			t.Fatal(err)
		}
		response, err := http.DefaultClient.Do(request)
		if err != nil {
			t.Fatal(err)
		}
		_ = response.Body.Close()
		if response.StatusCode != http.StatusOK {
			t.Errorf("%s answers %s", url, response.Status)
		}
	}
	made := here.Command(t, 0, "sources", "create", "plain", "--provider", "none", "--no-path-token")
	takes(urlIn(made))
	if !strings.Contains(made, "Only this machine can reach this URL") {
		t.Errorf("nothing is said of loopback:\n%s", made)
	}
	secret := here.Command(t, 0, "sources", "create", "secret", "--provider", "none", "--new-path-token")
	takes(urlIn(secret))
	if url := urlIn(here.Command(t, 0, "sources", "get", "secret")); !strings.HasSuffix(url, "/in/secret/***") {
		t.Errorf("a path token is shown again, or missing: %s", url)
	}
	var found client.Source
	if err := json.Unmarshal([]byte(here.Command(t, 0, "sources", "get", "plain", "--json")), &found); err != nil {
		t.Fatal(err)
	}
	if found.URL == nil || *found.URL != urlIn(made) {
		t.Errorf("in JSON it is %v", found.URL)
	}

	behind := w.Start(t, func(c *gateway.Config) { c.Settings.PublicURL = "https://hooks.example.com/base/" })
	text := behind.Command(t, 0, "sources", "get", "plain")
	if url := urlIn(text); url != "https://hooks.example.com/base/in/plain" ||
		strings.Contains(text, "Only this machine") {
		t.Errorf("with a public URL:\n%s", text)
	}
	text = behind.Command(t, 0, "sources", "change", "plain", "--public-url", "https://pay.example.com/stripe")
	if url := urlIn(text); url != "https://pay.example.com/stripe" {
		t.Errorf("with one of its own:\n%s", text)
	}
}
