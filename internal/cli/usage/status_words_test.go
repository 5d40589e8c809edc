package usage_test

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/inbox"
)

func TestOnlyTheStatusColumnIsInWords(t *testing.T) {
	t.Parallel()
	const tables = "TYPE\tSTATUS\tERROR\nDONE\t%s\tFAILED\nSTATUS\t%s\t-\n\nHEADER\tVALUE\nx\tSTATUS\ny\tDONE\n"
	got := cli.TablesInWords(fmt.Sprintf(tables, "MANUAL_REQUIRED", "DONE, partly DISCARDED"))
	if want := fmt.Sprintf(tables, "parked", "done, partly discarded"); got != want {
		t.Errorf("tablesInWords = %q, want %q", got, want)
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
		word := cli.InWords(string(status))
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
