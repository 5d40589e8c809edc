package doctor_test

import (
	"os"
	"os/exec"
	"testing"

	"github.com/inboxd/inboxd/doctor"
)

func TestShellWord(t *testing.T) {
	t.Parallel()
	for _, shell := range []string{"sh", "zsh", "fish"} {
		if _, err := exec.LookPath(shell); err != nil && os.Getenv("CI") == "" {
			continue // a developer needn't have them all
		}
		for _, word := range []string{"order.paid", "it's", "$HOME *", `a\`, `a\'; echo b #`, "=sh", "%self"} {
			out, err := exec.CommandContext(t.Context(), shell, "-c", "printf %s "+doctor.ShellWord(word)).Output()
			if string(out) != word {
				t.Errorf("%s reads %s as %q, want %q; %v", shell, doctor.ShellWord(word), out, word, err)
			}
		}
	}
}
