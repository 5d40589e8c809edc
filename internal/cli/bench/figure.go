package bench

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"runtime"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/inboxd/inboxd/internal/part/postgres"
)

// figure is one result of a benchmark. Its name must be understandable without the rest of the table.
type figure struct {
	Name  string   `json:"name"`
	Value float64  `json:"value"`
	Unit  string   `json:"unit"` // empty for a ratio
	Bar   *float64 `json:"bar"`  // the target value; null if there is none
	OK    bool     `json:"ok"`   // false if it misses the target; the benchmark still succeeds

	isMinimum bool // the bar is a minimum
}

func measured(name string, value float64, unit string) figure {
	if math.IsNaN(value) || math.IsInf(value, 0) {
		value = 0 // nothing happened in a very short run; JSON has no such numbers
	}
	return figure{Name: name, Value: value, Unit: unit, OK: true}
}

func (f figure) atLeast(bar float64) figure {
	f.Bar = &bar
	f.isMinimum = true
	f.OK = f.Value >= bar
	return f
}

func (f figure) atMost(bar float64) figure {
	f.Bar = &bar
	f.isMinimum = false
	f.OK = f.Value <= bar
	return f
}

// with returns a copy of the figure with another value.
func (f figure) with(value float64) figure {
	f.Value = value
	switch {
	case f.Bar == nil:
		return f
	case f.isMinimum:
		return f.atLeast(*f.Bar)
	}
	return f.atMost(*f.Bar)
}

// rounds calls once count times and returns the median of each figure. Ratios are calculated within a round, because
// the machine's speed varies between rounds.
func rounds(count int, log io.Writer, once func() ([]figure, error)) ([]figure, error) {
	var figures []figure
	values := make(map[string][]float64)
	for round := range count {
		var err error
		if figures, err = once(); err != nil {
			return nil, fmt.Errorf("round %d: %w", round+1, err)
		}
		texts := make([]string, len(figures))
		for i, f := range figures {
			values[f.Name] = append(values[f.Name], f.Value)
			texts[i] = strings.TrimSpace(f.Name + " " + number(f.Value) + " " + f.Unit)
		}
		fmt.Fprintf(log, "round %d: %s\n", round+1, strings.Join(texts, "; "))
	}
	for i, f := range figures {
		figures[i] = f.with(median(values[f.Name]))
	}
	return figures, nil
}

// number formats a value with at least three significant digits.
func number(value float64) string {
	switch {
	case value == float64(int64(value)) || value >= 100:
		return strconv.FormatFloat(value, 'f', 0, 64)
	case value >= 10:
		return strconv.FormatFloat(value, 'f', 1, 64)
	case value >= 1:
		return strconv.FormatFloat(value, 'f', 2, 64)
	}
	return strconv.FormatFloat(value, 'f', 3, 64)
}

// printFigures writes a table, or one JSON object if asJSON is set. The JSON output omits machine.
func printFigures(out io.Writer, asJSON bool, machine string, figures []figure) error {
	if asJSON {
		return json.NewEncoder(out).Encode(map[string][]figure{"runs": figures})
	}
	fmt.Fprintln(out, machine)
	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "name\tvalue\tunit\tbar\tok")
	for _, f := range figures {
		bar, ok := "", ""
		if f.Bar != nil {
			bar = "at most " + number(*f.Bar)
			ok = "yes"
			if f.isMinimum {
				bar = "at least " + number(*f.Bar)
			}
			if !f.OK {
				ok = "NO"
			}
		}
		fmt.Fprintf(table, "%s\t%s\t%s\t%s\t%s\n", f.Name, number(f.Value), f.Unit, bar, ok)
	}
	return table.Flush()
}

// benchmark is a command that measures something. It may return both figures and an error, such as a failed check.
type benchmark interface {
	// measure gets an empty database with inboxd's schema and a connection to it.
	measure(ctx context.Context, conn *pgx.Conn, databaseURL string, log io.Writer) ([]figure, error)
	prepare(ctx context.Context, databaseURL string) error
	flags() *database
}

func (b *database) flags() *database { return b }

