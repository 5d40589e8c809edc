package usage

import (
	"fmt"
	"io"
	"reflect"
	"slices"
	"strings"
	"sync"
	"time"
	"unicode/utf8"

	"github.com/alecthomas/kong"
	"go.yaml.in/yaml/v4"

	"github.com/inboxd/inboxd"
	"github.com/inboxd/inboxd/internal/cli"
)

// HelpCommand prints the same pages as --help, but lists all commands. It also generates the reference pages in docs/.
type HelpCommand struct {
	Command  []string `arg:"" optional:"" help:"Command to describe, such as sources create. Omit it to list all commands."`
	Markdown bool     `help:"Print the reference of all commands as Markdown. With the command serve, print the reference of the server's settings."`
}

// Run prints the help of the named command.
func (cmd *HelpCommand) Run(k *kong.Kong, c *cli.IO) error {
	node := k.Model.Node
	for _, word := range cmd.Command {
		child := cli.FindChild(node, word)
		if child == nil {
			writeUnknownCommand(c.Err, k.Model.Node, node, word)
			return cli.ExitError(cli.ExitUsage)
		}
		node = child
	}
	switch {
	case cmd.Markdown && node.Name == "serve":
		return writeSettingsPage(c.Out, node)
	case cmd.Markdown:
		return writeCommandsPage(c.Out, k.Model.Node)
	}
	return writeHelp(c.Out, node)
}

// helpWidth is the line length of help pages, which is the default width of a terminal.
const helpWidth = 80

// WriteShortHelp is like writeHelp, but lists only the everyday commands of the root.
func WriteShortHelp(w io.Writer, node *kong.Node) error {
	if node.Parent != nil {
		return writeHelp(w, node)
	}
	short := *node
	short.Children = slices.DeleteFunc(visible(node), func(child *kong.Node) bool { return !child.Tag.Has("everyday") })
	short.Flags = nil // so that the page ends with the ways to more help
	if err := writeHelp(w, &short); err != nil {
		return err
	}
	_, err := fmt.Fprintf(w, "`inboxd help` lists all %d commands, such as tokens, stats and quarantine.\n",
		len(visible(node)))
	return err
}

// writeHelp prints the help page of a command, including its subcommands.
func writeHelp(w io.Writer, node *kong.Node) error {
	var page strings.Builder
	fmt.Fprintf(&page, "Usage: %s\n\n%s\n", usage(node), wrapped(node.Help, helpWidth, ""))
	section := func(title string, rows []helpRow) {
		if len(rows) > 0 {
			fmt.Fprintf(&page, "\n%s:\n", title)
			writeRows(&page, rows)
		}
	}
	if examples := examplesOf(node); len(examples) > 0 {
		fmt.Fprintf(&page, "\nExample:\n  %s\n", strings.Join(examples, "\n  "))
	}
	for _, group := range commandGroups(node) {
		section(group.title, group.rows)
	}
	if node.Parent == nil {
		page.WriteString("\n`inboxd help COMMAND` shows a command's flags and an example.\n")
	}
	var arguments []helpRow
	for _, argument := range node.Positional {
		arguments = append(arguments, helpRow{argumentName(argument), argumentHelp(node, argument)})
	}
	section("Arguments", arguments)
	for _, group := range flagGroups(node) {
		var rows []helpRow
		for _, flag := range group.flags {
			help := strings.TrimSpace(flagHelp(flag) + " " + defaultAndEnv(node, flag))
			rows = append(rows, helpRow{flagName(flag), help})
		}
		section(group.title, rows)
	}
	if slices.ContainsFunc(node.Flags, cli.TakesTime) {
		page.WriteString("\n" + wrapped(cli.TimeForms, helpWidth, "") + "\n")
	}
	_, err := io.WriteString(w, page.String())
	return err
}

func defaultAndEnv(node *kong.Node, flag *kong.Flag) string {
	var parts []string
	if value := defaultOf(node, flag); value != "" {
		parts = append(parts, "default "+value)
	}
	for _, name := range flag.Tag.Envs {
		parts = append(parts, "$"+name)
	}
	if len(parts) == 0 {
		return ""
	}
	return "(" + strings.Join(parts, ", ") + ")"
}

// helpRow is a name and its description.
type helpRow struct{ name, help string }

