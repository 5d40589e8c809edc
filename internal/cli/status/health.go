package status

import (
	"fmt"
	"io"
	"slices"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/cli"
)

// HealthColumns returns the table columns HEALTH and PROBLEM.
func HealthColumns(h *client.Health) string {
	if h == nil {
		return string(client.HealthUnknown) + "\t-"
	}
	problem := "-"
	if len(h.Findings) > 0 && h.Findings[0].Severity != client.SeverityNote {
		f := h.Findings[0]
		problem = cli.OneLine(f.Problem)
		if f.Source != nil && len(f.OtherCommands) > 0 { // those of a handler need the whole finding's explanation
			problem += " " + cli.OneLine(f.OtherCommands[0].Purpose+": "+f.OtherCommands[0].Command)
		}
	}
	return fmt.Sprintf("%s\t%s", cli.Untrusted(h.State), problem)
}

// PrintHealth prints when the current health state began, and all findings with their commands.
func PrintHealth(w io.Writer, h *client.Health) {
	if h == nil {
		return
	}
	if h.Since != nil {
		fmt.Fprintf(w, "\nIts health has been %s since %s.\n", cli.Untrusted(h.State), cli.Stamp(*h.Since))
	}
	for _, f := range h.Findings {
		fmt.Fprintln(w)
		printFinding(w, f)
	}
}

func printFinding(w io.Writer, f client.Finding) {
	fmt.Fprintf(w, "%s: %s\n  %s\n", f.Severity, cli.OneLine(f.Problem), cli.OneLine(f.Effect))
	if f.Cause != nil && f.Handler == nil { // a handler's cause is a part of the problem, and a source's is a code
		fmt.Fprintf(w, "  Reason: %s\n", cli.OneLine(*f.Cause))
	}
	for _, command := range f.Commands {
		fmt.Fprintf(w, "    %s\n", cli.OneLine(command))
	}
	for _, a := range f.Actions {
		if !slices.Contains(f.Commands, a.Command) {
			fmt.Fprintf(w, "  Or:\n    %s\n", cli.OneLine(a.Command))
		}
	}
	for _, other := range f.OtherCommands {
		fmt.Fprintf(w, "  %s:\n    %s\n", cli.OneLine(other.Purpose), cli.OneLine(other.Command))
	}
}
