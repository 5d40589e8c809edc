// Package browser runs the console's tests, which are in console/test, in Chromium. The packages below e2e/console
// each run those of one subject, so that none comes near the time limit of go test.
package browser

import (
	"cmp"
	"context"
	"encoding/json"
	"flag"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"runtime/debug"
	"strings"
	"syscall"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/background"
	"github.com/inboxd/inboxd/internal/lib/loopback"
	"github.com/inboxd/inboxd/internal/lib/periodic"
	"github.com/inboxd/inboxd/internal/testing/installed"
	"github.com/inboxd/inboxd/internal/testing/pgtest"
	"github.com/inboxd/inboxd/program"
)

// asInboxd is the environment variable that makes the test binary run as inboxd.
const asInboxd = "INBOXD_TEST_AS_INBOXD"

// console is the console's folder, seen from a package below e2e/console.
const console = "../../../console"

// subjectOf returns the name of the package that runs a test file.
func subjectOf(name string) string {
	switch name {
	case "walk-counting", "walk-dead-ends", "walk-promises":
		return "actions"
	case "walk-failures":
		return "failures"
	case "walk-stale", "walk-words":
		return "walks"
	case "erasure", "failing-app", "lookup", "messages", "outage", "parked", "retry", "selection", "charts", "overview",
		"replay-failed", "scans", "next-steps":
		return "operating"
	case "alerts", "as-provider", "bursts", "connect", "first", "forms", "gaps", "handlers", "listeners", "placeholder",
		"connect-ways", "pull", "second-app", "transform", "ways":
		return "setup"
	}
	return "pages"
}

// Main is the TestMain of a package that calls Run.
func Main(m *testing.M) {
	if os.Getenv(asInboxd) != "" {
		_ = os.Unsetenv(asInboxd)
		_ = os.Setenv("INBOXD_CONFIG_DIR", os.DevNull) // ignore the profiles of the user who runs the tests
		periodic.DefaultControl = &background.New().Control
		debug.SetGCPercent(400) // as program.Main does
		ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
		defer stop()
		os.Exit(program.Run(ctx, os.Args[1:], os.Stdout, os.Stderr, nil))
	}
	os.Exit(m.Run())
}

// Run runs the browser tests of a subject. Each starts its own inboxd, and requests a database and
// addresses from this test.
func Run(t *testing.T, subject string) {
	t.Parallel()
	files := filesOf(t, subject)
	// The build without windows is quicker.
	headless, _ := exec.LookPath("chromium-headless-shell")
	chromium, err := exec.LookPath(cmp.Or(os.Getenv("CHROMIUM"), headless, "chromium"))
	if err != nil {
		installed.Missing(t, "install Chromium, or name its program in CHROMIUM")
	}
	for _, needed := range []string{"node", "zsh", "fish"} { // commands of the pages are pasted into the shells
		if _, err := exec.LookPath(needed); err != nil {
			installed.Missing(t, needed+" isn't installed")
		}
	}
	if _, err := os.Stat(console + "/node_modules"); err != nil {
		installed.Missing(t, "run npm ci in the folder console")
	}
	worlds := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		listen, err := loopback.Free()
		adminListen, err2 := loopback.Free()
		if err != nil || err2 != nil {
			http.Error(w, "no free port", http.StatusInternalServerError)
			return
		}
		_ = json.NewEncoder(w).Encode(map[string]string{
			"database": pgtest.New(t).URL, "listen": listen.String(), "admin_listen": adminListen.String(),
		})
	}))
	t.Cleanup(worlds.Close)
	self := filepath.Join(t.TempDir(), "inboxd")
	executable, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	if err := os.Symlink(executable, self); err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), "node", append([]string{"--test-reporter=spec", "test/run.mjs"}, files...)...)
	cmd.Dir = console
	cmd.Env = append(os.Environ(), asInboxd+"=1", "CHROMIUM="+chromium, "GORACE=atexit_sleep_ms=0 halt_on_error=1",
		"INBOXD_TEST_PROGRAM="+self, "INBOXD_TEST_WORLDS="+worlds.URL)
	cmd.Stdout = t.Output()
	cmd.Stderr = t.Output()
	if err := cmd.Run(); err != nil {
		t.Error(err)
	}
}

var only = flag.String("file", "", "run only the browser tests in console/test/`NAME`.test.mjs")

// filesOf returns the names of a subject's test files.
func filesOf(t *testing.T, subject string) (files []string) {
	entries, err := os.ReadDir(console + "/test") // go test's cached result now depends on all of them
	if err != nil {
		t.Fatal(err)
	}
	matched := false
	for _, entry := range entries {
		name, isTest := strings.CutSuffix(entry.Name(), ".test.mjs")
		if !isTest || (*only != "" && name != *only) {
			continue
		}
		matched = true
		if subjectOf(name) == subject {
			files = append(files, entry.Name())
		}
	}
	if !matched {
		t.Fatalf("console/test has no file %s.test.mjs", cmp.Or(*only, "*"))
	}
	return files
}