// writeRows prints rows as two columns. A name that is too long for its column gets its own line.
func writeRows(page *strings.Builder, rows []helpRow) {
	const maxNameWidth = 26
	column := 0
	for _, row := range rows {
		if n := utf8.RuneCountInString(row.name); n <= maxNameWidth {
			column = max(column, n)
		}
	}
	indent := strings.Repeat(" ", column+4)
	for _, row := range rows {
		name := "  " + row.name
		if n := utf8.RuneCountInString(row.name); n <= column {
			name += strings.Repeat(" ", column+2-n)
		} else {
			name += "\n" + indent
		}
		page.WriteString(strings.TrimRight(name+wrapped(row.help, helpWidth-len(indent), indent), " ") + "\n")
	}
}

// wrapped wraps text at width characters, and indents every line but the first.
func wrapped(text string, width int, indent string) string {
	var (
		lines strings.Builder
		at    int
	)
	for i, word := range strings.Fields(text) {
		n := utf8.RuneCountInString(word)
		switch {
		case i == 0:
		case at+1+n > width:
			lines.WriteString("\n" + indent)
			at = 0
		default:
			lines.WriteString(" ")
			at++
		}
		lines.WriteString(word)
		at += n
	}
	return lines.String()
}

func visible(node *kong.Node) []*kong.Node {
	return slices.DeleteFunc(slices.Clone(node.Children), func(child *kong.Node) bool { return child.Hidden })
}

// usage returns the synopsis of a command, with its arguments and required flags.
func usage(node *kong.Node) string {
	line := cli.CommandLineOf(node)
	if len(node.Children) > 0 {
		return line + " COMMAND"
	}
	for _, argument := range node.Positional {
		line += " " + argumentName(argument)
	}
	optional := false
	for _, flag := range node.Flags {
		if !flag.Required {
			optional = true
		} else if len(flag.Tag.Envs) == 0 {
			line += " " + flagName(flag)
		}
	}
	if optional {
		line += " [flags]"
	}
	return line
}

func argumentName(argument *kong.Positional) string {
	name := strings.ToUpper(argument.Name)
	if argument.IsCumulative() {
		name += "…"
	}
	if !argument.Required {
		name = "[" + name + "]"
	}
	return name
}

func argumentHelp(node *kong.Node, argument *kong.Positional) string {
	if kind := objectKind(node, argument); argument.Help == "" && kind != "" {
		return "Name of the " + kind + "."
	}
	return argument.Help
}

// flagName returns a flag with the placeholder for its value, such as --limit=N.
func flagName(flag *kong.Flag) string {
	name := "--" + flag.Name
	switch {
	case flag.Name == "json":
		return "--json, -o json"
	case flag.IsBool() && flag.Tag.Negatable != "":
		return "--[no-]" + flag.Name
	case flag.IsBool():
		return name
	case flag.Short != 0:
		name = fmt.Sprintf("-%c, %s", flag.Short, name)
	}
	value := flag.PlaceHolder
	if value == "" {
		switch {
		case flag.Target.Type() == reflect.TypeFor[time.Duration]():
			value = "D"
		case flag.Target.CanInt() || flag.Target.CanFloat():
			value = "N"
		default:
			value = "VALUE"
		}
	}
	if flag.IsSlice() && !strings.HasSuffix(value, "…") {
		value += ",…"
	}
	return name + "=" + value
}

// flagHelp returns a flag's help text. It appends the values of one of the API's enums. The text itself explains the
// values of a flag with its own enum, or with the tag explains_values.
func flagHelp(flag *kong.Flag) string {
	values := choices(flag.Value)
	if len(values) == 0 || flag.Enum != "" || flag.Tag.Has("explains_values") {
		return flag.Help
	}
	return flag.Help + " One of " + strings.Join(values, ", ") + "."
}

// defaultOf returns a flag's default. Defaults that the API applies are read from the OpenAPI document.
func defaultOf(node *kong.Node, flag *kong.Flag) string {
	if flag.HasDefault {
		return flag.Default
	}
	var schema string
	switch cli.CommandLineOf(node) {
	case "inboxd sources create":
		schema = "NewSource"
	case "inboxd handlers create":
		schema = "NewHandler"
	default:
		return ""
	}
	return apiSchemas()[schema][strings.ReplaceAll(flag.Name, "-", "_")]
}

// apiSchemas returns the defaults in the OpenAPI document, by schema and property. They have the keyword
// "x-default", because code generators would make a field with "default" required.
var apiSchemas = sync.OnceValue(func() map[string]map[string]string {
	var document struct {
		Components struct {
			Schemas map[string]struct {
				Properties map[string]struct {
					Default string `yaml:"x-default"`
				}
			}
		}
	}
	if err := yaml.Unmarshal(inboxd.OpenAPI, &document); err != nil {
		panic(err) // the document is embedded in the binary
	}
	defaults := make(map[string]map[string]string)
	for name, schema := range document.Components.Schemas {
		defaults[name] = make(map[string]string)
		for property, of := range schema.Properties {
			defaults[name][property] = of.Default
		}
	}
	return defaults
})

