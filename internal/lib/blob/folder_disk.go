package blob

import (
	"os"
	"path/filepath"
	"strings"
	"syscall"
)

// The types of Linux's file systems, from linux/magic.h.
const (
	tmpfs     = 0x01021994
	overlayfs = 0x794c7630
)

// Space returns the bytes of the folder's disk that an ordinary user can still write, and those that are used.
func (f Folder) Space() (free, used uint64, err error) {
	var disk syscall.Statfs_t
	err = syscall.Statfs(f.nearest(), &disk)
	return disk.Bavail * uint64(disk.Bsize), (disk.Blocks - disk.Bfree) * uint64(disk.Bsize), err
}

// WhyTemporary says why a restart may erase the folder, or returns "".
func (f Folder) WhyTemporary() string {
	var disk syscall.Statfs_t
	path := f.nearest()
	_ = syscall.Statfs(path, &disk) // the spool's own check reports a folder that can't be used
	switch {
	case disk.Type == overlayfs:
		return "is in a container's own layer"
	case disk.Type == tmpfs:
		return "is in memory"
	case os.Getenv("DYNO") != "":
		return "is on a dyno's disk"
	}
	for _, temporary := range []string{os.TempDir(), "/tmp", "/var/tmp"} {
		if resolved, err := filepath.EvalSymlinks(temporary); err == nil && strings.HasPrefix(path+"/", resolved+"/") {
			return "is below " + temporary
		}
	}
	return ""
}

// nearest returns the folder's path without links, or that of its nearest parent that exists.
func (f Folder) nearest() string {
	for path := string(f); ; path = filepath.Dir(path) {
		if resolved, err := filepath.EvalSymlinks(path); err == nil || path == filepath.Dir(path) {
			return resolved
		}
	}
}
