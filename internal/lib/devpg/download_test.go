package devpg

import (
	"archive/tar"
	"archive/zip"
	"bufio"
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/inboxd/inboxd/internal/lib/shell"
	"github.com/inboxd/inboxd/internal/testing/installed"
)

// The tests that unpack and run programs aren't parallel, for the reason that TestFindOrder gives.

// repository serves an archive with wrappers of the real programs, under every name.
type repository struct {
	*httptest.Server
	archive   archive
	published string // the checksum beside the archive; "" is a 404
	downloads atomic.Int64
}

func newRepository(t *testing.T) *repository {
	t.Helper()
	jar := wrappersJAR(t)
	r := &repository{}
	r.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, request *http.Request) {
		switch {
		case strings.HasSuffix(request.URL.Path, ".jar"):
			r.downloads.Add(1)
			_, _ = w.Write(jar)
		case r.published == "":
			http.NotFound(w, request)
		default:
			fmt.Fprintln(w, r.published)
		}
	}))
	t.Cleanup(r.Close)
	r.archive = archive{url: r.URL + "/postgres.jar", checksum: fmt.Sprintf("%x", sha256.Sum256(jar))}
	return r
}

func wrappersJAR(t *testing.T) []byte {
	t.Helper()
	check := func(errs ...error) {
		if err := errors.Join(errs...); err != nil {
			t.Fatal(err)
		}
	}
	real, err := Find(t.Context())
	check(err)
	var jar bytes.Buffer
	files := zip.NewWriter(&jar)
	file, err := files.Create("postgres.txz")
	check(err)
	var plain bytes.Buffer
	tarball := tar.NewWriter(&plain)
	for _, name := range []string{"initdb", "postgres"} {
		script := fmt.Sprintf("#!/bin/sh\nexec %s \"$@\"\n", shell.Quote(real.path(name)))
		check(tarball.WriteHeader(&tar.Header{Name: "lib/" + name, Mode: 0o755, Size: int64(len(script))}))
		_, err := tarball.Write([]byte(script))
		check(err)
		check(tarball.WriteHeader(&tar.Header{Name: "bin/" + name, Typeflag: tar.TypeSymlink, Linkname: "../lib/" + name}))
	}
	xz := exec.CommandContext(t.Context(), installed.Program(t, "xz"), "-c")
	xz.Stdin = &plain
	xz.Stdout = file
	check(tarball.Close(), xz.Run(), files.Close())
	return jar.Bytes()
}

func TestEnsureNothing(t *testing.T) {
	t.Parallel()
	empty := httptest.NewServer(http.NotFoundHandler())
	defer empty.Close()
	from := archiveFor(empty.URL, platform())
	_, _, err := Ensure(t.Context(), Options{Dir: testDir(t), archive: from, places: nowhere(t)})
	if !errors.Is(err, ErrNotFound) {
		t.Fatalf("Ensure = %v, want ErrNotFound", err)
	}
	for _, way := range []string{"INBOXD_DATABASE_URL", "initdb and postgres are in PATH", "download it", empty.URL} {
		if !strings.Contains(err.Error(), way) {
			t.Errorf("Ensure = %v, want it to name %q", err, way)
		}
	}
}

func TestEnsureDownload(t *testing.T) {
	r := newRepository(t)
	path := testDir(t)
	o := Options{Dir: testDir(t), Settings: throwaway, archive: r.archive, places: places{lookPath: lookIn(path)}}
	run := func(when, statement string) {
		t.Helper()
		url, stop, err := Ensure(t.Context(), o)
		if err != nil {
			t.Fatalf("%s, Ensure = %v", when, err)
		}
		mustQuery(t, url, statement)
		if err := stop(t.Context()); err != nil {
			t.Fatalf("%s, stop = %v", when, err)
		}
	}
	run("at first", "CREATE TABLE kept (n int)")
	r.Close()
	run("without the repository", "SELECT count(*) FROM kept")
	fakePrograms(t, path, "99.1")
	run("after another version is installed", "SELECT count(*) FROM kept")
}

