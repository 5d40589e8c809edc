package program

import (
	"fmt"
	"io"
	"slices"

	"github.com/inboxd/inboxd/client"
)

// healthColumns returns the table columns HEALTH and PROBLEM. Servers of earlier releases report no health.
func healthColumns(h *client.Health) string {
	if h == nil {
		return string(client.HealthUnknown) + "\tthe server runs an earlier release; see inboxd doctor"
	}
	problem := "-"
	if len(h.Findings) > 0 && h.Findings[0].Severity != client.SeverityNote {
		problem = oneLine(h.Findings[0].Problem)
	}
	return fmt.Sprintf("%s\t%s", untrusted(h.State), problem)
}

// printHealth prints when the current health state began, and all findings with their commands.
func printHealth(w io.Writer, h *client.Health) {
	if h == nil {
		return
	}
	if h.Since != nil {
		fmt.Fprintf(w, "\nIts health has been %s since %s.\n", untrusted(h.State), stamp(*h.Since))
	}
	for _, f := range h.Findings {
		fmt.Fprintln(w)
		printFinding(w, f)
	}
}

func printFinding(w io.Writer, f client.Finding) {
	fmt.Fprintf(w, "%s: %s\n  %s\n", f.Severity, oneLine(f.Problem), oneLine(f.Effect))
	for _, command := range f.Commands {
		fmt.Fprintf(w, "    %s\n", oneLine(command))
	}
	for _, a := range f.Actions {
		if !slices.Contains(f.Commands, a.Command) {
			fmt.Fprintf(w, "  Or:\n    %s\n", oneLine(a.Command))
		}
	}
}
