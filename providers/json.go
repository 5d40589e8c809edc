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

// Bodies are read with a custom scanner, because encoding/json has three problems here. It decodes values that aren't
// needed, it takes the last of two equal names, and it repairs invalid text, which could make two different ids equal.
//
// The scanner validates the whole document (RFC 8259) in one pass and keeps only slices of the wanted values. It
// detects a wanted name that occurs twice, because a handler's parser may pick the other value.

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
	s := scanner{data: doc, pos: len(doc) - len(trimBOM(doc)), values: values}
	s.space()
	if !s.value(&p.root) {
		clear(values)
		return false
	}
	s.space()
	if s.pos != len(doc) {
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
		s := scanner{data: array, pos: 1}
		for s.space(); s.data[s.pos] != ']'; s.space() {
			start := s.pos
			s.value(nil)
			if !yield(array[start:s.pos]) {
				return
			}
			s.space()
			if s.data[s.pos] == ',' {
				s.pos++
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

type scanner struct {
	data   []byte
	pos    int
	depth  int
	values []value
}

func (s *scanner) space() {
	if s.pos < len(s.data) && s.data[s.pos] > ' ' {
		return
	}
	for s.pos < len(s.data) {
		switch s.data[s.pos] {
		case ' ', '\t', '\n', '\r':
			s.pos++
		default:
			return
		}
	}
}

// peek returns the byte at the position, 0 at the end: no JSON token starts with it.
func (s *scanner) peek() byte {
	if s.pos < len(s.data) {
		return s.data[s.pos]
	}
	return 0
}

// value consumes one value and stores the parts that w selects.
func (s *scanner) value(w *planNode) bool {
	start := s.pos
	var kind valueKind
	var ok bool
	switch c := s.peek(); c {
	case '{':
		kind = valueObject
		ok = s.nested((*scanner).object, w)
	case '[':
		kind = valueArray
		ok = s.nested((*scanner).array, w)
	case '"':
		kind = valueString
		ok = s.quoted()
	case 't':
		kind = valueBool
		ok = s.word("true")
	case 'f':
		kind = valueBool
		ok = s.word("false")
	case 'n':
		kind = valueNull
		ok = s.word("null")
	default:
		kind = valueNumber
		ok = s.number()
	}
	if ok && w != nil {
		raw := s.data[start:s.pos]
		if kind == valueString {
			raw = raw[1 : len(raw)-1]
		}
		s.values[w.slot] = value{kind, raw}
	}
	return ok
}

func (s *scanner) nested(scan func(*scanner, *planNode) bool, w *planNode) bool {
	s.depth++
	if s.depth > maxDepth {
		return false
	}
	s.pos++
	ok := scan(s, w)
	s.depth--
	return ok
}

func (s *scanner) object(w *planNode) bool {
	s.space()
	if s.peek() == '}' {
		s.pos++
		return true
	}
	for {
		s.space()
		start := s.pos
		if s.peek() != '"' || !s.quoted() {
			return false
		}
		child := w.member(s.data[start+1 : s.pos-1])
		if child != nil && s.values[child.slot].kind != valueMissing {
			child.markAmbiguous(s.values)
			child = nil
		}
		s.space()
		if s.peek() != ':' {
			return false
		}
		s.pos++
		s.space()
		if !s.value(child) {
			return false
		}
		s.space()
		switch s.peek() {
		case ',':
			s.pos++
		case '}':
			s.pos++
			return true
		default:
			return false
		}
	}
}

func (s *scanner) array(w *planNode) bool {
	s.space()
	if s.peek() == ']' {
		s.pos++
		return true
	}
	for i := 0; ; i++ {
		s.space()
		if !s.value(w.element(i)) {
			return false
		}
		s.space()
		switch s.peek() {
		case ',':
			s.pos++
		case ']':
			s.pos++
			return true
		default:
			return false
		}
	}
}

// member returns the child for a member name. raw is the name without its quotes, still escaped.
func (w *planNode) member(raw []byte) *planNode {
	if w == nil {
		return nil
	}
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

func (w *planNode) element(i int) *planNode {
	if w == nil {
		return nil
	}
	return w.child(step{index: i})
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
	s := scanner{data: raw, values: values}
	s.value(w)
}

func (w *planNode) forget(values []value) {
	values[w.slot] = value{}
	for _, child := range w.children {
		child.want.forget(values)
	}
}

func (s *scanner) word(word string) bool {
	if string(s.data[s.pos:min(len(s.data), s.pos+len(word))]) != word {
		return false
	}
	s.pos += len(word)
	return true
}

// quoted consumes a string. The position must be at its opening quote.
func (s *scanner) quoted() (ok bool) {
	s.pos, ok = document.StringEnd(s.data, s.pos)
	return ok
}

func (s *scanner) number() (ok bool) {
	s.pos, ok = document.NumberEnd(s.data, s.pos)
	return ok
}

// unquote is like document.Unquote, for a string without its quotes.
func unquote(raw []byte) (string, bool) {
	if bytes.IndexByte(raw, '\\') < 0 && utf8.Valid(raw) {
		return string(raw), true
	}
	return document.Unquote(`"` + string(raw) + `"`)
}
