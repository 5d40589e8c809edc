// Package bench implements the commands of `inboxd bench`. The load generator, the gateway and the sink run as
// separate processes, so that each has its own CPU accounting and its own Go scheduler.
package bench

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/gateway"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/devpg"
	"github.com/inboxd/inboxd/internal/lib/dsn"
	"github.com/inboxd/inboxd/internal/part/postgres"
)

// Command contains the benchmarks, and hidden commands for the child processes that they start.
type Command struct {
	All allCommand `cmd:"" help:"Run all benchmarks that need only PostgreSQL, and print the results in one table."`

	Ingest   ingestCommand   `cmd:"" help:"Measure how fast inboxd verifies and stores signed webhooks sent over loopback."`
	Deliver  deliverCommand  `cmd:"" help:"Measure how fast inboxd delivers a backlog of messages to a local HTTP handler."`
	E2E      e2eCommand      `cmd:"" name:"e2e" help:"Measure the whole path from webhook to finished delivery: the maximum throughput, and the latency at half that rate."`
	Spool    spoolCommand    `cmd:"" help:"Measure how fast inboxd accepts webhooks while the database is down or too slow, and how fast it empties the spool afterwards."`
	Outbox   outboxCommand   `cmd:"" help:"Measure the cost of writing an event to a service's outbox table, and how fast inboxd imports such events compared with delivering them."`
	Lists    listsCommand    `cmd:"" help:"Measure the response time of every list in the operators' API on a large database."`
	Queue    queueCommand    `cmd:"" help:"Measure throughput to and from message queues, compared with HTTP. The queues must be empty and must accept connections without credentials."`
	Order    orderCommand    `cmd:"" help:"Measure ordered delivery with a large backlog on a few ordering keys, with failures, and check that the order is kept."`
	Replay   replayCommand   `cmd:"" help:"Measure the latency of new messages with and without a bulk retry running for the same handler."`
	Burst    burstCommand    `cmd:"" help:"Measure how long other tenants wait during one tenant's burst, and what a delay, latest_only and a tenant rate cost."`
	Growth   growthCommand   `cmd:"" help:"Compare the throughput with ten million finished deliveries in the database to the throughput with empty tables."`
	Snapshot snapshotCommand `cmd:"" help:"Measure how much throughput drops when a transaction keeps a PostgreSQL snapshot open for ten minutes."`
	Idle     idleCommand     `cmd:"" help:"Measure the resource usage of an idle instance with ten million stored messages."`

	Load    loadCommand    `cmd:"" hidden:""`
	Gateway gatewayCommand `cmd:"" hidden:""`
	Sink    sinkCommand    `cmd:"" hidden:""`

	Processor processorCommand `cmd:"" hidden:""`
}

// Program provides what the benchmarks need from the command line that hosts them.
type Program struct {
	Out io.Writer // results
	Err io.Writer // logs and errors

	// Parse parses args into commands, and returns the selected command.
	Parse func(commands any, args []string) (command any, err error)
	// Config returns a gateway configuration with the default settings.
	Config func(databaseURL string) gateway.Config
}

// actor identifies the benchmarks in the audit log.
var actor = inbox.Actor{Name: "inboxd bench"}

// database has the flags that all benchmarks share.
type database struct {
	DatabaseURL string        `type:"url" placeholder:"URL" help:"URL of a PostgreSQL server to measure. The benchmark creates its own databases there and drops them afterwards, so the role needs CREATEDB. By default, a temporary PostgreSQL server is started and removed afterwards."`
	CommitDelay time.Duration `help:"Add this delay to each commit of the temporary PostgreSQL server, to simulate a cloud disk."`
	HugePages   bool          `help:"Use huge pages for the shared buffers of the temporary PostgreSQL server. Requires Linux and root."`
	JSON        bool          `help:"Print the results as JSON."`
}

// ownsServer reports whether the server is the temporary one, whose settings and log a benchmark may use.
func (b *database) ownsServer() bool { return b.DatabaseURL == "" }

