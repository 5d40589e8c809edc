package devpg

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strconv"
	"syscall"
)

// account is the user that PostgreSQL's programs run as.
type account struct {
	name     string
	uid, gid uint32
	drop     bool // this process is root and switches to that user
}

// serverAccount returns the current user. For root it returns postgres or, if that user doesn't exist, nobody.
func serverAccount() (account, error) {
	if uid := os.Geteuid(); uid != 0 {
		return account{name: "the current user", uid: uint32(uid), gid: uint32(os.Getegid())}, nil
	}
	for _, name := range []string{"postgres", "_postgres", "nobody"} {
		u, err := user.Lookup(name)
		if err != nil {
			continue
		}
		uid, err1 := strconv.ParseUint(u.Uid, 10, 32)
		gid, err2 := strconv.ParseUint(u.Gid, 10, 32)
		if err := errors.Join(err1, err2); err != nil {
			return account{}, fmt.Errorf("look up user %s: %w", name, err)
		}
		return account{name: "user " + name, uid: uint32(uid), gid: uint32(gid), drop: true}, nil
	}
	return account{name: "user 65534", uid: 65534, gid: 65534, drop: true}, nil
}

// run sets cmd up to run as the account, in dir, in its own session. Ctrl-C signals the terminal's foreground group,
// and the server must keep running while its parent shuts down.
func (a account) run(cmd *exec.Cmd, dir string) {
	cmd.Dir = dir
	// Don't inherit the environment: PGDATA, PGPORT, PGOPTIONS or a locale would change the behaviour.
	cmd.Env = []string{"PATH=" + filepath.Dir(cmd.Path) + ":/usr/bin:/bin", "LC_ALL=C", "TZ=UTC"}
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	if a.drop {
		cmd.SysProcAttr.Credential = &syscall.Credential{Uid: a.uid, Gid: a.gid}
	}
}

// own makes the account the owner of path.
func (a account) own(path string) error {
	if !a.drop {
		return nil
	}
	return os.Chown(path, int(a.uid), int(a.gid))
}

// UnreachableError reports that the user that PostgreSQL runs as can't access a path.
type UnreachableError struct {
	Path   string      // the path that is needed
	Parent string      // the folder that the user can't enter
	Mode   os.FileMode // the mode of Parent
	User   string
}

// Error names the inaccessible folder and the possible fixes.
func (e *UnreachableError) Error() string {
	return fmt.Sprintf("PostgreSQL can't run as root, and %s can't access %s, because %s has mode %04o; use another "+
		"folder, run inboxd as an ordinary user, or use your own PostgreSQL",
		e.User, e.Path, e.Parent, e.Mode.Perm())
}

// checkAccess returns an *UnreachableError if the account can't enter one of the existing parents of path.
func (a account) checkAccess(path string) error {
	if !a.drop {
		return nil
	}
	abs, err := filepath.Abs(path)
	if err != nil {
		return err
	}
	for _, p := range []string{abs, resolved(abs)} {
		for parent := filepath.Dir(p); ; parent = filepath.Dir(parent) {
			info, err := os.Stat(parent)
			if err == nil && !a.canEnter(info) {
				return &UnreachableError{Path: path, Parent: parent, Mode: info.Mode(), User: a.name}
			}
			if parent == filepath.Dir(parent) {
				break
			}
		}
	}
	return nil
}

// canEnter reports whether the account may enter the folder. It ignores access control lists.
func (a account) canEnter(info os.FileInfo) bool {
	stat, ok := info.Sys().(*syscall.Stat_t)
	if !ok {
		return true
	}
	switch {
	case stat.Uid == a.uid:
		return info.Mode()&0o100 != 0
	case stat.Gid == a.gid:
		return info.Mode()&0o010 != 0
	}
	return info.Mode()&0o001 != 0
}

// resolved resolves the symbolic links in the existing part of path.
func resolved(path string) string {
	if r, err := filepath.EvalSymlinks(path); err == nil {
		return r
	}
	dir, base := filepath.Split(path)
	dir = filepath.Clean(dir)
	if dir == path {
		return path
	}
	return filepath.Join(resolved(dir), base)
}