// run runs one benchmark in a new database and prints the figures.
func (b *database) run(ctx context.Context, p *Program, bench benchmark) (err error) {
	serverURL, stop, err := b.open(ctx, p.Err)
	if err != nil {
		return err
	}
	defer stop()
	machine, err := describe(ctx, serverURL)
	if err != nil {
		return err
	}

	databaseURL, drop, err := createDatabase(ctx, serverURL)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, drop()) }()
	figures, err := measureOn(ctx, databaseURL, bench, p.Err)
	if len(figures) == 0 {
		return err
	}
	return errors.Join(printFigures(p.Out, b.JSON, machine, figures), err)
}

// measureOn prepares the database and runs the benchmark.
func measureOn(ctx context.Context, databaseURL string, bench benchmark, log io.Writer) ([]figure, error) {
	if err := bench.prepare(ctx, databaseURL); err != nil {
		return nil, err
	}
	conn, err := pgx.Connect(ctx, databaseURL)
	if err != nil {
		return nil, fmt.Errorf("connect to the benchmark's database: %w", err)
	}
	defer conn.Close(context.WithoutCancel(ctx))
	return bench.measure(ctx, conn, databaseURL, log)
}

// prepare migrates the schema and applies --commit-delay.
func (b *database) prepare(ctx context.Context, databaseURL string) error {
	if err := postgres.Migrate(ctx, databaseURL); err != nil || b.CommitDelay == 0 {
		return err
	}
	conn, err := pgx.Connect(ctx, databaseURL)
	if err != nil {
		return err
	}
	defer conn.Close(context.WithoutCancel(ctx))
	return errors.Join(
		setDefaults(ctx, conn, strconv.FormatInt(b.CommitDelay.Microseconds(), 10), "commit_delay"),
		setDefaults(ctx, conn, "0", "commit_siblings"),
	)
}

// describe returns one line that describes the machine and the PostgreSQL server.
func describe(ctx context.Context, serverURL string) (_ string, err error) {
	// The commits below would reach the logical replication clients of the database that serverURL names.
	databaseURL, drop, err := createDatabase(ctx, serverURL)
	if err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, drop()) }()
	conn, err := pgx.Connect(ctx, databaseURL)
	if err != nil {
		return "", fmt.Errorf("connect to the benchmark's database: %w", err)
	}
	defer conn.Close(context.WithoutCancel(ctx))
	var version, settings string
	err = conn.QueryRow(ctx, `
SELECT current_setting('server_version'), string_agg(name || ' ' || current_setting(name), ', ' ORDER BY no)
FROM unnest(ARRAY ['fsync', 'synchronous_commit', 'max_wal_size', 'shared_buffers'])
     WITH ORDINALITY AS s (name, no)`).Scan(&version, &settings)
	if err != nil {
		return "", fmt.Errorf("read PostgreSQL's settings: %w", err)
	}
	// The file doesn't exist if the server is remote.
	if pages, err := os.ReadFile(fmt.Sprintf("/proc/%d/maps", postmasterOf(ctx, conn))); err == nil {
		if bytes.Contains(pages, []byte("/anon_hugepage")) {
			settings += ", in huge pages"
		} else {
			settings += ", without huge pages"
		}
	}
	var commits []float64
	for range 100 {
		started := time.Now()
		// This is the smallest transaction that has to flush the WAL.
		if _, err := conn.Exec(ctx, `SELECT pg_logical_emit_message(true, 'inboxd bench', '')`); err != nil {
			return "", fmt.Errorf("measure a commit: %w", err)
		}
		commits = append(commits, milliseconds(time.Since(started)))
	}
	return fmt.Sprintf("%s: %d cores, %.0f GiB, %s; PostgreSQL %s, %s; a commit takes %s ms",
		time.Now().Format(time.DateOnly), runtime.NumCPU(), float64(memory())/1024, runtime.Version(),
		version, settings, number(median(commits))), nil
}

// memory returns the machine's memory in MiB (proc(5), /proc/meminfo), or 0 if it is unknown.
func memory() int {
	text, _ := os.ReadFile("/proc/meminfo")
	return int(kibibytes(text, "MemTotal:") / 1024)
}
