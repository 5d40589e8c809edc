package usage_test

import (
	"bytes"
	"io"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/alecthomas/kong"

	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/cli/root"
	"github.com/inboxd/inboxd/internal/cli/usage"
)

// run returns the exit status of a command line, and what it printed.
func run(t *testing.T, words ...string) (status int, stdout, stderr string) {
	t.Helper()
	var out, complaints bytes.Buffer
	status = root.Run(t.Context(), &cli.IO{Out: &out, Err: &complaints, Version: "1.2.3"}, words)
	return status, out.String(), complaints.String()
}

// parserFor returns what Run reads these words with.
func parserFor(t *testing.T, words ...string) *kong.Kong {
	t.Helper()
	k, err := root.NewParser(t.Context(), &cli.IO{Out: io.Discard, Err: io.Discard}, func(int) {}, words)
	if err != nil {
		t.Fatal(err)
	}
	return k
}

// TestOneCommandIsRead: a command is read without the others, and has the page that it has among them.
func TestOneCommandIsRead(t *testing.T) {
	t.Parallel()
	pages := func(node *kong.Node) string {
		var text strings.Builder
		for _, command := range append(usage.Leaves(node), node) {
			if err := usage.WriteHelp(&text, command); err != nil {
				t.Fatal(err)
			}
		}
		return text.String()
	}
	for _, command := range usage.Visible(parserFor(t).Model.Node) {
		if command.Name == "help" {
			continue
		}
		read := parserFor(t, command.Name).Model.Children
		if len(read) != 1 {
			t.Errorf("%d commands are read for %s, want 1", len(read), command.Name)
		} else if got, want := pages(read[0]), pages(command); got != want {
			t.Errorf("alone, %s has the pages\n%s\nwant\n%s", command.Name, got, want)
		}
	}
}

func TestHelp(t *testing.T) {
	t.Parallel()
	const serveRow = "  serve    Run the server that receives and delivers webhooks."
	for _, test := range []struct {
		words   string
		status  int
		out     []string // lines
		refused []string
	}{
		{words: "", status: 2, refused: []string{"Run inboxd:", "Fix failures:"}},
		{words: "help", out: []string{"Run inboxd:", serveRow, "Benchmarks:"}},
		{words: "--help", out: []string{"Run inboxd:"}},
		{words: "--version", out: []string{"inboxd 1.2.3"}},
		{words: "sources", status: 2, refused: []string{"Usage: inboxd sources COMMAND"}},
		{words: "help sources", out: []string{
			"  secrets add NAME            Add a secret to a source. Its other secrets stay",
			strings.Repeat(" ", 30) + "valid.",
		}},
		{words: "help sources create", out: []string{
			"Usage: inboxd sources create NAME --provider=SHEET [flags]",
			"  inboxd sources create shop --provider stripe --secret-file secret.txt",
		}},
		{words: "handlers create --help", out: []string{
			"  --timeout=D             Timeout of one attempt, such as 30s. (default 30s)",
		}},
		{words: "help messages list", out: []string{
			"  --limit=N              Maximum number of items to list. (default 50)",
		}},
		{words: "help sorces", status: 2, refused: []string{
			`inboxd: there is no command "inboxd sorces"`, "Did you mean sources?",
		}},
		{words: "sorces list", status: 2, refused: []string{"Did you mean sources?", "Try: inboxd help"}},
		{words: "sources shop", status: 2, refused: []string{"To show one: inboxd sources get shop"}},
		{words: "complete -- stats -o j", out: []string{"json\t"}},
		{words: "apply --file= --token x", status: 2, refused: []string{"inboxd: apply: missing FILE"}},
		{words: "apply --token x", status: 2, refused: []string{"inboxd: apply: missing FILE"}},
		{words: "apply -f a -f b --token x", status: 2, refused: []string{
			"inboxd: apply: give only one FILE. To apply several, put them into a folder",
		}},
		{words: "schema -o json", status: 2, refused: []string{"inboxd: this command has no JSON output"}},
		{words: "providers list -o yaml", status: 2, refused: []string{
			`inboxd: -o must be json, not "yaml". To write a file, redirect the output with >`,
		}},
		{words: "providers list -o json", out: []string{"{"}},
		{words: "providers list -o=json", out: []string{"{"}},
		{words: "-ojson providers list", out: []string{"{"}},
		{words: "tokens list", status: 2, refused: []string{
			"With --database-url (or INBOXD_DATABASE_URL), this command needs no token",
		}},
		{words: "sources create", status: 2, refused: []string{
			"inboxd: missing NAME, --provider=SHEET, --token=TOKEN (or INBOXD_TOKEN in the environment)",
			"Try: inboxd help sources create",
		}},
		{words: "sources get --token x", status: 2, refused: []string{"inboxd: missing NAME"}},
		{words: "sources secrets retire shop --token x", status: 2, refused: []string{"inboxd: missing ID"}},
		{words: "messages list --token x --status pendng", status: 2, refused: []string{"Did you mean PENDING?"}},
		{words: "tokens create me --database-url x --role raed", status: 2, refused: []string{
			`inboxd: --role must be one of read, operate, admin, not "raed"`, "Did you mean read?",
		}},
		{words: "providers show strpe", status: 3, refused: []string{"Did you mean stripe?"}},
	} {
		status, out, refused := run(t, strings.Fields(test.words)...)
		if status != test.status {
			t.Errorf("inboxd %s ended with %d, want %d", test.words, status, test.status)
		}
		for _, want := range []struct {
			printed string
			lines   []string
		}{{out, test.out}, {refused, test.refused}} {
			for _, line := range want.lines {
				if !strings.Contains("\n"+want.printed, "\n"+line+"\n") {
					t.Errorf("inboxd %s doesn't print %q but\n%s", test.words, line, want.printed)
				}
			}
		}
	}
}

