package document

import (
	"iter"
	"math"
	"strings"
)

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
	dec := NewJSONDecoder([]byte(doc.text))
	defer dec.Close()
	return JSON{doc: doc}, doc.index(dec) && dec.AtEnd()
}

// index consumes a value, and notes the ends of its large objects and lists. It reports whether the value is valid.
func (d *jsonText) index(dec *JSONDecoder) bool {
	kind := dec.Peek()
	if !dec.SkipToken() {
		return false
	}
	if kind != '{' && kind != '[' {
		return true
	}

	start := dec.Offset() - 1
	covered := d.covered
	for dec.More() {
		if !d.index(dec) {
			return false
		}
	}
	if !dec.SkipToken() {
		return false
	}

	end := dec.Offset()
	if own := end - start - (d.covered - covered); own >= maxScan {
		if d.ends == nil {
			d.ends = make(map[int32]int32)
		}
		d.ends[int32(start)] = int32(end)
		d.covered += own
	}
	return true
}

// scalarEnd returns the end of the string, number or literal at pos.
func (d *jsonText) scalarEnd(pos int) int {
	if d.text[pos] != '"' {
		if length := strings.IndexAny(d.text[pos:], ",]} \t\r\n"); length >= 0 {
			return pos + length
		}
		return len(d.text)
	}
	for pos++; d.text[pos] != '"'; pos++ {
		if d.text[pos] == '\\' {
			pos++
		}
	}
	return pos + 1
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
		return d.scalarEnd(pos)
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

func (v JSON) first() byte {
	if v.doc.text == "" {
		return 0
	}
	return v.doc.text[v.start]
}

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
