//go:build linux

package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"runtime"
	"syscall"
)

// supervisorVariable is set in the environment of the child process that runs the test.
const supervisorVariable = "CHAOS_SUPERVISED"

const prSetChildSubreaper = 36 // from linux/prctl.h

// supervise runs this program again as a child, and returns its exit status. However the child ends, none of its
// processes is left afterwards. With namespaces, the child gets a network that has no link to the machine's, and its
// own mounts. The kernel removes both with their last process.
//
// Patroni detaches PostgreSQL from itself. The supervisor adopts such processes, so that they can still be found, and
// reaps them, because PostgreSQL doesn't start while its predecessor is a zombie.
func supervise(namespaces bool) (int, error) {
	runtime.LockOSThread() // Pdeathsig is sent when the thread ends
	if _, _, errno := syscall.RawSyscall(syscall.SYS_PRCTL, prSetChildSubreaper, 1, 0); errno != 0 {
		return 0, fmt.Errorf("become a subreaper: %w", errno)
	}
	child := exec.Command("/proc/self/exe", os.Args[1:]...)
	child.Args[0], child.Env = os.Args[0], append(os.Environ(), supervisorVariable+"=1")
	child.Stdout = os.Stdout
	child.Stderr = os.Stderr
	child.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGTERM}
	if namespaces {
		child.SysProcAttr.Unshareflags = syscall.CLONE_NEWNET | syscall.CLONE_NEWNS | syscall.CLONE_NEWIPC
	}
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	if err := child.Start(); err != nil {
		return 0, fmt.Errorf("start the test: %w", err)
	}
	go func() {
		for range signals {
			_ = child.Process.Signal(syscall.SIGTERM)
		}
	}()
	exit := -1
	for {
		var status syscall.WaitStatus
		pid, err := syscall.Wait4(-1, &status, 0, nil)
		switch {
		case errors.Is(err, syscall.ECHILD):
			return exit, nil
		case err != nil && !errors.Is(err, syscall.EINTR):
			return 0, fmt.Errorf("wait for the test: %w", err)
		case pid == child.Process.Pid && status.Exited():
			exit = status.ExitStatus()
		case pid == child.Process.Pid:
			exit = 2
		}
		if exit >= 0 {
			signalAll(descendants(os.Getpid()), syscall.SIGKILL)
		}
	}
}
