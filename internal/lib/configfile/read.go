// Package configfile reads YAML files into one JSON document, expands their variables, and knows the file and line of
// each value. It also writes JSON as YAML, and extracts a JSON Schema from an OpenAPI document.
package configfile

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"go.yaml.in/yaml/v4"

	"github.com/inboxd/inboxd/internal/lib/saved"
)

// Position is a line of a file. Line is 0 for the whole file.
type Position struct {
	File string
	Line int
}

func (p Position) String() string {
	if p.Line == 0 {
		return p.File
	}
	return fmt.Sprintf("%s:%d", p.File, p.Line)
}

// Document is the content of one or more files. Top-level lists of the same name are concatenated.
type Document struct {
	Fields map[string]any // with the types of encoding/json; numbers are json.Number
	// Warnings name the values that YAML may have read otherwise than they were meant. They contain no value.
	Warnings []string
	// Expansions has the values that contained a variable, by path.
	Expansions map[string]Expansion

	getenv     func(name string) string
	positions  map[string]Position // by path, such as "sources[2].access.networks[0]"
	added      int                 // the bytes of all converted values, minus the bytes of the files
	expanded   int                 // the bytes that variables have added
	separators int                 // in all files; see checkSize
}

// Locate returns the position of the value at a path. If there is no such value, it returns that of the nearest parent.
func (d *Document) Locate(path string) (Position, bool) {
	for path != "" {
		if at, ok := d.positions[path]; ok {
			return at, true
		}
		path = path[:max(0, strings.LastIndexAny(path, ".["))]
	}
	return Position{}, false
}

// maxFile is the largest file that is read, in bytes.
const maxFile = 16 << 20

// Read reads a file, or the files named *.yaml and *.yml in a folder and below it. It skips names that begin with a
// dot. The path "-" reads stdin. getenv returns the value of a variable. The error has one line for each mistake, and
// never contains a value.
func Read(path string, stdin io.Reader, getenv func(name string) string) (*Document, error) {
	d := &Document{
		Fields: make(map[string]any), Expansions: make(map[string]Expansion),
		getenv: getenv, positions: make(map[string]Position),
	}
	if path == "-" {
		return d, d.read("stdin", stdin)
	}
	files, err := listFiles(path, true)
	if err != nil {
		return nil, err
	}
	if len(files) == 0 {
		return nil, fmt.Errorf("the folder %s has no file named *.yaml or *.yml", path)
	}
	var errs []error
	for _, name := range files {
		file, err := os.Open(name)
		if err == nil {
			err = errors.Join(d.read(name, file), file.Close())
		}
		errs = append(errs, err)
	}
	return d, errors.Join(errs...)
}

// listFiles follows symbolic links, because Kubernetes mounts each file of a ConfigMap as one.
func listFiles(path string, named bool) (files []string, err error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	if !info.IsDir() {
		if ext := strings.ToLower(filepath.Ext(path)); named || ext == ".yaml" || ext == ".yml" {
			files = []string{path}
		}
		return files, nil
	}
	entries, err := os.ReadDir(path)
	for _, entry := range entries {
		if err == nil && !strings.HasPrefix(entry.Name(), ".") {
			var inner []string
			inner, err = listFiles(filepath.Join(path, entry.Name()), false)
			files = append(files, inner...)
		}
	}
	return files, err
}

// read adds the documents of one file.
func (d *Document) read(name string, file io.Reader) error {
	content, err := io.ReadAll(io.LimitReader(file, maxFile+1))
	if err != nil {
		return fmt.Errorf("read %s: %w", name, err)
	}
	r := &reader{Document: d, file: name, aliased: make(map[*yaml.Node]bool), checked: make(map[*yaml.Node]bool)}
	r.values = len(d.positions) // those of the earlier files
	if len(content) > maxFile {
		return fmt.Errorf("%s: the file is larger than %d MiB", name, maxFile>>20)
	}
	text := r.decodeText(content)
	r.checkSize(text)
	if r.errs != nil {
		return errors.Join(r.errs...)
	}
	d.added -= len(text)
	r.lines = strings.Split(string(text), "\n")
	empty := true
	for decoder := yaml.NewDecoder(bytes.NewReader(text)); ; {
		var document yaml.Node
		if err := decoder.Decode(&document); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			r.syntaxError(err)
			break
		}
		if root := document.Content[0]; root.ShortTag() != "!!null" {
			empty = false
			r.findAliases(root)
			r.addRoot(root)
		}
	}
	if empty && r.errs == nil { // as after a failed redirection; it must not be read as "nothing is wanted"
		r.fail(0, "the file is empty")
	}
	return errors.Join(r.errs...)
}

// reader converts one file.
type reader struct {
	*Document
	file    string
	lines   []string
	errs    []error
	values  int                 // how many were converted; aliases can multiply them
	aliased map[*yaml.Node]bool // the nodes that an alias refers to
	checked map[*yaml.Node]bool // the nodes that checkText has seen
}

// maxErrors is how many mistakes of a file are listed. Aliases can repeat one a million times.
const maxErrors = 100

