package shell_test

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/lib/shell"
	"github.com/inboxd/inboxd/internal/testing/installed"
)

func TestShellsReadQuotedText(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"sh", "zsh", "fish"} {
		if installed.LeftOut(name) {
			continue
		}
		for _, word := range []string{
			"order.paid", "it's", "$HOME *", `a\`, `a\'; echo b #`, "=sh", "%self", `a\b`, `a\\b`, `a\\\`, `\0047`, "",
			"a\x03\nid\n'!\\b", "\x1b[201~é\u202e\u009b\xff7",
		} {
			if quoted := shell.QuoteIfNeeded(word); strings.ContainsAny(quoted, "\x03\n\x1b\u202e\u009b") {
				t.Errorf("%q has a character that a terminal acts on", quoted)
			}
			out, err := exec.CommandContext(t.Context(), name, "-c", "printf %s "+shell.QuoteIfNeeded(word)).Output()
			if string(out) != word {
				t.Errorf("%s reads %s as %q, want %q; %v", name, shell.QuoteIfNeeded(word), out, word, err)
			}
		}
	}
}
