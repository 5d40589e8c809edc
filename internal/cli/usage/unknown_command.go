package usage

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/lib/shell"
)

// otherCommands maps the commands of similar tools to inboxd's.
var otherCommands = map[string][]string{
	"trigger":      {"send"},
	"events":       {"messages list", "tail"},
	"webhooks":     {"messages list", "sources list"},
	"logs":         {"tail", "deliveries list"},
	"retry":        {"replay", "deliveries retry", "parked retry"},
	"resend":       {"replay", "deliveries retry"},
	"redeliver":    {"replay", "deliveries retry"},
	"endpoints":    {"handlers"},
	"destinations": {"handlers"},
	"dlq":          {"parked"},
	"search":       {"lookup", "messages list"},
	"forward":      {"listen"},
	"status":       {"doctor", "stats"},
	"health":       {"doctor"},
	"start":        {"serve", "dev"},
	"run":          {"serve", "dev"},
}

// otherVerbs maps the verbs of similar tools to those of inboxd's subcommands.
var otherVerbs = map[string]string{
	"add": "create", "new": "create", "edit": "change", "set": "change", "ls": "list", "show": "get", "describe": "get",
	"get": "show", "rm": "delete", "remove": "delete", "delete": "revoke",
}

// maxSuggestions keeps a word such as list from printing most of the help page.
const maxSuggestions = 4

// ReportUnknownCommand prints an error and returns true if one of the words should be a command, but isn't. It stops
// at the first flag.
func ReportUnknownCommand(ctx context.Context, c *cli.IO, words []string) bool {
	parser, err := c.NewParser(ctx, nil)
	if err != nil {
		return false
	}
	node := parser.Model.Node
	for _, word := range words {
		if len(node.Children) == 0 || strings.HasPrefix(word, "-") {
			break
		}
		child := cli.FindChild(node, word)
		if child == nil {
			writeUnknownCommand(c.Err, parser.Model.Node, node, word)
			return true
		}
		node = child
	}
	return false
}

// writeUnknownCommand says that node has no subcommand word, and suggests what may have been meant.
func writeUnknownCommand(w io.Writer, root, node *kong.Node, word string) {
	var names []string
	for _, child := range visible(node) {
		names = append(names, child.Name)
	}
	hint := cli.DidYouMean(word, names)
	_, known := otherCommands[word]
	if similar := similarCommands(root, node, word); len(similar) > 0 && (hint == "" || (known && node == root)) {
		var rows []helpRow
		for _, command := range similar {
			rows = append(rows, helpRow{cli.CommandLineOf(command), command.Help})
		}
		var list strings.Builder
		writeRows(&list, rows)
		hint = "\nDid you mean:\n" + strings.TrimSuffix(list.String(), "\n")
	}
	if get := cli.FindChild(node, "get"); hint == "" && get != nil { // as in "inboxd sources shop"
		hint = fmt.Sprintf("\nTo show one: %s %s", cli.CommandLineOf(get), shell.QuoteIfNeeded(word))
	}
	fmt.Fprintf(w, "inboxd: there is no command %q%s\nTry: inboxd help%s\n", cli.CommandLineOf(node)+" "+word, hint,
		strings.TrimPrefix(cli.CommandLineOf(node), "inboxd"))
}

// similarCommands returns the commands that do what word says, if it isn't a subcommand of node.
func similarCommands(root, node *kong.Node, word string) (similar []*kong.Node) {
	for verb, tries := otherVerbs[word], 0; verb != "" && tries < 2; verb, tries = otherVerbs[verb], tries+1 {
		if child := cli.FindChild(node, verb); child != nil {
			return []*kong.Node{child}
		}
	}
	for _, path := range otherCommands[word] {
		command := root
		for name := range strings.FieldsSeq(path) {
			command = cli.FindChild(command, name)
		}
		similar = append(similar, command)
	}
	if similar == nil {
		similar = slices.DeleteFunc(leaves(root), func(command *kong.Node) bool { return command.Name != word })
	}
	if len(similar) > maxSuggestions {
		return nil
	}
	return similar
}