func (r *reader) fail(line int, format string, args ...any) {
	if len(r.errs) < maxErrors {
		r.errs = append(r.errs, fmt.Errorf("%s: %s", Position{r.file, line}, fmt.Sprintf(format, args...)))
	} else {
		r.values = maxValues + 1 // stops the conversion
	}
}

// decodeText returns UTF-8 with line feeds and without a byte order mark.
func (r *reader) decodeText(content []byte) []byte {
	text := saved.Text(content)
	// Files that were concatenated have a byte order mark at the start of a line. Old Mac files end lines with CR.
	for _, lineEnd := range [][]byte{[]byte("\r\n"), []byte("\r"), []byte("\n\ufeff")} {
		if bytes.Contains(text, lineEnd) { // ReplaceAll always copies
			text = bytes.ReplaceAll(text, lineEnd, []byte("\n"))
		}
	}
	text = bytes.TrimSuffix(text, []byte("\x1a"))

	number := 0
	for line := range bytes.Lines(text) {
		number++
		if !utf8.Valid(line) || bytes.ContainsRune(line, 0) {
			r.fail(number, "the text is not UTF-8. Save the file as UTF-8")
			break
		}
		if noBreakIndent.Match(line) {
			r.fail(number, "the line has a no-break space (U+00A0) where YAML needs a normal space")
			break
		}
	}
	return text
}

var (
	noBreakIndent = regexp.MustCompile(`^[ -]*(?:\w+:)?\x{a0}`)
	bareAsterisk  = regexp.MustCompile(`(?:^|[-:,\[]) *\*`)
	bareVariable  = regexp.MustCompile(`(?:^|[\s,\[])[^\s"',\[]*\$\{\w+\}`)
	jsonNumber    = regexp.MustCompile(`^-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][-+]?\d{1,2})?$`)
	bareFraction  = regexp.MustCompile(`^\.\d+$`)
)

func (r *reader) syntaxError(err error) {
	wrong, ok := errors.AsType[*yaml.LoadError](err)
	if !ok {
		r.fail(0, "invalid YAML: %v", err)
		return
	}
	lines := r.lines
	number := min(max(wrong.Mark.Line, 1), len(lines))
	message := wrong.Message
	conflict := slices.IndexFunc(lines, func(line string) bool { return strings.HasPrefix(line, "<<<<<<< ") })
	switch line := lines[number-1]; {
	case strings.HasPrefix(strings.TrimLeft(line, " "), "\t"):
		message = "the line is indented with a tab. Use spaces"
	case strings.HasPrefix(line, "```"):
		message = "the line is the ``` of a Markdown code block. Remove it"
	case conflict >= 0:
		number, message = conflict+1, "the file has an unresolved merge conflict"
	case bareAsterisk.MatchString(line) && (strings.Contains(message, "anchor") ||
		strings.Contains(wrong.ContextMsg, "alias")):
		message = `* begins an alias of an anchor. If it is text, put the value in quotes, as in "*"`
	case bareVariable.MatchString(line) && strings.Contains(wrong.ContextMsg, "flow"):
		message = `between [ ] or { }, a value with a variable needs quotes, as in ["${NAME}"]`
	case wrong.ContextMark.Line > 0 && wrong.ContextMark.Line != number:
		message += fmt.Sprintf(" (%s that begins in line %d)", wrong.ContextMsg, wrong.ContextMark.Line)
	}
	r.fail(number, "invalid YAML: %s", message)
}

// addRoot merges the top-level fields of one YAML document into the Document.
func (r *reader) addRoot(root *yaml.Node) {
	if root.Kind != yaml.MappingNode {
		r.fail(root.Line, "the top level must be a mapping of names to values")
		return
	}
	for _, m := range r.members(root, 0) {
		name := m.key.Value
		if strings.HasPrefix(name, "x-") {
			continue // a place for anchors, as in Docker Compose
		}
		earlier, repeated := r.Fields[name]
		list, isList := earlier.([]any)
		if value := resolve(m.value); value.Kind == yaml.SequenceNode && !isTagged(value) && (isList || !repeated) {
			if !repeated {
				list = []any{}
				r.positions[name] = Position{r.file, m.key.Line}
			}
			for _, item := range value.Content {
				if r.values > maxValues {
					break
				}
				list = append(list, r.convert(fmt.Sprintf("%s[%d]", name, len(list)), item.Line, item, 0))
			}
			r.Fields[name] = list
			continue
		}
		first := r.positions[name]
		value := r.convert(name, m.key.Line, m.value, 0)
		if text, ok := value.(string); repeated && value != nil && (!ok || text != earlier) {
			r.fail(m.key.Line, "%s has another value in %s", name, first)
		}
		r.Fields[name] = value
	}
}

type member struct{ key, value *yaml.Node }

const (
	maxDepth = 32
	// maxAdded is how many bytes aliases may add to all files together. Variables may add as many.
	maxAdded = 8 << 20
	// usualPath is longer than the path of any setting. Each value's path is kept, so longer ones count as added bytes.
	usualPath = 100
)

