//go:build system

package manual_test

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
	"github.com/inboxd/inboxd/internal/lib/shell"
)

// reader types the manual's commands into one shell, on a machine of its own.
type reader struct {
	dir           string // the shell's first folder
	home          string
	public, admin string // the addresses that stand for the ports 8080 and 8081
	databaseURL   string // of the installation; empty with inboxd dev
	appURL        string // the app, which also gets all requests to other hosts and ports

	databases databaseServer // creates the databases that a page needs
	world     *rig.World     // the database, for a scene that needs a superuser; nil on most pages

	app      atomic.Pointer[http.HandlerFunc]
	servers  sync.Map // the addresses from ownServer
	typed    []string // pairs of what a page shows and what this machine has
	printed  []string // the same pairs, reversed
	scripts  string   // the folder of the scripts and their output
	count    int
	keyboard io.Writer
	statuses *bufio.Scanner
}

func newReader(t *testing.T) *reader {
	t.Helper()
	addresses := rig.FreeAddresses(t, 2)
	r := &reader{dir: rig.DevDir(t), home: t.TempDir(), scripts: t.TempDir(), public: addresses[0], admin: addresses[1]}
	r.answer(http.StatusOK)
	app := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) { (*r.app.Load())(w, req) }))
	t.Cleanup(app.Close)
	r.appURL = app.URL
	r.printed = []string{
		r.public, "127.0.0.1:8080", r.admin, "127.0.0.1:8081", r.home, "/home/you", r.dir, "/home/you/work",
	}
	if _, err := os.Stat("/etc/inboxd/env"); err == nil { // setup must not change the settings of an installed package
		r.typed = []string{"inboxd setup", "inboxd setup --env-file ~/.local/state/inboxd/env"}
	}

	proxy := r.network(t, app.Listener.Addr().String()).URL
	sh := exec.Command("sh")
	sh.Dir = r.dir
	sh.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	sh.Env = rig.InboxdInPath(t, "INBOXD_LISTEN="+r.public, "INBOXD_ADMIN_LISTEN="+r.admin, "INBOXD_DATABASE_URL=",
		"INBOXD_EGRESS_PROXY="+proxy, rig.ThroughProxy+"="+proxy, "http_proxy="+proxy, "https_proxy="+proxy,
		"no_proxy=", "NO_PROXY=", "HOME="+r.home, "TMPDIR="+t.TempDir(), "XDG_CONFIG_HOME=", "XDG_STATE_HOME=",
		"INBOXD_CONFIG_DIR=", "CI=", "TZ=UTC", "USER=you")
	keyboard, err := sh.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	statuses, err := sh.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := sh.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = syscall.Kill(-sh.Process.Pid, syscall.SIGKILL) // with its background processes
		_ = sh.Wait()
	})
	r.keyboard, r.statuses = keyboard, bufio.NewScanner(statuses)
	return r
}

// replace lets a text of the page, such as an address, stand for one of this machine, in commands and in their
// output. A later replacement goes before an earlier one.
func (r *reader) replace(shown, actual string) {
	r.typed = slices.Insert(r.typed, 0, shown, actual)
	r.printed = slices.Insert(r.printed, 0, actual, shown)
}

// actual returns a text of the page as it is on this machine.
func (r *reader) actual(shown string) string { return strings.NewReplacer(r.typed...).Replace(shown) }

// serve sets what the app does from now on.
func (r *reader) serve(app http.HandlerFunc) { r.app.Store(&app) }

// answer makes the app answer each request with the status.
func (r *reader) answer(status int) {
	r.serve(func(w http.ResponseWriter, req *http.Request) {
		_, _ = io.Copy(io.Discard, req.Body)
		w.WriteHeader(status)
	})
}

// enter types the commands, and waits for them. The first one that fails ends the shell. The function output returns
// what they and their background processes have printed so far.
func (r *reader) enter(t *testing.T, commands string) (output func() string, ok bool) {
	t.Helper()
	r.count++
	script := filepath.Join(r.scripts, fmt.Sprint(r.count))
	if err := os.WriteFile(script, []byte(r.actual(commands)), 0o600); err != nil {
		t.Fatal(err)
	}
	_, err := fmt.Fprintf(r.keyboard, "set -e; . %[1]s </dev/null >%[1]s.out 2>&1; echo done\n", shell.Quote(script))
	if err != nil {
		t.Fatal(err)
	}
	return func() string {
		return strings.NewReplacer(r.printed...).Replace(string(rig.ReadFile(t, script+".out")))
	}, r.statuses.Scan()
}

// run types commands that must succeed, and returns their output.
func (r *reader) run(t *testing.T, commands string) string {
	t.Helper()
	output, ok := r.enter(t, commands)
	if !ok {
		t.Fatalf("these commands failed:\n%s\n%s", commands, rig.LastLines(output(), 40))
	}
	return output()
}

// try types commands that may fail, in a subshell.
func (r *reader) try(t *testing.T, commands string) (output string, ok bool) {
	t.Helper()
	output = r.run(t, "set +e\n(set -e\n"+commands+"\n)\nprintf '\\n%s' $?")
	end := strings.LastIndex(output, "\n")
	return output[:end], output[end:] == "\n0"
}

// await repeats the commands until they print the text.
func (r *reader) await(t *testing.T, commands, text string) {
	t.Helper()
	rig.Eventually(t, commands+" prints "+text, func() bool {
		output, _ := r.try(t, commands)
		return strings.Contains(output, text)
	})
}

// network returns a proxy that replaces the manual's ports, which other programs may be using. It forwards the public
// and the operators' ports to the reader's instance, and all that the test hasn't replaced to the app.
func (r *reader) network(t *testing.T, app string) *httptest.Server {
	t.Helper()
	where := func(asked string) string {
		switch _, port, _ := net.SplitHostPort(asked); {
		case port == "8080", asked == r.public:
			return r.public
		case port == "8081", asked == r.admin:
			return r.admin
		}
		if _, own := r.servers.Load(asked); own {
			return asked
		}
		return app
	}
	forward := &httputil.ReverseProxy{
		Rewrite:       func(r *httputil.ProxyRequest) { r.Out.URL.Host = where(r.In.URL.Host) },
		FlushInterval: -1,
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

// ownServer returns a free address for a server that the page or its scene starts. Requests to it don't go to the app.
func (r *reader) ownServer(t *testing.T) string {
	t.Helper()
	address := rig.FreeAddresses(t, 1)[0]
	r.servers.Store(address, true)
	return address
}
