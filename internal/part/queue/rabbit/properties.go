package rabbit

import (
	"encoding/binary"
	"iter"
)

// The properties of a message, in their order on the wire (AMQP 0-9-1, class basic).
const (
	propContentType = iota
	propContentEncoding
	propHeaders
	propDeliveryMode
	propPriority
	propCorrelationID
	propReplyTo
	propExpiration
	propMessageID
	propTimestamp
	propType
	propUserID
	propAppID
	propClusterID
	numProperties
)

// properties contains the encoded value of each property, without its length. An absent property is nil, which differs
// from an empty one.
type properties [numProperties][]byte

// layout describes an encoded value. It either has a length field of prefix bytes, or a fixed size.
type layout struct{ prefix, size int }

var (
	shortString = layout{prefix: 1}
	longString  = layout{prefix: 4}
)

func propertyLayout(property int) layout {
	switch property {
	case propHeaders:
		return longString
	case propDeliveryMode, propPriority:
		return layout{size: 1}
	case propTimestamp:
		return layout{size: 8}
	}
	return shortString
}

// fieldLayout returns the layout of a field type as RabbitMQ defines it (https://www.rabbitmq.com/amqp-0-9-1-errata).
func fieldLayout(kind byte) (_ layout, ok bool) {
	switch kind {
	case 'V':
		return layout{}, true
	case 't', 'b', 'B':
		return layout{size: 1}, true
	case 's', 'u':
		return layout{size: 2}, true
	case 'I', 'i', 'f':
		return layout{size: 4}, true
	case 'D':
		return layout{size: 5}, true
	case 'l', 'L', 'd', 'T':
		return layout{size: 8}, true
	case 'S', 'x', 'A', 'F':
		return longString, true
	}
	return layout{}, false
}

// cut splits the first value off data.
func (l layout) cut(data []byte) (value, rest []byte, ok bool) {
	if len(data) < l.prefix {
		return nil, nil, false
	}
	size := uint64(l.size)
	for _, b := range data[:l.prefix] {
		size = size<<8 | uint64(b)
	}
	data = data[l.prefix:]
	if uint64(len(data)) < size {
		return nil, nil, false
	}
	return data[:size:size], data[size:], true
}

// append appends a value, which must fit the layout.
func (l layout) append(dst, value []byte) []byte {
	for i := l.prefix - 1; i >= 0; i-- {
		dst = append(dst, byte(len(value)>>(8*i)))
	}
	return append(dst, value...)
}

// parseProperties parses the flags and properties of a content header. If data is truncated, it returns the properties
// before that point. The result shares memory with data.
func parseProperties(data []byte) (p properties) {
	if len(data) < 2 {
		return p
	}
	flags := binary.BigEndian.Uint16(data)
	rest := data[2:]
	for i := range p {
		if flags&(0x8000>>i) != 0 {
			p[i], rest, _ = propertyLayout(i).cut(rest)
		}
	}
	return p
}

// encode is the inverse of parseProperties.
func (p *properties) encode() []byte {
	size := 2
	flags := uint16(0)
	for i, value := range p {
		if value != nil {
			size += propertyLayout(i).prefix + len(value)
			flags = flags | 0x8000>>i
		}
	}
	data := binary.BigEndian.AppendUint16(make([]byte, 0, size), flags)
	for i, value := range p {
		if value != nil {
			data = propertyLayout(i).append(data, value)
		}
	}
	return data
}

// field is a value of a table or list.
type field struct {
	kind  byte
	value []byte // without its length
}

// cutField splits the first field off data.
func cutField(data []byte) (f field, rest []byte, ok bool) {
	if len(data) == 0 {
		return f, nil, false
	}
	l, ok := fieldLayout(data[0])
	if !ok {
		return f, nil, false
	}
	f.kind = data[0]
	f.value, rest, ok = l.cut(data[1:])
	return f, rest, ok
}

func (f field) appendTo(dst []byte) []byte {
	l, _ := fieldLayout(f.kind)
	return l.append(append(dst, f.kind), f.value)
}

// unreadable is the header name for the unparsable rest of a table. RabbitMQ rejects such tables; other brokers may
// not.
const unreadable = "amqp-unreadable"

// tableFields yields the entries of a table in their order.
func tableFields(table []byte) iter.Seq2[string, field] {
	return func(yield func(string, field) bool) {
		for len(table) > 0 {
			name, rest, _ := shortString.cut(table)
			f, rest, ok := cutField(rest)
			if !ok {
				name = []byte(unreadable)
				f = field{'x', table}
			}
			table = rest
			if !yield(string(name), f) {
				return
			}
		}
	}
}

// listFields yields the items of a list. An unparsable rest is yielded as one binary item.
func listFields(list []byte) iter.Seq[field] {
	return func(yield func(field) bool) {
		for len(list) > 0 {
			f, rest, ok := cutField(list)
			if !ok {
				f = field{'x', list}
			}
			list = rest
			if !yield(f) {
				return
			}
		}
	}
}
