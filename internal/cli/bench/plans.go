package bench

import (
	"cmp"
	"context"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5"
)

// explain requests the slowest pages again with auto_explain enabled, and prints the plan of each page's slowest
// statement. The figures are measured earlier, without auto_explain. It needs a CSV log, which the temporary server
// writes.
func (cmd *listsCommand) explain(
	ctx context.Context, out io.Writer, databaseURL, token string, runs []listsRun,
) (err error) {
	if !cmd.ownsServer() {
		fmt.Fprintln(out, "no plans: they need the temporary PostgreSQL server")
		return nil
	}
	runs = slices.Clone(runs)
	runs = slices.DeleteFunc(runs, func(run listsRun) bool { return !strings.HasPrefix(run.path, "/api/") })
	slices.SortStableFunc(runs, func(a, b listsRun) int { return cmp.Compare(b.median, a.median) })
	runs = runs[:min(cmd.Plans, len(runs))]

	conn, err := pgx.Connect(ctx, databaseURL)
	if err != nil {
		return fmt.Errorf("connect to the benchmark's database: %w", err)
	}
	defer conn.Close(context.WithoutCancel(ctx))
	if err := errors.Join(
		setDefaults(ctx, conn, "auto_explain", "session_preload_libraries"),
		setDefaults(ctx, conn, "0", "auto_explain.log_min_duration"),
		setDefaults(ctx, conn, "on", "auto_explain.log_analyze", "auto_explain.log_buffers"),
	); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, setDefaults(ctx, conn, "DEFAULT", "session_preload_libraries")) }()
	marker, err := pgx.Connect(ctx, databaseURL)
	if err != nil {
		return fmt.Errorf("connect to the benchmark's database: %w", err)
	}
	defer marker.Close(context.WithoutCancel(ctx))
	gateway, address, err := startGateway(ctx, databaseURL, "admin")
	if err != nil {
		return err
	}
	defer func() {
		_, stopErr := gateway.stop()
		err = errors.Join(err, stopErr)
	}()
	if err := awaitReady(ctx, address); err != nil {
		return err
	}
	for n := range len(runs) + 1 {
		// Statements are logged in the order in which they finish, so these markers separate the requests.
		if _, err := marker.Exec(ctx, markerText(n), pgx.QueryExecModeSimpleProtocol); err != nil {
			return fmt.Errorf("mark the log: %w", err)
		}
		if n < len(runs) {
			if _, _, err := getTimed(ctx, "http://"+address+runs[n].path, token); err != nil {
				return err
			}
		}
	}
	plans, err := readPlans(ctx, conn, len(runs))
	if err != nil {
		return err
	}
	for n, run := range runs {
		fmt.Fprintf(
			out, "\nGET %s\nmedian %.1f ms; its slowest statement, explained:\n%s\n", run.name, run.median, plans[n],
		)
	}
	return nil
}

// logSize returns the size of the log in bytes.
func logSize(ctx context.Context, conn *pgx.Conn) (size int64, err error) {
	err = conn.QueryRow(ctx, `SELECT size FROM pg_stat_file(pg_current_logfile('csvlog'))`).Scan(&size)
	return size, err
}

// logStatements sets which statements the server logs, those of open connections included.
func logStatements(ctx context.Context, conn *pgx.Conn, which string) error {
	for _, statement := range []string{"ALTER SYSTEM SET log_statement = " + which, "SELECT pg_reload_conf()"} {
		if _, err := conn.Exec(ctx, statement); err != nil {
			return fmt.Errorf("set which statements are logged: %w", err)
		}
	}
	return nil
}

// countStatements counts the statements in the log after the byte offset from.
func countStatements(ctx context.Context, conn *pgx.Conn, from int64) (count int, err error) {
	var text string
	if err := conn.QueryRow(
		ctx, `SELECT pg_read_file(f, $1, (pg_stat_file(f)).size - $1) FROM pg_current_logfile('csvlog') AS f`, from,
	).Scan(&text); err != nil {
		return 0, fmt.Errorf("read the server's log: %w", err)
	}
	lines := csv.NewReader(strings.NewReader(text))
	lines.FieldsPerRecord = -1
	for {
		fields, err := lines.Read()
		if err != nil {
			return count, nil // the end
		}
		if len(fields) >= 14 &&
			(strings.HasPrefix(fields[13], "execute ") || strings.HasPrefix(fields[13], "statement: ")) {
			count++
		}
	}
}

func markerText(n int) string { return fmt.Sprintf("SELECT 'inboxd bench lists: request %d'", n) }

// readPlans reads the log until its last marker and returns the longest plan after each marker before it.
func readPlans(ctx context.Context, conn *pgx.Conn, requests int) ([]string, error) {
	for {
		var text string
		if err := conn.QueryRow(ctx, `SELECT pg_read_file(pg_current_logfile('csvlog'))`).Scan(&text); err != nil {
			return nil, fmt.Errorf("read the server's log: %w", err)
		}
		if plans, done := longestPlans(text, requests); done {
			return plans, nil
		}
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-time.After(50 * time.Millisecond): // a separate process writes the log
		}
	}
}

// longArray matches a long array constant, which only clutters a plan.
var longArray = regexp.MustCompile(`'\{([^']{20})[^']{20,}\}'`)

// shortPlan removes the statement's text and shortens long arrays.
func shortPlan(plan string) string {
	lines := strings.Split(longArray.ReplaceAllString(plan, "'{$1…}'"), "\n")
	first := slices.IndexFunc(lines, func(line string) bool { return strings.Contains(line, "  (cost=") })
	return strings.Join(lines[max(first, 0):], "\n")
}

// longestPlans parses PostgreSQL's log (PostgreSQL manual, "Using CSV-Format Log Output": field 14 is the message).
func longestPlans(text string, requests int) (plans []string, done bool) {
	plans = make([]string, requests)
	longest := make([]float64, requests)
	lines := csv.NewReader(strings.NewReader(text))
	lines.FieldsPerRecord = -1
	for current := -1; ; {
		fields, err := lines.Read()
		if err != nil {
			return nil, false // the end, or a line that is half written
		}
		if len(fields) < 14 {
			continue
		}
		if _, number, found := strings.Cut(fields[13], "Query Text: SELECT 'inboxd bench lists: request "); found {
			number, _, _ = strings.Cut(number, "'")
			if current, err = strconv.Atoi(number); err == nil && current == requests {
				return plans, true
			}
			continue
		}
		duration, plan, found := strings.Cut(strings.TrimPrefix(fields[13], "duration: "), " ms  plan:\n")
		took, err := strconv.ParseFloat(duration, 64)
		if found && err == nil && current >= 0 && took > longest[current] {
			plans[current] = shortPlan(plan)
			longest[current] = took
		}
	}
}
