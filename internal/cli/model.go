package cli

import (
	"os"
	"reflect"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"github.com/inboxd/inboxd/client"
	"github.com/inboxd/inboxd/internal/lib/saved"
)

// Selected returns the command that the arguments name, or the root if they name none.
func Selected(k *kong.Context) *kong.Node {
	if node := k.Selected(); node != nil {
		return node
	}
	return k.Model.Node
}

// CommandLineOf returns the words that name a command, such as "inboxd sources list".
func CommandLineOf(node *kong.Node) string {
	if node.Parent == nil {
		return "inboxd"
	}
	return CommandLineOf(node.Parent) + " " + node.Name
}

// FindFlag returns the flag of a command by a name with its dashes, or nil.
func FindFlag(node *kong.Node, name string) *kong.Flag {
	for _, group := range node.AllFlags(false) {
		for _, flag := range group {
			if name == "--"+flag.Name || slices.Contains(flag.Aliases, strings.TrimPrefix(name, "--")) ||
				(flag.Short != 0 && name == "-"+string(flag.Short)) {
				return flag
			}
		}
	}
	return nil
}

// FindChild returns the subcommand with this name or alias, or nil.
func FindChild(node *kong.Node, name string) *kong.Node {
	i := slices.IndexFunc(node.Children, func(child *kong.Node) bool {
		return child.Name == name || slices.Contains(child.Aliases, name)
	})
	if i < 0 {
		return nil
	}
	return node.Children[i]
}

// StringValues returns the strings in v, which may be a string, a slice or a pointer.
func StringValues(v reflect.Value) (texts []string) {
	switch v.Kind() {
	case reflect.Pointer:
		if !v.IsNil() {
			return StringValues(v.Elem())
		}
	case reflect.Slice:
		for i := range v.Len() {
			texts = append(texts, StringValues(v.Index(i))...)
		}
	case reflect.String:
		if v.Type() == reflect.TypeFor[client.Status]() || v.Type() == reflect.TypeFor[client.JobFilterStatus]() {
			return strings.Split(v.String(), ",")
		}
		return []string{v.String()}
	}
	return texts
}

// FlagValues returns a function that gives the text of a parsed flag, or "" if the command doesn't have it.
func FlagValues(node *kong.Node) func(flag string) string {
	return func(flag string) string {
		if found := FindFlag(node, "--"+flag); found != nil {
			return strings.Join(StringValues(found.Target), "")
		}
		return ""
	}
}

// givenFlags returns the value that the command line or the environment gives a flag. It ignores defaults.
type givenFlags func(flag string) (value string, given bool)

// FlagsGiven returns the givenFlags of a command, whose command line has the values in typed. An empty variable counts
// as unset.
func FlagsGiven(node *kong.Node, typed map[string]string) givenFlags {
	return func(name string) (string, bool) {
		flag := FindFlag(node, "--"+name)
		if value, ok := typed[name]; ok || flag == nil {
			return value, ok
		}
		for _, variable := range flag.Tag.Envs {
			if value := saved.URL(os.Getenv(variable)); value != "" {
				return value, true
			}
		}
		return "", false
	}
}

// typedFlags returns the flags on the command line, with their values if they are strings.
func typedFlags(k *kong.Context) map[string]string {
	typed := make(map[string]string)
	for _, step := range k.Path {
		if step.Flag != nil && !step.Resolved {
			typed[step.Flag.Name], _ = k.FlagValue(step.Flag).(string)
		}
	}
	return typed
}
