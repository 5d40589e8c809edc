// Package devpg runs a private PostgreSQL server for `inboxd dev`, tests and benchmarks. It is not for production. It
// needs PostgreSQL's programs but no running server. It creates the data folder on first use, starts and stops the
// server, and cleans up after a killed parent process.
//
// Only the owner of the data folder and root can connect. They use a Unix socket in a folder that other users can't
// enter. If the path is too long for a socket, they use a free loopback port with a random password.
//
// PostgreSQL refuses to run as root. If root starts it, it runs as the user postgres, or as nobody if that user
// doesn't exist. That user becomes the folder's owner and must be able to enter all its parents.
package devpg

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/inboxd/inboxd/internal/lib/dsn"
	"github.com/inboxd/inboxd/internal/lib/loopback"
)

// Errors to compare with.
var (
	// ErrInUse means that another process is running PostgreSQL in the folder.
	ErrInUse = errors.New("in use")

	// ErrNotFound means that PostgreSQL's programs were not found.
	ErrNotFound = errors.New("PostgreSQL was not found")
)

// Options specify where and how to run PostgreSQL.
type Options struct {
	// Dir contains the data, the socket, the log and the lock. It is created on first use, and a folder with other
	// content is refused. It is required, except by Ensure with a URL.
	Dir string

	// Settings are server parameters that override this package's defaults. They apply only to this start. An empty
	// value leaves the parameter to ALTER SYSTEM.
	Settings map[string]string

	// Database is created if it is missing. The default is "inboxd".
	Database string

	// Binaries are the programs to run. By default they are found as by Find, in the version that created the data.
	Binaries Binaries

	// From is the Dir of a stopped Cluster with the same Binaries. On first use it is copied with its databases, which
	// is faster than initdb.
	From string

	// Primary is the URL that the server of From has when it runs. If it is set, the new cluster is a standby of that
	// server, and is read-only until it is promoted.
	Primary string

	// Log receives one line for each slow or surprising step. It may be nil.
	Log func(string)

	// URL is the user's own database. Only Ensure uses it, and then starts nothing.
	URL string

	places  places
	archive archive // what Ensure may download
}

// The names inside Dir.
const (
	dataName = "data"
	lockName = "lock"
	logName  = "postgres.log"
	passName = "password"

	// superuser is the role that initdb creates.
	superuser = "postgres"

	// socketPort is only part of the socket's file name. The folder makes the path unique.
	socketPort = 5432

	// maxSocketPath is the longest path that fits sockaddr_un on all systems. The field has 104 bytes on BSD and macOS
	// and 108 on Linux, including a terminating zero.
	maxSocketPath = 103
)

// startTimeout bounds a start. It is long, since the server may have to recover first.
const startTimeout = 2 * time.Minute

// stopTimeout is how long an immediate shutdown may take before the server is killed. PostgreSQL kills its own
// children after 5 s.
const stopTimeout = 8 * time.Second

// pollPeriod is the interval for polling conditions that have no notification: whether PostgreSQL accepts connections,
// and whether a process that isn't our child has exited.
const pollPeriod = 10 * time.Millisecond

// defaults are the settings of every server. fsync and synchronous_commit are explicit, because benchmarks must run
// with full durability.
var defaults = map[string]string{
	"fsync":                   "on",
	"synchronous_commit":      "on",
	"max_connections":         "200",
	"shared_buffers":          "256MB",
	"logging_collector":       "off",
	"log_destination":         "stderr",
	"log_line_prefix":         "%m [%p] ",
	"lc_messages":             "C",
	"timezone":                "UTC",
	"log_timezone":            "UTC",
	"unix_socket_permissions": "0700",

	// The default uses /dev/shm, which has only 64 MB in a container, and a killed server leaves files there. mmap
	// uses the data folder, which the next start or Remove cleans up.
	"dynamic_shared_memory_type": "mmap",
}

// Cluster is one PostgreSQL server with its data folder. Its methods are safe for concurrent use, and run one at a
// time.
type Cluster struct {
	dir      string
	database string
	settings map[string]string
	bin      Binaries
	account  account
	log      func(string)
	password string // only used on loopback
	port     int    // 0: a unix socket in dir

	mu   sync.Mutex
	lock *os.File // locked from Start to Stop; nil when stopped
	proc *server  // nil when down
}

// server is a running postmaster, our child.
type server struct {
	pid    int
	exited chan struct{} // closed by the goroutine that waits for the process
	paused bool          // guarded by Cluster.mu
}

