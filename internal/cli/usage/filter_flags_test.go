package usage_test

import (
	"reflect"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/alecthomas/kong"

	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/cli/usage"
)

// checked returns what CheckArguments makes of a command line, which may lack required arguments.
func checked(t *testing.T, parser *kong.Kong, words ...string) (warnings string, refusal error) {
	t.Helper()
	k, err := kong.Trace(parser, words)
	if err != nil || k.Error != nil {
		t.Fatalf("%q: %v, %v", words, err, k.Error)
	}
	if err := k.Reset(); err != nil {
		t.Fatal(err)
	}
	if _, err := k.Apply(); err != nil {
		t.Fatal(err)
	}
	var stderr strings.Builder
	refusal = usage.CheckArguments(k, &stderr)
	for _, flag := range k.Flags() { // building a parser for each line would be slow
		usage.ForgetRepeats(flag)
	}
	return stderr.String(), refusal
}

// TestEveryRepeatedFlagIsNoticed recognizes filters by their help, so a new one can't be missing in ownFilters.
func TestEveryRepeatedFlagIsNoticed(t *testing.T) {
	t.Parallel()
	filterHelp := regexp.MustCompile(`^(Filter |Select [^a]|Only [^as]|(List|Restore|Test|Deliver) only |` +
		`Status of |Include inboxd's|With --job, list)`)
	for _, command := range usage.Leaves(parserFor(t).Model.Node) {
		parser := parserFor(t, strings.Fields(cli.CommandLineOf(command))[1])
		for _, flag := range command.Flags {
			first, second := "=1", "=2"
			switch {
			case flag.IsCumulative():
				continue
			case flag.Tag.Type == "existingfile": // kong doesn't decode a second value; only a benchmark has such a flag
				continue
			case flag.IsBool():
				first, second = "", "=false"
			case cli.TakesTime(flag), flag.Target.Type() == reflect.TypeFor[time.Duration]():
				first, second = "=1h", "=2h"
			}
			name := "--" + flag.Name
			words := append(strings.Fields(cli.CommandLineOf(command))[1:], name+first)
			if warnings, err := checked(t, parser, append(words, name+first)...); warnings != "" || err != nil {
				t.Errorf("%q twice gets %q and %v, want neither", words, warnings, err)
			}
			refused := filterHelp.MatchString(flag.Help) && !cli.TakesTime(flag)
			warnings, err := checked(t, parser, append(words, name+second)...)
			if (err != nil) != refused || strings.Contains(warnings, name+" is given") == refused {
				t.Errorf("%q and another value get %q and %v, want a refusal: %t", words, warnings, err, refused)
			}
		}
	}
}

func TestDoubtfulArguments(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		line, warning string // + stands for a space in an argument
		refused       bool
	}{
		{line: "messages list --expression a --expression b", refused: true},
		{line: "messages list --notices --no-notices", refused: true},
		{line: "messages list --text a --text b --text b", refused: true},
		{line: "messages list --status parked --status MANUAL_REQUIRED"},
		{line: "messages list --messages 1 --messages 2 --status DONE,FAILED --text a,b --type Push+Hook"},
		{line: "messages replay --type invoice.paid,invoice.payment_failed", refused: true},
		{line: "tail --type push,issues", warning: "looks like a list"},
		{line: "messages list --tenant a,b", warning: `--tenant "a,b" looks like a list`},
		{line: "messages list --message-id evt_1+", warning: "white space"},
		{line: "sources change s --ignore-unrouted a,b", warning: "looks like a list"},
		{line: "tokens create t --source a,+b", warning: "white space"},
		{line: "handlers change h --type= --type a", refused: true},
		{line: "handlers change h --type ,a", refused: true},
		{line: "tokens list --database-url +", refused: true},
		{line: "spool discard --source a --reason=", refused: true},
		{line: "handlers change h --expression="},
	} {
		words := strings.Fields(c.line)
		for i := range words {
			words[i] = strings.ReplaceAll(words[i], "+", " ")
		}
		got, err := checked(t, parserFor(t, words...), words...)
		if (err != nil) != c.refused || !strings.Contains(got, c.warning) || (got == "") != (c.warning == "") {
			t.Errorf("%s gets %q and %v, want %q and a refusal: %t", c.line, got, err, c.warning, c.refused)
		}
	}
}

func TestUnknownZone(t *testing.T) {
	local := time.Local.String() // this loads the zone before TZ changes
	for _, c := range []struct {
		zone, from string
		warns      bool
	}{
		{"JST-9", "2026-12-27 12:00", true},
		{"CET-1CEST,M3.5.0,M10.5.0/3", "yesterday", true},
		{"Europe/Berln", "23:59", true},
		{"JST-9", "2026-12-27 12:00 +09:00", false},
		{"JST-9", "2h", false},
		{":" + local, "yesterday", false},
		{"", "yesterday", false},
	} {
		t.Setenv("TZ", c.zone)
		// The empty tenant ends the command before it looks for a server.
		_, _, stderr := run(t, "messages", "list", "--from", c.from, "--tenant=")
		if strings.Contains(stderr, "can't use TZ") != c.warns {
			t.Errorf("TZ=%s and --from %q get %q, want a warning: %t", c.zone, c.from, stderr, c.warns)
		}
	}
}
