package bench

import (
	"context"
	"errors"
	"fmt"
	"io"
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
	Runs        string `default:"all" help:"Runs after the bare one: all, none, or a list from docs/benchmarks.md."`
	Against     string `placeholder:"FILE" type:"existingfile" help:"Another build of inboxd to compare with. It runs in turns with this one, on a database of its own."`

	Spool bool `help:"Repeat the runs with one unordered and one ordered handler with a spool that isn't needed, in the folder for temporary files."`

	CPUProfile     string `placeholder:"FILE" help:"File to write a CPU profile to. It covers the inboxd server in the last run with one unordered handler."`
	PullProfile    string `placeholder:"FILE" help:"Like --cpu-profile, for the last run with a pull handler."`
	ConnectProfile string `placeholder:"FILE" help:"Like --cpu-profile, for the last run with the settings of inboxd connect."`
}

// Validate rejects flag values that can't be measured.
func (cmd *e2eCommand) Validate() error {
	if cmd.Connections < 1 || cmd.Messages < cmd.Connections || cmd.Rounds < 1 || cmd.Concurrency < 1 ||
		(cmd.Size != 0 && cmd.Size < minBody) {
		return fmt.Errorf(
			"give at least 1 connection, 1 message per connection, 1 round, a concurrency of 1 and %d bytes", minBody,
		)
	}
	var known []string
	for _, c := range connectRuns {
		known = append(known, c.flag)
	}
	known = append(known, "defaults", "ordered", "three", "pull", "lookup", "latency")
	for run := range strings.SplitSeq(cmd.Runs, ",") {
		if run != "all" && run != "none" && !slices.Contains(known, run) {
			return fmt.Errorf("--runs has %q; use all, none, or some of %s, separated by commas",
				run, strings.Join(known, ", "))
		}
	}
	return nil
}

func (cmd *e2eCommand) includes(run string) bool {
	runs := strings.Split(cmd.Runs, ",")
	return slices.Contains(runs, run) || slices.Contains(runs, "all")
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
	return rounds(cmd.Rounds, log, func() ([]figure, error) {
		r := &e2eRound{cmd: cmd, this: this, other: other}
		r.once = func(subject e2eSubject, kind e2eKind) (e2eRun, error) { return cmd.runOnce(ctx, subject, kind) }
		r.measure()
		return r.figures, r.err
	})
}

// e2eRound makes each selected run once.
type e2eRound struct {
	cmd         *e2eCommand
	this, other e2eSubject
	once        func(e2eSubject, e2eKind) (e2eRun, error)

	figures []figure
	err     error
}

// run does nothing after an error.
func (r *e2eRound) run(subject e2eSubject, name string, kind e2eKind) (result e2eRun) {
	if r.err != nil {
		return result
	}
	result, r.err = r.once(subject, kind)
	if r.err != nil {
		r.err = fmt.Errorf("%s: %w", name, r.err)
	}
	return result
}

func (r *e2eRound) add(more ...figure) { r.figures = append(r.figures, more...) }

func (r *e2eRound) compareBuilds(name string, kind e2eKind, own e2eRun) {
	if r.other.program == "" {
		return
	}
	kind.profile = ""
	theirs := r.run(r.other, name+", other build", kind)
	r.add(theirs.figures(name + ", other build")...)
	r.add(measured(name+" against the other build", own.rate/theirs.rate, ""),
		measured(name+": CPU against the other build", own.cpu()/theirs.cpu(), ""))
}

// compare repeats a run with a spool, and with the other build, if the flags ask for that.
func (r *e2eRound) compare(name string, kind e2eKind, own e2eRun) {
	if r.cmd.Spool {
		spooled := r.run(r.this, name+", with a spool", e2eKind{ordered: kind.ordered, spool: true})
		r.add(spooled.figures(name + ", with a spool")...)
		r.add(measured(name+", with a spool against without", spooled.rate/own.rate, "").atLeast(0.95),
			measured(name+", with a spool: CPU against without", spooled.cpu()/own.cpu(), "").atMost(1.05))
	}
	r.compareBuilds(name, kind, own)
}