// Start runs PostgreSQL in o.Dir, and returns when it accepts connections and o.Database exists. ctx limits only the
// start; the server runs until Stop. The server survives Ctrl-C and the death of this process, and the next Start with
// the same Dir stops it first. If another running process uses Dir, the error is ErrInUse.
func Start(ctx context.Context, o Options) (_ *Cluster, err error) {
	if o.Dir == "" {
		return nil, errors.New("start PostgreSQL: Options.Dir is empty")
	}
	acc, err := serverAccount()
	if err != nil {
		return nil, err
	}
	dir, err := prepareDir(o.Dir, acc)
	if err != nil {
		return nil, err
	}
	c := &Cluster{dir: dir, database: o.Database, account: acc, log: o.Log}
	if c.database == "" {
		c.database = "inboxd"
	}
	if c.log == nil {
		c.log = func(string) {}
	}
	c.settings = maps.Clone(defaults)
	if o.Primary != "" {
		c.settings["primary_conninfo"] = o.Primary
		c.settings["wal_retrieve_retry_interval"] = "100ms"
	}
	maps.Copy(c.settings, o.Settings)

	if c.lock, err = lockDir(dir); err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			c.unlock()
		}
	}()
	if err := stopLeftover(ctx, dir, c.log); err != nil {
		return nil, err
	}
	if c.bin, err = chooseBinaries(ctx, o, dir, acc); err != nil {
		return nil, err
	}
	if err := c.initialise(ctx, o); err != nil {
		return nil, err
	}
	if socketFits(dir) {
		err = c.launch(ctx)
	} else {
		err = c.launchOnFreePort(ctx)
	}
	if err != nil {
		return nil, err
	}
	if err := c.ensureDatabase(ctx); err != nil {
		return nil, errors.Join(err, c.stop(ctx))
	}
	return c, nil
}

// URL returns the URL of a database on this server; "" means Options.Database. The URL never changes for a Cluster.
func (c *Cluster) URL(database string) string {
	if database == "" {
		database = c.database
	}
	u := url.URL{Scheme: "postgres", User: url.User(superuser), Path: "/" + database}
	// Include even the default port, so that PGPORT can't change it.
	if c.port == 0 {
		u.RawQuery = dsn.Query(url.Values{"host": {c.dir}, "port": {strconv.Itoa(socketPort)}})
		return u.String()
	}
	u.User = url.UserPassword(superuser, c.password)
	u.Host = net.JoinHostPort("127.0.0.1", strconv.Itoa(c.port))
	u.RawQuery = "sslmode=disable"
	return u.String()
}

// Dir returns the folder, as an absolute path without symbolic links.
func (c *Cluster) Dir() string { return c.dir }

// LogFile returns the path of the server's log.
func (c *Cluster) LogFile() string { return filepath.Join(c.dir, logName) }

// Stop ends all sessions, stops the server and unlocks the folder. If ctx ends first, the server stops immediately and
// recovers at the next start, without losing committed data. Stop may be called more than once.
func (c *Cluster) Stop(ctx context.Context) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.lock == nil {
		return nil
	}
	err := c.stop(ctx)
	clearLeftovers(c.dir) // in case the server has crashed
	c.unlock()
	return err
}

// Kill simulates a crash: it sends SIGKILL to all server processes and waits until they have exited. The folder stays
// locked. Restart recovers it, and Stop unlocks it.
func (c *Cluster) Kill() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	p := c.running()
	if p == nil {
		return nil
	}
	c.proc = nil
	if err := killTree(p.pid); err != nil {
		return fmt.Errorf("kill PostgreSQL: %w", err)
	}
	<-p.exited
	clearLeftovers(c.dir)
	return nil
}

// Restart stops the server if it is running, and starts it with the same data, settings and URL. It also works after
// Kill and after Stop.
func (c *Cluster) Restart(ctx context.Context) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if err := c.stop(ctx); err != nil {
		return err
	}
	if c.lock == nil {
		lock, err := lockDir(c.dir)
		if err != nil {
			return err
		}
		c.lock = lock
	}
	return c.launch(ctx)
}

// Pause suspends all server processes with SIGSTOP. Connections stay open but get no response, as with a hung host.
func (c *Cluster) Pause() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	p := c.running()
	if p == nil {
		return errors.New("pause PostgreSQL: it is not running")
	}
	if _, err := freezeTree(p.pid); err != nil {
		return fmt.Errorf("pause PostgreSQL: %w", err)
	}
	p.paused = true
	return nil
}

