package document

import (
	"bytes"
	"encoding/json/jsontext"
	"errors"
	"io"
	"strings"
	"sync"
	"unicode/utf8"
)

// MaxJSONDepth is the limit of a document's nesting; no provider nests so deeply. The limit of jsontext is 10,000
// levels, at which a body of 10 KB would need megabytes of stack.
const MaxJSONDepth = 1000

// JSONDecoder reads and validates a document (RFC 8259) in place. It accepts repeated names and invalid Unicode. They
// spoil only their own value, and a flaw in an unrelated field must not hide a message's id.
type JSONDecoder struct {
	tokens    jsontext.Decoder
	input     bytes.Buffer // the only reader whose bytes jsontext neither copies nor changes
	doc       []byte
	isShallow bool // doc has too few brackets to exceed MaxJSONDepth
}

var (
	jsonDecoders = sync.Pool{New: func() any { return new(JSONDecoder) }} // a batch needs a decoder for each item
	lenientJSON  = []jsontext.Options{jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true)}
)

// NewJSONDecoder returns a decoder, which the caller must close.
func NewJSONDecoder(doc []byte) *JSONDecoder {
	d := jsonDecoders.Get().(*JSONDecoder)
	d.doc = doc
	d.input = *bytes.NewBuffer(doc)
	d.isShallow = len(doc) <= MaxJSONDepth || bytes.Count(doc, []byte("["))+bytes.Count(doc, []byte("{")) <= MaxJSONDepth
	d.tokens.Reset(&d.input, lenientJSON...)
	return d
}

// Close releases the document. The values that were read stay valid.
func (d *JSONDecoder) Close() {
	d.doc = nil
	d.input = bytes.Buffer{}
	d.tokens.Reset(&d.input)
	jsonDecoders.Put(d)
}

// Peek returns the kind of the next token. After an error or the last token, it returns jsontext.KindInvalid.
func (d *JSONDecoder) Peek() jsontext.Kind { return d.tokens.PeekKind() }

// More reports whether the current object or list continues. It is also true at an error, which the next read reports.
func (d *JSONDecoder) More() bool {
	kind := d.Peek()
	return kind != '}' && kind != ']'
}

// Offset returns the position after the last token that was read.
func (d *JSONDecoder) Offset() int { return int(d.tokens.InputOffset()) }

// SkipToken consumes a token, such as a bracket, and reports whether the document is valid so far.
func (d *JSONDecoder) SkipToken() bool {
	_, err := d.tokens.ReadToken()
	return err == nil && d.tokens.StackDepth() <= MaxJSONDepth
}

// Value consumes a value or a member's name, and reports whether the document is valid so far. The result is a slice of
// the document, with all the capacity that follows it there.
func (d *JSONDecoder) Value() ([]byte, bool) {
	if !d.isShallow && (d.Peek() == '{' || d.Peek() == '[') {
		return d.valueByTokens()
	}
	value, err := d.tokens.ReadValue()
	if err != nil {
		return nil, false
	}
	end := d.Offset()
	return d.doc[end-len(value) : end], true
}

// valueByTokens consumes an object or a list. It is slower than ReadValue, but stops at MaxJSONDepth.
func (d *JSONDecoder) valueByTokens() ([]byte, bool) {
	outside := d.tokens.StackDepth()
	ok := d.SkipToken()
	start := d.Offset() - 1
	for ok && d.tokens.StackDepth() > outside {
		ok = d.SkipToken()
	}
	if !ok {
		return nil, false
	}
	return d.doc[start:d.Offset()], true
}

// AtEnd reports whether only white space is left. It must be the last read.
func (d *JSONDecoder) AtEnd() bool {
	_, err := d.tokens.ReadToken()
	return errors.Is(err, io.EOF)
}

// Unquote returns the text of a string in a valid document. It fails on invalid UTF-8 and on an unpaired surrogate,
// because repairing them could make two different texts equal.
func Unquote(quoted string) (string, bool) {
	if !utf8.ValidString(quoted) {
		return "", false
	}
	if !strings.Contains(quoted, `\`) {
		return quoted[1 : len(quoted)-1], true // without a copy
	}
	text, err := jsontext.AppendUnquote(nil, quoted)
	if err != nil {
		return "", false
	}
	return string(text), true
}
