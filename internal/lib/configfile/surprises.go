package configfile

import (
	"fmt"
	"regexp"
	"strings"
	"unicode"

	"go.yaml.in/yaml/v4"
)

// findAliases records the nodes that aliases refer to.
func (r *reader) findAliases(n *yaml.Node) {
	if n.Kind == yaml.AliasNode {
		r.aliased[n.Alias] = true
	}
	for _, child := range n.Content {
		r.findAliases(child)
	}
}

func (r *reader) warn(line int, path, text string) {
	if len(r.Warnings) < maxErrors {
		r.Warnings = append(r.Warnings, fmt.Sprintf("%s: %s %s", Position{r.file, line}, path, text))
	}
}

// checkText finds a value that YAML reads otherwise than it looks. It refuses one that can't be meant that way, and
// warns of one that can.
func (r *reader) checkText(path string, line int, n *yaml.Node) {
	if r.checked[n] {
		return
	}
	r.checked[n] = true
	plain := n.Style == 0
	isControl := func(c rune) bool { return unicode.IsControl(c) && !strings.ContainsRune("\n\r\t", c) }
	switch {
	case plain && (cutsQuote(n, `"`) || cutsQuote(n, `'`)):
		r.fail(line, "%s ends at #, which begins a YAML comment even between quotes. Put the whole value in quotes", path)
	case plain && strings.HasSuffix(path, "]") && strings.Contains(n.Value, " - ") && r.nextLineBegins(n, "- "):
		r.fail(line, "%s continues on a line that begins with -. Indent all items of a list equally", path)
	case plain && n.ShortTag() == "!!str" && tightComment.MatchString(n.LineComment):
		r.warn(line, path, "ends at #, which begins a YAML comment. If the rest belongs to it, put the value in quotes.")
	case plain && n.Anchor != "" && !r.aliased[n]:
		r.warn(line, path, "begins with &, which makes its first word a YAML anchor. If it is text, put it in quotes.")
	case n.Style == yaml.DoubleQuotedStyle && strings.ContainsFunc(n.Value, isControl):
		r.warn(line, path, `contains a control character. To keep a backslash, use single quotes.`)
	case (plain || n.Style == yaml.FoldedStyle) && r.foldsComment(n):
		r.warn(line, path, "has a // comment, to which YAML joins the following lines. Begin the value with | instead.")
	}
}

var (
	tightComment = regexp.MustCompile(`^#+[^#\s]`)
	celComment   = regexp.MustCompile(`(?:^|\s)(//[^\n]*)`)
)

// cutsQuote reports whether a comment has the closing quote of a value.
func cutsQuote(n *yaml.Node, quote string) bool {
	return strings.Count(n.LineComment, quote)%2 == 1 && strings.Count(n.Value, quote)%2 == 1 &&
		strings.Contains(" "+n.Value, " "+quote)
}

// nextLineBegins reports whether a plain value continues on a line with this prefix.
func (r *reader) nextLineBegins(n *yaml.Node, prefix string) bool {
	if n.Line >= len(r.lines) {
		return false
	}
	first := r.lines[n.Line-1]
	next := strings.TrimSpace(r.lines[n.Line])
	return strings.HasPrefix(next, prefix) && strings.Contains(n.Value, " "+next) && !strings.HasSuffix(first, n.Value)
}

// foldsComment reports whether a comment of CEL has become longer than the line on which it was written.
func (r *reader) foldsComment(n *yaml.Node) bool {
	comment := celComment.FindStringSubmatch(n.Value)
	if comment == nil {
		return false
	}
	for _, line := range r.lines[min(n.Line, len(r.lines))-1:] {
		if celComment.MatchString(line) {
			return !strings.Contains(line, comment[1])
		}
	}
	return false
}
