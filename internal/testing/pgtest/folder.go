package pgtest

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/inboxd/inboxd/internal/lib/devpg"
)

// folder is the directory that the test processes of one run share. It contains the servers' files and the locks.
type folder struct{ dir string }

// runFolder returns this run's folder, and starts the supervisor that removes it. A run is everything that one go
// command starts. A test binary that was started in another way is its own run. Every private server needs the folder,
// so this is also where a missing PostgreSQL is downloaded.
var runFolder = sync.OnceValues(func() (folder, error) {
	if err := devpg.Provide(context.Background()); err != nil {
		return folder{}, err
	}
	f, err := openFolder(serversParent(), runOwner())
	if err != nil {
		return folder{}, fmt.Errorf("create the folder of the test server: %w", err)
	}
	return f, nil
})

// runOwner returns the process whose exit ends the run.
func runOwner() int {
	if parent := os.Getppid(); programName(parent) == "go" {
		return parent
	}
	return os.Getpid()
}

// programName returns the name of a process's program, or "" if it is unknown.
func programName(pid int) string {
	if text, err := os.ReadFile(fmt.Sprintf("/proc/%d/comm", pid)); err == nil {
		return strings.TrimSpace(string(text))
	}
	out, err := exec.Command("ps", "-o", "comm=", "-p", strconv.Itoa(pid)).Output()
	if err != nil {
		return ""
	}
	return filepath.Base(strings.TrimSpace(string(out)))
}

// folderPrefix returns the prefix of the current user's folder names.
func folderPrefix() string { return fmt.Sprintf("inboxd-pgtest-%d-", os.Geteuid()) }

// openFolder creates or opens the folder of the run that owner started.
func openFolder(parent string, owner int) (folder, error) {
	f := folder{dir: filepath.Join(parent, folderPrefix()+strconv.Itoa(owner))}
	// Other users may traverse the folder but not list it. Under root, the server runs as another user.
	if err := os.Mkdir(f.dir, 0o711); err != nil && !errors.Is(err, os.ErrExist) {
		return folder{}, err
	}
	info, err := os.Lstat(f.dir)
	if err != nil {
		return folder{}, err
	}
	// The name is predictable, and any user can write to the temporary directory.
	if stat, ok := info.Sys().(*syscall.Stat_t); !info.IsDir() || (ok && int(stat.Uid) != os.Geteuid()) {
		return folder{}, fmt.Errorf("%s belongs to someone else", f.dir)
	}
	if err := os.Chmod(f.dir, 0o711); err != nil { // regardless of the umask
		return folder{}, err
	}
	return f, f.supervise(owner)
}

// lock acquires the named lock. The lock is also released when this process exits.
func (f folder) lock(name string) (unlock func(), err error) {
	file, err := os.OpenFile(filepath.Join(f.dir, name+".lock"), os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return nil, fmt.Errorf("lock %s: %w", name, err)
	}
	if err := syscall.Flock(int(file.Fd()), syscall.LOCK_EX); err != nil {
		return nil, fmt.Errorf("lock %s: %w", name, errors.Join(err, file.Close()))
	}
	return func() {
		// Closing isn't enough: a child that was just forked shares the file until it calls exec.
		_ = syscall.Flock(int(file.Fd()), syscall.LOCK_UN)
		_ = file.Close()
	}, nil
}

// supervisor waits for process $1 to exit, stops the servers in folder $2, and removes the folder. It is a shell
// script because no test process lives until the end of the run.
//
// The id in a postmaster.pid may have been reused, so the process's command line must name the folder; a zombie has no
// command line. SIGQUIT is PostgreSQL's immediate shutdown. A test may have left its server and the server's children
// paused, so they are resumed to let them exit.
const supervisor = `
folder=$2 servers=
ours() { # process
	if [ -d /proc/self ]; then
		args=$(tr '\0' ' ' <"/proc/$1/cmdline")
	else
		args=$(ps -ww -o args= -p "$1")
	fi 2>/dev/null
	case $args in *"$folder/"*) return 0 ;; esac
	return 1
}
resume() { # process
	kill -CONT "$1"
	ps -A -o pid= -o ppid= | while read -r child parent; do
		[ "$parent" = "$1" ] && kill -CONT "$child"
	done
}
while kill -0 "$1" 2>/dev/null; do sleep 1 || exit; done
for file in "$folder"/*/data/postmaster.pid; do
	[ -f "$file" ] || continue
	pid=$(head -n 1 "$file")
	if ours "$pid"; then
		kill -QUIT "$pid"
		resume "$pid"
		servers="$servers $pid"
	fi
done 2>/dev/null
for pid in $servers; do
	n=0
	while ours "$pid"; do
		sleep 0.1
		n=$((n + 1))
		[ $n -lt 100 ] || kill -KILL "$pid"
	done
done
rm -rf "$folder"
`

// supervise starts the supervisor unless one is running. The supervisor holds a lock through an inherited file for as
// long as it lives. So a reused process id or a dead supervisor can't be mistaken for a running one.
func (f folder) supervise(owner int) error {
	file, err := tryLock(f.dir)
	if err != nil || file == nil {
		return err
	}
	defer file.Close()
	dir, err := filepath.EvalSymlinks(f.dir) // as it appears in the servers' command lines
	if err != nil {
		return err
	}
	cmd := exec.Command("/bin/sh", "-c", supervisor, "pgtest", strconv.Itoa(owner), dir)
	cmd.Dir = "/"
	cmd.ExtraFiles = []*os.File{file}
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true} // so that Ctrl-C doesn't reach it
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("start the supervisor that removes %s: %w", f.dir, err)
	}
	// Don't wait for it, because it outlives this process.
	if err := cmd.Process.Release(); err != nil {
		return err
	}
	sweep(filepath.Dir(f.dir))
	return nil
}

// tryLock takes a folder's supervisor lock. It returns nil if a supervisor holds the lock.
func tryLock(dir string) (*os.File, error) {
	file, err := os.OpenFile(filepath.Join(dir, "supervisor.lock"), os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return nil, err
	}
	err = syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
	if errors.Is(err, syscall.EWOULDBLOCK) {
		return nil, file.Close()
	}
	if err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return file, nil
}

// sweepAge keeps sweep from removing a new folder whose supervisor is about to start.
const sweepAge = time.Hour

// sweep removes the folders of runs whose supervisor was killed, for example by a reboot. It ignores errors.
func sweep(parent string) {
	old, _ := filepath.Glob(filepath.Join(parent, folderPrefix()+"*"))
	for _, dir := range old {
		info, err := os.Lstat(dir)
		if err != nil || !info.IsDir() || time.Since(info.ModTime()) < sweepAge {
			continue
		}
		file, err := tryLock(dir)
		if err != nil || file == nil {
			continue
		}
		ctx, cancel := context.WithTimeout(context.Background(), cleanupTimeout)
		locks, _ := filepath.Glob(filepath.Join(dir, "*", "lock"))
		for _, lock := range locks {
			_ = devpg.Remove(ctx, filepath.Dir(lock))
		}
		cancel()
		_ = os.RemoveAll(dir)
		_ = file.Close()
	}
}
