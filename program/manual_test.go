package program

import (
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
	"regexp/syntax"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/inboxd/inboxd/postgres/pgtest"
)

var (
	// pageRow is a row of the README's table of pages.
	pageRow = regexp.MustCompile(`(?m)^\| \[[^\]]+\]\((docs/[\w-]+\.md)\) \|`)
	// typedBlock is what a reader types. Commands for another machine, such as docker's, are in blocks of console.
	typedBlock = regexp.MustCompile("(?ms)^```sh\n(.*?)^```$")
	codeBlocks = regexp.MustCompile("(?ms)^```.*?^```$")
	linkTarget = regexp.MustCompile(`\]\(([^)\s]+)\)`)
	heading    = regexp.MustCompile(`(?m)^#+ (.+)$`)
	notInSlug  = regexp.MustCompile(`[^\p{L}\p{N} _-]`)
	quotedWord = regexp.MustCompile(`'[^']*'|\S+`)
	inCode     = regexp.MustCompile("`inboxd ([^`]+)`")
	nameInCode = regexp.MustCompile("`([a-zA-Z][\\w./]*)`")
	// directModule is a module that the code imports itself, without its host and version.
	directModule = regexp.MustCompile(`(?m)^\t(?:github\.com/)?(\S+?)(?:/v\d+)? v\S+$`)
)

// manual returns the README and the pages that its table lists, in its order.
func manual(t *testing.T) (pages []string) {
	t.Helper()
	for _, row := range pageRow.FindAllStringSubmatch(string(readFile(t, "../README.md")), -1) {
		pages = append(pages, row[1])
	}
	return append([]string{"README.md"}, pages...)
}

// TestManualPages: the README stays short, its figures are those of the benchmarks, its table lists each page once, and
// each link leads to a file and a heading.
func TestManualPages(t *testing.T) {
	t.Parallel()
	readme := readFile(t, "../README.md")
	if lines := strings.Count(string(readme), "\n"); lines >= 150 || len(readme) > 12<<10 {
		t.Errorf("README.md has %d lines and %d bytes; the reference belongs on a page under docs", lines, len(readme))
	}
	benchmarks := string(readFile(t, "../docs/benchmarks.md"))
	for _, figure := range regexp.MustCompile(`\d+,\d+`).FindAllString(string(readme), -1) {
		if !strings.Contains(benchmarks, strings.ReplaceAll(figure, ",", "")) {
			t.Errorf("README.md has the figure %s, and docs/benchmarks.md doesn't", figure)
		}
	}
	listed := manual(t)[1:]
	there, err := filepath.Glob("../docs/*.md")
	if err != nil {
		t.Fatal(err)
	}
	// The plan of what is being built is for developers, and goes with the work.
	there = slices.DeleteFunc(there, func(page string) bool { return page == "../docs/plan.md" })
	for i := range there {
		there[i] = strings.TrimPrefix(there[i], "../")
	}
	if slices.Sort(listed); !slices.Equal(listed, there) {
		t.Errorf("README.md lists the pages\n%v\nand docs has\n%v", listed, there)
	}
	headings := func(file string) (slugs []string) {
		for _, h := range heading.FindAllStringSubmatch(codeBlocks.ReplaceAllString(string(readFile(t, file)), ""), -1) {
			slugs = append(slugs, strings.ReplaceAll(notInSlug.ReplaceAllString(strings.ToLower(h[1]), ""), " ", "-"))
		}
		return slugs
	}
	for _, page := range append(append(there, designPages(t)...), "README.md", "CONTRIBUTING.md", "CHANGELOG.md") {
		text := codeBlocks.ReplaceAllString(string(readFile(t, "../"+page)), "")
		for _, link := range linkTarget.FindAllStringSubmatch(text, -1) {
			if strings.Contains(link[1], "://") {
				continue
			}
			path, anchor, _ := strings.Cut(link[1], "#")
			file := filepath.Join("..", filepath.Dir(page), path)
			if path == "" {
				file = "../" + page
			}
			if _, err := os.Stat(file); err != nil {
				t.Errorf("%s links to %s: %v", page, link[1], err)
			} else if anchor != "" && !slices.Contains(headings(file), anchor) {
				t.Errorf("%s links to %s, and there is no such heading", page, link[1])
			}
		}
	}
}

