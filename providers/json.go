package providers

import (
	"bytes"
	"errors"
	"iter"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/inboxd/inboxd/internal/lib/document"
)

// Bodies are scanned token by token, because json.Unmarshal has three problems here. It decodes values that aren't
// needed, it takes the last of two equal names, and it repairs invalid text, which could make two different ids equal.
//
// A scan validates the whole document in one pass and keeps only slices of the wanted values. It detects a wanted name
// that occurs twice, because a handler's parser may pick the other value.

const maxDepth = document.MaxJSONDepth

// step selects a member (by name) or an element (index ≥ 0) of a value.
type step struct {
	name  string
	index int
}

// parsePath reads the name of a json place.
func parsePath(path string) ([]step, error) {
	errPath := errors.New("is not a path such as data.object.id or [0].id")
	var steps []step
	for rest := path; rest != ""; {
		if rest[0] == '[' && strings.Contains(rest, "]") {
			index, after, _ := strings.Cut(rest, "]")
			i, err := strconv.ParseUint(index[1:], 10, 31)
			if err != nil || (after != "" && after[0] != '.' && after[0] != '[') || after == "." {
				return nil, errPath
			}
			steps = append(steps, step{index: int(i)})
			rest = strings.TrimPrefix(after, ".")
			continue
		}
		var name strings.Builder
		i := 0
		for ; i < len(rest) && rest[i] != '.' && rest[i] != '['; i++ {
			if rest[i] == '\\' && i+1 < len(rest) {
				i++
			}
			name.WriteByte(rest[i])
		}
		if i == 0 || rest[i:] == "." {
			return nil, errPath
		}
		steps = append(steps, step{name: name.String(), index: -1})
		rest = strings.TrimPrefix(rest[i:], ".")
	}
	return steps, nil
}

// scanPlan is the tree of the values to extract from a document.
type scanPlan struct {
	root  planNode // its slot is 0
	wants int      // the number of nodes, without the root

	// valuesOnly means that the caller needn't know whether the document is valid, if it has none of the values.
	valuesOnly bool
}

// planNode is a node of a plan: a wanted value or one of its parents.
type planNode struct {
	slot     int // the value's index in the scan result
	children []planChild
	byStep   map[step]*planNode // the children again, if there are more than fewChildren
}

// fewChildren is the number of children up to which a search is faster than a map.
const fewChildren = 16

type planChild struct {
	step step
	want *planNode
}

// child returns the child for a step, or nil.
func (w *planNode) child(s step) *planNode {
	if w.byStep != nil {
		return w.byStep[s]
	}
	for _, child := range w.children {
		if child.step == s {
			return child.want
		}
	}
	return nil
}

// add adds the value at path to the plan and returns its slot.
func (p *scanPlan) add(path []step) int {
	p.valuesOnly = p.valuesOnly && len(path) > 0 // every document has the root
	w := &p.root
	for _, s := range path {
		w = p.addChild(w, s)
	}
	return w.slot
}

// addChild returns a node's child for a step, which it adds if necessary.
func (p *scanPlan) addChild(w *planNode, s step) *planNode {
	if child := w.child(s); child != nil {
		return child
	}
	p.wants++
	child := &planNode{slot: p.wants}
	w.children = append(w.children, planChild{s, child})
	if len(w.children) > fewChildren {
		if w.byStep == nil {
			w.byStep = make(map[step]*planNode)
		}
		for _, c := range w.children[len(w.byStep):] {
			w.byStep[c.step] = c.want
		}
	}
	return child
}

// slots returns the number of values that a scan fills.
func (p *scanPlan) slots() int { return p.wants + 1 }

type valueKind byte

const (
	valueMissing valueKind = iota
	valueAmbiguous
	valueString
	valueNumber
	valueBool
	valueNull
	valueObject
	valueArray
)

// value is a slice of the document.
type value struct {
	kind valueKind
	raw  []byte // as in the document; a string lacks its quotes
}

// text returns the text of a string, number or boolean. A number is returned exactly as written. It returns false for
// a string that is not valid Unicode, because repairing it could make two different strings equal.
func (v value) text() (string, bool) {
	switch v.kind {
	case valueNumber, valueBool:
		return string(v.raw), true
	case valueString:
		return unquote(v.raw)
	}
	return "", false
}

// scan fills values, one per slot of the plan, and reports whether doc is one valid JSON value. If it
// isn't, every value is missing.
func (p *scanPlan) scan(doc []byte, values []value) bool {
	clear(values)
	if p.valuesOnly && !p.mayMatch(doc) {
		return false
	}
	s := newScanner(trimBOM(doc), values)
	defer s.Close()
	if !s.value(&p.root) || !s.AtEnd() {
		clear(values)
		return false
	}
	return true
}

