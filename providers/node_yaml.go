package providers

import (
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v4"
	"go.yaml.in/yaml/v4/plugin/loaderlimits"

	"github.com/inboxd/inboxd/internal/lib/saved"
)

// The limits of a sheet, which docs/sheets.md states.
const (
	maxSheetBytes = 256 << 10
	maxSheetNodes = 20_000
	maxSheetDepth = 32
	maxKeyBytes   = 256
)

var errSheetDepth = fmt.Errorf("the values are nested more than %d levels deep", maxSheetDepth)

// parseYAML reads a sheet's text.
func parseYAML(file string, text []byte) (node, error) {
	if len(text) > maxSheetBytes {
		return node{}, fmt.Errorf("%s: the sheet is larger than %d KiB", file, maxSheetBytes>>10)
	}
	clean := cleanYAML(text)
	if err := checkLineBreaks(file, clean); err != nil {
		return node{}, err
	}
	root, err := onlyDocument(file, clean)
	if err != nil {
		return node{}, err
	}
	left := maxSheetNodes
	if err := checkShape(file, root, 1, &left); err != nil {
		return node{}, err
	}
	return fromYAML(file, "", root)
}

// cleanYAML repairs what editors and web pages leave in a text.
func cleanYAML(content []byte) string {
	// The parser refuses invalid UTF-8, even in a comment. The conversion replaces it.
	text := string([]rune(string(saved.Text(content))))
	// YAML doesn't treat a no-break space as white space.
	return strings.ReplaceAll(text, "\u00a0", " ")
}

// checkLineBreaks refuses the invisible characters that the parser takes for line breaks. In quotes it would replace
// them, and so change a template unnoticed.
func checkLineBreaks(file, text string) error {
	at := strings.IndexAny(text, "\u0085\u2028\u2029")
	if at < 0 {
		return nil
	}
	character, _ := utf8.DecodeRuneInString(text[at:])
	line := strings.Count(text[:at], "\n") + 1
	return fmt.Errorf("%s:%d: has the character %U; remove it, or write it as an escape in double quotes",
		file, line, character)
}

// onlyDocument returns the root of a text that has exactly one YAML document.
func onlyDocument(file, text string) (*yaml.Node, error) {
	// The parser counts brackets and indentation separately, so this limit only stops it early.
	limit := loaderlimits.DepthFunc(func(depth int, _ *yaml.DepthContext) error {
		if depth > maxSheetDepth {
			return errSheetDepth
		}
		return nil
	})
	loader, err := yaml.NewLoader(strings.NewReader(text), yaml.WithPlugin(loaderlimits.New(limit)))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}

	var roots []*yaml.Node
	for {
		var document yaml.Node
		err := loader.Load(&document)
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return nil, syntaxError(file, text, err)
		}
		roots = append(roots, document.Content[0])
	}
	if len(roots) != 1 {
		return nil, fmt.Errorf("%s: expected exactly one YAML document", file)
	}
	return roots[0], nil
}

var controlCharacter = regexp.MustCompile(`[\x00-\x08\x0b\x0c\x0e-\x1f]`)

// syntaxError gives a parser's error the form of a sheet's other errors.
func syntaxError(file, text string, err error) error {
	wrong, ok := errors.AsType[*yaml.LoadError](err)
	if !ok {
		return fmt.Errorf("%s: %w", file, err)
	}
	line := wrong.Mark.Line
	if wrong.Stage == yaml.ReaderStage { // it refuses control characters, and counts no lines
		before := controlCharacter.Split(text, 2)[0]
		line = strings.Count(before, "\n") + 1
	}
	message := wrong.Message
	if wrong.ContextMark.Line > 0 && wrong.ContextMark.Line != line {
		message += fmt.Sprintf(" (%s that begins in line %d)", wrong.ContextMsg, wrong.ContextMark.Line)
	}
	return fmt.Errorf("%s:%d: invalid YAML: %s", file, line, message)
}

