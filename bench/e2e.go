package bench

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/postgres"
)

type e2eCommand struct {
	database
	Connections int `default:"128" help:"Number of client connections. Each has one request in flight."`
	Messages    int `default:"40000" help:"Number of messages sent in each run."`
	Size        int `default:"1500" help:"Size of each message body in bytes."`
	Concurrency int `default:"64" help:"Maximum number of concurrent requests to the handler."`
	Rounds      int `default:"5" help:"Number of rounds. The median is reported. A round has three runs: at full speed, at full speed with a pull handler, and at half the rate of the first run."`

	CPUProfile  string `placeholder:"FILE" help:"File to write a CPU profile to. It covers the inboxd server in the last full-speed run."`
	PullProfile string `placeholder:"FILE" help:"Like --cpu-profile, for the last run with a pull handler."`
}

// Validate rejects flag values that can't be measured.
func (cmd *e2eCommand) Validate() error {
	if cmd.Connections < 1 || cmd.Messages < cmd.Connections || cmd.Rounds < 1 || cmd.Size < minBody ||
		cmd.Concurrency < 1 {
		return fmt.Errorf(
			"give at least 1 connection, 1 message per connection, 1 round, a concurrency of 1 and %d bytes", minBody,
		)
	}
	return nil
}

// Run measures the path from a provider's request to the end of the delivery.
func (cmd *e2eCommand) Run(ctx context.Context, p *Program) error { return cmd.run(ctx, p, cmd) }

func (cmd *e2eCommand) measure(
	ctx context.Context, conn *pgx.Conn, databaseURL string, log io.Writer,
) ([]figure, error) {
	return rounds(cmd.Rounds, log, func() ([]figure, error) {
		full, err := cmd.runOnce(ctx, conn, databaseURL, e2eKind{profile: cmd.CPUProfile})
		if err != nil {
			return nil, err
		}
		pulled, err := cmd.runOnce(ctx, conn, databaseURL, e2eKind{pull: true, profile: cmd.PullProfile})
		if err != nil {
			return nil, fmt.Errorf("with a pull handler: %w", err)
		}
		half, err := cmd.runOnce(ctx, conn, databaseURL, e2eKind{rate: int(full.rate / 2)})
		if err != nil {
			return nil, fmt.Errorf("at half the rate: %w", err)
		}
		return []figure{
			measured("e2e", full.rate, "messages/s").atLeast(5000),
			measured("e2e: gateway and PostgreSQL CPU", full.gatewayCPU+full.postgresCPU, "s/1000").atMost(0.22),
			measured("e2e: PostgreSQL CPU", full.postgresCPU, "s/1000"),
			measured("e2e: gateway memory", full.memory, "MB").atMost(150),
			measured("e2e at half the rate, answer to handler, p50", half.waits.p50, "ms").atMost(5),
			measured("e2e at half the rate, answer to handler, p99", half.waits.p99, "ms").atMost(50),
			measured("e2e, pull handler", pulled.rate, "messages/s"),
			measured("e2e, pull handler: gateway and PostgreSQL CPU", pulled.gatewayCPU+pulled.postgresCPU, "s/1000"),
			measured("e2e, pull handler against push", pulled.rate/full.rate, "").atLeast(1.2),
		}, nil
	})
}

// e2eRun is the result of one run. CPU times are in seconds per 1000 messages, excluding the warm-up. memory is the
// peak resident memory in MB.
type e2eRun struct {
	rate, gatewayCPU, postgresCPU, memory float64

	waits quantiles // from the provider's 200 until the message is at the handler
}

// e2eKind is what the runs of a round differ in.
type e2eKind struct {
	rate    int    // messages per second; 0 is full speed
	pull    bool   // the handler is a pull handler with one worker
	profile string // the file for the gateway's CPU profile; "" for none
}