// open returns the server's URL, and a function that stops the temporary server if one was started.
func (b *database) open(ctx context.Context, log io.Writer) (url string, stop func(), err error) {
	if !b.ownsServer() {
		if b.CommitDelay > 0 || b.HugePages {
			return "", nil, errors.New(
				"--commit-delay and --huge-pages apply only to the temporary PostgreSQL server; omit --database-url",
			)
		}
		cfg, err := dsn.ParsePostgreSQL(b.DatabaseURL)
		if err != nil {
			return "", nil, fmt.Errorf("--database-url: %w", err)
		}
		// Benchmarks connect with pgx itself, whose errors repeat parts of the URL.
		if _, err := postgres.MigrationStatus(ctx, b.DatabaseURL); err != nil {
			return "", nil, err
		}
		return cfg.ConnString(), func() {}, nil
	}
	dir, err := os.MkdirTemp("", "inboxd-bench-")
	if err != nil {
		return "", nil, err
	}
	buffers := max(memory()/4, 128) // PostgreSQL's documentation recommends a quarter as a starting point
	if b.HugePages {
		restore, err := allowHugePages(buffers)
		if err != nil {
			return "", nil, errors.Join(err, os.RemoveAll(dir))
		}
		defer func() {
			if err != nil {
				restore(log)
				return
			}
			stopCluster := stop
			stop = func() { stopCluster(); restore(log) }
		}()
	}
	settings := map[string]string{
		// Behave like a long-running server: WAL files are reused, and no checkpoint distorts a single run.
		"max_wal_size": "8GB", "min_wal_size": "4GB", "checkpoint_timeout": "30min",
		"shared_buffers": fmt.Sprintf("%dMB", buffers), "jit": "off",
		// Log to a file that SQL can read; see readPlans.
		"logging_collector": "on", "log_destination": "csvlog", "log_rotation_size": "0", "log_rotation_age": "0",
	}
	// PostgreSQL may run as another user, who can't enter the directory that MkdirTemp created.
	if err := os.Chmod(dir, 0o755); err != nil {
		return "", nil, err
	}
	url, stopCluster, err := devpg.Ensure(ctx, devpg.Options{
		Dir: filepath.Join(dir, "postgres"), Settings: settings,
		Log: func(line string) { fmt.Fprintln(log, line) },
	})
	if err != nil {
		return "", nil, errors.Join(err, os.RemoveAll(dir))
	}
	stop = func() {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 30*time.Second)
		defer cancel()
		if err := errors.Join(stopCluster(ctx), os.RemoveAll(dir)); err != nil {
			fmt.Fprintln(log, "inboxd: stop the benchmark's cluster:", err)
		}
	}
	return url, stop, nil
}

// allowHugePages lets the kernel allocate huge pages on demand for buffers MB of shared buffers, plus PostgreSQL's
// other shared memory. The pages are freed when PostgreSQL exits. If the kernel can't allocate them, PostgreSQL uses
// normal pages.
func allowHugePages(buffers int) (restore func(log io.Writer), err error) {
	const file = "/proc/sys/vm/nr_overcommit_hugepages" // https://docs.kernel.org/admin-guide/mm/hugetlbpage.html
	before, err := os.ReadFile(file)
	if err == nil {
		err = os.WriteFile(file, fmt.Append(nil, buffers*11/10), 0) // more than enough: a page has at least 2 MB
	}
	if err != nil {
		return nil, fmt.Errorf("--huge-pages requires Linux and root: %w", err)
	}
	return func(log io.Writer) {
		if err := os.WriteFile(file, before, 0); err != nil {
			fmt.Fprintln(log, "inboxd: restore the number of huge pages:", err)
		}
	}, nil
}

// sourceSecret signs the benchmarks' requests. It protects nothing.
const sourceSecret = "whsec_bench"

// spoolKey encrypts the benchmarks' spools. It protects nothing either.
const spoolKey = "bench:dGhlIGJlbmNoJ3Mga2V5IHByb3RlY3RzIG5vdGhpbmc="

// register creates the benchmarks' source, and a handler that subscribes to all of its messages. Without a URL,
// that is a pull handler.
func register(ctx context.Context, conn *pgx.Conn, handlerURL string, concurrency int, paused bool) error {
	_, err := conn.Exec(ctx, `
INSERT INTO source (name, provider, secrets) VALUES ('bench', 'stripe', ARRAY [$1])
ON CONFLICT (name) WHERE deleted_at IS NULL DO NOTHING`, sourceSecret)
	if err != nil {
		return fmt.Errorf("register the source: %w", err)
	}
	_, err = conn.Exec(ctx, `
INSERT INTO handler (name, url, sources, message_types, secrets, concurrency, timeout, max_retry_count,
                     backoff_base, backoff_cap, paused, pull)
VALUES ('bench', coalesce(nullif($1, ''), 'func:(pull)'), '{bench,bench-queue}', '{*}',
        '{whsec_YmVuY2htYXJrYmVuY2htYXJr}', $2, '10 s', 5, '1 s', '1 min', $3, $1 = '')
ON CONFLICT (name) WHERE deleted_at IS NULL
DO UPDATE SET url = excluded.url, concurrency = excluded.concurrency, paused = excluded.paused, pull = excluded.pull`,
		handlerURL, concurrency, paused)
	if err != nil {
		return fmt.Errorf("register the handler: %w", err)
	}
	return nil
}

