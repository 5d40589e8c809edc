// Package mysqltest gives a test its own database in MariaDB or MySQL.
//
// The first such test in a process starts the server, on a Unix socket in a temporary folder. The server and the
// folder are removed soon after the process exits.
package mysqltest

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"database/sql"
	"encoding/pem"
	"errors"
	"fmt"
	"math/big"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/inboxd/inboxd/internal/lib/loopback"
	"github.com/inboxd/inboxd/internal/testing/installed"
)

// Server is a kind of database server that tests can start.
type Server struct {
	Name  string
	start func() (*running, error)
}

// Servers are MariaDB, as mariadbd on the PATH, and MySQL, as the mysqld that TEST_MYSQLD names.
var Servers = newServers(false)

// TCPServers are like Servers, but also listen on loopback. MySQL treats a Unix socket as secure, so only TCP shows
// whether a driver can send a password.
var TCPServers = newServers(true)

func newServers(tcp bool) []Server {
	return []Server{
		{"MariaDB", sync.OnceValues(func() (*running, error) {
			return start(tcp, "mariadb-install-db", "mariadbd", "/usr/sbin/mariadbd")
		})},
		{"MySQL", sync.OnceValues(func() (*running, error) { return start(tcp, "", os.Getenv("TEST_MYSQLD")) })},
	}
}

// DB is a test's own database.
type DB struct {
	*sql.DB        // its sessions are in UTC
	URL     string // mysql://localhost/…, as an outbox source needs it
	Name    string
	CA      string // the CA file for the server's localhost certificate
	Address string // the host and port of one of TCPServers
}

// New creates an empty database, which is dropped after the test. The test is skipped if the server
// isn't installed.
func (s Server) New(t testing.TB) *DB {
	t.Helper()
	server, err := s.start()
	if errors.Is(err, errMissing) {
		installed.Missing(t, s.Name+" isn't installed; see docs/design/testing.md")
	}
	if err != nil {
		t.Fatalf("mysqltest: %v", err)
	}
	db := &DB{Name: "test_" + strings.ToLower(rand.Text()[:16]), CA: server.socket + ".pem", Address: server.address}
	if _, err := server.admin.ExecContext(t.Context(), "CREATE DATABASE "+db.Name); err != nil {
		t.Fatalf("mysqltest: %v", err)
	}
	cfg := server.config(db.Name)
	connector, err := mysql.NewConnector(cfg)
	if err != nil {
		t.Fatalf("mysqltest: %v", err)
	}
	db.DB = sql.OpenDB(connector)
	at := url.URL{Scheme: "mysql", User: url.User(cfg.User), Host: "localhost", Path: "/" + db.Name}
	at.RawQuery = url.Values{"socket": {cfg.Addr}}.Encode()
	db.URL = at.String()
	t.Cleanup(func() {
		_ = db.Close()
		if _, err := server.admin.ExecContext(context.Background(), "DROP DATABASE "+db.Name); err != nil {
			t.Errorf("mysqltest: %v", err)
		}
	})
	return db
}

var errMissing = errors.New("not installed")

type running struct {
	socket  string
	address string // "" without TCP
	admin   *sql.DB
}

func (r *running) config(database string) *mysql.Config {
	cfg := mysql.NewConfig()
	cfg.User = "root"
	cfg.Net = "unix"
	cfg.Addr = r.socket
	cfg.DBName = database
	cfg.ParseTime = true
	cfg.Params = map[string]string{"time_zone": "'+00:00'"}
	return cfg
}

// supervise runs the server ($2 and the following arguments) until standard input closes, which happens when the test
// process exits. Then it removes the folder $1.
const supervise = `folder=$1; shift
"$@" >"$folder/log" 2>&1 </dev/null & server=$!
read -r _
kill -KILL $server; wait $server
rm -rf "$folder"`

