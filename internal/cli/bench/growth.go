package bench

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/jackc/pgx/v5"
)

type growthCommand struct {
	database
	Rows     int `default:"10000000" help:"Number of finished deliveries in the large database."`
	Messages int `default:"60000" help:"Number of messages per round, sent once to the large database and once to an empty one."`
	Rounds   int `default:"5" help:"Number of rounds. The median of the rounds is reported."`
}

// Validate rejects flag values that can't be measured.
func (cmd *growthCommand) Validate() error {
	if cmd.Rows < 1000 || cmd.Messages < growthTurns*growthConnections || cmd.Rounds < 1 {
		return fmt.Errorf("give at least 1000 rows, %d messages and 1 round", growthTurns*growthConnections)
	}
	return nil
}

// Run measures whether inboxd becomes slower as its tables grow.
func (cmd *growthCommand) Run(ctx context.Context, p *Program) error { return cmd.run(ctx, p, cmd) }

const (
	growthConnections = 128
	growthConcurrency = 64
	growthSize        = 1500 // bytes of a body
	growthTurns       = 4    // runs per database in one round
)

func (cmd *growthCommand) measure(
	ctx context.Context, conn *pgx.Conn, databaseURL string, log io.Writer,
) (figures []figure, err error) {
	// Use two databases on one server, so that each round can measure both.
	emptyURL, drop, err := createDatabase(ctx, databaseURL)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, drop()) }()
	if err := cmd.prepare(ctx, emptyURL); err != nil {
		return nil, err
	}
	empty, err := pgx.Connect(ctx, emptyURL)
	if err != nil {
		return nil, err
	}
	defer empty.Close(context.WithoutCancel(ctx))
	if err := fillMessages(ctx, emptyURL, 0, log); err != nil {
		return nil, err
	}
	if err := fillMessages(ctx, databaseURL, cmd.Rows, log); err != nil {
		return nil, err
	}
	once := func() ([]figure, error) {
		var in, inEmpty, out, outEmpty mean
		for turn := range growthTurns {
			// The machine's speed drifts, so the two databases alternate in going first.
			for i := range 2 {
				var err error
				if (turn+i)%2 == 0 {
					err = cmd.runOnce(ctx, empty, emptyURL, &inEmpty, &outEmpty)
				} else {
					err = cmd.runOnce(ctx, conn, databaseURL, &in, &out)
				}
				if err != nil {
					return nil, err
				}
			}
		}
		down, err := cmd.ingestWhileDown(ctx, conn, databaseURL)
		return []figure{
			measured("growth: ingest into empty tables", inEmpty.rate(), "messages/s"),
			measured("growth: ingest beside many rows", in.rate(), "messages/s"),
			measured("growth: ingest beside many rows against empty", in.rate()/inEmpty.rate(), "").atLeast(0.9),
			measured(
				"growth: ingest beside many rows against empty, PostgreSQL CPU", in.postgresCPU/inEmpty.postgresCPU, "",
			),
			measured("growth: deliver from empty tables", outEmpty.rate(), "messages/s"),
			measured("growth: deliver beside many rows", out.rate(), "messages/s"),
			measured("growth: deliver beside many rows against empty", out.rate()/outEmpty.rate(), "").atLeast(0.9),
			measured(
				"growth: deliver beside many rows against empty, PostgreSQL CPU", out.postgresCPU/outEmpty.postgresCPU,
				"",
			),
			measured("growth: answer beside many rows while the handler is down, p99", down.p99, "ms").atMost(1000),
		}, err
	}
	// Run one warm-up round. After a checkpoint, the first change to each index page writes the whole page to the WAL,
	// and the unique index of ten million keys has many pages. The effect ends within a minute, and the next checkpoint
	// is half an hour later.
	if _, err := once(); err != nil {
		return nil, fmt.Errorf("warm up: %w", err)
	}
	return rounds(cmd.Rounds, log, once)
}

// mean adds up the runs of a round, which have the same number of messages.
type mean struct{ runs, time, postgresCPU float64 }

func (m *mean) add(rate, postgresCPU float64) {
	m.runs++
	m.time += 1 / rate
	m.postgresCPU += postgresCPU
}

func (m *mean) rate() float64 { return m.runs / m.time }

// runOnce measures ingest and then delivery in one database.
func (cmd *growthCommand) runOnce(ctx context.Context, conn *pgx.Conn, databaseURL string, in, out *mean) error {
	if err := register(ctx, conn, "http://127.0.0.1:9/", growthConcurrency, true); err != nil {
		return err
	}
	ingest := ingestCommand{Connections: growthConnections, Messages: cmd.Messages / growthTurns, Size: growthSize}
	taken, err := ingest.runOnce(ctx, conn, databaseURL, nil)
	if err != nil {
		return err
	}
	in.add(taken.rate, taken.postgresCPU)
	// Use TRUNCATE, because the dead rows of a DELETE would slow down the next run.
	if _, err := conn.Exec(ctx, `TRUNCATE delivery`); err != nil {
		return err
	}
	deliver := deliverCommand{Messages: cmd.Messages / growthTurns, Size: growthSize, Concurrency: growthConcurrency}
	delivered, err := deliver.runOnce(ctx, conn, databaseURL)
	out.add(delivered.rate, delivered.postgresCPU)
	return err
}

// ingestWhileDown measures ingest while the handler refuses all connections. Response times matter then, because a
// provider may disable an endpoint that responds slowly.
func (cmd *growthCommand) ingestWhileDown(
	ctx context.Context, conn *pgx.Conn, databaseURL string,
) (in ingestRun, err error) {
	if err := register(ctx, conn, "http://127.0.0.1:9/", growthConcurrency, false); err != nil {
		return in, err
	}
	ingest := ingestCommand{Connections: growthConnections, Messages: cmd.Messages, Size: growthSize}
	if in, err = ingest.runOnce(ctx, conn, databaseURL, []string{"--roles=ingest,processor"}); err != nil {
		return in, err
	}
	_, err = conn.Exec(ctx, `TRUNCATE delivery`)
	return in, err
}
