package usage_test

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/inbox"
)

func TestAPipeGetsTheStatusValues(t *testing.T) {
	t.Parallel()
	if got := cli.StatusesFor(&strings.Builder{})("MANUAL_REQUIRED"); got != "MANUAL_REQUIRED" {
		t.Errorf("a pipe gets %q", got)
	}
}

// TestStatusWords: each word is the console's, and --status accepts it.
func TestStatusWords(t *testing.T) {
	t.Parallel()
	console, err := os.ReadFile("../../../console/ui/lib/status.tsx")
	if err != nil {
		t.Fatal(err)
	}
	for _, status := range inbox.Statuses() {
		word := cli.StatusWord(string(status))
		if !regexp.MustCompile(string(status) + `: \[\s*'(?i:` + word + `)'`).Match(console) {
			t.Errorf("the console doesn't call %s %q", status, word)
		}
		words := []string{"tail", "--status", word + ", Parked"}
		parsed, err := parserFor(t, words...).Parse(words)
		if err != nil {
			t.Fatal(err)
		}
		got := strings.Join(cli.StringValues(cli.FindFlag(cli.Selected(parsed), "--status").Target), " ")
		if want := string(status) + " MANUAL_REQUIRED"; got != want {
			t.Errorf("--status %q is read as %q, want %q", words[2], got, want)
		}
	}
}
