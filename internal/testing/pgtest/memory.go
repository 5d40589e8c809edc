package pgtest

import (
	"os"
	"syscall"
)

// serversParent returns the directory for the servers' files. Each database has hundreds of files, which a file system
// in memory creates and removes much faster. All processes of a run must choose alike, so the file system's size
// decides, and not its free space.
func serversParent() string {
	const memory, enough = "/dev/shm", 6 << 30
	var fs syscall.Statfs_t
	if os.Getenv("TMPDIR") == "" && syscall.Statfs(memory, &fs) == nil && fs.Blocks*uint64(fs.Bsize) >= enough {
		return memory
	}
	return os.TempDir()
}
