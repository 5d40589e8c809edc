package bench

import (
	"context"
	"errors"
	"fmt"
	"strings"
)

type allCommand struct {
	database
	Short bool   `help:"Run short versions, which take a minute or two in total. The results only show that the benchmarks work, not how fast inboxd is."`
	River string `placeholder:"COMMAND" help:"Command that benchmarks the River job queue, for comparison with the delivery rate: 'go -C internal/cli/bench/river run .' in inboxd's source tree."`
}

// allBenches lists the command lines that `inboxd bench all` runs.
var allBenches = []struct {
	args  string
	short string // arguments that --short appends; they override args
	after bool   // reuses the previous benchmark's database, because it needs the same rows
}{
	{args: "ingest --compare", short: "--messages=500 --connections=8 --rounds=1"},
	{args: "ingest --compare --commit-delay=3ms", short: "--messages=200 --connections=8 --rounds=1"},
	{args: "deliver", short: "--messages=500 --rounds=1"},
	{args: "e2e --spool", short: "--messages=500 --connections=8 --rounds=1"},
	{args: "spool", short: "--messages=500 --connections=8 --rounds=1 --rate=100 --duration=1s"},
	{args: "outbox", short: "--messages=500 --transactions=50 --rounds=1"},
	{args: "order", short: "--backlog=5000 --duration=5s"},
	{args: "replay", short: "--parked=20000 --duration=2s --rounds=1"},
	{args: "burst", short: "--burst=500 --others=5 --after=1s --messages=200 --tenants=200 --connections=8 --rounds=1"},
	{args: "snapshot", short: "--duration=5s"},
	{args: "lists --installation --rows=300000", short: "--rows=3000 --rounds=1 --idle=1s"},
	{args: "lists --plans=5", short: "--rows=2000 --rounds=1 --plans=1"},
	{args: "growth", short: "--rows=2000 --messages=800 --rounds=1", after: true},
	{args: "idle", short: "--rows=2000 --settle=2s --duration=5s", after: true},
}

// Run runs all benchmarks on one PostgreSQL server. It continues after a benchmark fails.
func (cmd *allCommand) Run(ctx context.Context, p *Program) error {
	serverURL, stop, err := cmd.open(ctx, p.Err)
	if err != nil {
		return err
	}
	defer stop()
	machine, err := describe(ctx, serverURL)
	if err != nil {
		return err
	}
	var (
		figures     []figure
		errs        []error
		databaseURL string
		drop        = func() error { return nil }
	)
	for _, one := range allBenches {
		if !one.after {
			if err := drop(); err != nil {
				return err
			}
			if databaseURL, drop, err = createDatabase(ctx, serverURL); err != nil {
				return errors.Join(append(errs, err)...)
			}
		}
		args := strings.Fields(one.args)
		if cmd.Short {
			args = append(args, strings.Fields(one.short)...)
		}
		if args[0] == "deliver" && cmd.River != "" {
			args = append(args, "--river="+cmd.River)
		}
		line := "inboxd bench " + strings.Join(args, " ")
		fmt.Fprintln(p.Err, "==>", line)
		bench, err := p.parse(args)
		var more []figure
		if err == nil {
			bench.flags().DatabaseURL = cmd.DatabaseURL
			more, err = measureOn(ctx, databaseURL, bench, p.Err)
		}
		if err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", line, err))
		}
		figures = append(figures, more...)
	}
	return errors.Join(append(errs, drop(), printFigures(p.Out, cmd.JSON, machine, figures))...)
}

// parse returns the benchmark of a command line.
func (p *Program) parse(args []string) (benchmark, error) {
	command, err := p.Parse(&Command{}, args)
	if err != nil {
		return nil, err
	}
	bench, ok := command.(benchmark)
	if !ok {
		return nil, fmt.Errorf("%s is not a benchmark", args[0])
	}
	return bench, nil
}
