package usage_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"

	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/cli/usage"
)

// TestEveryEmptyValueIsRefused tries each flag and argument of each command. Only the help makes an exception.
func TestEveryEmptyValueIsRefused(t *testing.T) {
	t.Parallel()
	removes := regexp.MustCompile(`An empty value (removes|turns)`)
	for _, command := range usage.Leaves(parserFor(t).Model.Node) {
		words := strings.Fields(cli.CommandLineOf(command))[1:]
		parser := parserFor(t, words...)
		refused := func(more ...string) bool {
			line := append(slices.Clip(words), more...)
			k, err := kong.Trace(parser, line)
			if err != nil || k.Error != nil { // such as an empty number
				return true
			}
			_, err = checked(t, parser, line...)
			return err != nil
		}

		for _, flag := range command.Flags {
			name := "--" + flag.Name
			want := !removes.MatchString(flag.Help)
			if refused(name+"=") != want || (!flag.IsBool() && refused(name, "") != want) {
				t.Errorf("%s with an empty %s: refused = %t, want %t", words, name, !want, want)
			}
		}
		var before []string
		for _, argument := range command.Positional {
			if !refused(append(before, "")...) {
				t.Errorf("%s accepts an empty <%s>", words, argument.Name)
			}
			before = append(before, "1")
		}
	}
}