// Resume continues a paused server.
func (c *Cluster) Resume() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.resume()
}

func (c *Cluster) resume() error {
	p := c.running()
	if p == nil || !p.paused {
		return nil
	}
	if err := thawTree(p.pid); err != nil {
		return fmt.Errorf("resume PostgreSQL: %w", err)
	}
	p.paused = false
	return nil
}

// running returns the server if it is up. It drops a server that has exited, because its pid may have been reused.
func (c *Cluster) running() *server {
	if c.proc != nil {
		select {
		case <-c.proc.exited:
			c.proc = nil
		default:
		}
	}
	return c.proc
}

// stop stops the server if it is running, and keeps the folder locked. The caller must lock c.mu.
func (c *Cluster) stop(ctx context.Context) error {
	p := c.running()
	if p == nil {
		return nil
	}
	if err := c.resume(); err != nil {
		return err
	}
	c.proc = nil
	// SIGINT is PostgreSQL's fast shutdown: it ends sessions rather than wait for them.
	// https://www.postgresql.org/docs/current/server-shutdown.html
	_ = syscall.Kill(p.pid, syscall.SIGINT)
	select {
	case <-p.exited:
		return nil
	case <-ctx.Done():
	}
	_ = syscall.Kill(p.pid, syscall.SIGQUIT)
	timer := time.NewTimer(stopTimeout)
	defer timer.Stop()
	select {
	case <-p.exited:
	case <-timer.C:
		if err := killTree(p.pid); err != nil {
			return fmt.Errorf("kill PostgreSQL: %w", err)
		}
		<-p.exited
	}
	return fmt.Errorf("stop PostgreSQL: %w: it was stopped immediately and will recover at the next start",
		context.Cause(ctx))
}

// launchOnFreePort starts the server on a free port of loopback.
func (c *Cluster) launchOnFreePort(ctx context.Context) error {
	c.log("the path " + c.dir + " can't be used for a Unix socket: PostgreSQL listens on a loopback port, with a " +
		"password")
	address, err := loopback.Free()
	if err != nil {
		return err
	}
	c.port = int(address.Port())
	return c.launch(ctx)
}

// launch starts the server and waits until it accepts connections. If processes of a killed server remain, it waits
// for them to exit, which they do when they notice that their parent is gone.
func (c *Cluster) launch(ctx context.Context) error {
	ctx, cancel := context.WithTimeoutCause(ctx, startTimeout, fmt.Errorf("not ready after %s", startTimeout))
	defer cancel()
	tick := time.NewTicker(100 * time.Millisecond)
	defer tick.Stop()
	for {
		err := c.launchOnce(ctx)
		if err == nil || !strings.Contains(err.Error(), "is still in use") {
			return err
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return err
		}
	}
}

func (c *Cluster) launchOnce(ctx context.Context) error {
	if err := removeStaleLocks(c.dir); err != nil {
		return err
	}
	logFile, offset, err := c.openLog()
	if err != nil {
		return err
	}
	defer logFile.Close() // the server has its own copy

	// Not CommandContext: ctx limits only the start, and the server keeps running.
	cmd := exec.Command(c.bin.path("postgres"), c.arguments()...)
	cmd.Stdout = logFile
	cmd.Stderr = logFile
	c.account.run(cmd, c.dir)
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("start %s: %w", cmd.Path, err)
	}
	p := &server{pid: cmd.Process.Pid, exited: make(chan struct{})}
	go func() {
		_ = cmd.Wait() // the log has the reason for the exit
		close(p.exited)
	}()

	tick := time.NewTicker(pollPeriod)
	defer tick.Stop()
	var refused error // why the latest connection failed
	for {
		select {
		case <-p.exited:
			return fmt.Errorf("PostgreSQL exited while starting: %s", c.logTail(offset))
		case <-ctx.Done():
			err := killTree(p.pid)
			<-p.exited
			return errors.Join(fmt.Errorf("start PostgreSQL: %w: %s", context.Cause(ctx), c.logTail(offset)), refused, err)
		case <-tick.C:
		}
		conn, err := c.connect(ctx)
		if err != nil {
			if isPermanentRefusal(err) {
				c.proc = p
				return errors.Join(fmt.Errorf("connect to the PostgreSQL just started: %w", err), c.stop(ctx))
			}
			if ctx.Err() == nil {
				refused = err
			}
			continue
		}
		_ = conn.Close(ctx)
		c.proc = p
		return nil
	}
}

