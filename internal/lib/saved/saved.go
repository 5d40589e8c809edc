// Package saved reads text files as editors save them, including on Windows, and reports the position of errors.
package saved

import (
	"bytes"
	"encoding/json"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"io"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Text returns a file's text without a byte order mark. If the mark indicates UTF-16, Text converts to UTF-8.
func Text(content []byte) []byte {
	text, _, _ := transform.Bytes(unicode.BOMOverride(transform.Nop), content) // replaces invalid input
	return text
}

// JSON decodes the single JSON value in content into to. Syntax and type errors begin with the line and column.
func JSON(content []byte, to any) error {
	text := Text(content)
	err := json.Unmarshal(text, to)
	if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		return fmt.Errorf("%s: %w", position(text, int(wrong.Offset)), err)
	}
	wrong, ok := errors.AsType[*json.SyntaxError](err)
	if !ok {
		return err
	}
	end := min(int(wrong.Offset), len(text)) // just after the invalid character
	r, size := utf8.DecodeLastRune(text[:end])
	at := end - size
	isCutOff := errors.Is(jsontext.NewDecoder(bytes.NewReader(text)).SkipValue(), io.ErrUnexpectedEOF)
	if size > 1 && !isCutOff {
		return fmt.Errorf("%s: %#U is not valid JSON here; the quotation mark in JSON is \"", position(text, at), r)
	}
	return fmt.Errorf("%s: %w", position(text, at), err)
}

// position returns the line and column of a byte offset.
func position(text []byte, at int) string {
	before := text[:min(at, len(text))]
	line := before[bytes.LastIndexByte(before, '\n')+1:]
	return fmt.Sprintf("line %d, column %d", bytes.Count(before, []byte("\n"))+1, utf8.RuneCount(line)+1)
}
