package usage

import (
	"fmt"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"github.com/inboxd/inboxd/internal/cli"
)

// flagTopics are the sections of docs/commands.md that describe shared flags. A topic gets each flag that at least two
// of its commands have, unless an earlier topic has it. All other commands with the same flag link to the topic too.
var flagTopics = []struct {
	title, about string
	commands     []string // a group of commands stands for all commands in it
}{
	{commonTopic, "", []string{"system", "stats"}},
	{"Database connection", "", []string{"migrate"}},
	{"Token access", "The `tokens` commands use either the database or the API.", []string{"tokens"}},
	{"Paging", "", []string{"messages list", "jobs list"}},
	{"Audit log", "", []string{"sources test", "parked done"}},
	{"Waiting", "", []string{"jobs get", "handlers resume"}},
	{"Message filters", "", []string{"messages list", "messages erase"}},
	{"Failure filters", "", []string{"deliveries list", "parked list"}},
	{"Bulk actions", "", []string{"messages retry", "messages discard", "parked done", "parked discard"}},
	{"Source settings", createDefaults, []string{"sources create", "sources change"}},
	{"Handler settings", createDefaults, []string{"handlers create", "handlers change"}},
	{"New secret", "", []string{"sources secrets add", "handlers secrets rotate"}},
	{"Own sheets", "", []string{"providers list", "send"}},
	{"Encryption keys", "", []string{"doctor", "secrets rekey"}},
	{"Spool flags", "", []string{"spool"}},
	{"Archive flags", "", []string{"archive"}},
	{"Benchmark flags", "", []string{"bench"}},
}

// commonTopic has the flags of most commands, so a command that has them all doesn't link to it.
const commonTopic = "Common flags"

const createDefaults = "The defaults apply to `create`. With `change`, a setting whose flag you omit stays unchanged."

// sharedFlags is a topic with its flags.
type sharedFlags struct {
	title, about string
	command      *kong.Node // the command whose defaults are shown
	flags        []*kong.Flag
}

// findSharedFlags gives each topic its flags.
func findSharedFlags(program *kong.Node) ([]sharedFlags, error) {
	var (
		topics []sharedFlags
		taken  []*kong.Flag
	)
	for _, topic := range flagTopics {
		var commands []*kong.Node
		for _, line := range topic.commands {
			node := program
			for word := range strings.FieldsSeq(line) {
				node = cli.FindChild(node, word)
				if node == nil {
					return nil, fmt.Errorf("the shared flags %q name the unknown command %q", topic.title, line)
				}
			}
			commands = append(commands, leaves(node)...)
		}
		var all []*kong.Flag
		for _, command := range commands {
			all = append(all, listedFlags(command)...)
		}
		shared := sharedFlags{title: topic.title, about: topic.about, command: commands[0]}
		for i, flag := range all {
			// Commands refer to a shared flag by its name, so a topic has only one flag of each name.
			named := slices.ContainsFunc(shared.flags, func(other *kong.Flag) bool { return other.Name == flag.Name })
			if !named && hasSameFlag(all[i+1:], flag) && !hasSameFlag(taken, flag) {
				shared.flags = append(shared.flags, flag)
			}
		}
		if len(shared.flags) == 0 {
			return nil, fmt.Errorf("the commands of the shared flags %q have no flag in common", topic.title)
		}
		topics = append(topics, shared)
		taken = append(taken, shared.flags...)
	}
	return topics, nil
}

// link returns a link to the topic for a command that has the given flags of it. Unless the command has all flags of
// the topic, the link is followed by those that it has or by those that it lacks, whichever is shorter.
func (s sharedFlags) link(flags []*kong.Flag) string {
	link := fmt.Sprintf("[%s](#%s)", strings.TrimSuffix(s.title, " flags"),
		strings.ReplaceAll(strings.ToLower(s.title), " ", "-"))
	var has, lacks []string
	for _, flag := range s.flags {
		if slices.Contains(flags, flag) {
			has = append(has, code("--"+flag.Name))
		} else {
			lacks = append(lacks, code("--"+flag.Name))
		}
	}
	switch {
	case len(lacks) == 0:
		return link
	case len(lacks)+1 < len(has):
		return link + " (except " + strings.Join(lacks, ", ") + ")"
	}
	return link + " (" + strings.Join(has, ", ") + ")"
}

// exceptions says which commands have none of the topic's flags. It names a group if that holds for the whole group.
func (s sharedFlags) exceptions(program *kong.Node) string {
	accepts := func(command *kong.Node) bool {
		return slices.ContainsFunc(listedFlags(command), func(flag *kong.Flag) bool { return hasSameFlag(s.flags, flag) })
	}
	var names []string
	for _, group := range commandGroups(program) {
		for _, node := range group.nodes {
			commands := []*kong.Node{node}
			if slices.ContainsFunc(leaves(node), accepts) {
				commands = slices.DeleteFunc(leaves(node), accepts)
			}
			for _, command := range commands {
				names = append(names, code(strings.TrimPrefix(cli.CommandLineOf(command), "inboxd ")))
			}
		}
	}
	return "Every command accepts these flags, unless it lists only some. These accept none: " +
		strings.Join(names, ", ") + "."
}

// listedFlags returns the flags that a command's help shows, in the same order.
func listedFlags(command *kong.Node) (flags []*kong.Flag) {
	for _, group := range flagGroups(command) {
		flags = append(flags, group.flags...)
	}
	return flags
}

// hasSameFlag reports whether one of the flags has the same name, help, default and environment variable as flag,
// and is required if flag is.
func hasSameFlag(flags []*kong.Flag, flag *kong.Flag) bool {
	return slices.ContainsFunc(flags, func(other *kong.Flag) bool {
		return flagName(other) == flagName(flag) && flagHelp(other) == flagHelp(flag) &&
			other.Default == flag.Default && other.Required == flag.Required &&
			slices.Equal(other.Tag.Envs, flag.Tag.Envs)
	})
}
