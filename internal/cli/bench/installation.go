package bench

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/jackc/pgx/v5"
)

// This file is the run `inboxd bench lists --installation`. It measures CPU time, which other work on the machine
// changes far less than it changes response times.

// The operations that have a target.
const (
	nameVerify  = "quarantine verify --all, with delivery, per request"
	nameIdle    = "an idle minute"
	nameParked  = "parked list --all"
	nameSearch  = "messages list --all --text nothing"
	nameDoctor  = "doctor --production"
	nameHandler = "GET /handlers/app-0"
)

// installationCommands are the commands that only read.
var installationCommands = []string{
	nameParked, nameSearch, nameDoctor, "doctor", "sources list", "sources get shop-0", "handlers list",
	"handlers get app-0", "handlers blocked app-0", "messages list", "messages list --failed", "messages get 100",
	"messages timeline 100", "messages export --source shop-0", "deliveries list", "lookup nothing", "stats", "system",
	"incidents list --all", "audit", "parked causes", "parked retry --all --dry-run", "replay --failed --all --dry-run",
	"jobs list", "quarantine list --all", "quarantine reasons", "quarantine verify --all --dry-run", "gaps list", "export",
}

// installationPages are the pages of the API. The other run of the benchmark tries their filters.
var installationPages = []string{
	"/sources", "/sources/shop-0", "/sources/shop-0/provider", "/sources/shop-0/secrets", "/sources/shop-0/gaps", "/gaps",
	"/unregistered", "/providers", "/handlers", "/handlers/app-0", "/handlers/app-0/blocked", "/handlers/app-0/tenants",
	"/handlers/app-0/secrets", "/export", "/listeners", "/messages", "/messages?status=MANUAL_REQUIRED",
	"/messages?source=shop-0", "/messages?handler=app-0", "/messages/100", "/messages/100/timeline", "/parked",
	"/deliveries", "/deliveries?status=MANUAL_REQUIRED", "/deliveries?status=FAILED", "/jobs", "/erasures", "/quarantine",
	"/quarantine/reasons", "/attempts", "/outcomes", "/lookup?key=nothing", "/stats", "/stats?top=8", "/stats/history",
	"/findings", "/safeguards", "/incidents", "/system", "/tokens", "/audit",
}

// installation is a build of inboxd with a filled database.
type installation struct {
	e2eSubject
	rows  int // the number of messages
	token string
	costs map[string]time.Duration // CPU time, by operation
}

func (in *installation) sources() int { return max(in.rows/messagesPerSource, 1) }

// measureInstallations measures each build at both sizes.
func (cmd *listsCommand) measureInstallations(ctx context.Context, serverURL string, log io.Writer) ([]figure, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	handler, address, err := startServer(func(_ http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
	})
	if err != nil {
		return nil, err
	}
	defer handler.Close()

	var columns []costColumn
	for _, build := range []struct{ program, suffix string }{{self, ""}, {cmd.Against, ", other build"}} {
		if build.program == "" {
			continue
		}
		for _, rows := range []int{cmd.Rows / 10, cmd.Rows} {
			title := fmt.Sprintf("%d messages%s", rows, build.suffix)
			fmt.Fprintln(log, "measuring", title)
			costs, err := cmd.measureInstallation(ctx, build.program, serverURL, "http://"+address+"/", rows)
			if err != nil {
				return nil, fmt.Errorf("%s: %w", title, err)
			}
			columns = append(columns, costColumn{title, costs})
		}
	}
	return installationFigures(columns), logCosts(log, columns)
}

func (cmd *listsCommand) measureInstallation(
	ctx context.Context, program, serverURL, handlerURL string, rows int,
) (_ map[string]time.Duration, err error) {
	subject, remove, err := prepareOtherBuild(ctx, program, serverURL)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, remove()) }()
	in := &installation{e2eSubject: subject, rows: rows, costs: make(map[string]time.Duration)}
	if err := in.fill(ctx, handlerURL); err != nil {
		return nil, err
	}

	const allRoles = "ingest,processor,admin"
	err = in.whileRunning(ctx, allRoles, func(i *instance) error { return i.measureIdle(ctx, cmd.Idle) })
	if err != nil {
		return nil, err
	}
	// This instance doesn't lead, so no background work is counted.
	err = in.whileRunning(ctx, "admin", func(i *instance) error { return i.measureReading(ctx, cmd.Rounds) })
	if err != nil {
		return nil, err
	}
	return in.costs, in.whileRunning(ctx, allRoles, func(i *instance) error { return i.measureVerify(ctx, cmd.Idle) })
}

