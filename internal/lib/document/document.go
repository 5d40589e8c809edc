// Package document reads JSON, forms, XML and the encodings that wrap them. Forms and XML become trees of the values
// map[string]any, []any, string and nil. Time and memory are linear in the size of the input, and no error contains a
// part of it.
package document

import (
	"bytes"
	"encoding/base64"
	"errors"
	"mime"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/htmlindex"
)

// Base64 decodes the standard or the URL-safe alphabet, with or without padding. It skips white space.
func Base64(text string) ([]byte, error) {
	text = strings.Map(func(r rune) rune {
		switch r {
		case ' ', '\t', '\r', '\n':
			return -1
		case '-':
			return '+'
		case '_':
			return '/'
		}
		return r
	}, text)
	decoded, err := base64.RawStdEncoding.DecodeString(strings.TrimRight(text, "="))
	if err != nil {
		return nil, errors.New("the text isn't base64")
	}
	return decoded, nil
}

// JWSPayload returns the payload of a JWS in compact form (RFC 7515, section 7.1). It doesn't verify the signature.
func JWSPayload(token string) ([]byte, error) {
	if parts := strings.SplitN(token, ".", 4); len(parts) == 3 {
		if payload, err := Base64(parts[1]); err == nil {
			return payload, nil
		}
	}
	return nil, errors.New("the text isn't a JWS")
}

// add sets a member of an object. A repeated name gets the list of its values.
func add(object map[string]any, name string, value any) {
	before, again := object[name]
	if list, ok := before.([]any); ok {
		value = append(list, value)
	} else if again {
		value = []any{before, value}
	}
	object[name] = value
}

// firstByte returns the first byte after a byte order mark and white space, or 0 if there is none.
func firstByte(doc []byte) byte {
	doc = bytes.TrimLeft(bytes.TrimPrefix(doc, []byte("\ufeff")), " \t\r\n")
	if len(doc) > 0 {
		return doc[0]
	}
	return 0
}

// charsetOf returns the charset parameter of a content type, or "".
func charsetOf(contentType string) string {
	_, params, _ := mime.ParseMediaType(contentType)
	return params["charset"]
}

// lookUpCharset returns the encoding with this label in the WHATWG Encoding Standard. It returns nil for UTF-8, for an
// unknown label, and for encodings that don't contain ASCII.
func lookUpCharset(label string) encoding.Encoding {
	charset, err := htmlindex.Get(label)
	if err != nil {
		return nil
	}
	switch name, _ := htmlindex.Name(charset); name {
	case "utf-8", "utf-16le", "utf-16be", "iso-2022-jp", "replacement":
		return nil
	}
	return charset
}

// toUTF8 converts a text from a charset, which is nil for UTF-8. It reports whether the text is valid in that charset.
func toUTF8(text string, charset encoding.Encoding) (string, bool) {
	if charset == nil {
		return text, utf8.ValidString(text)
	}
	if !strings.ContainsFunc(text, func(r rune) bool { return r >= utf8.RuneSelf }) {
		return text, true
	}
	// A decoder replaces invalid bytes instead of failing, which could make two different texts equal.
	converted, err := charset.NewDecoder().String(text)
	return converted, err == nil && !strings.ContainsRune(converted, utf8.RuneError)
}