func TestDownloadNeedsItsChecksum(t *testing.T) {
	r := newRepository(t)
	for name, c := range map[string]struct{ platform, published, want string }{
		"the server vouches for another file":     {"linux-amd64", r.archive.checksum, checksums["linux-amd64"]},
		"another file without a published sum":    {"darwin-arm64v8", "", checksums["darwin-arm64v8"]},
		"an unlisted platform":                    {"linux-other", r.archive.checksum, ""},
		"an unlisted platform with a wrong sum":   {"linux-other", "0123", `instead of "0123"`},
		"an unlisted platform without a checksum": {"linux-other", "", ".sha256 answered 404"},
	} {
		r.published = c.published
		dir := testDir(t)
		_, err := download(t.Context(), dir, archiveFor(r.URL, c.platform), func(string) {})
		if (err == nil) != (c.want == "") || !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%s: download = %v, want %q", name, err, c.want)
		}
		if left, _ := os.ReadDir(dir); err != nil && len(left) > 0 {
			t.Errorf("%s: the refused archive has left %v", name, left)
		}
	}
}

func TestDownloadCancelled(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	slow := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		cancel()
		<-r.Context().Done()
	}))
	defer slow.Close()
	_, err := download(ctx, t.TempDir(), archiveFor(slow.URL, platform()), func(string) {})
	if !errors.Is(err, context.Canceled) {
		t.Errorf("download = %v, want context.Canceled", err)
	}
}

func TestWaitForAnotherDownloadCancelled(t *testing.T) {
	t.Parallel()
	other, err := os.Open(t.TempDir())
	if err == nil {
		err = awaitLock(t.Context(), other, nil)
	}
	if err != nil {
		t.Fatal(err)
	}
	defer unlockDir(other)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var said string
	_, err = download(ctx, other.Name(), archive{url: "unused"}, func(line string) { said = line; cancel() })
	if !errors.Is(err, context.Canceled) || !strings.Contains(said, "waiting for another process") {
		t.Errorf("download = %v after saying %q, want context.Canceled while it waits", err, said)
	}
}

func TestOnlyASilentDownloadEnds(t *testing.T) {
	t.Parallel()
	for pause, want := range map[time.Duration]string{maxSilence / 2: "xxxx <nil>", maxSilence * 2: "sent nothing"} {
		synctest.Test(t, func(t *testing.T) {
			near, far := net.Pipe()
			var server sync.WaitGroup
			defer server.Wait()
			server.Go(func() {
				defer far.Close()
				_, _ = http.ReadRequest(bufio.NewReader(far))
				fmt.Fprint(far, "HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\n")
				for range 4 {
					time.Sleep(pause)
					fmt.Fprint(far, "x")
				}
			})
			dial := func(context.Context, string, string) (net.Conn, error) { return near, nil }
			body, err := get(t.Context(), &http.Client{Transport: &http.Transport{DialContext: dial}}, "http://maven.test")
			if got := fmt.Sprintf("%s %v", body, err); !strings.Contains(got, want) {
				t.Errorf("with pauses of %s, get = %s, want %s", pause, got, want)
			}
		})
	}
}

// The packages of one go test all ask for PostgreSQL at the same time.
func TestConcurrentCallersShareADownload(t *testing.T) {
	r := newRepository(t)
	dir := testDir(t)
	fakePrograms(t, filepath.Join(dir, "postgresql.new", "bin"), "17.5") // the remains of an interrupted download
	var callers sync.WaitGroup
	for range 4 {
		callers.Go(func() {
			if _, err := download(t.Context(), dir, r.archive, func(string) {}); err != nil {
				t.Error(err)
			}
		})
	}
	callers.Wait()
	if r.downloads.Load() != 1 {
		t.Errorf("PostgreSQL was downloaded %d times, want once", r.downloads.Load())
	}
}
