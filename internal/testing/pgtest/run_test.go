//go:build system

package pgtest

import (
	"bufio"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/inboxd/inboxd/internal/lib/devpg"
	"github.com/inboxd/inboxd/internal/testing/installed"
)

// TestRunProcess isn't a test: it is one of a run's test processes, in TestRunEnds.
func TestRunProcess(t *testing.T) {
	parent := os.Getenv(runParent)
	if parent == "" {
		t.Skip("only runs as another test's process")
	}
	owner, err := strconv.Atoi(os.Getenv(runName))
	if err != nil {
		t.Fatal(err)
	}
	f, err := openFolder(parent, owner)
	if err != nil {
		t.Fatal(err)
	}
	runFolder = func() (folder, error) { return f, nil }
	url, err := sharedServer(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	// Start a private server, which the test will have no time to clean up.
	c, err := ownCluster(t.Context(), nil)
	if err != nil {
		t.Fatal(err)
	}
	if err := c.Pause(); err != nil {
		t.Fatal(err)
	}
	fmt.Println("URL", url, value[string](t, url, `SELECT system_identifier::text FROM pg_control_system()`))
	os.Exit(0)
}

// TestRunEnds: the processes of a run share a server. When the run ends, the server and all their leftovers are
// removed.
func TestRunEnds(t *testing.T) {
	t.Parallel()
	parent := t.TempDir()
	if err := os.Chmod(filepath.Dir(parent), 0o711); err != nil { // for the server's user, if we are root
		t.Fatal(err)
	}
	if err := devpg.Provide(t.Context()); err != nil {
		installed.Missing(t, err.Error())
	}
	owner := exec.Command("sleep", "600") // simulates the go command
	if err := owner.Start(); err != nil {
		t.Fatal(err)
	}
	end := sync.OnceFunc(func() {
		_ = owner.Process.Kill()
		_ = owner.Wait()
	})
	t.Cleanup(end)

	said := make([]string, 3)
	var wg sync.WaitGroup
	for i := range said {
		wg.Go(func() {
			cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestRunProcess$")
			cmd.Env = append(os.Environ(), runParent+"="+parent, runName+"="+strconv.Itoa(owner.Process.Pid))
			out, err := cmd.CombinedOutput()
			if err != nil {
				t.Errorf("process %d: %v: %s", i, err, out)
			}
			for lines := bufio.NewScanner(strings.NewReader(string(out))); lines.Scan(); {
				if rest, ok := strings.CutPrefix(lines.Text(), "URL "); ok {
					said[i] = rest
				}
			}
		})
	}
	wg.Wait()
	if said[0] == "" || said[0] != said[1] || said[1] != said[2] {
		t.Fatalf("the processes used %q, want one server", said)
	}
	url, _, _ := strings.Cut(said[0], " ")
	if !answers(t.Context(), url) {
		t.Error("the server ended before the run")
	}
	folders := func() []string {
		list, _ := filepath.Glob(filepath.Join(parent, "*"))
		return list
	}
	if got := folders(); len(got) != 1 {
		t.Errorf("the run has folders %q, want one", got)
	}
	var pids []int
	files, _ := filepath.Glob(filepath.Join(parent, "*", "*", "data", "postmaster.pid"))
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		pid, err := strconv.Atoi(strings.SplitN(string(text), "\n", 2)[0])
		if err != nil {
			t.Fatal(err)
		}
		pids = append(pids, pid)
	}
	if len(pids) != 4 {
		t.Errorf("%d servers run, want the shared one and three that were left", len(pids))
	}

	end()
	// The supervisor isn't a child of this process, so poll until it has finished.
	for began := time.Now(); len(folders()) > 0; time.Sleep(50 * time.Millisecond) {
		if time.Since(began) > 5*time.Minute {
			t.Fatalf("left after the run: %q", folders())
		}
	}
	for _, pid := range pids {
		// Don't check the pid: in a container, a zombie may keep it for a while.
		if line := commandLine(pid); strings.Contains(line, parent) {
			t.Errorf("server %d is alive after the run: %s", pid, line)
		}
	}
}
