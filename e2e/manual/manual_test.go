package manual_test

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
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
	"github.com/inboxd/inboxd/postgres/pgtest"
)

var (
	// pageRow is a row of the README's tables of pages.
	pageRow = regexp.MustCompile(`(?m)^\| \[[^\]]+\]\((docs/[\w-]+\.md)\) \|`)
	// typedBlock is what a reader types. Commands for another machine, such as docker's, are in console blocks.
	typedBlock = regexp.MustCompile("(?ms)^```sh\n(.*?)^```$")
	// anyBlock is a fenced block in any language and at any depth, or a line of an indented block.
	anyBlock   = regexp.MustCompile("(?ms)^[ >]*(```|~~~).*?(```|~~~)$|^( {4}|\t)[^\n]*")
	quotedWord = regexp.MustCompile(`'[^']*'|\S+`)
)

// manual returns the README and the pages that its table lists, in its order.
func manual(t *testing.T) (pages []string) {
	t.Helper()
	for _, row := range pageRow.FindAllStringSubmatch(string(rig.ReadFile(t, "../../README.md")), -1) {
		pages = append(pages, row[1])
	}
	return append([]string{"README.md"}, pages...)
}

// TestManualCommands runs the sh blocks of the README and the pages unchanged and in order, in one shell, on a new
// database. They must leave no secret in the folder where they are typed, which is usually a clone.
func TestManualCommands(t *testing.T) {
	t.Parallel()
	db := pgtest.New(t)
	rig.WorldAt(t, db.URL).Exec(t, `DROP SCHEMA public CASCADE; CREATE SCHEMA public`)
	script, first := "set -e\n", ""
	for _, page := range manual(t) {
		text := string(rig.ReadFile(t, "../../"+page))
		for _, at := range typedBlock.FindAllStringSubmatchIndex(text, -1) {
			typed := fmt.Sprintf("\necho '==> %s:%d'\n%s", page, strings.Count(text[:at[2]], "\n")+1, text[at[2]:at[3]])
			if first == "" { // the reader waits for the server
				typed += "curl --silent --fail --retry 300 --retry-delay 1 http://127.0.0.1:8081/readyz\n"
			}
			script += typed
			first = cmp.Or(first, typed)
		}
	}
	// Typed again on another day, the first lines lead to the same installation: its secrets can be opened.
	script += "\nkill $!\nwait\n" + first + "inboxd send shop\n"
	const example = "postgres://inboxd@localhost/inboxd" // is where the reader's own database stands
	if !strings.Contains(script, example) {
		t.Fatalf("the manual doesn't say where %s is given", example)
	}
	script = strings.ReplaceAll(script, example, "'"+db.URL+"'")

	addresses := rig.FreeAddresses(t, 2)
	// The server calls its public URL. setup must not change the settings of a package on this machine.
	script = strings.ReplaceAll(script, "https://hooks.example.com", "http://"+addresses[0])
	if _, err := os.Stat("/etc/inboxd/env"); err == nil {
		script = strings.ReplaceAll(script, "inboxd setup", "inboxd setup --env-file ~/.local/state/inboxd/env")
	}
	proxy := machine(t, addresses[0], addresses[1]).URL
	out, err := os.Create(filepath.Join(t.TempDir(), "output"))
	if err != nil {
		t.Fatal(err)
	}
	defer out.Close()
	shell := exec.CommandContext(t.Context(), "sh", "-c", script)
	shell.Dir, shell.Stdout, shell.Stderr = t.TempDir(), out, out
	shell.Env = rig.InboxdInPath(t, "INBOXD_LISTEN="+addresses[0], "INBOXD_ADMIN_LISTEN="+addresses[1],
		"INBOXD_EGRESS_PROXY="+proxy, rig.ThroughProxy+"="+proxy, "http_proxy="+proxy,
		"HOME="+t.TempDir(), "TMPDIR="+t.TempDir(), "XDG_CONFIG_HOME=", "INBOXD_CONFIG_DIR=")
	shell.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if err := shell.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() { _ = syscall.Kill(-shell.Process.Pid, syscall.SIGKILL) }() // background processes
	if err := shell.Wait(); err != nil {
		t.Errorf("%v:\n%s", err, rig.LastLines(string(rig.ReadFile(t, out.Name())), 40))
	}
	examples := []string{"config/market.yaml", "till.json", "till.yaml"} // these have no real secret
	if left := pathsBelow(t, shell.Dir); !slices.Equal(left, examples) {
		t.Errorf("the commands leave %q in the clone, want only %q", left, examples)
	}
}

