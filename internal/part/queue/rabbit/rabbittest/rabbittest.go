// Package rabbittest runs a RabbitMQ server for tests. It listens only on loopback.
package rabbittest

import (
	"bufio"
	"crypto/rand"
	"encoding/base64"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/inboxd/inboxd/internal/lib/loopback"
	"github.com/inboxd/inboxd/internal/testing/installed"
)

// The server's administrator. A client certificate signed by Server.CA can replace the password.
const (
	User     = "shop"
	Password = "made-up-Zq81"
)

// MaxMessageSize is the server's maximum body size.
const MaxMessageSize = 2_000_000

// Server is a RabbitMQ server.
type Server struct {
	Addr    string // host:port without TLS
	TLSAddr string
	CA      []byte // signed the server's certificate, PEM
	Cert    []byte // a client certificate of User, PEM
	Key     []byte

	program string
	dir     string
	held    *os.File // the cleaner waits until this is closed, or this process exits
	env     []string
	process *exec.Cmd // nil while it is stopped
}

// debian is the server's own script. Debian's wrapper in PATH requires a specific user.
const debian = "/usr/lib/rabbitmq/bin/rabbitmq-server"

// TokenKey signs the tokens (HS256) that the server's OAuth 2 plugin accepts for the audience "rabbitmq".
const TokenKey = "made-up-key-for-the-tokens-of-tests"

// The servers of this test process.
var (
	shared  = sync.OnceValues(func() (*Server, error) { return start(debian, "") })
	shared4 = sync.OnceValues(func() (*Server, error) { return start(program4(), os.Getenv("TEST_RABBITMQ4")+"/bin:") })
)

func program4() string { return os.Getenv("TEST_RABBITMQ4") + "/lib/rabbitmq/sbin/rabbitmq-server" }

// Shared4 is like Shared for RabbitMQ 4, which is installed with its Erlang in the conda prefix TEST_RABBITMQ4.
func Shared4(t testing.TB) *Server {
	t.Helper()
	skipIfShort(t)
	installed.File(t, program4(), "RabbitMQ 4 is missing: set TEST_RABBITMQ4 as docs/design/testing.md says")
	s, err := shared4()
	if err != nil {
		t.Fatalf("rabbittest: %v", err)
	}
	return s
}

// Shared returns the server that all tests of a package share. It stops when the test process exits, even if that is
// killed.
func Shared(t testing.TB) *Server {
	t.Helper()
	return get(t, shared)
}

// New returns a dedicated server, for example for a test that stops it.
func New(t testing.TB) *Server {
	t.Helper()
	s := get(t, func() (*Server, error) { return start(debian, "") })
	t.Cleanup(func() { _ = s.held.Close() }) // the cleaner does the rest
	return s
}

func skipIfShort(t testing.TB) {
	t.Helper()
	if testing.Short() {
		// Other programs' tests may rely on this. CI runs without -short.
		t.Skip("-short starts no RabbitMQ")
	}
}

func get(t testing.TB, from func() (*Server, error)) *Server {
	t.Helper()
	skipIfShort(t)
	installed.File(t, debian, "RabbitMQ is missing: apt-get install --no-install-recommends rabbitmq-server")
	s, err := from()
	if err != nil {
		t.Fatalf("rabbittest: %v", err)
	}
	return s
}

// cleaner waits until its standard input is closed. Then it kills the process groups whose ids are in folder $1, and
// removes the folder.
const cleaner = `
cat >/dev/null
for file in "$1"/*.group; do kill -s KILL -- "-$(cat "$file")"; done 2>/dev/null
rm -rf "$1"`

