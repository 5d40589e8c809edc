package expression

import (
	"errors"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"cel.dev/cel-go/common/types"
	"cel.dev/cel-go/common/types/ref"
	"cel.dev/cel-go/common/types/traits"

	"github.com/inboxd/inboxd/internal/lib/document"
	"github.com/inboxd/inboxd/providers"
)

// value converts a part of a message to a CEL value. parsed is a document.JSON, or a part of a form's or XML's tree.
func (m *meter) value(parsed any) ref.Val {
	switch parsed := parsed.(type) {
	case document.JSON:
		return m.jsonValue(parsed)
	case map[string]any:
		return &object{meter: m, tree: parsed}
	case []any:
		return &list{meter: m, tree: parsed}
	case providers.Unclear:
		return fail("a value in the body is ambiguous: " + string(parsed))
	}
	return types.DefaultTypeAdapter.NativeToValue(parsed)
}

// maxShortText is the length up to which a string or number is converted each time that it is read.
const maxShortText = 64

func (m *meter) jsonValue(v document.JSON) ref.Val {
	m.charge(valueWork)
	switch {
	case v.IsObject():
		return &object{meter: m, json: v}
	case v.IsList():
		return &list{meter: m, json: v}
	}
	if known, ok := m.kept[v]; ok {
		return known.scalar
	}
	text := v.Text()
	m.charge(len(text))
	var value ref.Val
	copied := 0
	switch {
	case v.IsNumber():
		value = m.number(text)
	case text == "null":
		value = types.NullValue
	case !v.IsString():
		value = types.Bool(text == "true")
	default:
		plain, ok := document.Unquote(text)
		value = types.String(plain)
		if !ok {
			value = m.value(providers.NoText)
		} else if len(plain) != len(text)-len(`""`) {
			copied = len(plain)
		}
	}
	if len(text) > maxShortText {
		m.reserve(copied)
		m.kept[v] = &kept{scalar: value}
	}
	return value
}

// number keeps integers exact. As doubles, two different ids above 2^53 could compare as equal.
func (m *meter) number(text string) ref.Val {
	switch {
	case m.language.builds && len(text) > maxNumberText:
	case strings.ContainsAny(text, ".eE"):
		if double, err := m.parseFloat(text); err == nil {
			return types.Double(double)
		}
	case len(text) <= len("-9223372036854775808"):
		if whole, err := strconv.ParseInt(text, 10, 64); err == nil {
			return types.Int(whole)
		}
		if whole, err := strconv.ParseUint(text, 10, 64); err == nil {
			return types.Uint(whole)
		}
	}
	if m.language.builds {
		return largeNumber(text)
	}
	return fail("a number in the body is too large")
}

// toDouble is the function double.
func (m *meter) toDouble(v ref.Val) ref.Val {
	if text, ok := v.(types.String); ok {
		if double, err := m.parseFloat(string(text)); err == nil {
			return types.Double(double)
		}
	}
	return v.ConvertToType(types.DoubleType)
}

// object is an object in a message. It has either json or tree.
type object struct {
	meter *meter
	json  document.JSON
	tree  map[string]any
}

const (
	twice       = -1 // replaces the position of a member whose name occurs twice
	smallObject = 16 // members, up to which comparing all names is faster than building a map
)

func (o *object) isJSON() bool { return o.json != document.JSON{} }

// index finds the members of a JSON object.
func (o *object) index() *kept {
	m := o.meter
	if known, ok := m.kept[o.json]; ok {
		return known
	}
	count, scanned := o.json.Count()
	m.charge(2 * scanned)
	m.reserve(count * memberSize)
	index := &kept{names: make([]string, 0, count), positions: make([]int32, 0, count)}
	if count > smallObject {
		index.byName = make(map[string]int32, count)
	}
	for quoted, member := range o.json.Children() {
		name, ok := document.Unquote(quoted)
		if !ok {
			continue // an invalid name can't be looked up
		}
		if i := index.find(name); i >= 0 {
			index.positions[i] = twice
			continue
		}
		if index.byName != nil {
			index.byName[name] = int32(len(index.names))
		}
		index.names = append(index.names, name)
		index.positions = append(index.positions, member.Position())
	}
	m.kept[o.json] = index
	return index
}

// member returns a member as meter.value accepts it.
func (o *object) member(key ref.Val) (any, bool) {
	name, ok := key.(types.String)
	if !ok {
		return nil, false
	}
	o.meter.charge(len(name))
	if !o.isJSON() {
		parsed, ok := o.tree[string(name)]
		return parsed, ok
	}
	index := o.index()
	switch i := index.find(string(name)); {
	case i < 0:
		return nil, false
	case index.positions[i] == twice:
		return providers.Twice, true
	default:
		return o.json.At(index.positions[i]), true
	}
}

func (o *object) Find(key ref.Val) (ref.Val, bool) {
	if parsed, ok := o.member(key); ok {
		return o.meter.value(parsed), true
	}
	return nil, false
}

// FindStringKey is CEL's shortcut for a field. With it, has is true of an ambiguous value, which only a transform
// accepts. CEL calls Find if the result is false.
func (o *object) FindStringKey(name string) (any, bool) {
	if !o.meter.language.builds {
		return nil, false
	}
	return o.Find(types.String(name))
}

func (o *object) Get(key ref.Val) ref.Val {
	if value, ok := o.Find(key); ok {
		return value
	}
	return types.NewErr("no such key: %v", key)
}

func (o *object) Contains(key ref.Val) ref.Val {
	_, ok := o.member(key)
	return types.Bool(ok)
}

func (o *object) Size() ref.Val {
	if o.isJSON() {
		return types.Int(len(o.index().names))
	}
	return types.Int(len(o.tree))
}

