// Package owned reads and writes a service's files, also in a command that runs as root. What root creates gets the
// owner of its folder, so that the service can use it. That user can plant links, so root follows a user's link only to
// that user's folders. For other users, the package behaves like package os.
package owned

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
)

// Folder is an open folder. Its methods stay in it, even if its path is replaced by a link.
type Folder struct{ *os.Root }

func isRoot() bool { return os.Geteuid() == 0 }

func ownerOf(info fs.FileInfo) int { return int(info.Sys().(*syscall.Stat_t).Uid) }

func isLink(info fs.FileInfo) bool { return info.Mode()&fs.ModeSymlink != 0 }

func asFolder(root *os.Root, err error) (Folder, error) { return Folder{root}, err }

// OpenFolder opens a folder that exists.
func OpenFolder(path string) (Folder, error) {
	name := filepath.Base(path)
	if !isRoot() || name == "." || !filepath.IsLocal(name) {
		return asFolder(os.OpenRoot(path))
	}
	parent, err := OpenFolder(filepath.Dir(path))
	if errors.Is(err, fs.ErrPermission) { // root has no privileges here, as in some containers and on NFS
		return asFolder(os.OpenRoot(path))
	}
	if err != nil {
		return Folder{}, err
	}
	defer parent.Close()
	if info, err := parent.Lstat(name); err == nil && isLink(info) {
		return followLink(path, ownerOf(info))
	}
	return asFolder(parent.OpenRoot(name))
}

func followLink(path string, owner int) (Folder, error) {
	f, err := asFolder(os.OpenRoot(path))
	if err != nil || owner == 0 {
		return f, err
	}
	if info, err := f.Stat("."); err != nil || ownerOf(info) != owner {
		_ = f.Close()
		return Folder{}, fmt.Errorf("root doesn't follow the link %s, because its owner doesn't own its target; "+
			"if the link is right, run `chown -h root` on it", path)
	}
	return f, nil
}

// MakeFolder is like OpenFolder, but creates missing folders and writes their names to the disk.
func MakeFolder(path string) (Folder, error) {
	if f, err := OpenFolder(path); !errors.Is(err, fs.ErrNotExist) {
		return f, err
	}
	parent, err := MakeFolder(filepath.Dir(path))
	if err != nil {
		return Folder{}, err
	}
	defer parent.Close()
	name := filepath.Base(path)
	if err := parent.Mkdir(name, 0o750); err == nil {
		parent.handOver(func(user, group int) error { return parent.Lchown(name, user, group) }, ".")
	} else if !errors.Is(err, fs.ErrExist) {
		return Folder{}, err
	}
	if err := parent.sync(); err != nil {
		return Folder{}, err
	}
	return OpenFolder(path)
}

// handOver calls chown with the owner of the first of the names that isn't root's, if the process runs as root.
func (f Folder) handOver(chown func(user, group int) error, names ...string) {
	if !isRoot() {
		return
	}
	for _, name := range names {
		if info, err := f.Lstat(name); err == nil && ownerOf(info) != 0 {
			// A service that runs as root must keep working where owners can't be changed.
			_ = chown(ownerOf(info), int(info.Sys().(*syscall.Stat_t).Gid))
			return
		}
	}
}

// PartPrefix begins the names of files that are still being written.
const PartPrefix = ".part-"

// Write writes a file with mode 0600, atomically and durably. publish gives it its name: f.Rename replaces an existing
// file and keeps its owner, and f.Link fails with fs.ErrExist.
func (f Folder) Write(name string, content []byte, publish func(from, to string) error) error {
	part := PartPrefix + rand.Text()
	file, err := f.OpenFile(part, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	f.handOver(file.Chown, name, ".")
	_, err = file.Write(content)
	if err = errors.Join(err, file.Sync(), file.Close()); err == nil {
		err = publish(part, name)
	}
	_ = f.Remove(part)
	if err != nil {
		return err
	}
	return f.sync()
}

func (f Folder) sync() error {
	dir, err := f.Open(".")
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}

// Open is like os.Open. Root must not read through a user's link, because it may write a copy that the user can read.
func Open(path string) (*os.File, error) {
	if !isRoot() {
		return os.Open(path)
	}
	f, err := OpenFolder(filepath.Dir(path))
	if err != nil {
		return nil, err
	}
	defer f.Close()
	if info, err := f.Lstat(filepath.Base(path)); err == nil && isLink(info) && ownerOf(info) == 0 {
		return os.Open(path)
	}
	return f.Open(filepath.Base(path))
}

// Remove is like os.Remove.
func Remove(path string) error {
	f, err := OpenFolder(filepath.Dir(path))
	if err != nil {
		return err
	}
	defer f.Close()
	return f.Remove(filepath.Base(path))
}

// Explain adds the folder to an error from within it, and says how to get access if that is what is missing.
func Explain(folder string, err error) error {
	advice := ""
	switch {
	case err == nil:
		return nil
	case errors.Is(err, syscall.EROFS):
		advice = "; under systemd, create the folder for inboxd's user, and add ReadWritePaths=" + folder +
			" with `systemctl edit inboxd`; in a container, mount a volume there"
	case errors.Is(err, fs.ErrPermission):
		advice = "; give the folder and its files to inboxd's user with chown -R; under systemd, choose one outside " +
			"/home and /root, which ProtectHome hides"
	}
	return fmt.Errorf("%s: %w%s", folder, err, advice)
}
