package rig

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

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/program"
)

// The exit statuses of commands, as docs/commands.md lists them.
const (
	ExitUsage    = 2
	ExitNotFound = 3
	ExitConflict = 4
	ExitRefused  = 5
)

// List is what a command that lists something prints with --json.
type List[T any] struct {
	Items []T `json:"items"`
}

// BuildVersion returns the version that the commands have, so that instances in this process can have the same.
var BuildVersion = sync.OnceValue(func() string {
	var out strings.Builder
	program.Run(context.Background(), []string{"--version"}, &out, &out, nil)
	return strings.TrimSpace(strings.TrimPrefix(out.String(), "inboxd "))
})

// Run returns the exit status of a command line, and what it printed.
func Run(t *testing.T, words ...string) (status int, stdout, stderr string) {
	t.Helper()
	var out, errOut bytes.Buffer
	status = program.Run(t.Context(), words, &out, &errOut, nil)
	return status, out.String(), errOut.String()
}

// Say runs a command against the instance and returns what it printed. Another exit status fails the test.
func (i *Instance) Say(t *testing.T, want int, args ...string) (stdout, stderr string) {
	t.Helper()
	status, stdout, stderr := Run(t, append(args, "--url", i.Admin, "--token", i.Token)...)
	if status != want {
		t.Fatalf("inboxd %s ended with %d, want %d\n%s%s", strings.Join(args, " "), status, want, stdout, stderr)
	}
	return stdout, stderr
}

// Local runs a command that asks no server.
func Local(t *testing.T, want int, args ...string) string {
	t.Helper()
	var out bytes.Buffer
	if status := program.Run(t.Context(), args, &out, &out, nil); status != want {
		t.Fatalf("inboxd %s ended with %d, want %d\n%s", strings.Join(args, " "), status, want, out.String())
	}
	return out.String()
}

// Command is say for callers that need only standard output.
func (i *Instance) Command(t *testing.T, want int, args ...string) string {
	t.Helper()
	stdout, _ := i.Say(t, want, args...)
	return stdout
}

// Expect runs a command, which must end with the status and print each of the texts.
func (i *Instance) Expect(t *testing.T, status int, line string, texts ...string) {
	t.Helper()
	out, beside := i.Say(t, status, strings.Fields(line)...)
	for _, text := range texts {
		if !strings.Contains(out+beside, text) {
			t.Errorf("inboxd %s doesn't print %q:\n%s%s", line, text, out, beside)
		}
	}
}

// RunInTerminal runs a command as a process in a terminal, types the text and then Ctrl-D, and returns the exit status
// and the output.
func RunInTerminal(t *testing.T, typed string, args ...string) (status int, output string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), os.Args[0], args...)
	cmd.Env = append(os.Environ(), AsInboxd+"=1", "CI=") // inboxd asks no questions in CI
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

// WantTexts checks that got contains each of the texts.
func WantTexts(t *testing.T, what, got string, texts ...string) {
	t.Helper()
	for _, text := range texts {
		if !strings.Contains(got, text) {
			t.Errorf("%s lacks %q:\n%s", what, text, got)
		}
	}
}

// Tells reports whether a timeline has an event of the kind whose detail contains the words.
func Tells(s client.Timeline, kind, words string) bool {
	for _, e := range s.Events {
		if string(e.Kind) == kind && (words == "" || (e.Detail != nil && strings.Contains(*e.Detail, words))) {
			return true
		}
	}
	return false
}
