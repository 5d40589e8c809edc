package providers

import (
	"bytes"
	"slices"

	"github.com/inboxd/inboxd/internal/inbox"
)

// This file reads the types of the items in a message that isn't split into them; see inbox.Message.ItemTypes.
//
// The templates read an array's first element. To get the type of another element, that element is scanned into the
// slots of the first. So an item has exactly the type that it would have at the front, and the body is scanned at most
// once more for each level of arrays.

// itemTypes reads the types of a message's items. The nil value finds none.
type itemTypes struct {
	plan   *scanPlan
	arrays []*itemArray
	read   textReader // the type of the item in the first element's slots; nil if all items have the message's type
	isOwn  bool       // the message's own type is that of its first item
}

// itemArray is an array whose elements may have different types.
type itemArray struct {
	array, first, second *planNode
	inner                []*itemArray // the arrays within an element
}

var firstElement, secondElement = step{index: 0}, step{index: 1}

// compileItemTypes returns the reader for a whole request, or nil if the sheet describes no items.
func (s *spec) compileItemTypes(b *compiler) *itemTypes {
	if s.items.in == nil {
		return nil
	}
	firstItem := slices.Concat(s.items.in.path, []step{firstElement})
	t := &itemTypes{plan: &b.wanted}
	t.addArrays(firstItem, len(firstItem)-1)

	templates := s.identity.messageType
	t.isOwn = slices.ContainsFunc(jsonPaths(templates), func(path []step) bool {
		return len(path) >= len(firstItem) && slices.Equal(path[:len(firstItem)], firstItem)
	})
	var within []step
	if !t.isOwn {
		templates = s.items.identity.over(s.identity).messageType
		within = firstItem
	}
	if len(jsonPaths(templates)) == 0 {
		return t
	}

	b.within = within
	t.read = s.compileIdentity(b, identitySpec{messageType: templates}).kind
	b.within = nil
	if s.hasBuiltInType {
		for _, path := range jsonPaths(templates) {
			t.addArrays(slices.Concat(within, path), 0)
		}
	}
	return t
}

// compileNestedTypes returns the reader for one item of a split request, or nil if an item has only one type. An
// entry of Meta, for example, has several changes.
func (s *spec) compileNestedTypes(b *compiler) *itemTypes {
	if s.items.in == nil || !s.hasBuiltInType {
		return nil
	}
	templates := s.items.identity.over(s.identity).messageType
	t := &itemTypes{plan: &b.wanted, isOwn: true}
	for _, path := range jsonPaths(templates) {
		t.addArrays(path, 0)
	}
	if len(t.arrays) == 0 {
		return nil
	}

	t.read = s.compileIdentity(b, identitySpec{messageType: templates}).kind
	return t
}

// jsonPaths returns the paths that templates read in a JSON body.
func jsonPaths(templates []template) (paths [][]step) {
	for _, p := range slices.Concat(templates...).places() {
		p = p.operand()
		switch p.kind {
		case inJSON:
			paths = append(paths, p.path)
		case inEvent:
			paths = append(paths, []step{{name: p.name, index: -1}})
		}
	}
	return paths
}

// addArrays adds the arrays of which a path takes the first element. It skips the steps before from.
func (t *itemTypes) addArrays(path []step, from int) {
	arrays := &t.arrays
	node := &t.plan.root
	for i, s := range path {
		parent := node
		node = t.plan.addChild(parent, s)
		if s != firstElement || i < from {
			continue
		}

		at := slices.IndexFunc(*arrays, func(a *itemArray) bool { return a.array == parent })
		if at < 0 {
			at = len(*arrays)
			*arrays = append(*arrays, &itemArray{array: parent, first: node, second: t.plan.addChild(parent, secondElement)})
		}
		arrays = &(*arrays)[at].inner
	}
}

