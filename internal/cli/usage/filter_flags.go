package usage

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/core/filters"
	"github.com/inboxd/inboxd/internal/lib/messagetype"
)

// ownFilters are the flags besides those of filters.Table that select what a command lists or acts on.
var ownFilters = []string{
	"to-handler", "message", "status", "missed", "job", "skipped", "refused-for", "held", "actor", "action", "object",
	"open", "closed", "out-of-order", "waiting", "failed",
}

// isFilter reports whether a flag of a command is a filter other than a time. Some names mean a setting or a reason in
// other commands.
func isFilter(command *kong.Node, flag *kong.Flag) bool {
	switch strings.TrimPrefix(cli.CommandLineOf(command), "inboxd ") {
	case "connect", "handlers create", "handlers change", "sources test", "send":
		return false
	case "spool show", "spool retry", "spool discard":
		if flag.Name == "reason" {
			return true
		}
	}
	inTable := slices.ContainsFunc(filters.Table, func(f filters.Filter) bool {
		return f.Flag == flag.Name && !f.IsTime()
	})
	return (inTable || slices.Contains(ownFilters, flag.Name)) &&
		!strings.HasPrefix(cli.CommandLineOf(command), "inboxd bench")
}

// checkLists refuses or warns of a list in a flag that doesn't split it, because it would match nothing. The API warns
// of the types of handlers and listeners.
func checkLists(command *kong.Node, stderr io.Writer) error {
	for _, flag := range command.Flags {
		for _, value := range cli.StringValues(flag.Target) {
			problem := ""
			switch {
			case flag.Name == "gap-types", flag.Name == "ignore-unrouted":
				problem = messagetype.Problem(strings.TrimSpace(value))
			case !isFilter(command, flag), flag.Name == "status", flag.Name == "text", flag.Name == "expression":
			case flag.Name == "type" && (flag.IsCumulative() || repairsOrder(command)):
			case flag.Name == "type" && messagetype.IsList(value):
				return fmt.Errorf("--type takes one type, but %q is a list. Use a glob such as 'invoice.*', or run the "+
					"command once for each type. If it is one type, write ? for each separator", value)
			case flag.Name == "type", strings.Contains(value, ","), messagetype.IsPadded(value):
				problem = messagetype.Problem(value)
			}
			if problem != "" {
				fmt.Fprintf(stderr, "warning: --%s %q %s. It is matched as one value, with all of these characters\n",
					flag.Name, value, problem)
			}
		}
	}
	return nil
}

// repairsOrder reports whether the command has --out-of-order, with which --type takes a list.
func repairsOrder(command *kong.Node) bool {
	isGiven := func(f *kong.Flag) bool { return f.Name == "out-of-order" && f.Target.Bool() }
	return slices.ContainsFunc(command.Flags, isGiven)
}
