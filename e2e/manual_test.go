package e2e

import (
	"cmp"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"github.com/inboxd/inboxd/postgres/pgtest"
)

var (
	// pageRow is a row of the README's tables of pages.
	pageRow = regexp.MustCompile(`(?m)^\| \[[^\]]+\]\((docs/[\w-]+\.md)\) \|`)
	// typedBlock is what a reader types. Commands for another machine, such as docker's, are in console blocks.
	typedBlock = regexp.MustCompile("(?ms)^```sh\n(.*?)^```$")
	quotedWord = regexp.MustCompile(`'[^']*'|\S+`)
)

// manual returns the README and the pages that its table lists, in its order.
func manual(t *testing.T) (pages []string) {
	t.Helper()
	for _, row := range pageRow.FindAllStringSubmatch(string(readFile(t, "../README.md")), -1) {
		pages = append(pages, row[1])
	}
	return append([]string{"README.md"}, pages...)
}

// TestManualCommands runs the sh blocks of the README and the pages unchanged and in order, in one shell, on a new
// database.
func TestManualCommands(t *testing.T) {
	t.Parallel()
	db := pgtest.New(t)
	worldAt(t, db.URL).exec(t, `DROP SCHEMA public CASCADE; CREATE SCHEMA public`)
	script, first := "set -e\n", ""
	for _, page := range manual(t) {
		text := string(readFile(t, "../"+page))
		for _, at := range typedBlock.FindAllStringSubmatchIndex(text, -1) {
			typed := fmt.Sprintf("\necho '==> %s:%d'\n%s", page, strings.Count(text[:at[2]], "\n")+1, text[at[2]:at[3]])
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

	addresses := freeAddresses(t, 2)
	proxy := machine(t, addresses[0], addresses[1]).URL
	out, err := os.Create(filepath.Join(t.TempDir(), "output"))
	if err != nil {
		t.Fatal(err)
	}
	defer out.Close()
	shell := exec.CommandContext(t.Context(), "sh", "-c", script)
	shell.Dir, shell.Stdout, shell.Stderr = t.TempDir(), out, out
	shell.Env = inboxdInPath(t, "INBOXD_LISTEN="+addresses[0], "INBOXD_ADMIN_LISTEN="+addresses[1],
		"INBOXD_EGRESS_PROXY="+proxy, throughProxy+"="+proxy, "http_proxy="+proxy)
	shell.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	if err := shell.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() { _ = syscall.Kill(-shell.Process.Pid, syscall.SIGKILL) }() // background processes
	if err := shell.Wait(); err != nil {
		t.Errorf("%v:\n%s", err, tail(string(readFile(t, out.Name())), 40))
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
		switch _, port, _ := net.SplitHostPort(asked); port {
		case "8080":
			return public
		case "8081":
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