// of returns the distinct types of the items in c's body, or nil if they all have the type own.
func (t *itemTypes) of(c *requestState, own string) (types []string) {
	if t == nil || t.read == nil {
		return nil
	}
	several := t.hasSeveral(c)
	if !several && (t.isOwn || t.value(c, t.arrays[0], t.arrays[0].first).kind != valueObject) {
		return nil
	}

	seen := make(map[string]bool)
	add := func() {
		if itemType, ok := t.read(c); ok && !seen[itemType] {
			seen[itemType] = true
			types = append(types, itemType)
		}
		c.remarks = nil // they are not about the message's own type
	}
	add()
	if several {
		t.visit(c, t.arrays, add)
	}

	if len(types) == 1 && types[0] == own {
		return nil
	}
	return types
}

// value returns the value of one of an array's nodes. A body that should be the array, but isn't, is not scanned.
func (t *itemTypes) value(c *requestState, a *itemArray, node *planNode) value {
	if !c.scanned && a.array == &t.plan.root {
		if start := bytes.TrimLeft(trimBOM(c.document()), " \t\r\n"); !bytes.HasPrefix(start, []byte("[")) {
			return value{}
		}
	}
	return c.json(t.plan, node.slot)
}

// hasSeveral reports whether c's body has more than one item.
func (t *itemTypes) hasSeveral(c *requestState) bool { return t != nil && t.anyHasSeveral(c, t.arrays) }

func (t *itemTypes) anyHasSeveral(c *requestState, arrays []*itemArray) bool {
	for _, a := range arrays {
		if t.hasSecond(c, a) || t.anyHasSeveral(c, a.inner) {
			return true
		}
	}
	return false
}

func (t *itemTypes) hasSecond(c *requestState, a *itemArray) bool {
	return t.value(c, a, a.second).kind != valueMissing && t.value(c, a, a.array).kind == valueArray
}

// visit calls do with each item in the first element's slots, and then restores those.
func (t *itemTypes) visit(c *requestState, arrays []*itemArray, do func()) {
	for _, a := range arrays {
		if !t.hasSecond(c, a) {
			t.visit(c, a.inner, do)
			continue
		}

		var first []byte
		for element := range elements(c.values[a.array.slot].raw) {
			if first == nil {
				first = element
			}
			if element[0] == '{' { // a list of plain values is no batch
				a.first.rescan(element, c.values)
				do()
				t.visit(c, a.inner, do)
			}
		}
		a.first.rescan(first, c.values)
	}
}

// storedItems reads the items of stored messages. These are whole requests or items, whether the source splits its
// requests today or not. It is safe for concurrent use.
type storedItems struct {
	whole, nested *itemTypes
	reader        *storedReader
}

// newStoredItems returns nil if the sheet describes no items.
func (s *spec) newStoredItems(secrets []inbox.Secret) *storedItems {
	if s.items.in == nil {
		return nil
	}
	b := &compiler{payload: &s.payload, config: s.configValues()}
	return &storedItems{
		whole: s.compileItemTypes(b), nested: s.compileNestedTypes(b),
		reader: s.newStoredReader(slices.Concat(s.identity.messageType, s.items.identity.messageType), secrets),
	}
}

func (r *storedItems) readerOf(m *inbox.Message) *itemTypes {
	if r == nil {
		return nil
	}
	if m.Headers.Envelope() != "" {
		return r.nested
	}
	return r.whole
}

// Types implements inbox.ItemReader.
func (r *storedItems) Types(m *inbox.Message) []string {
	t := r.readerOf(m)
	if t == nil {
		return nil
	}

	state := r.reader.begin(m)
	defer r.reader.end(state)
	return t.of(state, m.MessageType)
}

func (r *storedItems) hasSeveral(m *inbox.Message) bool {
	t := r.readerOf(m)
	if t == nil {
		return false
	}

	state := r.reader.begin(m)
	defer r.reader.end(state)
	return t.hasSeveral(state)
}

// Items returns the reader for a source's messages. It is nil if a message's items never have other types than the
// message.
func (c *Catalog) Items(src *inbox.Source) inbox.ItemReader {
	s, r, err := c.configured(src)
	if err != nil || len(r.errs) > 0 {
		return nil
	}
	items := s.newStoredItems(src.Secrets)
	if items == nil || items.whole.read == nil {
		return nil
	}
	return items
}

// ItemTypes returns Item.ItemTypes for a message that was verified earlier.
func (v *Verifier) ItemTypes(m *inbox.Message) []string { return v.storedItems.Types(m) }
