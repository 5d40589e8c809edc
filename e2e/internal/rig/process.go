package rig

import (
	"bytes"
	"cmp"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/inboxd/inboxd/internal/lib/loopback"
)

// Process is an instance that can be killed.
type Process struct {
	Instance
	Cmd    *exec.Cmd
	stderr *LockedBuffer
	Exited chan struct{} // closed once the process is gone
}

// LockedBuffer is a buffer that is safe for concurrent use.
type LockedBuffer struct {
	mu  sync.Mutex
	buf bytes.Buffer
}

func (b *LockedBuffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.buf.Write(p)
}

func (b *LockedBuffer) String() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.buf.String()
}

// StartProcess runs `inboxd serve` as a process on fixed ports, as a restart needs them.
func (w *World) StartProcess(t testing.TB, public, admin string, args ...string) *Process {
	t.Helper()
	p := &Process{stderr: &LockedBuffer{}, Exited: make(chan struct{})}
	p.Public = "http://" + public
	p.Admin = "http://" + admin
	p.Token = w.Token
	p.Cmd = exec.Command(cmp.Or(w.Program, os.Args[0]), append([]string{
		"serve", "--database-url", w.URL, "--listen", public,
		"--admin-listen", admin,
	}, args...)...)
	p.Cmd.Env = append(os.Environ(), AsInboxd+"=1", "INBOXD_SECRET_KEYS="+SecretKeys)
	p.Cmd.Env = append(p.Cmd.Env, w.Env...)
	p.Cmd.Stderr = p.stderr
	if err := p.Cmd.Start(); err != nil {
		t.Fatal(err)
	}
	go func() {
		_ = p.Cmd.Wait()
		close(p.Exited)
	}()
	t.Cleanup(func() {
		p.Signal(syscall.SIGKILL)
		<-p.Exited
		if !w.Stranded {
			WantNoRepair(t, p.Log())
		}
		if t.Failed() {
			t.Logf("log of the process:\n%s", LastLines(p.stderr.String(), 40))
		}
	})
	Eventually(t, "the process is ready", func() bool { return p.Probe("/readyz") == http.StatusOK })
	return p
}

// Log returns what the process has logged.
func (p *Process) Log() string { return p.stderr.String() }

// LastLines returns the end of a text.
func LastLines(text string, lines int) string {
	all := strings.Split(text, "\n")
	return strings.Join(all[max(0, len(all)-lines):], "\n")
}

// Signal sends a signal to the process.
func (p *Process) Signal(s syscall.Signal) { _ = p.Cmd.Process.Signal(s) }

// Kill kills the process and waits until it is gone.
func (p *Process) Kill() {
	p.Signal(syscall.SIGKILL)
	<-p.Exited
}

// Running reports whether the process is alive.
func (p *Process) Running() bool {
	select {
	case <-p.Exited:
		return false
	default:
		return true
	}
}

// FreeAddresses returns unused loopback addresses.
func FreeAddresses(t testing.TB, n int) []string {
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
