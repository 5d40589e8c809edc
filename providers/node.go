package providers

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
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

// maxSettingsDepth is deeper than any key of a sheet.
const maxSettingsDepth = 16

// maxSettingsValues limits the memory of a source's settings, in which a value can have two bytes and needs hundreds.
const maxSettingsValues = 50_000

// parseJSON reads a source's settings. Empty input means no settings.
func parseJSON(text []byte) (node, error) {
	if len(bytes.TrimSpace(text)) == 0 {
		return node{kind: kindObject}, nil
	}
	dec := json.NewDecoder(bytes.NewReader(text))
	dec.UseNumber()
	n, err := fromJSON(dec, node{}, maxSettingsDepth, new(maxSettingsValues))
	if err != nil {
		return node{}, err
	}
	if _, err := dec.Token(); !errors.Is(err, io.EOF) {
		return node{}, n.errorf("more than one JSON value")
	}
	return n, nil
}

// fromJSON fills n with the next value. room is the number of values that may still be read.
func fromJSON(dec *json.Decoder, n node, depth int, room *int) (node, error) {
	if depth == 0 {
		return node{}, n.errorf("is nested too deeply")
	}
	if *room == 0 {
		return node{}, n.errorf("exceeds the limit of %d values in the settings", maxSettingsValues)
	}
	*room--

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
			if value, err = fromJSON(dec, value, depth-1, room); err != nil {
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
