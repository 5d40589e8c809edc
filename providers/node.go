package providers

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"
	"unicode/utf8"

	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/lexer"
	"github.com/goccy/go-yaml/parser"
	"github.com/goccy/go-yaml/token"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/saved"
)

type nodeKind string

const (
	kindScalar nodeKind = "a text"
	kindList   nodeKind = "a list"
	kindObject nodeKind = "an object"
)

// node is one value of a sheet or of a source's settings. Both are parsed into nodes, so that the same code checks
// both and an error can name its position.
type node struct {
	at   string // the sheet's file and line; "" in a source's settings
	path string // the dotted key; "" for the whole
	kind nodeKind

	text   string // of a scalar; numbers and booleans as written
	list   []node
	fields []field
	names  map[string]bool // of the fields
}

type field struct {
	name  string
	value node
}

func (n node) errorf(format string, args ...any) error {
	if n.at == "" {
		field := "settings"
		if n.path != "" {
			field += "." + n.path
		}
		return &inbox.InvalidError{Field: field, Detail: fmt.Errorf(format, args...).Error()}
	}
	where := n.at
	if n.path != "" {
		where += ": " + n.path
	}
	return fmt.Errorf("%s: %w", where, fmt.Errorf(format, args...))
}

// maxPath is longer than the path of any key that a sheet knows. Each value and each error has a copy of its path, so a
// long name above a long list would otherwise need the product of their sizes.
const maxPath = 200

func shortPath(path string) string {
	if len(path) <= maxPath {
		return path
	}
	return strings.ToValidUTF8(path[:maxPath], "") + "…"
}

// child returns the path of a member.
func (n node) child(name string) string {
	if n.path == "" {
		return shortPath(name)
	}
	return shortPath(n.path + "." + name)
}

// element returns the path of a list's element.
func (n node) element(i int) string { return shortPath(fmt.Sprintf("%s[%d]", n.path, i)) }

// add appends a member. It refuses a repeated name, because one of the values would be silently ignored.
func (n *node) add(name string, value node) error {
	if n.names[name] {
		return value.errorf("is set twice")
	}
	if n.names == nil {
		n.names = map[string]bool{}
	}
	n.fields = append(n.fields, field{name, value})
	n.names[name] = true
	return nil
}

// parseYAML reads a sheet's text.
func parseYAML(file string, text []byte) (node, error) {
	if len(text) > maxSheetBytes {
		return node{}, fmt.Errorf("%s: the sheet is larger than %d KiB", file, maxSheetBytes>>10)
	}

	// Text copied from web pages often has no-break spaces, which YAML doesn't treat as white space.
	tokens := lexer.Tokenize(strings.ReplaceAll(string(saved.Text(text)), "\u00a0", " "))
	if err := checkShape(file, tokens); err != nil {
		return node{}, err
	}

	parsed, err := parser.Parse(tokens, 0)
	if err != nil {
		return node{}, fmt.Errorf("%s: %w", file, err)
	}
	if len(parsed.Docs) != 1 || parsed.Docs[0].Body == nil {
		return node{}, fmt.Errorf("%s: expected exactly one YAML document", file)
	}
	return fromYAML(file, "", parsed.Docs[0].Body)
}

// proseKeys matches the keys with prose or samples, which may begin with any quotation mark.
var proseKeys = regexp.MustCompile(`^(?:facts|sample)\b|\babout$`)

func fromYAML(file, path string, from ast.Node) (node, error) {
	n := node{at: fmt.Sprintf("%s:%d", file, from.GetToken().Position.Line), path: path, kind: kindScalar}
	switch v := from.(type) {
	case *ast.StringNode:
		n.text = v.Value
		first, _ := utf8.DecodeRuneInString(n.text)
		plain := v.Token.Type == token.StringType
		if plain && strings.ContainsRune("“”„‘’«", first) && !proseKeys.MatchString(path) {
			return node{}, n.errorf("begins with %c, which would be part of the text: use \" or '", first)
		}
	case *ast.LiteralNode:
		n.text = v.Value.Value
	case *ast.IntegerNode, *ast.FloatNode, *ast.BoolNode:
		n.text = v.GetToken().Value
	case *ast.SequenceNode:
		n.kind = kindList
		for i, element := range v.Values {
			value, err := fromYAML(file, n.element(i), element)
			if err != nil {
				return node{}, err
			}
			n.list = append(n.list, value)
		}
	case *ast.MappingNode:
		n.kind = kindObject
		for _, member := range v.Values {
			key := member.Key.GetToken()
			value, err := fromYAML(file, n.child(key.Value), member.Value)
			if err != nil {
				return node{}, err
			}
			value.at = fmt.Sprintf("%s:%d", file, key.Position.Line)
			if err := n.add(key.Value, value); err != nil {
				return node{}, err
			}
		}
	case *ast.NullNode:
		return node{}, n.errorf("has no value")
	default:
		// Refuse anchors, aliases and tags, so that readers of a sheet find each value where it is used.
		return node{}, n.errorf("%s is not allowed in sheets", from.Type())
	}
	return n, nil
}

// maxSettingsDepth is deeper than any key of a sheet.
const maxSettingsDepth = 16

// parseJSON reads a source's settings. Empty input means no settings.
func parseJSON(text []byte) (node, error) {
	if len(bytes.TrimSpace(text)) == 0 {
		return node{kind: kindObject}, nil
	}
	dec := json.NewDecoder(bytes.NewReader(text))
	dec.UseNumber()
	n, err := fromJSON(dec, node{}, maxSettingsDepth)
	if err != nil {
		return node{}, err
	}
	if _, err := dec.Token(); !errors.Is(err, io.EOF) {
		return node{}, n.errorf("more than one JSON value")
	}
	return n, nil
}

// fromJSON fills n with the next value.
func fromJSON(dec *json.Decoder, n node, depth int) (node, error) {
	if depth == 0 {
		return node{}, n.errorf("is nested too deeply")
	}
	token, err := dec.Token()
	if err != nil {
		return node{}, n.errorf("is not JSON: %w", err)
	}
	n.kind = kindScalar
	switch v := token.(type) {
	case string:
		n.text = v
	case json.Number:
		n.text = v.String()
	case bool:
		n.text = fmt.Sprint(v)
	case nil:
		return node{}, n.errorf("has no value")
	case json.Delim:
		n.kind = kindList
		if v == '{' {
			n.kind = kindObject
		}
		for dec.More() {
			value := node{path: n.element(len(n.list))}
			name := ""
			if n.kind == kindObject {
				key, err := dec.Token()
				if err != nil {
					return node{}, n.errorf("is not JSON: %w", err)
				}
				name = key.(string)
				value.path = n.child(name)
			}
			if value, err = fromJSON(dec, value, depth-1); err != nil {
				return node{}, err
			}
			if n.kind == kindList {
				n.list = append(n.list, value)
			} else if err := n.add(name, value); err != nil {
				return node{}, err
			}
		}
		if _, err := dec.Token(); err != nil {
			return node{}, n.errorf("is not JSON: %w", err)
		}
	}
	return n, nil
}
