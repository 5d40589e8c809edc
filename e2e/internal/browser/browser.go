// Package browser runs the console's tests, which are in console/test, in Chromium. The packages below e2e/console
// each run those of one subject, so that none comes near the time limit of go test.
package browser

import (
	"cmp"
	"context"
	"encoding/json"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/inboxd/inboxd/internal/lib/loopback"
	"github.com/inboxd/inboxd/postgres/pgtest"
	"github.com/inboxd/inboxd/program"
)

// asInboxd is the environment variable that makes the test binary run as inboxd.
const asInboxd = "INBOXD_TEST_AS_INBOXD"

// console is the console's folder, seen from a package below e2e/console.
const console = "../../../console"

// subjectOf returns the name of the package that runs a test file.
func subjectOf(name string) string {
	switch name {
	case "erasure", "lookup", "messages", "parked", "retry", "selection":
		return "messages"
	case "connect", "first", "gaps", "placeholder", "ways":
		return "setup"
	case "alerts", "as-provider", "bursts", "handlers", "listeners", "pull", "transform":
		return "handlers"
	case "charts", "incidents", "overview":
		return "overview"
	case "frame", "prefix", "signin", "tokens":
		return "access"
	case "roles":
		return "roles"
	}
	return "pages"
}

// Main is the TestMain of a package that calls Run.
func Main(m *testing.M) {
	if os.Getenv(asInboxd) != "" {
		_ = os.Unsetenv(asInboxd)
		_ = os.Setenv("INBOXD_CONFIG_DIR", os.DevNull) // ignore the profiles of the user who runs the tests
		ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
		defer stop()
		os.Exit(program.Run(ctx, os.Args[1:], os.Stdout, os.Stderr, nil))
	}
	os.Exit(m.Run())
}

// Run runs the browser tests of a subject. Each starts its own inboxd, and requests a database and
// addresses from this test.
func Run(t *testing.T, subject string) {
	if testing.Short() {
		// The quick loop omits slow tests. CI runs without -short.
		t.Skip("-short starts no browser")
	}
	t.Parallel()
	// The build without windows is quicker.
	headless, _ := exec.LookPath("chromium-headless-shell")
	chromium, err := exec.LookPath(cmp.Or(os.Getenv("CHROMIUM"), headless, "chromium"))
	if err != nil {
		missing(t, "install Chromium, or name its program in CHROMIUM")
	}
	for _, needed := range []string{"node", "zsh", "fish"} { // commands of the pages are pasted into the shells
		if _, err := exec.LookPath(needed); err != nil {
			missing(t, needed+" isn't installed")
		}
	}
	if _, err := os.Stat(console + "/node_modules"); err != nil {
		missing(t, "run npm ci in the folder console")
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
	files, err := fs.Glob(os.DirFS(console), "test/*.test.mjs")
	if err != nil || len(files) == 0 {
		t.Fatal("no tests in the folder test", err)
	}
	for _, file := range files {
		name := strings.TrimSuffix(filepath.Base(file), ".test.mjs")
		if subjectOf(name) != subject {
			continue
		}
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			// Read it, so that a change invalidates go test's cached result.
			if _, err := os.ReadFile(filepath.Join(console, file)); err != nil {
				t.Fatal(err)
			}
			cmd := exec.CommandContext(t.Context(), "node", "--test", "--test-reporter=spec", file)
			cmd.Dir = console
			cmd.Env = append(os.Environ(), asInboxd+"=1", "CHROMIUM="+chromium, "GORACE=atexit_sleep_ms=0 halt_on_error=1",
				"INBOXD_TEST_PROGRAM="+self, "INBOXD_TEST_WORLDS="+worlds.URL)
			if out, err := cmd.CombinedOutput(); err != nil {
				t.Errorf("%v\n%s", err, out)
			}
		})
	}
}

// missing skips the test if a program isn't installed. In CI it fails the test.
func missing(t *testing.T, what string) {
	t.Helper()
	if os.Getenv("CI") != "" {
		t.Fatal(what)
	}
	t.Skip(what)
}
