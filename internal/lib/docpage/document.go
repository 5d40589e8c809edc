package docpage

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"
)

// document is an OpenAPI document that keeps the order of its keys.
type document struct{ root object }

// object is an ordered mapping.
type object []member

type member struct {
	key   string
	value any
}

func readDocument(text []byte) (*document, error) {
	var parsed yaml.Node
	if err := yaml.Unmarshal(text, &parsed); err != nil {
		return nil, err
	}
	root, err := valueOf(&parsed)
	if err != nil {
		return nil, err
	}
	d := &document{root: asObject(root)}
	if d.root.get("paths") == nil {
		return nil, errors.New("it has no paths")
	}
	return d, nil
}

// valueOf converts a node into an object, a []any or a scalar.
func valueOf(n *yaml.Node) (any, error) {
	switch n.Kind {
	case yaml.DocumentNode:
		return valueOf(n.Content[0])
	case yaml.MappingNode:
		o := object{}
		for pair := range slices.Chunk(n.Content, 2) {
			value, err := valueOf(pair[1])
			if err != nil {
				return nil, err
			}
			o = append(o, member{pair[0].Value, value})
		}
		return o, nil
	case yaml.SequenceNode:
		list := []any{}
		for _, element := range n.Content {
			value, err := valueOf(element)
			if err != nil {
				return nil, err
			}
			list = append(list, value)
		}
		return list, nil
	case yaml.AliasNode:
		return nil, fmt.Errorf("line %d: use $ref instead of an alias", n.Line)
	}
	if n.ShortTag() == "!!timestamp" { // JSON has no such type
		return n.Value, nil
	}
	var scalar any
	err := n.Decode(&scalar)
	return scalar, err
}

func (o object) get(key string) any {
	for _, item := range o {
		if item.key == key {
			return item.value
		}
	}
	return nil
}

func (o object) object(key string) object { return asObject(o.get(key)) }

func (o object) list(key string) []any {
	list, _ := o.get(key).([]any)
	return list
}

func (o object) text(key string) string {
	value := o.get(key)
	if value == nil {
		return ""
	}
	return strings.TrimSpace(fmt.Sprint(value))
}

func (o object) is(key string) bool {
	yes, _ := o.get(key).(bool)
	return yes
}

func (o object) keys() []string {
	keys := make([]string, len(o))
	for i, item := range o {
		keys[i] = item.key
	}
	return keys
}

func asObject(value any) object {
	o, _ := value.(object)
	return o
}

// resolve follows a reference within the document, and returns its target and the target's name. If o is not a
// reference, it returns o.
func (d *document) resolve(o object) (_ object, name string, err error) {
	ref := o.text("$ref")
	if ref == "" {
		return o, "", nil
	}
	at := d.root
	parts := strings.Split(ref, "/")
	for _, part := range parts[1:] {
		at = at.object(part)
	}
	if parts[0] != "#" || at == nil {
		return nil, "", fmt.Errorf("the reference %s has no target", ref)
	}
	return at, parts[len(parts)-1], nil
}
