package cli

import (
	"bytes"
	"fmt"
	"io"
	"strconv"
	"unicode"
	"unicode/utf8"
)

// PlainText is a writer that escapes everything that a terminal would act on, except for tabs and line ends. Each
// Write must end with a complete character.
type PlainText struct{ To io.Writer }

func (p PlainText) Write(text []byte) (int, error) {
	if _, err := p.To.Write(escapeControls(text)); err != nil {
		return 0, err
	}
	return len(text), nil
}

func escapeControls(text []byte) []byte {
	escaped := make([]byte, 0, len(text))
	for len(text) > 0 {
		r, size := utf8.DecodeRune(text)
		switch {
		case r == '\t' || r == '\n' || bytes.HasPrefix(text, []byte("\r\n")):
			escaped = append(escaped, text[0])
		case r == utf8.RuneError && size == 1:
			escaped = fmt.Appendf(escaped, `\x%02x`, text[0])
		case unicode.In(r, unicode.Cc, unicode.Cf, unicode.Zl, unicode.Zp):
			quoted := strconv.QuoteRuneToASCII(r)
			escaped = append(escaped, quoted[1:len(quoted)-1]...)
		default:
			escaped = append(escaped, text[:size]...)
		}
		text = text[size:]
	}
	return escaped
}

// WriteBody prints a stranger's body. A pipe or a file gets the exact bytes, and a terminal gets only text.
func (c *IO) WriteBody(body []byte) error {
	shown := body
	if IsTerminal(c.Out) {
		shown = escapeControls(body)
	}
	_, err := c.Out.Write(shown)
	if len(shown) != len(body) && IsTerminal(c.Err) {
		fmt.Fprintln(c.Err,
			"\nnote: control characters are shown as escapes. For the exact bytes, redirect the output.")
	}
	return err
}
