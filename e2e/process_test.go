package e2e

import (
	"bytes"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/inboxd/inboxd/internal/loopback"
)

// inboxdInPath returns the environment for a shell that finds the test's own binary as inboxd, in a folder of its own.
// That is a link, since a script can't be run while a process that another test starts still has it open, as it was
// being written.
func inboxdInPath(t *testing.T, more ...string) []string {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	if err := os.Symlink(self, filepath.Join(dir, "inboxd")); err != nil {
		t.Fatal(err)
	}
	return append(append(os.Environ(), asInboxd+"=1", "PATH="+dir+":"+os.Getenv("PATH")), more...)
}

// process is an instance that can be killed.
type process struct {
	instance
	cmd    *exec.Cmd
	stderr *lockedBuffer
	exited chan struct{} // closed once the process is gone
}

type lockedBuffer struct {
	mu  sync.Mutex
	buf bytes.Buffer
}

func (b *lockedBuffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.buf.Write(p)
}

func (b *lockedBuffer) String() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.buf.String()
}

// startProcess runs `inboxd serve` as a process on fixed ports, as a restart needs them.
func (w *world) startProcess(t *testing.T, public, admin string, args ...string) *process {
	t.Helper()
	p := &process{stderr: &lockedBuffer{}, exited: make(chan struct{})}
	p.public, p.admin, p.token = "http://"+public, "http://"+admin, w.token
	p.cmd = exec.Command(os.Args[0], append([]string{
		"serve", "--database-url", w.url, "--listen", public,
		"--admin-listen", admin,
	}, args...)...)
	p.cmd.Env = append(os.Environ(), asInboxd+"=1", "INBOXD_SECRET_KEYS="+testKeys)
	p.cmd.Stderr = p.stderr
	if err := p.cmd.Start(); err != nil {
		t.Fatal(err)
	}
	go func() {
		_ = p.cmd.Wait()
		close(p.exited)
	}()
	t.Cleanup(func() {
		p.signal(syscall.SIGKILL)
		<-p.exited
		if t.Failed() {
			t.Logf("log of the process:\n%s", tail(p.stderr.String(), 40))
		}
	})
	eventually(t, "the process is ready", func() bool { return p.probe("/readyz") == http.StatusOK })
	return p
}

func tail(text string, lines int) string {
	all := strings.Split(text, "\n")
	return strings.Join(all[max(0, len(all)-lines):], "\n")
}

func (p *process) signal(s syscall.Signal) { _ = p.cmd.Process.Signal(s) }

func (p *process) kill() {
	p.signal(syscall.SIGKILL)
	<-p.exited
}

func (p *process) running() bool {
	select {
	case <-p.exited:
		return false
	default:
		return true
	}
}

// freeAddresses returns unused loopback addresses.
func freeAddresses(t *testing.T, n int) []string {
	t.Helper()
	var addresses []string
	for range n {
		address, err := loopback.Free()
		if err != nil {
			t.Fatal(err)
		}
		addresses = append(addresses, address.String())
	}
	return addresses
}