func (r *e2eRound) measure() {
	cmd := r.cmd
	plain := r.run(r.this, "e2e", e2eKind{profile: cmd.CPUProfile})
	r.add(plain.figures("e2e")...)
	r.figures[0] = r.figures[0].atLeast(5000)
	r.figures[1] = r.figures[1].atMost(0.22)
	r.add(measured("e2e: gateway memory", plain.memory, "MB").atMost(150), measured("e2e: body", plain.body, "bytes"))
	r.compare("e2e", e2eKind{}, plain)
	if name := "e2e, the defaults"; cmd.includes("defaults") {
		kind := e2eKind{setUp: defaultSetUp, slots: defaultConcurrency}
		own := r.run(r.this, name, kind)
		r.add(own.figures(name)...)
		r.add(measured(name+" against bare", own.rate/plain.rate, ""))
		r.compareBuilds(name, kind, own)
	}
	r.measureConnect(plain)
	if name := "e2e, ordered handler"; cmd.includes("ordered") {
		ordered := r.run(r.this, name, e2eKind{ordered: true})
		r.add(ordered.figures(name)...)
		r.add(measured(name+" against unordered", ordered.rate/plain.rate, "").atLeast(0.8))
		r.compare(name, e2eKind{ordered: true}, ordered)
	}
	if name := "e2e, three handlers"; cmd.includes("three") {
		r.add(r.run(r.this, name, e2eKind{handlers: 3}).figures(name)...)
	}
	if name := "e2e, pull handler"; cmd.includes("pull") {
		pulled := r.run(r.this, name, e2eKind{pull: true, profile: cmd.PullProfile})
		r.add(pulled.figures(name)...)
		r.add(measured(name+" against push", pulled.rate/plain.rate, "").atLeast(1.2))
	}
	if name := "e2e, two lookup keys"; cmd.includes("lookup") {
		keyed := r.run(r.this, name, e2eKind{lookupKeys: true})
		r.add(keyed.figures(name)...)
		r.add(measured(name+" against none", keyed.rate/plain.rate, "").atLeast(0.85),
			measured(name+": CPU against none", keyed.cpu()/plain.cpu(), "").atMost(1.15))
	}
	if name := "e2e at half the rate"; cmd.includes("latency") {
		half := r.run(r.this, name, e2eKind{rate: int(plain.rate / 2)})
		r.add(measured(name+", answer to handler, p50", half.waits.p50, "ms").atMost(5),
			measured(name+", answer to handler, p99", half.waits.p99, "ms").atMost(50))
	}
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
	if other.databaseURL, drop, err = createDatabase(ctx, ownURL); err != nil {
		return other, nil, err
	}
	output, err := otherBuild(ctx, program, "migrate", "up", "--database-url="+other.databaseURL).CombinedOutput()
	if err == nil {
		other.conn, err = pgx.Connect(ctx, other.databaseURL)
	}
	if err != nil {
		return other, nil, errors.Join(fmt.Errorf("migrate the database of %s: %w: %s", program, err, output), drop())
	}
	remove = func() error { return errors.Join(other.conn.Close(context.WithoutCancel(ctx)), drop()) }
	// This build registers the handlers, with columns that an earlier release may lack.
	const addColumns = `
ALTER TABLE handler ADD COLUMN IF NOT EXISTS pull boolean, ADD COLUMN IF NOT EXISTS pass_after interval DEFAULT '45 s',
                    ADD COLUMN IF NOT EXISTS max_concurrency integer, ADD COLUMN IF NOT EXISTS check_answer boolean`
	if _, err := other.conn.Exec(ctx, addColumns); err != nil {
		return other, nil, errors.Join(fmt.Errorf("prepare the database of %s: %w", program, err), remove())
	}
	return other, remove, nil
}