// writeCertificate writes a self-signed certificate and its key to a world-readable file.
func writeCertificate(path string) error {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return err
	}
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), DNSNames: []string{"localhost"}, NotAfter: time.Now().Add(24 * time.Hour),
		IsCA: true, BasicConstraintsValid: true,
	}
	certificate, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		return err
	}
	private, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return err
	}
	return os.WriteFile(path, slices.Concat(
		pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate}),
		pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private}),
	), 0o644)
}

// start initializes the data folder, with the install program if there is one, and runs the first installed server.
// Commits don't wait for the disk, because tests don't need durability.
func start(tcp bool, install string, servers ...string) (*running, error) {
	there := slices.IndexFunc(servers, func(name string) bool { _, err := exec.LookPath(name); return err == nil })
	if there < 0 {
		return nil, errMissing
	}
	program := servers[there]
	folder, err := os.MkdirTemp("", "inboxd-mysql-")
	if err != nil {
		return nil, err
	}
	attributes := &syscall.SysProcAttr{Setsid: true} // so that Ctrl-C doesn't reach it
	if os.Geteuid() == 0 {                           // neither server runs as root
		const nobody = 65534
		attributes.Credential = &syscall.Credential{Uid: nobody, Gid: nobody}
		if err := os.Chown(folder, nobody, nobody); err != nil {
			return nil, err
		}
	}
	data := "--datadir=" + filepath.Join(folder, "data")
	r := &running{socket: filepath.Join(folder, "s")}
	certificate := r.socket + ".pem"
	if err := writeCertificate(certificate); err != nil {
		return nil, err
	}
	const aio = "--innodb-use-native-aio=0" // the kernel's AIO contexts are limited system-wide
	const noSync, noDoubleWrite = "--innodb-flush-method=nosync", "--innodb-doublewrite=0"
	// A starting server deletes the temporary tables in TMPDIR, even those that another server is using.
	environment := append(os.Environ(), "TMPDIR="+folder)
	prepare := exec.Command(program, "--no-defaults", "--initialize-insecure", data, aio, noSync, noDoubleWrite)
	if install != "" {
		prepare = exec.Command(install, "--no-defaults", data, aio,
			"--auth-root-authentication-method=normal", "--skip-test-db")
	}
	prepare.SysProcAttr = attributes
	prepare.Dir = folder
	prepare.Env = environment
	if out, err := prepare.CombinedOutput(); err != nil {
		return nil, errors.Join(fmt.Errorf("%s: %w: %s", prepare, err, out), os.RemoveAll(folder))
	}
	network := "--skip-networking"
	if tcp {
		address, err := loopback.Free()
		if err != nil {
			return nil, errors.Join(err, os.RemoveAll(folder))
		}
		network = fmt.Sprint("--port=", address.Port())
		r.address = address.String()
	}
	server := exec.Command("/bin/sh", "-c", supervise, "mysqltest", folder, program, "--no-defaults", data, aio,
		"--socket="+r.socket, network, "--bind-address=127.0.0.1", "--pid-file="+filepath.Join(folder, "pid"),
		noSync, noDoubleWrite, "--performance-schema=0",
		"--loose-skip-mysqlx", // MySQL's second protocol has one socket for all servers
		"--skip-log-bin", "--innodb-flush-log-at-trx-commit=0", "--ssl-cert="+certificate, "--ssl-key="+certificate)
	server.SysProcAttr = attributes
	server.Dir = "/"
	server.Env = environment
	if _, err := server.StdinPipe(); err != nil { // stays open until this process exits
		return nil, err
	}
	if err := server.Start(); err != nil {
		return nil, err
	}
	go func() { _ = server.Wait() }()
	connector, err := mysql.NewConnector(r.config(""))
	if err != nil {
		return nil, err
	}
	r.admin = sql.OpenDB(connector)
	for deadline := time.Now().Add(2 * time.Minute); ; time.Sleep(50 * time.Millisecond) {
		if err = r.admin.Ping(); err == nil || time.Now().After(deadline) {
			return r, err
		}
	}
}
