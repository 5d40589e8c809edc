//go:build linux

package main

import (
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"time"
)

// node is one server of the cluster, with all of its processes.
type node struct {
	Name    string
	Dir     string         // its working directory, with its configuration and data
	Address netip.AddrPort // where it serves its clients
	API     netip.AddrPort // Patroni's or inboxd's API, etcd's peer port, SeaweedFS's master, or HAProxy's statistics

	command, env []string
	owner        *syscall.Credential // nil runs it as the current user
	exited       func(error)         // called if its main process ends without having been killed
	leftovers    []string            // the files that it creates outside its folder

	main   *os.Process
	killed *atomic.Bool // whether the current main process was killed
}

func (n *node) logFile() string { return n.Dir + ".log" }

func (n *node) start(network *network) error {
	log, err := os.OpenFile(n.logFile(), os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	defer log.Close()
	args := network.commandOn(n, n.owner, n.command...)
	cmd := exec.Command(args[0], args[1:]...)
	cmd.Dir = n.Dir
	cmd.Stdout = log
	cmd.Stderr = log
	// The caller's environment could name a proxy or another database.
	cmd.Env = append([]string{"PATH=" + os.Getenv("PATH"), "HOME=" + n.Dir}, n.env...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true} // Ctrl-C must reach only the test
	if network.loopback {
		cmd.SysProcAttr.Credential = n.owner
	}
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("start %s: %w", n.Name, err)
	}
	killed := new(atomic.Bool)
	n.main = cmd.Process
	n.killed = killed
	go func() {
		_ = cmd.Wait()
		if !killed.Load() {
			n.exited(fmt.Errorf("%s ended by itself (%s): see %s", n.Name, cmd.ProcessState, n.logFile()))
		}
	}()
	return nil
}

// processes returns the processes of this test that work in the node's folder. PostgreSQL is not a child of its
// Patroni, so the parent doesn't identify the node.
func (n *node) processes() []int {
	return slices.DeleteFunc(descendants(supervisor), func(pid int) bool {
		dir, _ := os.Readlink(filepath.Join("/proc", strconv.Itoa(pid), "cwd"))
		return !strings.HasPrefix(dir+"/", n.Dir+"/")
	})
}

// supervisor is read at the start, because an orphan's parent is a process that the test doesn't own.
var supervisor = os.Getppid()

// freeze stops all processes, including those that are forked meanwhile. The kernel still accepts connections for them.
func (n *node) freeze() (frozen []int) {
	for {
		found := slices.DeleteFunc(n.processes(), func(pid int) bool { return slices.Contains(frozen, pid) })
		if len(found) == 0 {
			return frozen
		}
		signalAll(found, syscall.SIGSTOP)
		frozen = append(frozen, found...)
	}
}

func (n *node) thaw() { signalAll(n.processes(), syscall.SIGCONT) }

// kill ends all processes. It freezes them first, so that none can react to the end of another.
func (n *node) kill() {
	n.killed.Store(true)
	signalAll(n.freeze(), syscall.SIGKILL)
}

// stop ends the node after the test. SIGQUIT makes PostgreSQL release its shared memory and exit immediately.
func (n *node) stop() {
	if n.main == nil {
		return
	}
	n.killed.Store(true)
	_ = n.main.Kill()
	signalAll(n.processes(), syscall.SIGQUIT)
	n.thaw()
	for range 100 {
		if len(n.processes()) == 0 {
			return
		}
		time.Sleep(50 * time.Millisecond)
	}
	n.kill()
}
