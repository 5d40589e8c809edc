//go:build system

package commands_test

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/testing/installed"
	"github.com/inboxd/inboxd/program"
)

// completed returns the words that inboxd offers for the last of the words.
func completed(t *testing.T, words ...string) (offered []string) {
	t.Helper()
	var out bytes.Buffer
	if status := program.Run(t.Context(), append([]string{"complete", "--"}, words...), &out, &out, nil); status != 0 {
		t.Fatalf("complete %q ended with %d: %s", words, status, out.String())
	}
	for line := range strings.Lines(out.String()) {
		word, _, _ := strings.Cut(line, "\t")
		offered = append(offered, word)
	}
	return offered
}

// TestCompleteNames: completion offers existing names, from the API or, for commands that use the database, from
// there.
func TestCompleteNames(t *testing.T) {
	t.Parallel()
	w, i := rig.ShopAndBooks(t)
	api := " --api=" + i.Admin + " --token " + i.Token
	for words, want := range map[string]string{
		"sources get" + api + " ":                    "shop",
		"messages list" + api + " --source s":        "shop",
		"handlers create" + api + " --source bank,s": "bank,shop",
		"messages list" + api + " --handler=":        "--handler=books",
		"sources secrets add" + api + " ":            "shop",
		"replay" + api + " 12 --to-handler b":        "books",
		"sources create" + api + " ":                 "",
		"providers show strip":                       "stripe",
		"sources create" + api + " x --provider zo":  "zoom",
		"send --database-url " + w.URL + " s":        "shop",
	} {
		if got := strings.Join(completed(t, strings.Split(words, " ")...), " "); got != want {
			t.Errorf("inboxd %s⇥ offers %q, want %q", words, got, want)
		}
	}
	for words, want := range map[string]string{
		"sources get shpo":                  "shop",
		"messages list --handler boks":      "books",
		"sources create x --provider strpe": "stripe",
	} {
		status, _, refused := rig.Run(t, append(strings.Fields(words), "--url", i.Admin, "--token", i.Token)...)
		if status == 0 || !strings.HasSuffix(refused, "\nDid you mean "+want+"?\n") {
			t.Errorf("inboxd %s ended with %d: %s", words, status, refused)
		}
	}
}

// TestCompletionScripts has each shell that this machine has complete a line.
func TestCompletionScripts(t *testing.T) {
	t.Parallel()
	_, i := rig.ShopAndBooks(t)
	for shell, driver := range map[string]string{
		"bash": `source "$1"
COMP_WORDS=(inboxd messages list --status = P) COMP_CWORD=5; _inboxd; printf '%s\n' "${COMPREPLY[@]}"
COMP_WORDS=(inboxd handlers p) COMP_CWORD=2; _inboxd; printf '%s\n' "${COMPREPLY[@]}"
COMP_WORDS=(inboxd sources get s) COMP_CWORD=3; _inboxd; printf '%s\n' "${COMPREPLY[@]}"
COMP_WORDS=(inboxd "sp ace" '') COMP_CWORD=2; _inboxd; printf '%s\n' "${#COMPREPLY[@]}"
complete -p inboxd`,
		"zsh": `compdef() { echo "compdef $*" }
_describe() { print -l ${(P)2} }
_files() { echo files }
source "$1"
words=(inboxd handlers p) CURRENT=3; _inboxd
words=(inboxd sources get s) CURRENT=4; _inboxd
words=(inboxd messages get 1 "") CURRENT=5; _inboxd`,
		"fish": `source $argv[1]
complete -C 'inboxd handlers p'
complete -C 'inboxd sources get s'
complete -C 'inboxd messages list --status=PE'
cd /; complete -C 'inboxd sources create x --secret-file et'`,
	} {
		t.Run(shell, func(t *testing.T) {
			t.Parallel()
			path := installed.Program(t, shell)
			dir := t.TempDir()
			script := filepath.Join(dir, "script")
			var out bytes.Buffer
			if status := program.Run(t.Context(), []string{"completion", shell}, &out, &out, nil); status != 0 {
				t.Fatalf("completion %s ended with %d: %s", shell, status, out.String())
			}
			if err := os.WriteFile(script, out.Bytes(), 0o600); err != nil {
				t.Fatal(err)
			}
			args := []string{"-c", driver, shell, script}
			if shell == "fish" {
				args = []string{"-c", driver, script}
			}
			cmd := exec.CommandContext(t.Context(), path, args...)
			cmd.Env = rig.InboxdInPath(t, "HOME="+dir, "INBOXD_URL="+i.Admin, "INBOXD_TOKEN="+i.Token)
			text, err := cmd.CombinedOutput()
			if err != nil {
				t.Fatalf("%s: %v\n%s", shell, err, text)
			}
			want := map[string][]string{
				"bash": {"PROCESSING", "PENDING", "pause", "ping", "shop", "complete -o default -F _inboxd inboxd"},
				"zsh":  {"compdef _inboxd inboxd", "pause:" + pauseHelp, "shop:", "files"},
				"fish": {"pause\t" + pauseHelp, "shop", "--status=PENDING", "etc/"},
			}[shell]
			lines := strings.Split(string(text), "\n")
			for _, line := range want {
				if !slices.Contains(lines, line) {
					t.Errorf("%s doesn't offer %q but\n%s", shell, line, text)
				}
			}
		})
	}
	var out bytes.Buffer
	if status := program.Run(t.Context(), []string{"completion", "csh"}, &out, &out, nil); status != 2 {
		t.Errorf("completion csh ended with %d", status)
	}
}

// pauseHelp is the help text of inboxd handlers pause, which shells show next to the completion.
const pauseHelp = "Pause deliveries to a handler. Its messages stay queued until you resume it."
