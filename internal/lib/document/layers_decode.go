package document

import (
	"bytes"
	"encoding/hex"
	"html"
	"iter"
	"slices"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

// This file has the decoders of single layers. They accept any input, and keep what they can't decode.

var quotedPrintable = [][]byte{[]byte("quoted-printable"), []byte("Quoted-Printable"), []byte("QUOTED-PRINTABLE")}

// removeEscapes decodes one layer of the escapes of JSON, forms and XML, and of quoted-printable if the text names
// that encoding. It keeps escapes that start with a character in except, and reports whether it has decoded any. If
// inPlace is true, it overwrites text.
func removeEscapes(text []byte, except string, inPlace bool) (_ []byte, changed bool) {
	return removeEscapesOf(escapeStarts(text), text, except, inPlace)
}

// escapeStarts returns the characters with which the escapes in a text start.
func escapeStarts(text []byte) string {
	if slices.ContainsFunc(quotedPrintable, func(name []byte) bool { return bytes.Contains(text, name) }) {
		return `\%&=`
	}
	return `\%&`
}

// removeEscapesOf is like removeEscapes, for a part of a text whose escapeStarts are known.
func removeEscapesOf(starts string, text []byte, except string, inPlace bool) (_ []byte, changed bool) {
	var (
		plain  []byte
		copied int // text[:copied] is in plain
		buffer [8]byte
	)
	for i := 0; i < len(text); {
		skipped := bytes.IndexAny(text[i:], starts)
		if skipped < 0 {
			break
		}
		i += skipped
		decoded, size := decodeEscape(buffer[:0], text[i:])
		if size == 0 || len(decoded) > size || strings.IndexByte(except, text[i]) >= 0 {
			i++
			continue
		}
		if !changed {
			plain, changed = text[:0], true
			if !inPlace {
				plain = make([]byte, 0, len(text))
			}
		}
		plain = append(append(plain, text[copied:i]...), decoded...)
		i += size
		copied = i
	}
	if !changed {
		return text, false
	}
	return append(plain, text[copied:]...), true
}

// decodeEscape appends what the escape at the start of text stands for. size is its length, or 0 if it is none.
func decodeEscape(to, text []byte) (_ []byte, size int) {
	if len(text) < 2 {
		return to, 0
	}
	switch text[0] {
	case '=', '%':
		if text[0] == '=' && text[1] == '\n' { // a soft line break
			return to, 2
		}
		if bytes.HasPrefix(text, []byte("=\r\n")) {
			return to, 3
		}
		if len(text) > 2 && isHex(text[1]) && isHex(text[2]) {
			to, _ = hex.AppendDecode(to, text[1:3]) // both digits were checked
			return to, 3
		}
	case '&':
		if end := bytes.IndexAny(text[1:min(len(text), 34)], ";&= "); end > 0 && text[end+1] == ';' {
			entity := string(text[:end+2])
			// UnescapeString also decodes a prefix, such as "&not" in "&notes;".
			if decoded := html.UnescapeString(entity); utf8.RuneCountInString(decoded) <= 2 {
				return append(to, decoded...), len(entity)
			}
		}
	case '\\':
		if i := strings.IndexByte(`"\/bfnrt`, text[1]); i >= 0 {
			return append(to, "\"\\/\b\f\n\r\t"[i]), 2
		}
		if high, ok := codeUnit(text); ok {
			if low, ok := codeUnit(text[6:]); ok && utf16.DecodeRune(high, low) != utf8.RuneError {
				return utf8.AppendRune(to, utf16.DecodeRune(high, low)), 12
			}
			return utf8.AppendRune(to, high), 6
		}
	}
	return to, 0
}

// codeUnit reads an escape of the form \uXXXX at the start of text.
func codeUnit(text []byte) (rune, bool) {
	if len(text) < 6 || text[0] != '\\' || text[1] != 'u' {
		return 0, false
	}
	var unit [2]byte
	_, err := hex.Decode(unit[:], text[2:6])
	return rune(unit[0])<<8 | rune(unit[1]), err == nil
}

// base64Values has the value plus one of each character in the standard and the URL-safe alphabet, and otherwise 0.
var base64Values = func() (values [256]byte) {
	for i, c := range []byte("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/") {
		values[c] = byte(i + 1)
	}
	values['-'], values['_'] = values['+'], values['/']
	return values
}()

// minBase64Line is the length at which Ruby wraps base64. PEM and MIME have longer lines.
const minBase64Line = 60

// base64Runs yields the start and the end of each sequence of at least minLength base64 characters. A sequence
// continues after a line break if the line could have been wrapped.
func base64Runs(text []byte, minLength int) iter.Seq2[int, int] {
	return func(yield func(start, end int) bool) {
		start, line := 0, 0
		for i := 0; i <= len(text); i++ {
			if i < len(text) && base64Values[text[i]] != 0 {
				continue
			}
			if length := i - line; length >= minBase64Line && length%4 == 0 && i+1 < len(text) {
				if text[i] == '\r' && text[i+1] == '\n' {
					i++
				}
				if text[i] == '\n' {
					line = i + 1
					continue
				}
			}
			if i-start >= minLength && !yield(start, i) {
				return
			}
			start, line = i+1, i+1
		}
	}
}

// appendBase64 decodes base64 of any length, and skips all other characters.
func appendBase64(to, text []byte) []byte {
	var bits, count uint
	for _, c := range text {
		if value := base64Values[c]; value != 0 {
			bits = bits<<6 | uint(value-1)
			count += 6
			if count >= 8 {
				count -= 8
				to = append(to, byte(bits>>count))
			}
		}
	}
	return to
}
