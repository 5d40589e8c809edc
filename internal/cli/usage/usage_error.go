package usage

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/alecthomas/kong"

	"github.com/inboxd/inboxd/internal/cli"
)

// ReportUsageError prints a usage error and returns its exit status. If only the subcommand is missing, it prints the
// available subcommands instead.
func ReportUsageError(stderr io.Writer, node *kong.Node, err error) int {
	text := err.Error()
	wrong, parsing := errors.AsType[*kong.ParseError](err)
	choice := CheckEnums(node)
	switch {
	case parsing && wrong.Context.Error == nil && len(node.Children) > 0:
		_ = WriteShortHelp(stderr, node)
		return cli.ExitUsage
	case strings.HasPrefix(text, "missing flags: "), strings.HasPrefix(text, "missing positional "),
		strings.HasPrefix(text, `expected "<`):
		text = missing(node)
	case choice != nil && strings.Contains(text, " must be one of "):
		text = choice.Error()
	}
	if cli.CommandLineOf(node) == "inboxd messages replay" {
		text += "\nThis command sends only finished deliveries. To send the failed ones: inboxd replay --failed"
	}
	fmt.Fprintf(stderr, "inboxd: %s\nTry: inboxd help%s\n", text, strings.TrimPrefix(cli.CommandLineOf(node), "inboxd"))
	return cli.ExitUsage
}

// CheckArguments refuses or warns of the arguments that would otherwise be ignored.
func CheckArguments(k *kong.Context, stderr io.Writer) error {
	return cmp.Or(checkRepeats(k, stderr), checkEmptyValues(k), checkLists(cli.Selected(k), stderr))
}
