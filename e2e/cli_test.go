package e2e

import (
	"bytes"
	"context"
	"io"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"

	"github.com/creack/pty"

	"github.com/inboxd/inboxd/program"
)

// The exit statuses of commands, as docs/commands.md lists them.
const (
	exitUsage    = 2
	exitNotFound = 3
	exitConflict = 4
	exitRefused  = 5
)

// list is what a command that lists something prints with --json.
type list[T any] struct {
	Items []T `json:"items"`
}

// buildVersion returns the version that the commands have, so that instances in this process can have the same.
var buildVersion = sync.OnceValue(func() string {
	var out strings.Builder
	program.Run(context.Background(), []string{"--version"}, &out, &out, nil)
	return strings.TrimSpace(strings.TrimPrefix(out.String(), "inboxd "))
})

// run returns the exit status of a command line, and what it printed.
func run(t *testing.T, words ...string) (status int, stdout, stderr string) {
	t.Helper()
	var out, errOut bytes.Buffer
	status = program.Run(t.Context(), words, &out, &errOut, nil)
	return status, out.String(), errOut.String()
}

// say runs a command against the instance and returns what it printed. Another exit status fails the test.
func (i *instance) say(t *testing.T, want int, args ...string) (stdout, stderr string) {
	t.Helper()
	status, stdout, stderr := run(t, append(args, "--url", i.admin, "--token", i.token)...)
	if status != want {
		t.Fatalf("inboxd %s ended with %d, want %d\n%s%s", strings.Join(args, " "), status, want, stdout, stderr)
	}
	return stdout, stderr
}

// local runs a command that asks no server.
func local(t *testing.T, want int, args ...string) string {
	t.Helper()
	var out bytes.Buffer
	if status := program.Run(t.Context(), args, &out, &out, nil); status != want {
		t.Fatalf("inboxd %s ended with %d, want %d\n%s", strings.Join(args, " "), status, want, out.String())
	}
	return out.String()
}

// command is say for callers that need only standard output.
func (i *instance) command(t *testing.T, want int, args ...string) string {
	t.Helper()
	stdout, _ := i.say(t, want, args...)
	return stdout
}

// expect runs a command, which must end with the status and print each of the texts.
func (i *instance) expect(t *testing.T, status int, line string, texts ...string) {
	t.Helper()
	out, beside := i.say(t, status, strings.Fields(line)...)
	for _, text := range texts {
		if !strings.Contains(out+beside, text) {
			t.Errorf("inboxd %s doesn't print %q:\n%s%s", line, text, out, beside)
		}
	}
}

// runInTerminal runs a command as a process in a terminal, types the text and then Ctrl-D, and returns the exit status
// and the output.
func runInTerminal(t *testing.T, typed string, args ...string) (status int, output string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), os.Args[0], args...)
	cmd.Env = append(os.Environ(), asInboxd+"=1", "CI=") // inboxd asks no questions in CI
	terminal, err := pty.Start(cmd)
	if err != nil {
		t.Fatal(err)
	}
	defer terminal.Close()
	// Both calls fail once the process has closed the terminal.
	_, _ = io.WriteString(terminal, typed+"\x04")
	out, _ := io.ReadAll(terminal)
	_ = cmd.Wait()
	return cmd.ProcessState.ExitCode(), string(out)
}