// mayMatch is much faster than a scan. It is false if doc has none of the plan's outer names, and no escape.
func (p *scanPlan) mayMatch(doc []byte) bool {
	return bytes.IndexByte(doc, '\\') >= 0 || slices.ContainsFunc(p.root.children, func(c planChild) bool {
		return c.step.index >= 0 || bytes.Contains(doc, []byte(`"`+c.step.name+`"`))
	})
}

// trimBOM returns a document without its byte order mark. Some senders write one, and parsers may ignore it (RFC
// 8259, section 8.1).
func trimBOM(doc []byte) []byte { return bytes.TrimPrefix(doc, []byte("\ufeff")) }

// elements yields the raw elements of a valid JSON array. A list of tiny elements would be much larger than the array.
func elements(array []byte) iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		dec := document.NewJSONDecoder(array)
		defer dec.Close()
		dec.SkipToken() // the bracket
		for dec.More() {
			element, ok := dec.Value()
			if !ok || !yield(element) {
				return
			}
		}
	}
}

// items yields the elements of an array. Any other value is one item: some vendors write one element without its array.
func (v value) items() iter.Seq[[]byte] {
	if v.kind == valueArray {
		return elements(v.raw)
	}
	return func(yield func([]byte) bool) { yield(v.raw) }
}

func (v value) countItems() (n int) {
	for range v.items() {
		n++
	}
	return n
}

// scanner fills the values of a plan from a document. It must be closed.
type scanner struct {
	*document.JSONDecoder
	doc    []byte
	values []value
}

func newScanner(doc []byte, values []value) scanner {
	return scanner{document.NewJSONDecoder(doc), doc, values}
}

// valueKinds has the kind of value for each jsontext.Kind that begins one.
var valueKinds = [256]valueKind{
	'{': valueObject, '[': valueArray, '"': valueString, '0': valueNumber, 't': valueBool, 'f': valueBool, 'n': valueNull,
}

// value consumes one value and stores the parts that w selects. w may be nil.
func (s *scanner) value(w *planNode) bool {
	if w == nil {
		_, ok := s.Value()
		return ok
	}
	kind := valueKinds[s.Peek()]
	if kind == valueObject || kind == valueArray {
		return s.children(kind, w)
	}

	raw, ok := s.Value()
	if !ok {
		return false
	}
	if kind == valueString {
		raw = raw[1 : len(raw)-1]
	}
	s.values[w.slot] = value{kind, raw}
	return true
}

// children consumes an object or an array.
func (s *scanner) children(kind valueKind, w *planNode) bool {
	ok := s.SkipToken()
	start := s.Offset() - 1
	for i := 0; ok && s.More(); i++ {
		if kind == valueObject {
			ok = s.member(w)
		} else {
			ok = s.value(w.child(step{index: i}))
		}
	}
	if !ok || !s.SkipToken() {
		return false
	}
	s.values[w.slot] = value{kind, s.doc[start:s.Offset()]}
	return true
}

// member consumes a name and its value. w is the node of their object.
func (s *scanner) member(w *planNode) bool {
	name, ok := s.Value()
	if !ok {
		return false
	}
	child := w.member(name[1 : len(name)-1])
	if child != nil && s.values[child.slot].kind != valueMissing {
		child.markAmbiguous(s.values)
		child = nil
	}
	return s.value(child)
}

// member returns the child for a member name. raw is the name without its quotes, still escaped.
func (w *planNode) member(raw []byte) *planNode {
	if bytes.IndexByte(raw, '\\') >= 0 {
		// "\u0069d" is the name id too.
		text, ok := unquote(raw)
		if !ok {
			return nil
		}
		raw = []byte(text)
	}
	if w.byStep != nil {
		return w.byStep[step{name: string(raw), index: -1}]
	}
	for _, child := range w.children {
		if child.step.index < 0 && string(raw) == child.step.name {
			return child.want
		}
	}
	return nil
}

// markAmbiguous marks w and all its descendants as ambiguous.
func (w *planNode) markAmbiguous(values []value) {
	if values[w.slot].kind == valueAmbiguous {
		return // so are its descendants
	}
	values[w.slot] = value{kind: valueAmbiguous}
	for _, child := range w.children {
		child.want.markAmbiguous(values)
	}
}

// rescan fills the slots of w and its descendants from another value, which must be valid JSON.
func (w *planNode) rescan(raw []byte, values []value) {
	w.forget(values)
	s := newScanner(raw, values)
	defer s.Close()
	s.value(w)
}

func (w *planNode) forget(values []value) {
	values[w.slot] = value{}
	for _, child := range w.children {
		child.want.forget(values)
	}
}

// unquote is like document.Unquote, for a string without its quotes.
func unquote(raw []byte) (string, bool) {
	if bytes.IndexByte(raw, '\\') < 0 && utf8.Valid(raw) {
		return string(raw), true
	}
	return document.Unquote(`"` + string(raw) + `"`)
}
