package rig

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// Developer runs commands as processes, with a configuration folder and a working folder of its own.
type Developer struct {
	Dir string
	Env []string
}

// NewDeveloper returns a developer with an empty folder and no profiles.
func NewDeveloper(t *testing.T) Developer {
	t.Helper()
	return Developer{Dir: t.TempDir(), Env: InboxdInPath(t, "INBOXD_CONFIG_DIR="+t.TempDir(), "CI=")}
}

// With returns the same developer with additional variables.
func (d Developer) With(variables ...string) Developer {
	d.Env = append(slices.Clip(d.Env), variables...)
	return d
}

// Expect runs a shell command, which must exit with the status and print each text. A text that begins with ! must not
// be printed. expect returns the standard output.
func (d Developer) Expect(t *testing.T, status int, line string, texts ...string) string {
	t.Helper()
	var stdout, stderr bytes.Buffer
	cmd := exec.CommandContext(t.Context(), "sh", "-c", line)
	cmd.Dir = d.Dir
	cmd.Env = d.Env
	cmd.Stdout = &stdout
	cmd.Stderr = &stderr
	_ = cmd.Run()
	output := stdout.String() + stderr.String()
	if got := cmd.ProcessState.ExitCode(); got != status {
		t.Fatalf("%s exited with %d, want %d:\n%s", line, got, status, output)
	}
	for _, text := range texts {
		if text, absent := strings.CutPrefix(text, "!"); strings.Contains(output, text) == absent {
			t.Errorf("%s: the output contains %q = %v, want %v:\n%s", line, text, absent, !absent, output)
		}
	}
	return stdout.String()
}

// InboxdInPath returns the environment for a shell that finds the test's own binary as inboxd, in a folder of its own.
// That is a link, since a script can't be run while a process that another test starts still has it open, as it was
// being written.
func InboxdInPath(t *testing.T, more ...string) []string {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	if err := os.Symlink(self, filepath.Join(dir, "inboxd")); err != nil {
		t.Fatal(err)
	}
	return append(append(os.Environ(), AsInboxd+"=1", "PATH="+dir+":"+os.Getenv("PATH")), more...)
}

// Shell runs a command line in a shell, as an operator would paste it, and fails the test unless it succeeds.
func (i *Instance) Shell(t *testing.T, line string) {
	t.Helper()
	command := exec.CommandContext(t.Context(), "sh", "-c", line)
	command.Env = InboxdInPath(t, "INBOXD_URL="+i.Admin, "INBOXD_TOKEN="+i.Token)
	if out, err := command.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", line, err, out)
	}
}
