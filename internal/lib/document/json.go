package document

import (
	"iter"
	"math"
	"strings"
)

// MaxJSONDepth bounds the recursion of a scan; no provider nests so deeply.
const MaxJSONDepth = 1000

// JSON is a value in a JSON document. It is only a position in the text, which is read on demand. A tree of Go values
// would need up to 50 times the size of the text. Two values are equal if they are the same part of one document.
// The values of a document must not be used concurrently.
type JSON struct {
	doc   *jsonText
	start int32
}

// jsonText is a valid JSON document.
type jsonText struct {
	text string

	// ends maps the start of some objects and lists to their end, so that none has to be scanned for more than about
	// maxScan bytes to find its end. Each entry covers maxScan bytes that no other entry covers.
	ends    map[int32]int32
	covered int // bytes that ends covers
	jumped  int // bytes that ends has saved from being scanned, in total
}

const maxScan = 128

// ReadJSON validates a document (RFC 8259), and reports whether it is one JSON value, at most MaxJSONDepth levels deep.
// If it isn't, only the result's Is… methods may be called, which then judge by the first character.
func ReadJSON(text string) (JSON, bool) {
	doc := &jsonText{text: strings.TrimLeft(strings.TrimPrefix(text, "\ufeff"), " \t\r\n")}
	if len(text) > math.MaxInt32 {
		return JSON{doc: doc}, false
	}
	end, ok := doc.validate(0, 0)
	return JSON{doc: doc}, ok && doc.skipSpace(end) == len(doc.text)
}

// validate checks the value at pos, and returns its end. depth is the number of objects and lists around it.
func (d *jsonText) validate(pos, depth int) (end int, ok bool) {
	first := byteAt(d.text, pos)
	if first != '{' && first != '[' {
		return d.scalarEnd(pos)
	}
	start, covered := pos, d.covered
	if pos, ok = d.validateChildren(pos, depth+1); !ok {
		return 0, false
	}
	if own := pos - start - (d.covered - covered); own >= maxScan {
		if d.ends == nil {
			d.ends = make(map[int32]int32)
		}
		d.ends[int32(start)] = int32(pos)
		d.covered += own
	}
	return pos, true
}

func (d *jsonText) validateChildren(pos, depth int) (end int, ok bool) {
	if depth > MaxJSONDepth {
		return 0, false
	}
	closing := byte(']')
	if d.text[pos] == '{' {
		closing = '}'
	}
	pos = d.skipSpace(pos + 1)
	if byteAt(d.text, pos) == closing {
		return pos + 1, true
	}
	for {
		if closing == '}' {
			if byteAt(d.text, pos) != '"' {
				return 0, false
			}
			pos, ok = StringEnd(d.text, pos)
			pos = d.skipSpace(pos)
			if !ok || byteAt(d.text, pos) != ':' {
				return 0, false
			}
			pos = d.skipSpace(pos + 1)
		}
		if pos, ok = d.validate(pos, depth); !ok {
			return 0, false
		}
		pos = d.skipSpace(pos)
		if byteAt(d.text, pos) != ',' {
			return pos + 1, byteAt(d.text, pos) == closing
		}
		pos = d.skipSpace(pos + 1)
	}
}

func (d *jsonText) scalarEnd(pos int) (int, bool) {
	var word string
	switch byteAt(d.text, pos) {
	case '"':
		return StringEnd(d.text, pos)
	case 't':
		word = "true"
	case 'f':
		word = "false"
	case 'n':
		word = "null"
	default:
		return NumberEnd(d.text, pos)
	}
	return pos + len(word), strings.HasPrefix(d.text[pos:], word)
}

func (d *jsonText) skipSpace(pos int) int {
	for ; pos < len(d.text); pos++ {
		if c := d.text[pos]; c > ' ' || (c != ' ' && c != '\n' && c != '\r' && c != '\t') {
			break
		}
	}
	return pos
}

// end returns the end of the value at pos.
func (d *jsonText) end(pos int) int {
	if first := d.text[pos]; first != '{' && first != '[' {
		end, _ := d.scalarEnd(pos)
		return end
	}
	if end, ok := d.ends[int32(pos)]; ok {
		d.jumped += int(end) - pos
		return int(end)
	}
	for pos++; ; {
		switch d.text[pos] {
		case '}', ']':
			return pos + 1
		case '{', '[', '"':
			pos = d.end(pos)
		default:
			pos++
		}
	}
}

func (v JSON) first() byte { return byteAt(v.doc.text, int(v.start)) }

// IsObject reports whether v is an object.
func (v JSON) IsObject() bool { return v.first() == '{' }

// IsList reports whether v is a list.
func (v JSON) IsList() bool { return v.first() == '[' }

// IsString reports whether v is a string.
func (v JSON) IsString() bool { return v.first() == '"' }

// IsNumber reports whether v is a number.
func (v JSON) IsNumber() bool { return v.first() == '-' || ('0' <= v.first() && v.first() <= '9') }

// Text returns the value as it was written.
func (v JSON) Text() string { return v.doc.text[v.start:v.doc.end(int(v.start))] }

// Children returns the members of an object or the elements of a list, in order. Any other value has none. A member's
// name is as it was written, with its quotes, and may be repeated. An element's name is "".
func (v JSON) Children() iter.Seq2[string, JSON] {
	return func(yield func(string, JSON) bool) { v.walk(yield) }
}

// Count returns the number of children, and the number of bytes that are scanned to find them.
func (v JSON) Count() (children, scanned int) {
	jumped := v.doc.jumped
	end := v.walk(func(string, JSON) bool {
		children++
		return true
	})
	return children, end - int(v.start) - (v.doc.jumped - jumped)
}

// walk calls yield for each child, and returns the position that it has reached.
func (v JSON) walk(yield func(string, JSON) bool) int {
	d := v.doc
	isObject := v.IsObject()
	if !isObject && !v.IsList() {
		return int(v.start)
	}
	pos := d.skipSpace(int(v.start) + 1)
	for d.text[pos] != '}' && d.text[pos] != ']' {
		name := ""
		if isObject {
			end := d.end(pos)
			name = d.text[pos:end]
			pos = d.skipSpace(d.skipSpace(end) + len(":"))
		}
		if !yield(name, JSON{d, int32(pos)}) {
			break
		}
		pos = d.skipSpace(d.end(pos))
		if d.text[pos] == ',' {
			pos = d.skipSpace(pos + 1)
		}
	}
	return pos
}

// Position returns the position of v in its document. It is a quarter of the size of a JSON.
func (v JSON) Position() int32 { return v.start }

// At returns the value with this Position in the same document.
func (v JSON) At(position int32) JSON { return JSON{v.doc, position} }
