package orderbreak

import (
	"regexp"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/internal/lib/shell"
)

// Caveats is what an operator must know before a repair.
const Caveats = "Your app acts again on each event that it gets, also on a state: it may grant credits or send a " +
	"mail twice. A cancellation can hit a user who has subscribed again as another customer. An app that skips known " +
	"event IDs ignores the repair, so delete its records of these events first."

// maxListedTypes is the most types that a command names.
const maxListedTypes = 12

// plainType matches a type that is safe to print, and is a glob of only itself. A type comes from a payload.
var plainType = regexp.MustCompile(`^[\w.:/@+-]([\w.:/@+ -]{0,98}[\w.:/@+-])?$`)

// TypeList returns the value of --type that adds the events of some types to a repair.
func TypeList(types []string) string {
	types = slices.Compact(slices.Sorted(slices.Values(types)))
	isOdd := func(t string) bool { return !plainType.MatchString(t) }
	if len(types) > maxListedTypes || slices.ContainsFunc(types, isOdd) {
		return "*"
	}
	return strings.Join(types, ",")
}

// Command returns the command of an operator's repair. types may be "".
func Command(handler, types string) string {
	command := "inboxd replay --handler " + handler + " --out-of-order"
	if types != "" {
		command += " " + shell.Flag("--type", types)
	}
	return command
}