// runOnce measures from the first request until the last delivery is recorded, so any backlog counts.
func (cmd *e2eCommand) runOnce(
	ctx context.Context, conn *pgx.Conn, databaseURL string, kind e2eKind,
) (run e2eRun, err error) {
	if err := emptyTables(ctx, conn); err != nil {
		return run, err
	}
	sinkArgs := []string{"bench", "sink", fmt.Sprintf("--messages=%d", cmd.Messages+warmUp(cmd.Messages)), "--times"}
	var sink *child
	roles := "--roles=ingest,processor"
	if kind.pull {
		roles += ",admin"
		err = register(ctx, conn, "", cmd.Concurrency, false)
	} else {
		sink, err = startPushSink(ctx, conn, sinkArgs, cmd.Concurrency)
	}
	if err != nil {
		return run, err
	}
	gateway, err := startChild(
		ctx, "bench", "gateway", "--database-url="+databaseURL, roles, "--cpu-profile="+kind.profile,
	)
	if err != nil {
		return run, err
	}
	defer func() {
		if gateway.cmd.ProcessState == nil {
			_, stopErr := gateway.stop()
			err = errors.Join(err, stopErr)
		}
	}()
	address, err := gateway.line()
	if err != nil {
		return run, err
	}
	if err := awaitReady(ctx, address); err != nil {
		return run, err
	}
	if kind.pull {
		if sink, err = startPullSink(ctx, databaseURL, gateway, sinkArgs); err != nil {
			return run, err
		}
	}
	load, err := startWarmLoad(ctx, "--to=http://"+address, "--database-url="+databaseURL,
		fmt.Sprintf("--rate=%d", kind.rate), fmt.Sprintf("--connections=%d", cmd.Connections),
		fmt.Sprintf("--messages=%d", cmd.Messages), fmt.Sprintf("--size=%d", cmd.Size), "--times")
	if err != nil {
		return run, err
	}
	before, atStart := serverCPU(ctx, conn), gateway.cpu()
	var (
		sent loadReport
		got  sinkReport
	)
	if err := errors.Join(load.readJSON(&sent), sink.readJSON(&got), awaitEmpty(ctx, conn)); err != nil {
		return run, err
	}
	run.rate = float64(cmd.Messages) / time.Since(sent.Started).Seconds()
	cpu, err := gateway.stop()
	if err != nil {
		return run, err
	}
	thousands := float64(cmd.Messages) / 1000
	run.gatewayCPU = (cpu - atStart).Seconds() / thousands
	run.postgresCPU = (serverCPU(ctx, conn) - before).Seconds() / thousands
	run.memory = float64(gateway.cmd.ProcessState.SysUsage().(*syscall.Rusage).Maxrss) / 1000
	waits := make([]time.Duration, cmd.Messages)
	for n := range waits {
		waits[n] = time.Duration(got.Arrived[warmUp(cmd.Messages)+n]-sent.Answered[n]) * time.Microsecond
	}
	run.waits = quantilesOf(waits)
	return run, nil
}

// startPushSink starts a sink and registers it as the handler.
func startPushSink(ctx context.Context, conn *pgx.Conn, args []string, concurrency int) (*child, error) {
	sink, err := startChild(ctx, args...)
	if err != nil {
		return nil, err
	}
	address, err := sink.line()
	if err != nil {
		return nil, err
	}
	return sink, register(ctx, conn, "http://"+address+"/", concurrency, false)
}

// startPullSink starts a sink that pulls from a gateway with the role admin.
func startPullSink(ctx context.Context, databaseURL string, gateway *child, args []string) (*child, error) {
	admin, err := gateway.line()
	if err != nil {
		return nil, err
	}
	db, err := postgres.Open(ctx, databaseURL, 1)
	if err != nil {
		return nil, err
	}
	defer db.Close()
	token, err := db.CreateToken(ctx, actor, &inbox.OperatorToken{
		Name: "bench-" + rand.Text(), Role: inbox.RolePull, Scope: inbox.PullScope("bench"),
		ExpiresAt: time.Now().Add(time.Hour),
	})
	if err != nil {
		return nil, err
	}
	return startChild(ctx, append(args, "--pull-from="+admin, "--pull-token="+token)...)
}
