package inbox

import (
	"bytes"
	"compress/gzip"
	"compress/zlib"
	"encoding/binary"
	"errors"
	"io"
	"unicode/utf16"
	"unicode/utf8"

	"github.com/inboxd/inboxd/internal/lib/document"
)

// MaxUnpacked is the maximum decompressed size of a body, in bytes, where no source's body limit applies: for queue
// messages and for messages that are already stored.
const MaxUnpacked = 32 << 20

// Errors that DecodeBody returns for a compressed body.
var (
	ErrUnpackedTooLarge = errors.New("the decompressed body is too large")
	ErrDamagedGzip      = errors.New("the body is damaged or incomplete gzip")
)

// IsEncoded reports whether a body looks like gzip, zlib or UTF-16, judging by its first three bytes.
//
// Content-Encoding and the charset are ignored because they are unreliable. Queue producers often set neither, proxies
// decompress a body but keep the header, and signatures don't cover the header.
func IsEncoded(body []byte) bool {
	return document.IsCompressed(body) || document.UTF16Order(body) != nil
}

// DecodeBody decompresses a gzip or zlib body to at most limit bytes, and converts UTF-16 JSON to UTF-8. Any other
// body is returned unchanged. On error, it returns the original body along with the error.
func DecodeBody(body []byte, limit int64) ([]byte, error) {
	return DecodeReserved(body, limit, func(int) bool { return true })
}

// DecodeReserved is like DecodeBody, but calls reserve with the size of a large decompressed body before it allocates
// that. If reserve returns false, the error is ErrUnpackedTooLarge.
func DecodeReserved(body []byte, limit int64, reserve func(size int) bool) ([]byte, error) {
	if !document.IsCompressed(body) {
		return fromUTF16(body), nil
	}
	unpacked, err := unpack(body, limit, reserve)
	switch {
	case err == nil:
		return fromUTF16(unpacked), nil
	case errors.Is(err, ErrUnpackedTooLarge):
		return body, err
	case document.IsGzip(body):
		return body, ErrDamagedGzip
	}
	return body, nil // not zlib after all: plain text can also start with "x^"
}

// smallUnpacked is the size up to which a body is decompressed in one pass. A larger one is measured first, so that it
// takes no more memory than its size, and none if it exceeds the limit.
const smallUnpacked = 256 << 10

func unpack(body []byte, limit int64, reserve func(size int) bool) ([]byte, error) {
	from, err := decompressor(body)
	if err != nil {
		return nil, err
	}

	limited := io.LimitReader(from, limit+1)
	start, err := io.ReadAll(io.LimitReader(limited, smallUnpacked+1))
	var rest int64
	if err == nil && len(start) > smallUnpacked {
		rest, err = io.Copy(io.Discard, limited)
	}

	size := int64(len(start)) + rest
	switch {
	case size > limit:
		return nil, ErrUnpackedTooLarge
	case err != nil || rest == 0:
		return start, err
	case !reserve(int(size)):
		return nil, ErrUnpackedTooLarge
	}

	from, _ = decompressor(body) // it has succeeded before
	unpacked := make([]byte, size)
	_, err = io.ReadFull(from, unpacked)
	return unpacked, err
}

func decompressor(body []byte) (io.Reader, error) {
	if document.IsGzip(body) {
		return gzip.NewReader(bytes.NewReader(body))
	}
	return zlib.NewReader(bytes.NewReader(body))
}

// fromUTF16 converts a UTF-16 JSON object or array to UTF-8 without a byte order mark. It returns any other body
// unchanged.
func fromUTF16(body []byte) []byte {
	order := document.UTF16Order(body)
	if order == nil || len(body)%2 != 0 {
		return body
	}
	rest := body
	if order.Uint16(rest) == 0xfeff {
		rest = rest[2:]
	}
	if !opensJSON16(rest, order) {
		return body
	}
	text := make([]byte, 0, len(rest)/2)
	for ; len(rest) > 0; rest = rest[2:] {
		r := rune(order.Uint16(rest))
		if utf16.IsSurrogate(r) && len(rest) >= 4 {
			if pair := utf16.DecodeRune(r, rune(order.Uint16(rest[2:]))); pair != utf8.RuneError {
				r, rest = pair, rest[2:]
			}
		}
		if utf16.IsSurrogate(r) {
			// Keep an unpaired surrogate as invalid UTF-8. Replacing it with U+FFFD could make two different ids equal.
			text = append(text, 0xe0|byte(r>>12), 0x80|byte(r>>6)&0x3f, 0x80|byte(r)&0x3f)
			continue
		}
		text = utf8.AppendRune(text, r)
	}
	return text
}

func opensJSON16(text []byte, order binary.ByteOrder) bool {
	for ; len(text) > 0; text = text[2:] {
		switch order.Uint16(text) {
		case ' ', '\t', '\r', '\n':
		case '{', '[':
			// Rule out UTF-32, in which a zero code unit follows.
			return len(text) > 2 && order.Uint16(text[2:]) != 0
		default:
			return false
		}
	}
	return false
}

// DecodedBody returns the message's body, decoded by DecodeBody. If the body was too large to decompress when it was
// received, DecodedBody returns ErrUnpackedTooLarge without trying again.
func (m *Message) DecodedBody() ([]byte, error) {
	if !IsEncoded(m.Body) {
		return m.Body, nil
	}
	if m.Headers.note(notePacked) != "" {
		return m.Body, ErrUnpackedTooLarge
	}
	return DecodeBody(m.Body, MaxUnpacked)
}

// DecodedSize returns about how many bytes DecodedBody produces for an encoded body, without keeping them in memory.
// It decompresses the body, because gzip's own field for the size covers only the last member.
func (m *Message) DecodedSize() int {
	from, err := decompressor(m.Body)
	if err != nil { // it may be UTF-16
		return len(m.Body)
	}

	size, _ := io.CopyN(io.Discard, from, MaxUnpacked) // a damaged body is decoded up to the damage
	return int(size)
}