// setDefaults sets parameters for new connections to the database. The value DEFAULT resets them.
func setDefaults(ctx context.Context, conn *pgx.Conn, value string, settings ...string) error {
	database := pgx.Identifier{conn.Config().Database}.Sanitize()
	for _, name := range settings {
		if _, err := conn.Exec(ctx, fmt.Sprintf("ALTER DATABASE %s SET %s = %s", database, name, value)); err != nil {
			return fmt.Errorf("set %s to %s: %w", name, value, err)
		}
	}
	return nil
}

// emptyTables makes each run start from the same state.
func emptyTables(ctx context.Context, conn *pgx.Conn) error {
	const truncate = `TRUNCATE inbox_key, inbox_biz_key, inbox_message, delivery, lane, outcome, attempt`
	if _, err := conn.Exec(ctx, truncate); err != nil {
		return fmt.Errorf("empty the tables: %w", err)
	}
	return checkpoint(ctx, conn)
}

// checkpoint writes the changed pages to disk, so that this doesn't happen during a measurement. It does nothing if the
// role lacks the privilege.
func checkpoint(ctx context.Context, conn *pgx.Conn) error {
	const ifAllowed = `DO 'BEGIN CHECKPOINT; EXCEPTION WHEN insufficient_privilege THEN NULL; END'`
	if _, err := conn.Exec(ctx, ifAllowed); err != nil {
		return fmt.Errorf("make a checkpoint: %w", err)
	}
	return nil
}

// child is a child process that runs this binary.
type child struct {
	cmd    *exec.Cmd
	stdout *bufio.Reader // nil if its output goes elsewhere
	stderr bytes.Buffer
}

// startChild starts this program with other arguments.
func startChild(ctx context.Context, args ...string) (*child, error) {
	return startProgram(ctx, "", args...)
}

// startProgram starts a build of inboxd. An empty path means this program.
func startProgram(ctx context.Context, path string, args ...string) (*child, error) {
	c, err := newChild(ctx, path, args...)
	if err != nil {
		return nil, err
	}
	return c, c.startReading()
}

// startReading starts the child with a pipe for its standard output.
func (c *child) startReading() error {
	pipe, err := c.cmd.StdoutPipe()
	if err != nil {
		return err
	}
	c.stdout = bufio.NewReader(pipe)
	return c.start()
}

// startChildTo is like startChild, but redirects the child's standard output to a file.
func startChildTo(ctx context.Context, output *os.File, args ...string) (*child, error) {
	c, err := newChild(ctx, "", args...)
	if err != nil {
		return nil, err
	}
	c.cmd.Stdout = output
	return c, c.start()
}

func newChild(ctx context.Context, path string, args ...string) (*child, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	c := &child{cmd: exec.CommandContext(ctx, self, args...)}
	if path != "" {
		c.cmd = otherBuild(ctx, path, args...)
	}
	c.cmd.Cancel = func() error { return c.cmd.Process.Signal(syscall.SIGTERM) }
	c.cmd.WaitDelay = 10 * time.Second
	c.cmd.Stderr = &c.stderr
	return c, nil
}

// otherBuild returns a command of another build of inboxd. It gets none of inboxd's variables, because an earlier
// release would use them, and for example take in the files of the installation's spool.
func otherBuild(ctx context.Context, path string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, path, args...)
	cmd.Env = slices.DeleteFunc(os.Environ(), func(variable string) bool {
		return strings.HasPrefix(variable, "INBOXD_")
	})
	return cmd
}

func (c *child) start() error {
	if err := c.cmd.Start(); err != nil {
		return fmt.Errorf("start %s: %w", c.cmd.Args[1], err)
	}
	return nil
}

