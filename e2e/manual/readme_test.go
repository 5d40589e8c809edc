//go:build system

package manual_test

import (
	"bufio"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// The commands of the README's first block, which is not an sh block because neither fits into a script.
const (
	readmeDev   = "go run ./cmd/inboxd dev"
	readmeTests = "go test ./..."
)

// anyBlock is a fenced block in any language and at any depth, or a line of an indented block.
var anyBlock = regexp.MustCompile("(?ms)^[ >]*(```|~~~).*?(```|~~~)$|^( {4}|\t)[^\n]*")

// untested is a block of commands or of output that TestPages ignores.
var untested = regexp.MustCompile("^```(console|bash|shell|text)?\n")

// TestManualBlocksAllRun: a test runs each command block of the pages that a new user follows, and most of the
// guides' blocks show their output.
func TestManualBlocksAllRun(t *testing.T) {
	t.Parallel()
	blocks, shown := 0, 0
	for _, page := range manual(t) {
		var want []string
		switch {
		case page == "README.md": // TestReadmeDev runs the first command, and CI the second
			want = []string{"```console\n" + readmeDev + "\n" + readmeTests + "\n```"}
		case page == "docs/tutorial.md", strings.HasPrefix(page, "docs/guides/"):
		default:
			continue
		}
		text := readPage(t, page)
		rest := pagePart.ReplaceAllStringFunc(text, func(part string) string {
			if untested.MatchString(part) {
				return part
			}
			return ""
		})
		if others := anyBlock.FindAllString(rest, -1); !slices.Equal(others, want) {
			t.Errorf("besides its sh blocks, %s has %q, and the tests run %q", page, others, want)
		}
		for _, b := range blocksOf(text) {
			blocks++
			if b.shows {
				shown++
			}
		}
	}
	t.Logf("%d of %d blocks show their output", shown, blocks)
	if shown*2 < blocks {
		t.Error("at least half of the blocks should show their output")
	}
	// The suite can't run itself. CI runs the same command.
	ci := string(rig.ReadFile(t, "../../.ci/run"))
	step := regexp.MustCompile(`(?ms)^step_test\(\) \{$.*?^\}$`).FindString(ci)
	if !strings.Contains(step, "\n\t"+readmeTests+"\n") || strings.Contains(ci, "GOFLAGS") ||
		!regexp.MustCompile(`(?m)^\t+run test system$`).MatchString(ci) {
		t.Errorf(".ci/run has no step that runs %q", readmeTests)
	}
}

// The commands that dev prints work if the paths of its program and its folder have spaces.
func TestDevInAPathWithSpaces(t *testing.T) {
	t.Parallel()
	d := rig.NewDeveloper(t).With("INBOXD_DATABASE_URL="+rig.NewWorld(t).URL, "INBOXD_LISTEN=127.0.0.1:0",
		"INBOXD_ADMIN_LISTEN=127.0.0.1:0")
	d.Expect(t, 0, `mkdir 'my bin' && ln -s "$(command -v inboxd)" 'my bin/inboxd'`)
	printed, _ := background(t, d, "'my bin/inboxd' dev --dir 'my data'")
	rig.Eventually(t, "dev is ready", func() bool { return strings.Contains(printed.String(), "Press Ctrl-C") })
	d.Expect(t, 0, regexp.MustCompile(`'?my bin.* send demo.*`).FindString(printed.String()), "stored as message")
}

// TestReadmeDev types the README's first command in a clone, and stops it with Ctrl-C. git must ignore all that it
// leaves there, even without the repository's .gitignore.
func TestReadmeDev(t *testing.T) {
	t.Parallel()
	repository, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	// The clone has only the main package. A workspace supplies the others, so the build cache applies to them. The
	// module's path is below inboxd's, so that the main package may import internal ones.
	d := rig.NewDeveloper(t).With("INBOXD_DATABASE_URL=", "INBOXD_LISTEN=127.0.0.1:0", "INBOXD_ADMIN_LISTEN=127.0.0.1:0",
		"GOWORK=", "GOFLAGS=-buildvcs=false")
	d.Dir = rig.DevDir(t)
	if err := os.CopyFS(filepath.Join(d.Dir, "cmd/inboxd"), os.DirFS("../../cmd/inboxd")); err != nil {
		t.Fatal(err)
	}
	const setUp = `go mod init github.com/inboxd/inboxd/clone && go work init . "$REPOSITORY"`
	d.With("REPOSITORY="+repository).Expect(t, 0, setUp)

	shell := exec.CommandContext(t.Context(), "sh", "-c", "exec "+readmeDev)
	shell.Dir = d.Dir
	shell.Env = d.Env
	shell.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	out, err := shell.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	shell.Stderr = shell.Stdout
	if err := shell.Start(); err != nil {
		t.Fatal(err)
	}
	stop := sync.OnceFunc(func() {
		_ = syscall.Kill(-shell.Process.Pid, syscall.SIGINT)
		_, _ = io.Copy(io.Discard, out)
		_ = shell.Wait() // go run reports an interrupt as a failure
	})
	defer stop()
	var printed strings.Builder
	for lines := bufio.NewScanner(out); !strings.Contains(printed.String(), "Press Ctrl-C") && lines.Scan(); {
		printed.WriteString(lines.Text() + "\n")
	}
	for _, want := range []string{
		"stored as message 1\n", "duplicate of message 1\n", "401 Unauthorized", "message 1 is DONE", "Press Ctrl-C",
	} {
		if !strings.Contains(printed.String(), want) {
			t.Fatalf("%s doesn't print %q:\n%s", readmeDev, want, printed.String())
		}
	}
	d.Expect(t, 0, "inboxd send demo", "Using inboxd dev at")
	stop()
	if !stopped(t, d.Dir) {
		t.Error("PostgreSQL still runs")
	}
	const untracked = "git init -q && git ls-files --others --exclude-per-directory=.gitignore ':!cmd' ':!go.*'"
	if left := d.Expect(t, 0, untracked); left != "" {
		t.Errorf("git would commit these files:\n%s", rig.LastLines(left, 20))
	}
}