// instance is a running gateway of an installation.
type instance struct {
	*installation
	gateway     *child
	api         string
	commandsCPU time.Duration // of the commands that have ended
}

// whileRunning starts an instance with the roles, calls do once it is ready, and stops it.
func (in *installation) whileRunning(ctx context.Context, roles string, do func(*instance) error) (err error) {
	spool, remove, err := newSpool(ctx, "")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, remove()) }()
	i := &instance{installation: in}
	i.gateway, err = startProgram(
		ctx, in.program, "bench", "gateway", "--database-url="+in.databaseURL, "--roles="+roles, "--spool="+spool)
	if err != nil {
		return err
	}
	address, err := i.gateway.line()
	if err != nil {
		return err
	}
	defer func() {
		_, stopErr := i.gateway.stop()
		err = errors.Join(err, stopErr)
	}()

	i.api = "http://" + address
	if strings.Contains(roles, "ingest") { // the first line was the public address
		if i.api, err = i.gateway.line(); err != nil {
			return err
		}
	}
	if err := awaitReady(ctx, strings.TrimPrefix(i.api, "http://")); err != nil {
		return err
	}
	return do(i)
}

// command returns a command of the instance's build that calls its API.
func (i *instance) command(ctx context.Context, args ...string) *exec.Cmd {
	command := otherBuild(ctx, i.program, args...)
	command.Env = append(command.Env, "INBOXD_API="+i.api, "INBOXD_TOKEN="+i.token)
	return command
}

// run runs a command line. doctor's exit status 1 means that it has found the installation's failures.
func (i *instance) run(ctx context.Context, line string) error {
	var stderr bytes.Buffer
	args := strings.Fields(line)
	command := i.command(ctx, args...)
	command.Stderr = &stderr
	err := command.Run()
	hasFindings := args[0] == "doctor" && command.ProcessState.ExitCode() == 1
	if err != nil && !hasFindings {
		return fmt.Errorf("inboxd %s: %w: %s", line, err, stderr.String())
	}
	i.commandsCPU += command.ProcessState.UserTime() + command.ProcessState.SystemTime()
	return nil
}

// cpuOf returns the CPU time that the gateway, its commands and PostgreSQL use while do runs, and how long it runs.
func (i *instance) cpuOf(ctx context.Context, do func() error) (cpu, took time.Duration, err error) {
	used := func() time.Duration { return i.gateway.cpu() + i.commandsCPU + serverCPU(ctx, i.conn) }
	before := used()
	started := time.Now()
	err = do()
	took = time.Since(started)
	return used() - before, took, err
}

// settle waits until the leader has verified the quarantine again and assessed health, as it does after each start.
// Then it waits for half of idle, in which the incidents open.
func (i *instance) settle(ctx context.Context, idle time.Duration) error {
	const isSettled = `SELECT NOT EXISTS (SELECT FROM quarantine WHERE NOT passes) AND EXISTS (SELECT FROM health)`
	if err := awaitRowSlowly(ctx, i.conn, isSettled); err != nil {
		return fmt.Errorf("wait for the leader's first turn: %w", err)
	}
	return wait(ctx, idle/2)
}

func (i *instance) measureIdle(ctx context.Context, idle time.Duration) error {
	if err := i.settle(ctx, idle); err != nil {
		return err
	}
	cpu, took, err := i.cpuOf(ctx, func() error { return wait(ctx, idle) })
	i.costs[nameIdle] = time.Duration(float64(cpu) / took.Minutes())
	return err
}

// measureReading requests each page rounds times, after one request that prepares its statements. It runs each command
// once.
func (i *instance) measureReading(ctx context.Context, rounds int) error {
	for _, path := range installationPages {
		get := func(times int) (err error) {
			for n := 0; n < times && err == nil; n++ {
				_, _, err = getTimed(ctx, i.api+"/api/v1"+path, i.token)
			}
			return err
		}
		if err := get(1); err != nil {
			return err
		}
		cpu, _, err := i.cpuOf(ctx, func() error { return get(rounds) })
		if err != nil {
			return err
		}
		i.costs["GET "+path] = cpu / time.Duration(rounds)
	}

	for _, line := range installationCommands {
		cpu, _, err := i.cpuOf(ctx, func() error { return i.run(ctx, line) })
		if err != nil {
			return err
		}
		i.costs[line] = cpu
	}
	return nil
}

