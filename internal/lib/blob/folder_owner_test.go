package blob_test

import (
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
	"testing"

	"github.com/inboxd/inboxd/internal/lib/blob"
)

const serviceUser = 4321

func succeed(t *testing.T, errs ...error) {
	t.Helper()
	for _, err := range errs {
		if err != nil {
			t.Fatal(err)
		}
	}
}

// folderOfService returns a folder of another user if the test runs as root, and otherwise one of the test's user.
func folderOfService(t *testing.T) (dir string, user int) {
	t.Helper()
	dir, user = t.TempDir(), os.Geteuid()
	if user == 0 {
		user = serviceUser
	}
	succeed(t, os.Chown(dir, user, -1))
	return dir, user
}

// TestFolderKeepsItsOwner checks that the service's user owns the folders and files that root creates or rewrites.
func TestFolderKeepsItsOwner(t *testing.T) {
	t.Parallel()
	dir, user := folderOfService(t)
	check := func(path string, _ fs.DirEntry, _ error) error {
		info, err := os.Stat(path)
		if err == nil && int(info.Sys().(*syscall.Stat_t).Uid) != user {
			t.Errorf("%s doesn't belong to the service", path)
		}
		return err
	}
	store := blob.Folder(dir + "/spool")
	succeed(t, store.Put(t.Context(), "requests/a", nil), store.Put(t.Context(), "id", nil), filepath.WalkDir(dir, check))

	// A folder of root, to which the service writes through its group.
	succeed(t, os.Chown(string(store), os.Geteuid(), -1), store.Put(t.Context(), "id", nil),
		check(string(store)+"/id", nil, nil))
}

// TestFolderLinks: a link is followed unless it would give its owner access to another user's files.
func TestFolderLinks(t *testing.T) {
	t.Parallel()
	dir, user := folderOfService(t)
	own, _ := folderOfService(t)
	foreign := t.TempDir()
	store := blob.Folder(dir)
	me := os.Geteuid()
	for _, c := range []struct {
		link, target, name string
		owner              int
		followed           bool
	}{
		{"own", own, "own/a", user, true},
		{"operators", foreign, "operators/a", me, true},
		{"planted", foreign, "planted/a", user, user == me},
		{"above", filepath.Dir(foreign), "above/" + filepath.Base(foreign) + "/a", user, user == me},
		{"file", foreign + "/a", "file", user, user == me},
	} {
		link := filepath.Join(dir, c.link)
		succeed(t, os.Symlink(c.target, link), os.Lchown(link, c.owner, -1),
			os.WriteFile(filepath.Join(dir, c.name), []byte("before"), 0o600))
		if _, err := store.Get(t.Context(), c.name, 100); (err == nil) != c.followed {
			t.Errorf("Get(%s) = %v", c.name, err)
		}
		errPut := store.Put(t.Context(), c.name, nil)
		errDelete := store.Delete(t.Context(), c.name)
		if c.followed {
			succeed(t, errPut, errDelete)
		} else if left, _ := os.ReadFile(foreign + "/a"); string(left) != "before" {
			t.Errorf("the file behind %s was changed", c.name)
		}
	}
}
