package usage_test

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/cli"
	"github.com/inboxd/inboxd/internal/cli/usage"
)

var (
	flagRow   = regexp.MustCompile("(?m)^- `(?:-\\w, )?--(?:\\[no-\\])?([\\w-]+).*$")
	topicLink = regexp.MustCompile(`\[([^\]]+)\]\(#[\w-]+\)(?: \(([^)]+)\))?`)
)

// TestCommandsPageHasAllFlags: a command's list, the shared flags that it links to and the common flags are exactly
// its flags, each with the command's own help and default.
func TestCommandsPageHasAllFlags(t *testing.T) {
	t.Parallel()
	_, page, _ := run(t, "help", "--markdown")
	sections := make(map[string]string)
	for _, section := range strings.Split(page, "\n### ")[1:] {
		title, text, _ := strings.Cut(section, "\n")
		sections[title] = text
	}
	rule, _, _ := strings.Cut(sections[usage.CommonTopic], "\n- ")
	exceptions := regexp.MustCompile("`([^`]+)`").FindAllStringSubmatch(strings.ReplaceAll(rule, "\n", " "), -1)
	for _, command := range usage.Leaves(parserFor(t).Model.Node) {
		if command.Name == "serve" { // its flags have their own page
			continue
		}
		line := cli.CommandLineOf(command)
		rows := flagRow.FindAllStringSubmatch(sections[line], -1)
		text := sections[line]
		isException := slices.ContainsFunc(exceptions, func(name []string) bool {
			return strings.HasPrefix(line+" ", "inboxd "+name[1]+" ")
		})
		if !isException && !strings.Contains(text, "(#common-flags)") {
			text += "[Common](#common-flags)"
		}
		for _, link := range topicLink.FindAllStringSubmatch(text, -1) {
			topic := cmp.Or(sections[link[1]], sections[link[1]+" flags"])
			for _, row := range flagRow.FindAllStringSubmatch(topic, -1) {
				named := strings.Contains(link[2], "`--"+row[1]+"`")
				if link[2] == "" || named != strings.HasPrefix(link[2], "except ") {
					rows = append(rows, row)
				}
			}
		}
		flags := usage.ListedFlags(command)
		if len(rows) != len(flags) {
			t.Errorf("%s has %d flags, and the page gives it %d", line, len(flags), len(rows))
		}
		for _, flag := range flags {
			if !slices.ContainsFunc(rows, func(row []string) bool {
				return row[1] == flag.Name && strings.Contains(row[0], cli.MarkdownText(flag.Help)) &&
					strings.Contains(row[0], usage.Code(usage.DefaultOf(command, flag)))
			}) {
				t.Errorf("the page doesn't describe %s --%s", line, flag.Name)
			}
		}
	}
}
