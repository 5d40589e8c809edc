//go:build system

package manual_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/e2e/internal/rig"
)

// block is an sh block of a page.
type block struct {
	line     int
	section  string // the anchor of the heading above it
	commands string
	shows    bool // a text block follows, with the output
	output   string
}

var (
	// pageRow is a row of the tables in the manual's index.
	pageRow = regexp.MustCompile(`(?m)^\| \[[^\]]+\]\(([\w/-]+\.md)\) \|`)
	// pagePart is a heading, an sh block with its output, or another block, in which # starts no heading.
	pagePart = regexp.MustCompile(
		"(?ms)^#+ ([^\n]+)$|^```sh\n(.*?)^```$(\n\n```text\n(.*?)^```$)?|^```\\w*\n.*?^```$")
	notInAnchor = regexp.MustCompile(`[^\p{L}\p{N} _-]`)
	quotedWord  = regexp.MustCompile(`'[^']*'|\S+`)
)

// manual returns the README and the pages of the index, as paths in the repository.
func manual(t *testing.T) []string {
	t.Helper()
	pages := []string{"README.md"}
	for _, row := range pageRow.FindAllStringSubmatch(readPage(t, "docs/README.md"), -1) {
		pages = append(pages, "docs/"+row[1])
	}
	return pages
}

func readPage(t *testing.T, page string) string {
	t.Helper()
	return string(rig.ReadFile(t, "../../"+page))
}

func blocksOf(text string) (blocks []block) {
	section := ""
	for _, at := range pagePart.FindAllStringSubmatchIndex(text, -1) {
		if at[2] >= 0 {
			section = strings.ReplaceAll(notInAnchor.ReplaceAllString(strings.ToLower(text[at[2]:at[3]]), ""), " ", "-")
		}
		if at[4] < 0 {
			continue
		}
		b := block{line: strings.Count(text[:at[4]], "\n") + 1, section: section, commands: text[at[4]:at[5]]}
		b.shows = at[8] >= 0
		if b.shows {
			b.output = text[at[8]:at[9]]
		}
		blocks = append(blocks, b)
	}
	return blocks
}

var (
	continuedLine  = regexp.MustCompile(`[\\|]\n`)
	readingCommand = regexp.MustCompile(`^(cat|grep|sort|tail|wc) [^>]*$|^curl .* "\$AUTH" "\$API[^"]*" \| |` +
		`^inboxd (.* --dry-run\b|` +
		`(audit|check|doctor|lookup|stats|system)\b|(\w+ )+(list|get|show|timeline|causes|reasons|status|unregistered)\b)`)
)

// onlyReads reports whether the block changes nothing, so that a reader can type it again until its result is there.
func (b block) onlyReads() bool {
	for line := range strings.Lines(continuedLine.ReplaceAllString(b.commands, " ")) {
		if !readingCommand.MatchString(line) || strings.Contains(line, "--accept") {
			return false
		}
	}
	return true
}