// measureVerify accepts and delivers all quarantined requests. It subtracts what the idle instance would have used in
// that time.
func (i *instance) measureVerify(ctx context.Context, idle time.Duration) error {
	if _, err := i.conn.Exec(ctx, `UPDATE quarantine SET passes = false`); err != nil { // so that settle sees the review
		return err
	}
	if err := i.settle(ctx, idle/4); err != nil {
		return err
	}

	cpu, took, err := i.cpuOf(ctx, func() error {
		if err := i.run(ctx, "quarantine verify --all"); err != nil {
			return err
		}
		return awaitRowSlowly(ctx, i.conn, fmt.Sprintf(`SELECT NOT EXISTS (SELECT FROM delivery WHERE id > %d)`, i.rows))
	})
	if err != nil {
		return err
	}

	var delivered int
	const count = `SELECT count(*) FROM outcome WHERE id > $1 AND result = 'DONE'`
	if err := i.conn.QueryRow(ctx, count, i.rows).Scan(&delivered); err != nil {
		return err
	}
	requests := i.sources() * refusedPerSource
	if delivered != requests {
		return fmt.Errorf("%d of %d quarantined requests were delivered", delivered, requests)
	}
	background := time.Duration(float64(i.costs[nameIdle]) * took.Minutes())
	i.costs[nameVerify] = max(cpu-background, 0) / time.Duration(requests)
	return nil
}

// awaitRowSlowly is like awaitRow, but asks too rarely to change a measurement of CPU time. It gives up after a
// quarter of an hour.
func awaitRowSlowly(ctx context.Context, conn *pgx.Conn, statement string) error {
	ctx, cancel := context.WithTimeout(ctx, 15*time.Minute)
	defer cancel()
	for {
		var isMet bool
		if err := conn.QueryRow(ctx, statement).Scan(&isMet); err != nil || isMet {
			return err
		}
		if err := wait(ctx, 250*time.Millisecond); err != nil {
			return err
		}
	}
}

// costColumn has the costs of one build at one size.
type costColumn struct {
	title string
	costs map[string]time.Duration
}

// installationFigures takes this build's columns, for a tenth of the size and for all of it, and then the other's.
func installationFigures(columns []costColumn) []figure {
	tenth, full := columns[0].costs, columns[1].costs
	cpu := func(name string) figure {
		return measured("installation: CPU of "+name, milliseconds(full[name]), "ms")
	}
	growth := func(name string) figure {
		return measured("installation: CPU of "+name+", against a tenth", costRatio(full[name], tenth[name]), "")
	}
	figures := []figure{
		cpu(nameVerify).atMost(1), cpu(nameIdle).atMost(3000), cpu(nameParked), growth(nameParked).atMost(10),
		cpu(nameSearch), cpu(nameDoctor).atMost(1000), cpu(nameHandler), growth(nameHandler).atMost(1.5),
	}
	if len(columns) == 2 {
		return figures
	}

	for _, name := range []string{nameVerify, nameIdle, nameParked, nameSearch, nameDoctor, nameHandler} {
		ratio := costRatio(full[name], columns[3].costs[name])
		figures = append(figures, measured("installation: CPU of "+name+", against the other build", ratio, ""))
	}
	return figures
}

// costRatio stays finite if base is 0. Linux counts CPU time in steps of 10 ms, so a cheap operation can have none.
func costRatio(cost, base time.Duration) float64 {
	return cost.Seconds() / cmp.Or(base, time.Millisecond).Seconds()
}

// logCosts writes a row for each operation, the most expensive first.
func logCosts(log io.Writer, columns []costColumn) error {
	full := columns[1].costs
	names := slices.SortedFunc(maps.Keys(full), func(a, b string) int {
		return cmp.Or(cmp.Compare(full[b], full[a]), cmp.Compare(a, b))
	})

	table := tabwriter.NewWriter(log, 0, 0, 2, ' ', tabwriter.AlignRight)
	for _, c := range columns {
		fmt.Fprintf(table, "%s\t", c.title)
	}
	fmt.Fprintln(table, "  ms of CPU")
	for _, name := range names {
		for _, c := range columns {
			fmt.Fprintf(table, "%s\t", number(milliseconds(c.costs[name])))
		}
		fmt.Fprintf(table, "  %s\n", name)
	}
	return table.Flush()
}