// pathsBelow returns the sorted paths of all files below dir, relative to it.
func pathsBelow(t *testing.T, dir string) (paths []string) {
	t.Helper()
	err := fs.WalkDir(os.DirFS(dir), ".", func(path string, file fs.DirEntry, err error) error {
		if err == nil && !file.IsDir() {
			paths = append(paths, path)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return paths
}

// The commands of the README's first block, which is not an sh block because neither fits into a script.
const (
	readmeDev   = "go run ./cmd/inboxd dev"
	readmeTests = "go test ./..."
)

// TestManualBlocksAllRun: a test runs each command block of the pages that a new user follows.
func TestManualBlocksAllRun(t *testing.T) {
	t.Parallel()
	for page, want := range map[string][]string{
		// TestReadmeDev runs the first command, and CI the second.
		"README.md":                 {"```console", readmeDev, readmeTests, "```"},
		"docs/existing-endpoint.md": nil,
	} {
		if !slices.Contains(manual(t), page) {
			t.Errorf("TestManualCommands doesn't run %s", page)
		}
		var others []string
		for _, block := range anyBlock.FindAllString(typedBlock.ReplaceAllString(string(rig.ReadFile(t, "../../"+page)),
			""), -1) {
			others = append(others, strings.Split(strings.TrimSpace(block), "\n")...)
		}
		if !slices.Equal(others, want) {
			t.Errorf("besides its sh blocks, %s has %q, and the tests run %q", page, others, want)
		}
	}
	// The suite can't run itself. CI runs the same command.
	ci := string(rig.ReadFile(t, "../../.ci/run"))
	step := regexp.MustCompile(`(?ms)^step_test\(\) \{$.*?^\}$`).FindString(ci)
	if !strings.Contains(step, "\n\t"+readmeTests+"\n") || strings.Contains(ci, "GOFLAGS") ||
		!regexp.MustCompile(`(?m)^\t+run_beside test `).MatchString(ci) {
		t.Errorf(".ci/run has no step that runs %q", readmeTests)
	}
}

// TestReadmeDev types the README's first command in a clone, and stops it with Ctrl-C. git must ignore all that it
// leaves there, even without the repository's .gitignore.
func TestReadmeDev(t *testing.T) {
	t.Parallel()
	repository, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	// The clone has only the main package. A workspace supplies the others, so the build cache applies to them.
	d := rig.NewDeveloper(t).With("INBOXD_DATABASE_URL=", "INBOXD_LISTEN=127.0.0.1:0", "INBOXD_ADMIN_LISTEN=127.0.0.1:0",
		"GOWORK=", "GOFLAGS=-buildvcs=false")
	d.Dir = rig.DevDir(t)
	if err := os.CopyFS(filepath.Join(d.Dir, "cmd/inboxd"), os.DirFS("../../cmd/inboxd")); err != nil {
		t.Fatal(err)
	}
	d.With("REPOSITORY="+repository).Expect(t, 0, `go mod init clone && go work init . "$REPOSITORY"`)

	shell := exec.CommandContext(t.Context(), "sh", "-c", "exec "+readmeDev)
	shell.Dir, shell.Env, shell.SysProcAttr = d.Dir, d.Env, &syscall.SysProcAttr{Setpgid: true}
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

// machine returns a proxy that replaces the manual's ports, which other programs may be using. It forwards the public
// and the operators' ports to the test's instance, and all others to a handler.
func machine(t *testing.T, public, admin string) *httptest.Server {
	t.Helper()
	down := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
	}))
	t.Cleanup(down.Close)
	where := func(asked string) string {
		switch _, port, _ := net.SplitHostPort(asked); {
		case port == "8080":
			return public
		case port == "8081", asked == admin:
			return admin
		}
		return down.Listener.Addr().String()
	}
	forward := &httputil.ReverseProxy{
		Rewrite: func(r *httputil.ProxyRequest) { r.Out.URL.Host = where(r.In.URL.Host) },
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, _ error) {
			w.WriteHeader(http.StatusBadGateway) // the server hasn't started yet
		},
	}
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodConnect {
			forward.ServeHTTP(w, r)
			return
		}
		out, err := (&net.Dialer{}).DialContext(t.Context(), "tcp", where(r.Host))
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadGateway)
			return
		}
		defer out.Close()
		in, buffered, err := http.NewResponseController(w).Hijack()
		if err != nil {
			return
		}
		defer in.Close()
		_, _ = io.WriteString(in, "HTTP/1.1 200 OK\r\n\r\n")
		go func() { _, _ = io.Copy(out, buffered); _ = out.Close() }()
		_, _ = io.Copy(in, out)
	}))
	t.Cleanup(proxy.Close)
	return proxy
}
