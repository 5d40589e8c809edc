package rig

import (
	"fmt"
	"net"
	"net/url"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/inboxd/inboxd/internal/testing/installed"
)

// StartPooler runs PgBouncer in transaction mode in front of a server, and returns the database's URL there. Each of
// overrides is a line of its configuration.
func StartPooler(t *testing.T, databaseURL string, overrides ...string) string {
	t.Helper()
	program := installed.Program(t, "pgbouncer")
	server, err := pgconn.ParseConfig(databaseURL)
	if err != nil {
		t.Fatal(err)
	}
	dir := DevDir(t)
	address := FreeAddresses(t, 1)[0]
	_, port, err := net.SplitHostPort(address)
	if err != nil {
		t.Fatal(err)
	}
	password := ""
	if server.Password != "" {
		password = "password=" + server.Password
	}
	settings := filepath.Join(dir, "pgbouncer.ini")
	if err := os.WriteFile(settings, fmt.Appendf(nil, `[databases]
* = host=%s port=%d user=%s %s
[pgbouncer]
listen_addr = 127.0.0.1
listen_port = %s
unix_socket_dir =
auth_type = any
pool_mode = transaction
default_pool_size = 10
max_client_conn = 1000
%s
`, server.Host, server.Port, server.User, password, port, strings.Join(overrides, "\n")), 0o644); err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(program, settings)
	if os.Geteuid() == 0 { // PgBouncer refuses to run as root, and the server's socket is its own user's
		cmd.SysProcAttr = &syscall.SysProcAttr{Credential: OwnerOf(t, server.Host)}
	}
	log := &LockedBuffer{}
	cmd.Stderr = log
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
		if t.Failed() {
			t.Logf("PgBouncer said:\n%s", log)
		}
	})
	Eventually(t, "the pooler listens", func() bool {
		conn, err := net.Dial("tcp", address)
		return err == nil && conn.Close() == nil
	})
	pooled := url.URL{
		Scheme: "postgres", User: url.User(server.User), Host: address, Path: "/" + server.Database,
		RawQuery: "sslmode=disable",
	}
	return pooled.String()
}

// OwnerOf returns the owner of a folder, or the account "nobody" for a host name.
func OwnerOf(t *testing.T, host string) *syscall.Credential {
	t.Helper()
	if info, err := os.Stat(host); err == nil {
		stat := info.Sys().(*syscall.Stat_t)
		return &syscall.Credential{Uid: stat.Uid, Gid: stat.Gid}
	}
	nobody, err := user.Lookup("nobody")
	if err != nil {
		t.Fatal(err)
	}
	uid, errUID := strconv.ParseUint(nobody.Uid, 10, 32)
	gid, errGID := strconv.ParseUint(nobody.Gid, 10, 32)
	if errUID != nil || errGID != nil {
		t.Fatalf("user nobody is %+v", nobody)
	}
	return &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}
}