// isPermanentRefusal reports whether the server returned an error that a retry won't fix. A starting server returns
// 57P03 or doesn't listen yet.
func isPermanentRefusal(err error) bool {
	pgErr, ok := errors.AsType[*pgconn.PgError](err)
	return ok && pgErr.Code != "57P03" && pgErr.Code != "53300"
}

func (c *Cluster) connect(ctx context.Context) (*pgconn.PgConn, error) {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	return pgconn.Connect(ctx, c.URL(superuser)) // initdb creates a database with the role's name
}

// ensureDatabase creates c.database if it is missing.
func (c *Cluster) ensureDatabase(ctx context.Context) error {
	conn, err := c.connect(ctx)
	if err != nil {
		return fmt.Errorf("connect to the PostgreSQL just started: %w", err)
	}
	defer conn.Close(context.WithoutCancel(ctx))
	args := [][]byte{[]byte(c.database)}
	res := conn.ExecParams(ctx, `SELECT 1 FROM pg_database WHERE datname = $1`, args, nil, nil, nil).Read()
	if res.Err != nil {
		return fmt.Errorf("look for database %s: %w", c.database, res.Err)
	}
	if len(res.Rows) > 0 {
		return nil
	}
	quoted := `"` + strings.ReplaceAll(c.database, `"`, `""`) + `"`
	if err := conn.Exec(ctx, `CREATE DATABASE `+quoted).Close(); err != nil {
		return fmt.Errorf("create database %s: %w", c.database, err)
	}
	return nil
}

// arguments returns the server's command line. Settings on the command line override all files in the data folder,
// including those from an earlier start or from ALTER SYSTEM.
func (c *Cluster) arguments() []string {
	set := maps.Clone(c.settings)
	maps.DeleteFunc(set, func(_, value string) bool { return value == "" })
	if c.port == 0 {
		set["listen_addresses"] = ""
		set["unix_socket_directories"] = c.dir
		set["port"] = strconv.Itoa(socketPort)
	} else {
		set["listen_addresses"] = "127.0.0.1"
		set["unix_socket_directories"] = ""
		set["port"] = strconv.Itoa(c.port)
	}
	args := []string{"-D", filepath.Join(c.dir, dataName)}
	for _, name := range slices.Sorted(maps.Keys(set)) {
		args = append(args, "-c", name+"="+set[name])
	}
	return args
}

// socketPath returns the path of the server's socket. Its lock file is next to it.
func socketPath(dir string) string {
	return filepath.Join(dir, ".s.PGSQL."+strconv.Itoa(socketPort))
}

// socketFits reports whether a socket in dir is usable. The server and its clients treat a comma as a separator.
func socketFits(dir string) bool {
	return len(socketPath(dir)) <= maxSocketPath && !strings.Contains(dir, ",")
}

// maxLog is the size at which the log is rotated at the next start.
const maxLog = 16 << 20

// openLog opens the log for appending and returns the offset at which this start's lines begin.
func (c *Cluster) openLog() (*os.File, int64, error) {
	path := c.LogFile()
	if info, err := os.Stat(path); err == nil && info.Size() > maxLog {
		if err := os.Rename(path, path+".1"); err != nil {
			return nil, 0, fmt.Errorf("rotate the log: %w", err)
		}
	}
	f, err := os.OpenFile(path, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return nil, 0, fmt.Errorf("open PostgreSQL's log: %w", err)
	}
	info, err := f.Stat()
	if err != nil {
		return nil, 0, fmt.Errorf("open PostgreSQL's log: %w", errors.Join(err, f.Close()))
	}
	return f, info.Size(), nil
}

// logTail returns the last lines that the server logged since offset, for an error.
func (c *Cluster) logTail(offset int64) string {
	f, err := os.Open(c.LogFile())
	if err != nil {
		return "the log can't be read: " + err.Error()
	}
	defer f.Close()
	text, err := io.ReadAll(io.NewSectionReader(f, offset, maxLog))
	if err != nil {
		return "the log can't be read: " + err.Error()
	}
	return lastLines(string(text), 12) + "\n(from " + c.LogFile() + ")"
}

// lastLines returns at most n lines of text, each on a line of its own.
func lastLines(text string, n int) string {
	lines := strings.Split(strings.TrimSpace(text), "\n")
	if len(lines) > n {
		lines = lines[len(lines)-n:]
	}
	return "\n" + strings.Join(lines, "\n")
}

func (c *Cluster) unlock() {
	if c.lock != nil {
		unlockDir(c.lock)
		c.lock = nil
	}
}
