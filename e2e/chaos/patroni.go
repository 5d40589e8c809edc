//go:build linux

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"syscall"

	"github.com/inboxd/inboxd/internal/lib/devpg"
)

func (c *cluster) startDatabases(ctx context.Context) error {
	binaries, err := devpg.Find(ctx)
	if err != nil {
		return err
	}
	// Patroni needs all of PostgreSQL's programs, and a folder of PATH may have links to only some of them.
	server, err := filepath.EvalSymlinks(filepath.Join(binaries.Dir, "postgres"))
	if err != nil {
		return err
	}
	c.programs = filepath.Dir(server)
	owner, err := databaseOwner()
	if err != nil {
		return err
	}
	if c.databases, err = c.newNodes(ctx, "postgres", 3, 5432, 8008); err != nil {
		return err
	}
	for _, n := range c.databases {
		n.command = []string{"patroni", "patroni.yml"}
		n.owner = owner
		if owner != nil {
			if err := os.Chown(n.Dir, int(owner.Uid), int(owner.Gid)); err != nil {
				return err
			}
		}
		if err := writeConfig(n, "patroni.yml", map[string]any{
			"Name": n.Name, "Dir": n.Dir, "Address": n.Address, "API": n.API, "Etcd": addresses(c.etcd),
			"Programs": c.programs, "Password": c.password, "Synchronous": c.options.synchronous(),
		}); err != nil {
			return err
		}
		if err := n.start(c.network); err != nil {
			return err
		}
	}
	return c.createDatabase(ctx)
}

// createDatabase creates inboxd's role and database, and waits until all servers have them. A client gives up at the
// first server that doesn't know its role or its database, even if that is a standby.
func (c *cluster) createDatabase(ctx context.Context) error {
	if err := await(ctx, "PostgreSQL has a primary and two standbys", func() error {
		_, err := c.replication(ctx)
		return err
	}); err != nil {
		return err
	}
	_, err := c.sql(ctx, "postgres", "CREATE ROLE inboxd LOGIN PASSWORD '"+c.password+"'",
		"CREATE DATABASE inboxd OWNER inboxd")
	if err != nil {
		return err
	}
	for _, n := range c.databases {
		if err := await(ctx, n.Name+" has the database", func() error {
			_, err := c.psql(ctx, fmt.Sprintf("postgres://inboxd@%s/inboxd", n.Address), "SELECT")
			return err
		}); err != nil {
			return err
		}
	}
	return nil
}

// databaseOwner returns the account postgres if the test runs as root, which PostgreSQL refuses. Otherwise it is nil.
func databaseOwner() (*syscall.Credential, error) {
	if os.Geteuid() != 0 {
		return nil, nil
	}
	account, err := user.Lookup("postgres")
	if err != nil {
		return nil, fmt.Errorf("find an account for PostgreSQL, which doesn't run as root: %w", err)
	}
	uid, uidErr := strconv.ParseUint(account.Uid, 10, 32)
	gid, gidErr := strconv.ParseUint(account.Gid, 10, 32)
	return &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}, errors.Join(uidErr, gidErr)
}

// databaseURL lists all servers, as docs/scaling.md recommends. The password is in PGPASSWORD.
func (c *cluster) databaseURL(role string) string {
	return fmt.Sprintf("postgres://%[1]s@%s/%[1]s?target_session_attrs=read-write", role, addresses(c.databases))
}

// sql runs statements on the primary, in the database that is named after the role.
func (c *cluster) sql(ctx context.Context, role string, statements ...string) (string, error) {
	return c.psql(ctx, c.databaseURL(role), statements...)
}

func (c *cluster) psql(ctx context.Context, url string, statements ...string) (string, error) {
	args := []string{"-XAtq", "--set=ON_ERROR_STOP=1", url}
	for _, statement := range statements {
		args = append(args, "--command", statement)
	}
	cmd := exec.CommandContext(ctx, filepath.Join(c.programs, "psql"), args...)
	cmd.Env = []string{"PGPASSWORD=" + c.password, "PGCONNECT_TIMEOUT=5"}
	return output(cmd)
}

// serverStatus is a response of Patroni's REST API.
type serverStatus struct {
	Timeline int
	XLog     struct {
		Location int64 // on a primary
		Replayed int64 `json:"replayed_location"` // on a standby
	}
	Replication []standbyStatus
}

type standbyStatus struct{ State string }

// patroniStatus returns an error unless the server has the role that the path names, such as /primary.
func patroniStatus(ctx context.Context, n *node, path string) (status serverStatus, err error) {
	body, err := get(ctx, n.API, path, "")
	if err != nil {
		return status, err
	}
	return status, json.Unmarshal(body, &status)
}

// primaryAmong returns the server that owns Patroni's leader lock.
func primaryAmong(ctx context.Context, servers []*node) (*node, serverStatus, error) {
	for _, n := range servers {
		if status, err := patroniStatus(ctx, n, "/primary"); err == nil {
			return n, status, nil
		}
	}
	return nil, serverStatus{}, errors.New("there is no primary")
}

// roles describes servers that all work.
type roles struct {
	primary  *node
	standbys []*node      // the synchronous standby is first
	status   serverStatus // of the primary
}

// replication returns the servers' roles, or an error unless both standbys are streaming from a primary.
func (c *cluster) replication(ctx context.Context) (roles, error) {
	primary, status, err := primaryAmong(ctx, c.databases)
	if err != nil {
		return roles{}, err
	}
	r := roles{primary: primary, standbys: without(c.databases, primary), status: status}
	streaming := slices.DeleteFunc(status.Replication, func(s standbyStatus) bool { return s.State != "streaming" })
	if len(streaming) != len(r.standbys) {
		return r, fmt.Errorf("%d standbys are streaming from %s", len(streaming), primary.Name)
	}
	if !c.options.synchronous() {
		return r, nil
	}
	for range r.standbys {
		if _, err := patroniStatus(ctx, r.standbys[0], "/synchronous"); err == nil {
			return r, nil
		}
		slices.Reverse(r.standbys)
	}
	return r, errors.New("no standby is synchronous")
}

// replayed returns nil if both standbys have replayed everything that the primary had written when r was read.
func (r roles) replayed(ctx context.Context) error {
	for _, n := range r.standbys {
		status, err := patroniStatus(ctx, n, "/patroni")
		if err != nil {
			return err
		}
		if behind := r.status.XLog.Location - max(status.XLog.Replayed, status.XLog.Location); behind > 0 {
			return fmt.Errorf("%s is %d bytes behind", n.Name, behind)
		}
	}
	return nil
}

func without(nodes []*node, excluded ...*node) []*node {
	return slices.DeleteFunc(slices.Clone(nodes), func(n *node) bool { return slices.Contains(excluded, n) })
}
