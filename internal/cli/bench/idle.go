package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/lib/dbproxy"
)

type idleCommand struct {
	database
	Rows     int           `default:"10000000" help:"Number of old messages in the database."`
	Handlers int           `help:"Number of idle handlers to register in addition to the five that have deliveries."`
	Settle   time.Duration `default:"30s" help:"How long the instance runs before the measurement starts."`
	Duration time.Duration `default:"2m" help:"Duration of the measurement."`
}

// Validate rejects flag values that can't be measured.
func (cmd *idleCommand) Validate() error {
	if cmd.Rows < 1000 || cmd.Settle < 0 || cmd.Duration < time.Second {
		return errors.New("give at least 1000 rows and a duration of 1 second")
	}
	return nil
}

// Run measures the resource usage of an idle instance that has all roles.
func (cmd *idleCommand) Run(ctx context.Context, p *Program) error { return cmd.run(ctx, p, cmd) }

func (cmd *idleCommand) measure(
	ctx context.Context, conn *pgx.Conn, databaseURL string, log io.Writer,
) (figures []figure, err error) {
	if err := fillMessages(ctx, databaseURL, cmd.Rows, log); err != nil {
		return nil, err
	}
	if err := addIdleHandlers(ctx, conn, cmd.Handlers); err != nil {
		return nil, err
	}
	if _, err := conn.Exec(ctx, `TRUNCATE delivery`); err != nil { // unfinished deliveries would create work
		return nil, err
	}
	var proxy *dbproxy.Proxy
	if cmd.ownsServer() { // the proxy would drop the TLS settings of another server's URL
		if proxy, err = dbproxy.Start(ctx, databaseURL, 0); err != nil {
			return nil, err
		}
		defer proxy.Close()
		databaseURL = proxy.URL
	} else {
		fmt.Fprintln(log, "traffic and statements aren't counted: that needs the temporary PostgreSQL server")
	}
	gateway, address, err := startGateway(ctx, databaseURL, "ingest,processor,admin")
	if err != nil {
		return nil, err
	}
	defer func() {
		_, stopErr := gateway.stop()
		err = errors.Join(err, stopErr)
	}()
	if err := awaitReady(ctx, address); err != nil {
		return nil, err
	}
	if err := wait(ctx, cmd.Settle); err != nil {
		return nil, err
	}
	committed, err := countTransactions(ctx, conn)
	if err != nil {
		return nil, err
	}
	pid := gateway.cmd.Process.Pid
	_, _, gatewayCPU := processStat(pid)
	postgresCPU := serverCPU(ctx, conn)
	started := time.Now()
	trafficSince := countTraffic(proxy)
	if err := wait(ctx, cmd.Duration); err != nil {
		return nil, err
	}
	seconds := time.Since(started).Seconds()
	traffic := trafficSince(seconds)
	_, _, after := processStat(pid)
	gatewayCPU = after - gatewayCPU
	postgresCPU = serverCPU(ctx, conn) - postgresCPU
	committedAfter, err := countTransactions(ctx, conn)
	if err != nil {
		return nil, err
	}
	figures = []figure{
		measured("idle: gateway CPU", 100*gatewayCPU.Seconds()/seconds, "% of a core").atMost(1),
		measured("idle: PostgreSQL CPU", 100*postgresCPU.Seconds()/seconds, "% of a core").atMost(1),
		measured("idle: gateway memory", processMemory(pid), "MB"),
		measured("idle: transactions", (committedAfter-committed)/seconds, "1/s").atMost(5),
	}
	figures = append(figures, traffic...)
	if !cmd.ownsServer() { // counting changes a setting of the whole server
		return figures, nil
	}
	count, err := cmd.statements(ctx, conn)
	if err != nil {
		return figures, err
	}
	return append(figures, measured("idle: statements, BEGIN and COMMIT included", count, "1/s").atMost(20)), nil
}

// countTraffic returns a function that reports the proxy's traffic since this call. Without a proxy it reports nothing.
func countTraffic(proxy *dbproxy.Proxy) func(seconds float64) []figure {
	if proxy == nil {
		return func(float64) []figure { return nil }
	}
	fromBefore, toBefore := proxy.Bytes()
	return func(seconds float64) []figure {
		const secondsIn30Days = 30 * 24 * 60 * 60
		from, to := proxy.Bytes()
		read := float64(from-fromBefore) / seconds
		sent := float64(to-toBefore) / seconds
		return []figure{
			measured("idle: bytes from the database", read, "1/s"),
			measured("idle: bytes to the database", sent, "1/s"),
			measured("idle: traffic from the database in 30 days", read*secondsIn30Days/1e9, "GB").atMost(5),
		}
	}
}

// countTransactions reads the database's counter, which includes pings and can be a few seconds behind.
func countTransactions(ctx context.Context, conn *pgx.Conn) (n float64, err error) {
	const read = `SELECT xact_commit + xact_rollback FROM pg_stat_database WHERE datname = current_database()`
	if err := conn.QueryRow(ctx, read).Scan(&n); err != nil {
		return 0, fmt.Errorf("count the transactions: %w", err)
	}
	return n, nil
}

// statements counts the SQL statements per second. It runs after the CPU measurement, because logging statements adds
// about a third to the cost.
func (cmd *idleCommand) statements(ctx context.Context, conn *pgx.Conn) (perSecond float64, err error) {
	if err := logStatements(ctx, conn, "'all'"); err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, logStatements(ctx, conn, "DEFAULT")) }()
	offset, err := logSize(ctx, conn)
	if err != nil {
		return 0, err
	}
	started := time.Now()
	if err := wait(ctx, cmd.Duration/2); err != nil {
		return 0, err
	}
	seconds := time.Since(started).Seconds()
	count, err := countStatements(ctx, conn, offset)
	return float64(count) / seconds, err
}

// wait returns after the duration, or with an error if ctx is done before.
func wait(ctx context.Context, duration time.Duration) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(duration):
		return nil
	}
}
