package apply

import (
	"encoding/json"
	"os"
	"path/filepath"
	"testing"
)

func TestOwnSheetsKeepTheirCapitals(t *testing.T) {
	t.Parallel()
	entry := func(provider string) string { return `{"provider":"` + provider + `"}` }
	for given, want := range map[string]string{
		"Stripe": "Stripe", "stripe": "stripe", "till": "Till", "GitHub": "github", "Outbox": "outbox", "Other": "Other",
	} {
		var f configuration
		f.request.Sources = []json.RawMessage{[]byte(entry(given))}
		f.spellProviders(func() []string { return []string{"Stripe", "Till"} })
		if got := string(f.request.Sources[0]); got != entry(want) {
			t.Errorf("the provider %s becomes %s, want %s", given, got, want)
		}
	}
}

func TestQuotedValuesGetTheTypeOfTheirField(t *testing.T) {
	t.Parallel()
	for given, want := range map[string]string{
		`concurrency: "5"`:      `{"concurrency":5}`,
		`keep_answers: "true"`:  `{"keep_answers":true}`,
		`keep_answers: "False"`: `{"keep_answers":false}`,
		`keep_answers: "no"`:    `{"keep_answers":"no"}`, // the server refuses it
		`name: "true"`:          `{"name":"true"}`,
		`expression: "false"`:   `{"expression":"false"}`,
	} {
		path := filepath.Join(t.TempDir(), "inboxd.yaml")
		if err := os.WriteFile(path, []byte("handlers:\n  - "+given), 0o600); err != nil {
			t.Fatal(err)
		}
		f, err := readConfiguration(path, "", os.Getenv)
		if err != nil {
			t.Fatal(err)
		}
		if got := string(f.request.Handlers[0]); got != want {
			t.Errorf("%s becomes %s, want %s", given, got, want)
		}
	}
}