func resolve(n *yaml.Node) *yaml.Node {
	if n.Kind == yaml.AliasNode {
		return n.Alias
	}
	return n
}

// tooLarge counts a value of a size in bytes. It stops an alias that contains itself, or aliases that multiply.
func (r *reader) tooLarge(line, depth, size int) bool {
	if r.values > maxValues {
		return true
	}
	r.values++
	r.added += size
	switch {
	case r.added > maxAdded:
		r.fail(line, "aliases expand to more than %d MiB", maxAdded>>20)
	case depth > maxDepth:
		r.fail(line, "the values are nested too deeply: the limit is %d levels", maxDepth)
	case r.values > maxValues:
		r.fail(line, "the configuration has more than %d values after its aliases expand", maxValues)
	default:
		return false
	}
	r.values = maxValues + 1
	return true
}

// isTagged also sees the tag "!", for which the parser sets no style.
func isTagged(n *yaml.Node) bool {
	return n.Tag == "!" || (n.Style&yaml.TaggedStyle != 0 && n.ShortTag() != "!!str")
}

// members returns those of a mapping, followed by the others that it merges with <<.
func (r *reader) members(mapping *yaml.Node, depth int) (own []member) {
	size := 0
	for pair := range slices.Chunk(mapping.Content, 2) {
		size += len(pair[0].Value) + 1
	}
	if r.tooLarge(mapping.Line, depth, size) {
		return nil
	}
	var merged []member
	lines := make(map[string]int)
	for pair := range slices.Chunk(mapping.Content, 2) {
		key, value := pair[0], pair[1]
		switch first, repeated := lines[key.Value]; {
		case key.Kind != yaml.ScalarNode:
			r.fail(key.Line, "the name of a field must be text. Put a value that begins with { or [ in quotes")
		case key.Tag == "!":
			r.fail(key.Line, "the name of a field begins with !, which makes it a YAML tag. Put the name in quotes")
		case repeated:
			r.fail(key.Line, "%q is already set in line %d", key.Value, first)
		case key.ShortTag() == "!!merge":
			sources := []*yaml.Node{value}
			if value.Kind == yaml.SequenceNode {
				sources = value.Content
			}
			for _, source := range sources {
				source = resolve(source)
				if source.Kind != yaml.MappingNode {
					r.fail(key.Line, "<< needs a mapping or a list of mappings")
					continue
				}
				merged = append(merged, r.members(source, depth+1)...)
			}
		default:
			lines[key.Value] = key.Line
			own = append(own, member{key, value})
		}
	}
	for _, m := range merged {
		if _, ok := lines[m.key.Value]; !ok {
			lines[m.key.Value] = m.key.Line
			own = append(own, m)
		}
	}
	return own
}

// convert returns a node as a JSON value. line is where an editor should go: for a field, the line of its name.
func (r *reader) convert(path string, line int, n *yaml.Node, depth int) any {
	n = resolve(n)
	if r.tooLarge(line, depth, len(n.Value)+1+max(0, len(path)-usualPath)) {
		return nil
	}
	r.positions[path] = Position{r.file, line}
	if isTagged(n) {
		r.fail(line, "%s begins with !, which makes it a YAML tag. Put the value in quotes", path)
		return nil
	}
	switch n.Kind {
	case yaml.MappingNode:
		object := make(map[string]any)
		for _, m := range r.members(n, depth) {
			object[m.key.Value] = r.convert(path+"."+m.key.Value, m.key.Line, m.value, depth+1)
		}
		return object
	case yaml.SequenceNode:
		list := make([]any, len(n.Content))
		for i, item := range n.Content {
			list[i] = r.convert(fmt.Sprintf("%s[%d]", path, i), item.Line, item, depth+1)
		}
		return list
	}
	r.checkText(path, line, n)
	return r.scalar(path, line, n)
}

// scalar reads numbers only as JSON writes them. Other forms stay text, so that 0123 doesn't become 83.
func (r *reader) scalar(path string, line int, n *yaml.Node) any {
	first, _ := utf8.DecodeRuneInString(n.Value)
	switch {
	case n.Style != 0:
	case n.ShortTag() == "!!null":
		r.fail(line, `%s has no value. Remove it, or write "" for empty text or [] for an empty list`, path)
		return nil
	case n.ShortTag() == "!!bool":
		return strings.EqualFold(n.Value, "true")
	case jsonNumber.MatchString(n.Value):
		return json.Number(n.Value)
	case bareFraction.MatchString(n.Value):
		return json.Number("0" + n.Value)
	case strings.ContainsRune("“”„‘’«", first):
		r.fail(line, `%s begins with %c, which would be part of the text. Use " or '`, path, first)
	case strings.ContainsAny(n.Value, "\u00a0\u200b\u200c\u200d\u2060\ufeff"):
		r.fail(line, "%s contains an invisible character. Remove it, or put the value in quotes", path)
	}
	return r.expand(path, line, n.Value)
}
