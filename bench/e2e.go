package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
)

type e2eCommand struct {
	database
	Connections int    `default:"128" help:"Number of client connections. Each has one request in flight."`
	Messages    int    `default:"40000" help:"Number of messages sent in each run."`
	Size        int    `placeholder:"BYTES" help:"Send bodies of this size that consist of filler. By default, the bodies are generated events like a payment provider's, with 4.5 KB on average."`
	Concurrency int    `default:"64" help:"Maximum number of concurrent requests to a handler."`
	Rounds      int    `default:"5" help:"Number of rounds. The median is reported."`
	Runs        string `default:"connect,ordered,three,pull,lookup,latency" help:"The runs that follow the one with one unordered handler in each round: connect (the settings of inboxd connect, and a spool), ordered (a handler with --ordering key), three (three handlers), pull (a pull handler), lookup (a source with two lookup keys), latency (at half the rate), or none."`
	Against     string `placeholder:"FILE" type:"existingfile" help:"Another build of inboxd to compare with. It runs in turns with this one, on a database of its own, with an unordered and an ordered handler."`

	Spool bool `env:"-" help:"Repeat the runs with one unordered and one ordered handler with a spool that isn't needed, in the folder for temporary files."`

	CPUProfile     string `placeholder:"FILE" help:"File to write a CPU profile to. It covers the inboxd server in the last run with one unordered handler."`
	PullProfile    string `placeholder:"FILE" help:"Like --cpu-profile, for the last run with a pull handler."`
	ConnectProfile string `placeholder:"FILE" help:"Like --cpu-profile, for the last run with the settings of inboxd connect."`
}

// Validate rejects flag values that can't be measured.
func (cmd *e2eCommand) Validate() error {
	if cmd.Connections < 1 || cmd.Messages < cmd.Connections || cmd.Rounds < 1 || cmd.Concurrency < 1 ||
		cmd.Size != 0 && cmd.Size < minBody {
		return fmt.Errorf(
			"give at least 1 connection, 1 message per connection, 1 round, a concurrency of 1 and %d bytes", minBody,
		)
	}
	for run := range strings.SplitSeq(cmd.Runs, ",") {
		if !slices.Contains([]string{"connect", "ordered", "three", "pull", "lookup", "latency", "none"}, run) {
			return fmt.Errorf(
				"--runs has %q; use connect, ordered, three, pull, lookup, latency or none, separated by commas", run,
			)
		}
	}
	return nil
}

func (cmd *e2eCommand) includes(run string) bool {
	return slices.Contains(strings.Split(cmd.Runs, ","), run)
}

// Run measures the path from a provider's request to the end of the delivery.
func (cmd *e2eCommand) Run(ctx context.Context, p *Program) error { return cmd.run(ctx, p, cmd) }

func (cmd *e2eCommand) measure(
	ctx context.Context, conn *pgx.Conn, databaseURL string, log io.Writer,
) (_ []figure, err error) {
	this := e2eSubject{conn: conn, databaseURL: databaseURL, sourceURL: databaseURL}
	var other e2eSubject
	if cmd.Against != "" {
		var remove func() error
		if other, remove, err = prepareOtherBuild(ctx, cmd.Against, databaseURL); err != nil {
			return nil, err
		}
		defer func() { err = errors.Join(err, remove()) }()
	}
	return rounds(cmd.Rounds, log, func() ([]figure, error) { return cmd.round(ctx, this, other) })
}

