package usage

import (
	"fmt"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"github.com/inboxd/inboxd/internal/cli"
)

// emptyAllowed is the tag of a flag whose help says that an empty value removes a setting.
const emptyAllowed = "allowempty"

// checkEmptyValues refuses an empty argument or flag on the command line. That is what an unset variable of a script
// leaves, and a command that took it as omitted would select or permit more than was meant.
func checkEmptyValues(k *kong.Context) error {
	typedEmpty := flagsTypedEmpty(k)
	for _, step := range k.Path {
		switch flag := step.Flag; {
		case step.Positional != nil && !step.Positional.Tag.Has(emptyAllowed) && hasEmptyText(step.Positional):
			return fmt.Errorf("the argument <%s> is empty", step.Positional.Name)
		case flag == nil || step.Resolved || flag.Tag.Has(emptyAllowed):
		case slices.Contains(typedEmpty, flag) || hasEmptyText(flag.Value):
			return fmt.Errorf("--%s is empty. Give it a value, or omit it if you mean its default", flag.Name)
		}
	}
	return nil
}

// flagsTypedEmpty returns the flags that are given as --flag= or --flag "". Their parsed values don't always show it: a
// list gets no item, and a repeated flag keeps only its last value.
func flagsTypedEmpty(k *kong.Context) (flags []*kong.Flag) {
	for i, word := range k.Args {
		name, value, attached := strings.Cut(word, "=")
		flag := cli.FindFlag(cli.Selected(k), name)
		switch {
		case word == "--":
			return flags
		case flag == nil:
		case attached && value == "", !attached && !flag.IsBool() && slices.Index(k.Args[i+1:], "") == 0:
			flags = append(flags, flag)
		}
	}
	return flags
}

// hasEmptyText reports whether a parsed value is an empty text, or a list with one. Parsing can empty a value, such as
// a URL of only white space.
func hasEmptyText(v *kong.Value) bool { return slices.Contains(cli.StringValues(v.Target), "") }