// checkShape refuses a sheet that exceeds a limit. level is 1 for the root, and left counts the nodes that may follow.
func checkShape(file string, n *yaml.Node, level int, left *int) error {
	*left--
	if *left < 0 {
		return fmt.Errorf("%s: the sheet has more than %d keys and values", file, maxSheetNodes)
	}
	if n.Kind != yaml.ScalarNode && level > maxSheetDepth {
		return fmt.Errorf("%s:%d: %w", file, n.Line, errSheetDepth)
	}
	for i, child := range n.Content {
		isKey := n.Kind == yaml.MappingNode && i%2 == 0
		if isKey && len(child.Value) > maxKeyBytes {
			return fmt.Errorf("%s:%d: a key is longer than %d bytes", file, child.Line, maxKeyBytes)
		}
		if err := checkShape(file, child, level+1, left); err != nil {
			return err
		}
	}
	return nil
}

// proseKeys matches the keys with prose or samples, which may begin with any quotation mark.
var proseKeys = regexp.MustCompile(`^(?:facts|sample)\b|\babout$`)

func fromYAML(file, path string, from *yaml.Node) (node, error) {
	n := node{at: fmt.Sprintf("%s:%d", file, from.Line), path: path, kind: kindScalar}
	if feature := refusedFeature(from); feature != "" {
		return node{}, n.errorf("%s is not allowed in sheets", feature)
	}
	switch from.Kind {
	case yaml.SequenceNode:
		n.kind = kindList
		for i, element := range from.Content {
			value, err := fromYAML(file, n.element(i), element)
			if err != nil {
				return node{}, err
			}
			n.list = append(n.list, value)
		}
	case yaml.MappingNode:
		n.kind = kindObject
		for pair := range slices.Chunk(from.Content, 2) {
			if err := n.addFromYAML(file, pair[0], pair[1]); err != nil {
				return node{}, err
			}
		}
	default:
		if err := n.setFromYAML(from); err != nil {
			return node{}, err
		}
	}
	return n, nil
}

// setFromYAML sets the text of a scalar. An invisible character must not slip into a template, where it would change
// the messages' ids.
func (n *node) setFromYAML(from *yaml.Node) error {
	if from.ShortTag() == "!!null" {
		return n.errorf("has no value")
	}
	n.text = from.Value
	if from.Style == yaml.LiteralStyle || from.Style == yaml.FoldedStyle {
		n.text = strings.TrimRight(n.text, " ")
	}
	isPlain := from.Style == 0
	if !isPlain || proseKeys.MatchString(n.path) {
		return nil
	}

	if first, _ := utf8.DecodeRuneInString(n.text); strings.ContainsRune("“”„‘’«", first) {
		return n.errorf("begins with %c, which would be part of the text: use \" or '", first)
	}
	if strings.Contains(n.text, "\t") {
		return n.errorf("has a tab: remove it, or put the text in quotes")
	}
	return nil
}

// addFromYAML appends a member, whose position is that of its key.
func (n *node) addFromYAML(file string, key, from *yaml.Node) error {
	at := node{at: fmt.Sprintf("%s:%d", file, key.Line), path: n.path}
	if feature := refusedFeature(key); feature != "" {
		return at.errorf("%s is not allowed in sheets", feature)
	}
	if key.Kind != yaml.ScalarNode {
		return at.errorf("a key must be a text: put a value that begins with { or [ in quotes")
	}
	if strings.Contains(key.Value, ":") && key.Style == 0 && from.ShortTag() == "!!null" { // as in {scheme:hmac}
		return at.errorf("%s has no value: put a space after the colon, or the whole text in quotes", key.Value)
	}
	value, err := fromYAML(file, n.child(key.Value), from)
	if err != nil {
		return err
	}
	value.at = at.at
	return n.add(key.Value, value)
}

// refusedFeature names a node's anchor, alias or tag, or returns "". Sheets have none, so that their readers find each
// value where it is used.
func refusedFeature(n *yaml.Node) string {
	switch {
	case n.Anchor != "":
		return "Anchor"
	case n.Kind == yaml.AliasNode:
		return "Alias"
	case n.Tag == "!" || n.Style&yaml.TaggedStyle != 0: // the parser sets no style for the tag "!"
		return "Tag"
	}
	return ""
}
