package usage

import (
	"fmt"
	"io"
	"reflect"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/cli/apply"
)

// An unset variable in a script leaves an empty argument. Most flags then act as if they were omitted, which selects
// more than was meant.

// strictCommands grant access, or act on a selection in a way that can't be undone. They refuse empty arguments.
var strictCommands = []string{
	"tokens create", "parked retry", "parked done", "parked discard", "deliveries retry", "replay", "archive replay",
	"messages retry", "messages replay", "messages discard", "messages erase", "quarantine verify", "logout",
	"spool retry", "spool discard",
}

// selectingFlags decide what a strict command grants or acts on, as its filters do.
var selectingFlags = []string{"pull", "profile"}

// neverEmpty are the filters whose empty value the API refuses.
var neverEmpty = []string{"source", "handler", "message", "job", "text", "expression"}

// restrictingFlags are ignored by the other commands if they are empty. That deserves a warning.
var restrictingFlags = []string{"source", "type", "message", "from", "path-token-file"}

// checkEmptyValues refuses or warns of the empty arguments that would widen what a command does.
func checkEmptyValues(k *kong.Context, stderr io.Writer) error {
	node := cli.Selected(k)
	strict := slices.Contains(strictCommands, strings.TrimPrefix(cli.CommandLineOf(node), "inboxd "))
	apply, _ := reflect.TypeAssert[*apply.Command](node.Target.Addr())
	for _, step := range k.Path {
		switch flag := step.Flag; {
		case step.Positional != nil && strict && isEmpty(step.Positional.Target):
			return fmt.Errorf("the argument <%s> is empty", step.Positional.Name)
		case flag == nil || step.Resolved || !isEmpty(flag.Target):
		case strict && (isFilter(node, flag) || slices.Contains(selectingFlags, flag.Name)), flag.Tag.Has("nonempty"),
			apply != nil && apply.Prune && flag.Name == "owner":
			return fmt.Errorf("--%s is empty. Give it a value, or omit it if you mean its default", flag.Name)
		case slices.Contains(restrictingFlags, flag.Name) && isDropped(flag.Target),
			isFilter(node, flag) && !flag.IsCumulative() && !slices.Contains(neverEmpty, flag.Name):
			fmt.Fprintf(stderr, "warning: --%s is empty, so it restricts nothing\n", flag.Name)
		}
	}
	return nil
}

// isEmpty reports whether a text is empty, or a list of texts is empty or has an empty item.
func isEmpty(v reflect.Value) bool {
	return isDropped(v) || slices.Contains(cli.StringValues(v), "")
}

// isDropped reports whether a value that was given looks like one that wasn't.
func isDropped(v reflect.Value) bool {
	return (v.Kind() == reflect.String || v.Kind() == reflect.Slice) && v.Len() == 0
}
