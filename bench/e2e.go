package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5"
)

type e2eCommand struct {
	database
	Connections int `default:"128" help:"Number of client connections. Each has one request in flight."`
	Messages    int `default:"40000" help:"Number of messages sent in each run."`
	Size        int `default:"1500" help:"Size of each message body in bytes."`
	Concurrency int `default:"64" help:"Maximum number of concurrent requests to the handler."`
	Rounds      int `default:"5" help:"Number of rounds. Each runs at full speed and then at half that rate. The median of the rounds is reported."`

	CPUProfile string `placeholder:"FILE" help:"Write a CPU profile of the inboxd server in the last full-speed run to this file."`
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
		full, err := cmd.runOnce(ctx, conn, databaseURL, 0, cmd.CPUProfile)
		if err != nil {
			return nil, err
		}
		half, err := cmd.runOnce(ctx, conn, databaseURL, int(full.rate/2), "")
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
		}, nil
	})
}

// e2eRun is the result of one run. CPU times are in seconds per 1000 messages, excluding the warm-up. memory is the
// peak resident memory in MB.
type e2eRun struct {
	rate, gatewayCPU, postgresCPU, memory float64

	waits quantiles // from the provider's 200 until the message is at the handler
}

// runOnce measures from the first request until the last delivery is recorded, so any backlog counts. A rate of 0
// means full speed.
func (cmd *e2eCommand) runOnce(
	ctx context.Context, conn *pgx.Conn, databaseURL string, rate int, profile string,
) (run e2eRun, err error) {
	if err := emptyTables(ctx, conn); err != nil {
		return run, err
	}
	total := cmd.Messages + warmUp(cmd.Messages)
	sink, err := startChild(ctx, "bench", "sink", fmt.Sprintf("--messages=%d", total), "--times")
	if err != nil {
		return run, err
	}
	handler, err := sink.line()
	if err != nil {
		return run, err
	}
	if err := register(ctx, conn, "http://"+handler+"/", cmd.Concurrency, false); err != nil {
		return run, err
	}
	gateway, err := startChild(
		ctx, "bench", "gateway", "--database-url="+databaseURL, "--roles=ingest,processor", "--cpu-profile="+profile,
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
	load, err := startWarmLoad(ctx, "--to=http://"+address, "--database-url="+databaseURL,
		fmt.Sprintf("--rate=%d", rate), fmt.Sprintf("--connections=%d", cmd.Connections),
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
