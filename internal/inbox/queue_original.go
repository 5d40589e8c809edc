package inbox

import (
	"encoding/base64"
	"encoding/binary"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/internal/lib/memo"
)

// QueueOriginal is a queue message as its producer wrote it, without the body. Converting headers to HTTP loses their
// spelling, order and types. So the original is stored too, and a handler that is a queue receives it unchanged.
type QueueOriginal struct {
	// System names the driver that read the message: "amqp", "kafka", "nats" or "sqs". Only that driver interprets Native.
	System    string
	Headers   []QueueHeader // in the producer's order and spelling
	Key       []byte        // the Kafka record key; nil means no key, which differs from an empty key
	Tombstone bool          // the body is null, which differs from an empty body
	Native    []byte        // other system-specific data, such as AMQP properties
}

// QueueHeader is a header in the queue's own form.
type QueueHeader struct {
	Name   string
	Value  []byte // nil for null; numbers, lists and tables are encoded as JSON
	Native []byte // the typed value in the driver's encoding; nil if Value is sufficient
}

// Without returns the original without the headers for which drop returns true. It doesn't modify o, which may be nil.
func (o *QueueOriginal) Without(drop func(name string) bool) *QueueOriginal {
	dropped := func(h QueueHeader) bool { return drop(h.Name) }
	if o == nil || !slices.ContainsFunc(o.Headers, dropped) {
		return o
	}
	kept := *o
	kept.Headers = slices.DeleteFunc(slices.Clone(o.Headers), dropped)
	return &kept
}

// WithOriginal returns the headers with a note that encodes o. If o is nil, it returns the headers unchanged.
//
// The note is the base64 encoding of the fields System, Key and Native, followed by the headers. Each header starts
// with a number. If the number is 0, the fields Name, Value and Native follow. Otherwise it is an index into
// lineForms, plus one. These references keep more rows below the size at which PostgreSQL compresses them.
func (h Headers) WithOriginal(o *QueueOriginal) Headers {
	if o == nil {
		return h
	}
	forms := h.lineForms()
	fields := make([]byte, 0, 256)
	fields = appendField(appendField(appendField(fields, []byte(o.System)), o.Key), o.Native)
	for _, header := range o.Headers {
		form := slices.IndexFunc(forms, func(f lineForm) bool {
			return f.name == header.Name && f.value == string(header.Value) && header.Value != nil && header.Native == nil
		})
		fields = binary.AppendUvarint(fields, uint64(form+1))
		if form < 0 {
			fields = appendField(appendField(appendField(fields, []byte(header.Name)), header.Value), header.Native)
		}
	}
	end := h.notesEnd()
	with := make(Headers, 0, len(h)+base64.RawStdEncoding.EncodedLen(len(fields))+32)
	with = append(with, h[:end]...)
	if o.Tombstone {
		with = with.Append(noteTombstone, "1")
	}
	with = base64.RawStdEncoding.AppendEncode(append(with, noteOriginal+": "...), fields)
	return append(append(with, lineEnd...), h[end:]...)
}

// Original returns the message as its producer wrote it. It returns nil if the message didn't come from a queue, or
// was stored without its original.
func (h Headers) Original() *QueueOriginal {
	note, err := base64.RawStdEncoding.DecodeString(h.note(noteOriginal))
	if err != nil || len(note) == 0 {
		return nil
	}
	r := fieldReader{rest: note}
	forms := h.lineForms()
	o := &QueueOriginal{System: string(r.field()), Key: r.field(), Native: r.field(), Tombstone: h.IsTombstone()}
	for len(r.rest) > 0 {
		if form := r.number(len(forms)) - 1; form >= 0 {
			o.Headers = append(o.Headers, QueueHeader{Name: forms[form].name, Value: []byte(forms[form].value)})
		} else {
			o.Headers = append(o.Headers, QueueHeader{Name: string(r.field()), Value: r.field(), Native: r.field()})
		}
	}
	if r.damaged {
		return nil
	}
	return o
}

type lineForm struct{ name, value string }

var lowerName = memo.Func(strings.ToLower)

// lineForms returns two entries for each of the first 64 headers: one as stored, and one with the name in lower case.
// This numbering must never change, because stored notes refer to it.
func (h Headers) lineForms() []lineForm {
	forms := make([]lineForm, 0, 48)
	for name, value := range h.All() {
		forms = append(forms, lineForm{name, value}, lineForm{lowerName(name), value})
		if len(forms) == 2*64 {
			break
		}
	}
	return forms
}

// fieldReader decodes the fields that appendField encodes.
type fieldReader struct {
	rest    []byte
	damaged bool
}

// number reads a varint. It marks the input as damaged if the varint is invalid or exceeds limit.
func (r *fieldReader) number(limit int) int {
	number, n := binary.Uvarint(r.rest)
	if n <= 0 || number > uint64(limit) {
		r.rest = nil
		r.damaged = true
		return 0
	}
	r.rest = r.rest[n:]
	return int(number)
}

func (r *fieldReader) field() (field []byte) {
	switch size := r.number(len(r.rest)) - 1; {
	case size > len(r.rest):
		r.rest = nil
		r.damaged = true
	case size >= 0:
		field = r.rest[:size:size]
		r.rest = r.rest[size:]
	}
	return field
}

// IsTombstone reports whether the message came from a queue with a null body.
func (h Headers) IsTombstone() bool { return h.note(noteTombstone) != "" }

// appendField appends the field's length plus one as a varint, followed by its bytes. A nil field is encoded as 0.
func appendField(dst, field []byte) []byte {
	if field == nil {
		return append(dst, 0)
	}
	return append(binary.AppendUvarint(dst, uint64(len(field))+1), field...)
}