type commandGroup struct {
	title string
	nodes []*kong.Node
	rows  []helpRow
}

// commandGroups returns the subcommands of a node. At the root, each top-level command is one row, grouped by its
// struct tag. Below the root, all runnable descendants are listed.
func commandGroups(node *kong.Node) (groups []commandGroup) {
	add := func(title string, child *kong.Node, row helpRow) {
		i := slices.IndexFunc(groups, func(g commandGroup) bool { return g.title == title })
		if i < 0 {
			i = len(groups)
			groups = append(groups, commandGroup{title: title})
		}
		groups[i].nodes = append(groups[i].nodes, child)
		groups[i].rows = append(groups[i].rows, row)
	}
	for _, child := range visible(node) {
		if node.Parent == nil {
			title := "Other commands"
			if child.Group != nil {
				title = child.Group.Title
			}
			add(title, child, helpRow{child.Name, child.Help})
			continue
		}
		for _, leaf := range leaves(child) {
			words := []string{strings.TrimPrefix(cli.CommandLineOf(leaf), cli.CommandLineOf(node)+" ")}
			for _, argument := range leaf.Positional {
				words = append(words, argumentName(argument))
			}
			add("Commands", leaf, helpRow{strings.Join(words, " "), leaf.Help})
		}
	}
	return groups
}

// leaves returns the runnable commands among a node and its descendants.
func leaves(node *kong.Node) []*kong.Node {
	if len(node.Children) == 0 {
		return []*kong.Node{node}
	}
	var found []*kong.Node
	for _, child := range visible(node) {
		found = append(found, leaves(child)...)
	}
	return found
}

type flagGroup struct {
	title   string
	heading string // on the page of the settings, if that isn't the title
	flags   []*kong.Flag
}

// connectionFlags are shared by many commands, so help pages list them last.
var connectionFlags = []string{"api", "profile", "token", "json"}

// flagGroups orders a command's flags: required flags, optional flags, then connection flags.
func flagGroups(node *kong.Node) (groups []flagGroup) {
	groups = []flagGroup{{title: "Required flags", heading: "Required"}, {title: "Flags", heading: "General"}}
	last := flagGroup{title: "Connection and output"}
	for _, flag := range node.Flags {
		own := !slices.Contains(connectionFlags, flag.Name)
		switch {
		case flag.Hidden || flag.Name == "help":
		case flag.Required && len(flag.Tag.Envs) == 0:
			groups[0].flags = append([]*kong.Flag{flag}, groups[0].flags...)
		case flag.Required:
			groups[0].flags = append(groups[0].flags, flag)
		case !own:
			last.flags = append(last.flags, flag)
		case flag.Group != nil:
			i := slices.IndexFunc(groups, func(g flagGroup) bool { return g.title == flag.Group.Title })
			if i < 0 {
				i = len(groups)
				groups = append(groups, flagGroup{title: flag.Group.Title})
			}
			groups[i].flags = append(groups[i].flags, flag)
		default:
			groups[1].flags = append(groups[1].flags, flag)
		}
	}
	return slices.DeleteFunc(append(groups, last), func(g flagGroup) bool { return len(g.flags) == 0 })
}

// missing lists the required arguments and flags that were not given, with their environment variables.
func missing(node *kong.Node) string {
	var missing []string
	for _, argument := range node.Positional {
		if argument.Required && !argument.Set {
			missing = append(missing, argumentName(argument))
		}
	}
	for _, group := range flagGroups(node) {
		for _, flag := range group.flags {
			if flag.Set || (!flag.Required && !cli.LacksToken(node, flag)) {
				continue
			}
			name := flagName(flag)
			if len(flag.Tag.Envs) > 0 {
				name += " (or " + flag.Tag.Envs[0] + " in the environment)"
			}
			missing = append(missing, name)
		}
	}
	return "missing " + strings.Join(missing, ", ")
}

// VersionCommand is `inboxd version`.
type VersionCommand struct{}

// Run prints the version.
func (VersionCommand) Run(c *cli.IO) error {
	_, err := fmt.Fprintln(c.Out, "inboxd", c.Version)
	return err
}

// VersionFlag is `inboxd --version`.
type VersionFlag bool

// BeforeReset runs as soon as the flag is parsed, so --version needs no command.
func (VersionFlag) BeforeReset(k *kong.Kong, c *cli.IO) error {
	defer k.Exit(0)
	return VersionCommand{}.Run(c)
}