// round makes each selected run once.
func (cmd *e2eCommand) round(ctx context.Context, this, other e2eSubject) (figures []figure, err error) {
	// After an error, run does nothing, and the round returns that error.
	run := func(subject e2eSubject, name string, kind e2eKind) (result e2eRun) {
		if err != nil {
			return result
		}
		if result, err = cmd.runOnce(ctx, subject, kind); err != nil {
			err = fmt.Errorf("%s: %w", name, err)
		}
		return result
	}
	add := func(more ...figure) { figures = append(figures, more...) }
	compare := func(name string, kind e2eKind, own e2eRun) {
		if cmd.Spool {
			spooled := run(this, name+", with a spool", e2eKind{ordered: kind.ordered, spool: true})
			add(spooled.figures(name + ", with a spool")...)
			add(measured(name+", with a spool against without", spooled.rate/own.rate, "").atLeast(0.95),
				measured(name+", with a spool: CPU against without", spooled.cpu()/own.cpu(), "").atMost(1.05))
		}
		if other.program == "" {
			return
		}
		theirs := run(other, name+", other build", kind)
		add(theirs.figures(name + ", other build")...)
		add(measured(name+" against the other build", own.rate/theirs.rate, ""),
			measured(name+": CPU against the other build", own.cpu()/theirs.cpu(), ""))
	}

	plain := run(this, "e2e", e2eKind{profile: cmd.CPUProfile})
	add(plain.figures("e2e")...)
	figures[0], figures[1] = figures[0].atLeast(5000), figures[1].atMost(0.22)
	add(measured("e2e: gateway memory", plain.memory, "MB").atMost(150), measured("e2e: body", plain.body, "bytes"))
	compare("e2e", e2eKind{}, plain)
	if name := "e2e, set-up of connect"; cmd.includes("connect") {
		safe := run(this, name, e2eKind{connected: true, spool: true, profile: cmd.ConnectProfile})
		add(safe.figures(name)...)
		add(measured(name+" against bare", safe.rate/plain.rate, "").atLeast(0.85),
			measured(name+": CPU against bare", safe.cpu()/plain.cpu(), ""))
	}
	if name := "e2e, ordered handler"; cmd.includes("ordered") {
		ordered := run(this, name, e2eKind{ordered: true})
		add(ordered.figures(name)...)
		add(measured(name+" against unordered", ordered.rate/plain.rate, "").atLeast(0.8))
		compare(name, e2eKind{ordered: true}, ordered)
	}
	if name := "e2e, three handlers"; cmd.includes("three") {
		add(run(this, name, e2eKind{handlers: 3}).figures(name)...)
	}
	if name := "e2e, pull handler"; cmd.includes("pull") {
		pulled := run(this, name, e2eKind{pull: true, profile: cmd.PullProfile})
		add(pulled.figures(name)...)
		add(measured(name+" against push", pulled.rate/plain.rate, "").atLeast(1.2))
	}
	if name := "e2e, two lookup keys"; cmd.includes("lookup") {
		keyed := run(this, name, e2eKind{lookupKeys: true})
		add(keyed.figures(name)...)
		add(measured(name+" against none", keyed.rate/plain.rate, "").atLeast(0.85),
			measured(name+": CPU against none", keyed.cpu()/plain.cpu(), "").atMost(1.15))
	}
	if name := "e2e at half the rate"; cmd.includes("latency") {
		half := run(this, name, e2eKind{rate: int(plain.rate / 2)})
		add(measured(name+", answer to handler, p50", half.waits.p50, "ms").atMost(5),
			measured(name+", answer to handler, p99", half.waits.p99, "ms").atMost(50))
	}
	return figures, err
}

// figures returns the rate, the CPU times and the storage of a run, in that order.
func (r e2eRun) figures(name string) []figure {
	return []figure{
		measured(name, r.rate, "messages/s"),
		measured(name+": gateway and PostgreSQL CPU", r.cpu(), "s/1000"),
		measured(name+": PostgreSQL CPU", r.postgresCPU, "s/1000"),
		measured(name+": disk", r.disk, "bytes/message"),
		measured(name+": WAL", r.wal, "bytes/message"),
	}
}

// prepareOtherBuild creates a database on the same server, and has the other build migrate it.
func prepareOtherBuild(ctx context.Context, program, ownURL string) (_ e2eSubject, remove func() error, err error) {
	other := e2eSubject{program: program, sourceURL: ownURL}
	var drop func() error
	if other.databaseURL, drop, err = createDatabase(ctx, ownURL, "inboxd_bench_other"); err != nil {
		return other, nil, err
	}
	output, err := exec.CommandContext(ctx, program, "migrate", "up", "--database-url="+other.databaseURL).
		CombinedOutput()
	if err == nil {
		other.conn, err = pgx.Connect(ctx, other.databaseURL)
	}
	if err != nil {
		return other, nil, errors.Join(fmt.Errorf("migrate the database of %s: %w: %s", program, err, output), drop())
	}
	remove = func() error { return errors.Join(other.conn.Close(context.WithoutCancel(ctx)), drop()) }
	// register sets this column, which is newer than the releases.
	if _, err := other.conn.Exec(ctx, `ALTER TABLE handler ADD COLUMN IF NOT EXISTS pull boolean`); err != nil {
		return other, nil, errors.Join(fmt.Errorf("prepare the database of %s: %w", program, err), remove())
	}
	return other, remove, nil
}