func TestShortHelp(t *testing.T) {
	t.Parallel()
	_, short, _ := run(t, "--help")
	_, all, _ := run(t, "help")
	_, completed, _ := run(t, "complete", "--", "")
	for _, command := range usage.Visible(parserFor(t).Model.Node) {
		row := "\n  " + command.Name + " "
		if !strings.Contains(all, row) || !strings.Contains("\n"+completed, "\n"+command.Name+"\t") {
			t.Errorf("inboxd help or the completion lacks %s", command.Name)
		}
		if got, want := strings.Contains(short, row), command.Tag.Has("everyday"); got != want {
			t.Errorf("inboxd --help lists %s: %v, want %v", command.Name, got, want)
		}
	}
	if !strings.Contains(short, "`inboxd help` lists all") {
		t.Errorf("inboxd --help doesn't lead to the other commands:\n%s", short)
	}
}

func TestUnknownCommands(t *testing.T) {
	t.Parallel()
	cases := map[string][]string{
		"trigger payment_intent.succeeded": {"send"},
		"events list --limit 3":            {"messages list", "tail"},
		"retry 83.6":                       {"deliveries retry", "parked retry", "replay"},
		"handlers replay 83":               {"replay"},
		"pause books":                      {"handlers pause"},
		"sources add shop":                 {"sources create"},
		"tokens rm me":                     {"tokens revoke"},
		"help trigger":                     {"send"},
	}
	top := parserFor(t).Model.Node
	for word, commands := range usage.OtherCommands {
		if cli.FindChild(top, word) != nil {
			t.Errorf("%s is a command, so nothing can be suggested for it", word)
		}
		if got := usage.SimilarCommands(top, top, word); len(got) != len(commands) || slices.Contains(got, nil) {
			t.Errorf("one of %q isn't a command", commands)
		}
	}
	for line, commands := range cases {
		status, _, refused := run(t, strings.Fields(line)...)
		for _, command := range commands {
			if status != cli.ExitUsage || !strings.Contains(refused, "\n  inboxd "+command+" ") {
				t.Errorf("inboxd %s ends with %d, and doesn't suggest %s:\n%s", line, status, command, refused)
			}
		}
	}
}

// inExample finds the command in an example, which a shell may do something with.
var inExample = regexp.MustCompile(`inboxd ([^)#]*)`)

// TestExamples holds each example to the command that it is for. Each command has one.
func TestExamples(t *testing.T) {
	t.Parallel()
	known := 0
	for _, command := range usage.Leaves(parserFor(t).Model.Node) {
		lines := usage.ExamplesOf(command)
		if len(lines) == 0 {
			t.Errorf("%s has no example", cli.CommandLineOf(command))
			continue
		}
		known++
		for _, line := range lines {
			var words []string
			for _, word := range regexp.MustCompile(`'[^']*'|\S+`).FindAllString(inExample.FindStringSubmatch(line)[1], -1) {
				words = append(words, strings.Trim(word, "'"))
			}
			for _, flag := range command.Flags { // what the environment has
				if flag.Required && len(flag.Tag.Envs) > 0 {
					words = append(words, "--"+flag.Name+"=x")
				}
			}
			parsed, err := parserFor(t, words...).Parse(words)
			if err != nil {
				t.Errorf("%s: %v", line, err)
			} else if cli.CommandLineOf(cli.Selected(parsed)) != cli.CommandLineOf(command) {
				t.Errorf("%s is an example of %s", line, cli.CommandLineOf(command))
			}
		}
		var page strings.Builder
		if err := usage.WriteHelp(&page, command); err != nil {
			t.Fatal(err)
		}
		for line := range strings.Lines(page.String()) {
			if utf8.RuneCountInString(line) > usage.HelpWidth+1 && !strings.Contains(line, "  inboxd ") {
				t.Errorf("the help of %s has a long line: %s", cli.CommandLineOf(command), line)
			}
		}
	}
	if known != len(usage.Examples) {
		t.Errorf("%d commands have examples, and there are examples of %d", known, len(usage.Examples))
	}
}