func (o *object) Iterator() traits.Iterator {
	var names []string
	if o.isJSON() {
		names = o.index().names
	} else {
		o.meter.charge(len(o.tree) * sortWork)
		names = slices.Sorted(maps.Keys(o.tree))
	}
	return types.NewStringList(types.DefaultTypeAdapter, names).Iterator()
}

// Equal compares two objects only in a transform, whose guards have charged for reading both.
func (o *object) Equal(other ref.Val) ref.Val {
	if _, ok := other.(*object); ok && !o.meter.language.builds {
		return fail("two objects can't be compared")
	}
	members, ok := other.(traits.Mapper)
	if !ok || !o.meter.language.builds || o.Size() != members.Size() {
		return types.False
	}
	for keys := o.Iterator(); keys.HasNext() == types.True; {
		key := keys.Next()
		if value, ok := members.Find(key); !ok || types.Equal(o.Get(key), value) == types.False {
			return types.False
		}
	}
	return types.True
}

func (o *object) IsZeroValue() bool                         { return o.Size() == types.IntZero }
func (o *object) ConvertToNative(reflect.Type) (any, error) { return nil, errors.ErrUnsupported }
func (o *object) ConvertToType(ref.Type) ref.Val            { return wrongType() }
func (o *object) Type() ref.Type                            { return types.MapType }
func (o *object) Value() any                                { return o }

// list is a list in a message. It has either json or tree.
type list struct {
	meter *meter
	json  document.JSON
	tree  []any
}

func (l *list) isJSON() bool { return l.json != document.JSON{} }

// positions finds the elements of a JSON list.
func (l *list) positions() []int32 {
	m := l.meter
	if known, ok := m.kept[l.json]; ok {
		return known.positions
	}
	count, scanned := l.json.Count()
	m.charge(2 * scanned)
	m.reserve(count * elementSize)
	positions := make([]int32, 0, count)
	for _, element := range l.json.Children() {
		positions = append(positions, element.Position())
	}
	m.kept[l.json] = &kept{positions: positions}
	return positions
}

func (l *list) size() int {
	if l.isJSON() {
		return len(l.positions())
	}
	return len(l.tree)
}

// element returns an element as meter.value accepts it.
func (l *list) element(i int) any {
	if l.isJSON() {
		return l.json.At(l.positions()[i])
	}
	return l.tree[i]
}

func (l *list) Get(index ref.Val) ref.Val {
	i, err := types.GetOrError(index)
	switch {
	case err != nil:
		return types.WrapErr(err)
	case i < 0 || i >= l.size():
		return types.NewErr("index out of bounds")
	}
	return l.meter.value(l.element(i))
}

func (l *list) Contains(wanted ref.Val) ref.Val {
	const bytesPerWork = 16 // comparing is faster than scanning
	for i := range l.size() {
		element := l.meter.value(l.element(i))
		if text, ok := element.(types.String); ok {
			l.meter.charge(len(text) / bytesPerWork)
		}
		if wanted.Equal(element) == types.True {
			return types.True
		}
	}
	return types.False
}

// Equal compares two lists of the message only in a transform, whose guards have charged for reading both.
func (l *list) Equal(other ref.Val) ref.Val {
	if !l.meter.language.builds {
		if _, ok := other.(*list); ok {
			return fail("two lists from the body can't be compared")
		}
		return other.Equal(l) // in this order, an unreadable element differs from a literal's
	}
	elements, ok := other.(traits.Lister)
	if !ok || l.Size() != elements.Size() {
		return types.False
	}
	for i := range types.Int(l.size()) {
		if types.Equal(l.Get(i), elements.Get(i)) == types.False {
			return types.False
		}
	}
	return types.True
}

// Iterator converts all elements. CEL's loops don't need it: they call Get.
func (l *list) Iterator() traits.Iterator {
	var elements []ref.Val
	for i := range types.Int(l.size()) {
		elements = append(elements, l.Get(i))
	}
	return types.NewRefValList(types.DefaultTypeAdapter, elements).Iterator()
}

func (l *list) Size() ref.Val                             { return types.Int(l.size()) }
func (l *list) Add(ref.Val) ref.Val                       { return wrongType() } // a transform calls concat
func (l *list) IsZeroValue() bool                         { return l.size() == 0 }
func (l *list) ConvertToNative(reflect.Type) (any, error) { return nil, errors.ErrUnsupported }
func (l *list) ConvertToType(ref.Type) ref.Val            { return wrongType() }
func (l *list) Type() ref.Type                            { return types.ListType }
func (l *list) Value() any                                { return l }

// headers is a map with case-insensitive keys.
type headers struct {
	traits.Mapper
	names traits.Lister // the map's own iterator would copy them for each loop
	meter *meter
	size  int // of all names and values, in bytes
}

func (h headers) lower(name ref.Val) ref.Val {
	if text, ok := name.(types.String); ok {
		h.meter.charge(len(text) * lowerCaseWork)
		return types.String(strings.ToLower(string(text)))
	}
	return name
}

func (h headers) Find(name ref.Val) (ref.Val, bool) { return h.Mapper.Find(h.lower(name)) }
func (h headers) Get(name ref.Val) ref.Val          { return h.Mapper.Get(h.lower(name)) }
func (h headers) Contains(name ref.Val) ref.Val     { return h.Mapper.Contains(h.lower(name)) }

func (h headers) Iterator() traits.Iterator {
	h.meter.charge(sizeOf(h) * valueWork)
	return h.names.Iterator()
}

func (h headers) Equal(other ref.Val) ref.Val {
	h.meter.charge(h.size + sizeOf(h)*sortWork)
	return h.Mapper.Equal(other)
}