// start starts a server with the given script. path is prepended to PATH, to select another Erlang than the system's.
func start(program, path string) (*Server, error) {
	dir, err := os.MkdirTemp("", "inboxd-rabbittest-")
	if err != nil {
		return nil, err
	}
	input, held, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	clean := exec.Command("/bin/sh", "-c", cleaner, "rabbittest", dir)
	clean.Stdin = input
	clean.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	if err := errors.Join(clean.Start(), input.Close()); err != nil {
		return nil, err
	}

	var free [4]netip.AddrPort
	for i := range free {
		if free[i], err = loopback.Free(); err != nil {
			return nil, err
		}
	}
	s := &Server{program: program, dir: dir, held: held, Addr: free[0].String(), TLSAddr: free[1].String()}
	if err := s.certificates(); err != nil {
		return nil, err
	}
	// Everything listens only on loopback, including the nodes of the command line tools.
	const loopback = "-kernel inet_dist_use_interface {127,0,0,1}"
	// On a busy machine, Erlang is much slower if its threads spin or are bound to processors.
	const yielding = " +sbwt none +sbwtdcpu none +sbwtdio none"
	s.env = append(os.Environ(),
		"PATH="+path+os.Getenv("PATH"), "RABBITMQ_ADVANCED_CONFIG_FILE="+dir+"/advanced.config",
		"HOME="+dir, "RABBITMQ_NODENAME=test-"+strings.ToLower(rand.Text()[:8])+"@localhost",
		"RABBITMQ_CONF_ENV_FILE="+dir+"/none", "RABBITMQ_CONFIG_FILE="+dir+"/rabbitmq.conf",
		"RABBITMQ_ENABLED_PLUGINS_FILE="+dir+"/plugins",
		"RABBITMQ_MNESIA_BASE="+dir+"/data", "RABBITMQ_LOG_BASE="+dir+"/log",
		fmt.Sprint("RABBITMQ_DIST_PORT=", free[2].Port()), fmt.Sprint("ERL_EPMD_PORT=", free[3].Port()),
		"ERL_EPMD_ADDRESS=127.0.0.1", "RABBITMQ_SCHEDULER_BIND_TYPE=u",
		"RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS="+loopback, "RABBITMQ_CTL_ERL_ARGS="+loopback+yielding)
	config := fmt.Sprintf(`
listeners.tcp.1 = %s
listeners.ssl.1 = %s
ssl_options.cacertfile = %[3]s/ca.pem
ssl_options.certfile = %[3]s/server.pem
ssl_options.keyfile = %[3]s/server.key
ssl_options.verify = verify_peer
ssl_options.fail_if_no_peer_cert = false
auth_mechanisms.1 = PLAIN
auth_mechanisms.2 = EXTERNAL
ssl_cert_login_from = common_name
auth_backends.1 = internal
auth_backends.2 = rabbit_auth_backend_oauth2
default_user = %s
default_pass = %s
max_message_size = %d
disk_free_limit.absolute = 1MB
`, s.Addr, s.TLSAddr, dir, User, Password, MaxMessageSize)
	advanced := fmt.Sprintf(`[{rabbitmq_auth_backend_oauth2, [{resource_server_id, <<"rabbitmq">>}, {key_config, [
  {default_key, <<"test">>},
  {signing_keys, #{<<"test">> => {map, #{<<"kty">> => <<"oct">>, <<"alg">> => <<"HS256">>, <<"k">> => <<"%s">>}}}}
]}]}].
`, base64.RawURLEncoding.EncodeToString([]byte(TokenKey)))
	const plugins = "[rabbitmq_auth_mechanism_ssl, rabbitmq_auth_backend_oauth2].\n"
	err = errors.Join(
		os.WriteFile(filepath.Join(dir, "advanced.config"), []byte(advanced), 0o600),
		os.WriteFile(filepath.Join(dir, "rabbitmq.conf"), []byte(config), 0o600),
		os.WriteFile(filepath.Join(dir, "plugins"), []byte(plugins), 0o600),
		s.run("epmd", exec.Command("/bin/sh", "-c", "exec epmd")))
	if err != nil {
		return nil, err
	}
	return s, s.start()
}

// prepare gives a command the server's environment, and its own session and process group. Linux shares the processors
// among sessions. Erlang's threads yield often, so they would starve in one session with busy processes.
func (s *Server) prepare(cmd *exec.Cmd) {
	cmd.Env = s.env
	cmd.Dir = s.dir
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
}

// run starts a process that the cleaner will kill.
func (s *Server) run(name string, cmd *exec.Cmd) error {
	s.prepare(cmd)
	if err := cmd.Start(); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(s.dir, name+".group"), fmt.Append(nil, cmd.Process.Pid), 0o600)
}

// start returns when the server accepts connections.
func (s *Server) start() error {
	s.process = exec.Command(s.program)
	output, err := s.process.StdoutPipe()
	if err != nil {
		return err
	}
	if err := s.run("server", s.process); err != nil {
		return err
	}
	var said strings.Builder
	for lines := bufio.NewScanner(output); lines.Scan(); {
		fmt.Fprintln(&said, lines.Text())
		if strings.Contains(lines.Text(), "completed with") {
			return nil
		}
	}
	return fmt.Errorf("the server has ended: %w\n%s", s.process.Wait(), &said)
}

// Stop kills the server.
func (s *Server) Stop(t testing.TB) {
	t.Helper()
	// The server saves a new queue with a delay, so a single node that is killed right after a declaration can lose it.
	// Mnesia's log has the declaration's commit, and a DETS table has the location of a quorum queue's files.
	s.Ctl(t, "eval", "mnesia:sync_log(), [dets:sync(Table) || Table <- dets:all()].")
	if err := syscall.Kill(-s.process.Process.Pid, syscall.SIGKILL); err != nil {
		t.Fatalf("rabbittest: %v", err)
	}
	_ = s.process.Wait() // the error only says that it was killed
}

// Start starts the server again after Stop.
func (s *Server) Start(t testing.TB) {
	t.Helper()
	t.Cleanup(func() {
		if t.Failed() { // only the log shows whether the server has recovered its queues
			t.Logf("the end of RabbitMQ's log:\n%s", s.logEnd())
		}
	})
	if err := s.start(); err != nil {
		t.Fatalf("rabbittest: %v", err)
	}
}

func (s *Server) logEnd() []byte {
	files, _ := filepath.Glob(filepath.Join(s.dir, "log", "*@localhost.log"))
	if len(files) == 0 {
		return nil
	}
	text, _ := os.ReadFile(files[0])
	return text[max(0, len(text)-16<<10):]
}

// Ctl runs rabbitmqctl.
func (s *Server) Ctl(t testing.TB, args ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), filepath.Join(filepath.Dir(s.program), "rabbitmqctl"), args...)
	s.prepare(cmd)
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("rabbitmqctl %v: %v\n%s", args, err, out)
	}
	return string(out)
}