// designPages returns the pages for those who change the code.
func designPages(t *testing.T) []string {
	t.Helper()
	pages, err := filepath.Glob("../docs/design/*.md")
	if err != nil {
		t.Fatal(err)
	}
	for i := range pages {
		pages[i] = strings.TrimPrefix(pages[i], "../")
	}
	return append(pages, "ARCHITECTURE.md")
}

// TestDesignNamesWhatThereIs: each name in code on a design page is a file or stands in the code, and each module that
// go.mod requires has its reason.
func TestDesignNamesWhatThereIs(t *testing.T) {
	t.Parallel()
	code := make(map[string]bool)
	endsWord := func(r rune) bool { return !syntax.IsWordChar(r) }
	err := filepath.WalkDir("..", func(path string, file fs.DirEntry, err error) error {
		if err == nil && slices.Contains([]string{".go", ".sql", ".yaml"}, filepath.Ext(path)) {
			for word := range strings.FieldsFuncSeq(string(readFile(t, path)), endsWord) {
				code[word] = true
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, page := range designPages(t) {
		for _, name := range nameInCode.FindAllStringSubmatch(string(readFile(t, "../"+page)), -1) {
			_, err := os.Stat("../" + name[1])
			if last := name[1][strings.LastIndex(name[1], ".")+1:]; err != nil && !code[last] {
				t.Errorf("%s names %s, which isn't there", page, name[1])
			}
		}
	}
	reasons := string(readFile(t, "../docs/design/dependencies.md"))
	for _, module := range directModule.FindAllStringSubmatch(string(readFile(t, "../go.mod")), -1) {
		if !strings.Contains(reasons, module[1]) {
			t.Errorf("docs/design/dependencies.md doesn't say why inboxd needs %s", module[1])
		}
	}
}

// TestManualNamesCommands: each command that a sentence or a table of the manual names is one that inboxd knows,
// flags included.
func TestManualNamesCommands(t *testing.T) {
	t.Parallel()
	for _, page := range manual(t) {
		for _, command := range inCode.FindAllStringSubmatch(string(readFile(t, "../"+page)), -1) {
			line, _, _ := strings.Cut(command[1], "[") // what may be left out
			words := quotedWord.FindAllString(line, -1)
			for i, word := range words {
				words[i], _, _ = strings.Cut(strings.Trim(word, "'"), `\|`) // the first of several
			}
			var out lockedBuffer
			if status := Run(t.Context(), append(words, "--help"), &out, &out, nil); status != 0 {
				t.Errorf("%s names `inboxd %s`: %s", page, command[1], tail(out.String(), 3))
			}
		}
	}
}

// TestManualExplains: an operator finds each reason of a refusal, each class of a failed attempt, and each notice.
func TestManualExplains(t *testing.T) {
	t.Parallel()
	code := sources(t)
	for page, said := range map[string]string{
		"../docs/operating.md":  `(?:\b(?:Reason|Class) += |s\.fail\(w, [\w.]+, )"(\w+)"`,
		"../docs/monitoring.md": `\bNoticeType += "([\w.]+)"`,
	} {
		text, found := string(readFile(t, page)), regexp.MustCompile(said).FindAllStringSubmatch(code, -1)
		if len(found) < 8 {
			t.Errorf("the code says only %q of what %s explains", found, page)
		}
		for _, name := range found {
			if !strings.Contains(text, "`"+name[1]+"`") {
				t.Errorf("%s doesn't explain %s", page, name[1])
			}
		}
	}
}

// TestManualCommands types what the README and the pages tell a reader to type, as it stands and in their order, into
// one shell, with a new database.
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
	defer func() { _ = syscall.Kill(-shell.Process.Pid, syscall.SIGKILL) }() // what it left running
	if err := shell.Wait(); err != nil {
		t.Errorf("%v:\n%s", err, tail(string(readFile(t, out.Name())), 40))
	}
}

// machine stands in for the ports that the manual names, which other programs of this machine may have: a proxy that
// leads the public and the operators' ports to those of the test, and all others to a handler.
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
			w.WriteHeader(http.StatusBadGateway) // nobody listens yet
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