// line returns the next line of its output.
func (c *child) line() (string, error) {
	line, err := c.stdout.ReadString('\n')
	if err != nil {
		return "", fmt.Errorf("the child process exited early: %w: %s", errors.Join(err, c.cmd.Wait()), c.stderr.String())
	}
	return strings.TrimSpace(line), nil
}

// cpu returns the CPU time that the process has used so far. It returns 0 on systems other than Linux.
func (c *child) cpu() time.Duration {
	_, _, cpu := processStat(c.cmd.Process.Pid)
	return cpu
}

// stop shuts the process down gracefully, and returns the CPU time that it used.
func (c *child) stop() (time.Duration, error) {
	_ = c.cmd.Process.Signal(syscall.SIGTERM)
	if c.stdout != nil {
		_, _ = io.Copy(io.Discard, c.stdout)
	}
	if err := c.cmd.Wait(); err != nil {
		return 0, fmt.Errorf("stop the child process: %w: %s", err, c.stderr.String())
	}
	return c.cmd.ProcessState.SystemTime() + c.cmd.ProcessState.UserTime(), nil
}

// readJSON reads one line of JSON from the child, and then stops it.
func (c *child) readJSON(v any) error {
	line, err := c.line()
	if err != nil {
		return err
	}
	if err := json.Unmarshal([]byte(line), v); err != nil {
		return fmt.Errorf("read the child's report: %w", err)
	}
	_, err = c.stop()
	return err
}

// postmasterOf returns the PID of the postmaster of conn's server. It returns 0 if the server is remote or the system
// is not Linux.
func postmasterOf(ctx context.Context, conn *pgx.Conn) int {
	var backend int
	if runtime.GOOS != "linux" || conn.QueryRow(ctx, `SELECT pg_backend_pid()`).Scan(&backend) != nil {
		return 0
	}
	name, postmaster, _ := processStat(backend)
	if name != "postgres" {
		return 0
	}
	return postmaster
}

// serverCPU returns the CPU time of all processes of conn's server, including those that have exited. It returns 0 if
// the server is remote or the system is not Linux.
func serverCPU(ctx context.Context, conn *pgx.Conn) time.Duration {
	postmaster := postmasterOf(ctx, conn)
	if postmaster == 0 {
		return 0
	}
	for {
		_, _, ended := processStat(postmaster)
		total := ended
		entries, _ := os.ReadDir("/proc")
		for _, entry := range entries {
			pid, err := strconv.Atoi(entry.Name())
			if err != nil {
				continue
			}
			if _, parent, cpu := processStat(pid); parent == postmaster {
				total += cpu
			}
		}
		// Repeat if a backend exited during the scan, because it may be missing or counted twice.
		if _, _, again := processStat(postmaster); again == ended {
			return total
		}
	}
}

// processStat reads a process's name, its parent and its CPU time with that of its ended children (proc(5),
// /proc/pid/stat, fields 2, 4 and 14 to 17). All are zero if there is no such process.
func processStat(pid int) (name string, parent int, cpu time.Duration) {
	text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	before, rest, _ := bytes.Cut(text, []byte(") ")) // the name may contain spaces, and ends here
	fields := strings.Fields(string(rest))
	if len(fields) < 15 {
		return "", 0, 0
	}
	_, name, _ = strings.Cut(string(before), "(")
	parent, _ = strconv.Atoi(fields[1])
	const ticksPerSecond = 100
	for _, field := range fields[11:15] {
		ticks, _ := strconv.ParseInt(field, 10, 64)
		cpu += time.Duration(ticks) * time.Second / ticksPerSecond
	}
	return name, parent, cpu
}

// processMemory returns a process's resident memory in MB (proc(5), /proc/pid/status), or 0 if it is unknown.
func processMemory(pid int) float64 {
	text, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	return kibibytes(text, "VmRSS:") * 1024 / 1e6
}

// kibibytes reads a line of proc(5) such as "VmRSS:   1234 kB".
func kibibytes(text []byte, name string) float64 {
	_, rest, _ := bytes.Cut(text, []byte(name))
	var value float64
	_, _ = fmt.Sscan(string(rest), &value)
	return value
}

func median(values []float64) float64 {
	sorted := slices.Sorted(slices.Values(values))
	if len(sorted) == 0 {
		return 0
	}
	if n := len(sorted); n%2 == 0 {
		return (sorted[n/2-1] + sorted[n/2]) / 2
	}
	return sorted[len(sorted)/2]
}
