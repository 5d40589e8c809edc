//go:build system

package manual_test

import (
	"bufio"
	"bytes"
	"io"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/program"
)

func devProcess(t *testing.T, dir string, args ...string) (*exec.Cmd, *bufio.Scanner) {
	t.Helper()
	args = append([]string{"dev", "--listen", "127.0.0.1:0", "--admin-listen", "127.0.0.1:0"}, args...)
	cmd := exec.Command(os.Args[0], args...)
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), rig.AsInboxd+"=1", "INBOXD_DATABASE_URL=") // it has one of its own
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	cmd.Stderr = cmd.Stdout
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Process.Kill(); _ = cmd.Wait() })
	return cmd, bufio.NewScanner(out)
}

// runDevOnce runs the demonstration and returns what it printed.
func runDevOnce(t *testing.T, dir string, args ...string) string {
	t.Helper()
	cmd, lines := devProcess(t, dir, append([]string{"--once"}, args...)...)
	var text strings.Builder
	for lines.Scan() {
		text.WriteString(lines.Text() + "\n")
	}
	if err := cmd.Wait(); err != nil {
		t.Fatalf("inboxd dev --once: %v\n%s", err, text.String())
	}
	return text.String()
}

// stopped reports whether no PostgreSQL runs in the folder.
func stopped(t *testing.T, dir string) bool {
	t.Helper()
	found := false
	err := filepath.WalkDir(dir, func(path string, _ os.DirEntry, err error) error {
		found = found || filepath.Base(path) == "postmaster.pid"
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return !found
}

func TestDevOnce(t *testing.T) {
	t.Parallel()
	dir := rig.DevDir(t)
	file := rig.YAMLFile(t, "inboxd.yaml", `sources: [{name: own, provider: none, access: {path_token: ""}}]`)
	first := runDevOnce(t, dir, "--apply", file)
	for _, want := range []string{
		"200 OK in", "stored as message 1\n", "duplicate of message 1\n", "401 Unauthorized",
		"webhook-id msg_1", "message 1 is DONE", "+ source own",
	} {
		if !strings.Contains(first, want) {
			t.Errorf("it doesn't say %q:\n%s", want, first)
		}
	}
	if !stopped(t, dir) {
		t.Error("PostgreSQL still runs")
	}
	// The data stays until --reset deletes it.
	if again := runDevOnce(t, dir); strings.Contains(again, "stored as message 1\n") {
		t.Errorf("the first run's message is forgotten:\n%s", again)
	}
	if fresh := runDevOnce(t, dir, "--reset"); !strings.Contains(fresh, "stored as message 1\n") {
		t.Errorf("--reset did not start afresh:\n%s", fresh)
	}
}

// TestDevKilled kills dev at each step of its first run. The next run must recover.
func TestDevKilled(t *testing.T) {
	t.Parallel()
	dir := rig.DevDir(t)
	for _, step := range []string{
		"creating a PostgreSQL", "PostgreSQL is ready", "are registered", "a signed event",
		"final status",
	} {
		cmd, lines := devProcess(t, dir)
		reached := false
		for !reached && lines.Scan() {
			// Only the first run makes the cluster, if it gets that far.
			reached = strings.Contains(lines.Text(), step)
		}
		if !reached {
			t.Fatalf("it ended before %q: %v", step, cmd.Wait())
		}
		if err := cmd.Process.Signal(syscall.SIGKILL); err != nil {
			t.Fatal(err)
		}
		_ = cmd.Wait()
	}
	text := runDevOnce(t, dir)
	if !strings.Contains(text, "is DONE") {
		t.Errorf("the run after the kills: %s", text)
	}
	if !stopped(t, dir) {
		t.Error("PostgreSQL still runs")
	}
}

// TestDevPrintsNextSteps takes the lines that it prints at their word.
func TestDevPrintsNextSteps(t *testing.T) {
	t.Parallel()
	dir := rig.DevDir(t)
	cmd, lines := devProcess(t, dir)
	var send, operatorsURL, token string
	for lines.Scan() {
		fields := strings.Fields(lines.Text())
		switch {
		case strings.HasPrefix(lines.Text(), "Send a message"):
			_, send, _ = strings.Cut(lines.Text(), " send ")
		case strings.HasPrefix(lines.Text(), "HTTP API"):
			operatorsURL = fields[2]
		case strings.HasPrefix(lines.Text(), "  with the token"):
			token = fields[3]
		}
		if strings.HasPrefix(lines.Text(), "Press Ctrl-C") {
			break
		}
	}
	for _, name := range []string{"token", "running.json", "secret-key"} {
		if info, err := os.Stat(filepath.Join(dir, ".inboxd", name)); err != nil {
			t.Error(err)
		} else if mode := info.Mode().Perm(); mode != 0o600 {
			t.Errorf("%s has the mode %v, but other users must not read it", name, mode)
		}
	}
	d := rig.NewDeveloper(t).With("INBOXD_DATABASE_URL=")
	d.Dir = dir
	d.Expect(t, 0, "inboxd send "+send+" --count 3", "Using inboxd dev at")
	d.Expect(t, 0, "inboxd tokens list --api "+strings.TrimSuffix(operatorsURL, "/api/v1"), "dev-")
	d.Expect(t, 0, "mkdir src && cd src && inboxd handlers list && inboxd tokens list", "echo", "dev-")
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, operatorsURL+"/messages", nil)
	if err != nil {
		t.Fatal(err)
	}
	request.Header.Set("Authorization", "Bearer "+token)
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	answer, _ := io.ReadAll(response.Body)
	_ = response.Body.Close()
	if response.StatusCode != http.StatusOK || strings.Count(string(answer), `"message_id"`) != 4 {
		t.Errorf("the operators' API says %d %s, want the 4 messages", response.StatusCode, answer)
	}

	// A handler of the user's own, which doesn't run at the next start.
	mine := map[string]any{"name": "mine", "url": "http://127.0.0.1:9", "sources": []string{"*"}}
	if _, err := (rig.Operators{URL: strings.TrimSuffix(operatorsURL, "/api/v1"), Token: token}).Call(t.Context(),
		http.MethodPost, "/handlers", mine, nil); err != nil {
		t.Error(err)
	}

	// Ctrl-C stops everything.
	if err := cmd.Process.Signal(os.Interrupt); err != nil {
		t.Fatal(err)
	}
	for lines.Scan() {
	}
	began := time.Now()
	if err := cmd.Wait(); err != nil {
		t.Errorf("after Ctrl-C: %v", err)
	}
	t.Logf("stopped after %s", time.Since(began))
	if !stopped(t, dir) {
		t.Error("PostgreSQL still runs")
	}
	runDevOnce(t, dir)
}

// The demonstration's forged event is no trouble, neither at once nor after it has reached the quarantine.
func TestDevStartsHealthy(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	d := rig.NewDeveloper(t).With("INBOXD_DATABASE_URL=")
	d.Dir = t.TempDir()
	_, lines := devProcess(t, d.Dir, "--database-url", w.URL)
	for lines.Scan() && !strings.HasPrefix(lines.Text(), "Press Ctrl-C") {
	}
	if w.Count(t, `SELECT count(*) FROM tally WHERE source_id <> 0 AND in_a_row = 0`) == 0 {
		t.Error("dev hasn't reported that a request was accepted after the forged one")
	}
	d.Expect(t, 0, "inboxd sources list", "healthy")

	rig.Eventually(t, "the forged event is in the quarantine", func() bool {
		return w.Count(t, `SELECT count(*) FROM quarantine`) > 0
	})
	d.Expect(t, 0, "inboxd sources list", "healthy")
}

func TestDevHidesThePassword(t *testing.T) {
	t.Parallel()
	at, err := url.Parse(rig.NewWorld(t).URL)
	if err != nil {
		t.Fatal(err)
	}
	password, needed := at.User.Password()
	if !needed {
		password = "s3cret"
		at.User = url.UserPassword(at.User.Username(), password)
	}
	_, lines := devProcess(t, t.TempDir(), "--database-url", at.String())
	var printed strings.Builder
	for !strings.Contains(printed.String(), "Press Ctrl-C") && lines.Scan() {
		printed.WriteString(lines.Text() + "\n")
	}
	if out := printed.String(); strings.Contains(out, password) || !strings.Contains(out, `"$INBOXD_DATABASE_URL"`) {
		t.Errorf("dev prints:\n%s", out)
	}
}

// TestDevLeavesOthersAlone: dev doesn't change an existing installation without --existing. Its token is revoked when
// it exits.
func TestDevLeavesOthersAlone(t *testing.T) {
	t.Parallel()
	w := rig.NewWorld(t)
	dir := t.TempDir()
	dev := func(want int, args ...string) string {
		t.Helper()
		var out bytes.Buffer
		args = append([]string{
			"dev", "--once", "--database-url", w.URL, "--dir", dir, "--listen", "127.0.0.1:0", "--admin-listen", "127.0.0.1:0",
		}, args...)
		if status := program.Run(t.Context(), args, &out, &out, nil); status != want {
			t.Fatalf("it ended with %d, want %d:\n%s", status, want, out.String())
		}
		return out.String()
	}
	dev(0)
	dev(0) // its own source is there
	if n := w.Count(t, `SELECT count(*) FROM token WHERE starts_with(name, 'dev-') AND revoked_at IS NULL`); n != 0 {
		t.Errorf("%d of its tokens are left", n)
	}
	w.Exec(t, `DELETE FROM handler; UPDATE source SET deleted_at = now(), name = 'old' WHERE name = 'demo'`)
	i := w.Start(t)
	i.Command(t, 0, "sources", "create", "pay", "--provider", "none", "--no-path-token")
	const rows = `SELECT (SELECT count(*) FROM source) + (SELECT count(*) FROM handler)
		+ (SELECT count(*) FROM token) + (SELECT count(*) FROM audit)`
	before := w.Count(t, rows)
	if said := dev(1); !strings.Contains(said, "such as pay") || !strings.Contains(said, "--existing") {
		t.Errorf("it refuses with:\n%s", said)
	}
	if after := w.Count(t, rows); after != before {
		t.Errorf("it has written %d rows", after-before)
	}
	dev(0, "--existing")
}
