package providers

// Number is a JSON number exactly as the document has it.
type Number string

// Unclear replaces a JSON value that different parsers would read differently. Its text is the reason.
type Unclear string

// The values of Unclear.
const (
	Twice  Unclear = "its name is there twice" // in one object
	NoText Unclear = "it is no valid text"     // not UTF-8, or an unpaired surrogate
)

// ReadJSON parses a document into map[string]any, []any, string, bool, nil, Number and Unclear values. It reports
// whether the document is one valid JSON value, at most 1000 levels deep.
func ReadJSON(doc []byte) (any, bool) {
	s := scanner{data: trimBOM(doc)}
	s.space()
	value, ok := s.tree()
	s.space()
	return value, ok && s.pos == len(s.data)
}

func (s *scanner) tree() (any, bool) {
	start := s.pos
	switch s.peek() {
	case '{':
		object := map[string]any{}
		return object, s.nested(func(s *scanner, _ *planNode) bool { return s.members(object) }, nil)
	case '[':
		list := []any{}
		ok := s.nested(func(s *scanner, _ *planNode) bool { return s.items(&list) }, nil)
		return list, ok
	}
	if !s.value(nil) {
		return nil, false
	}
	switch raw := s.data[start:s.pos]; raw[0] {
	case '"':
		text, ok := unquote(raw[1 : len(raw)-1])
		if !ok {
			return NoText, true
		}
		return text, true
	case 't', 'f':
		return raw[0] == 't', true
	case 'n':
		return nil, true
	default:
		return Number(raw), true
	}
}

func (s *scanner) members(object map[string]any) bool {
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
		name, readable := unquote(s.data[start+1 : s.pos-1])
		s.space()
		if s.peek() != ':' {
			return false
		}
		s.pos++
		s.space()
		value, ok := s.tree()
		if !ok {
			return false
		}
		if _, again := object[name]; again {
			value = Twice
		}
		if readable { // an invalid name can't be looked up
			object[name] = value
		}
		if end, ok := s.next('}'); end || !ok {
			return ok
		}
	}
}

func (s *scanner) items(list *[]any) bool {
	s.space()
	if s.peek() == ']' {
		s.pos++
		return true
	}
	for {
		s.space()
		value, ok := s.tree()
		if !ok {
			return false
		}
		*list = append(*list, value)
		if end, ok := s.next(']'); end || !ok {
			return ok
		}
	}
}

// next consumes the comma or closing bracket after a member or element.
func (s *scanner) next(closing byte) (end, ok bool) {
	s.space()
	c := s.peek()
	s.pos++
	return c == closing, c == closing || c == ','
}
