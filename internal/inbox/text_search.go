package inbox

import (
	"bytes"
	"iter"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"
)

// Text searches messages for a piece of text. The search ignores case, JSON and form escapes, and white space next to
// punctuation.
type Text struct {
	runes []rune // lower case, with white space collapsed to one space and removed next to punctuation

	// border[i] is the length of the longest proper prefix of runes[:i+1] that is also its suffix. It lets the search run
	// without backtracking (Knuth-Morris-Pratt), so the search time doesn't depend on the text's length.
	border []int
	spaced bool // the text contains white space between other characters

	// first has the bytes that can start a match. second has the bytes that can follow an unescaped first byte. Checking
	// these two bytes rules out most positions in a body.
	first, second [256]bool
}

// NewText prepares a search for text. A text that is empty or only white space matches nothing.
func NewText(text string) *Text {
	t := &Text{}
	for word := range strings.FieldsSeq(text) {
		for i, r := range []rune(word) {
			if n := len(t.runes); i == 0 && n > 0 && isWord(r) && isWord(t.runes[n-1]) {
				t.runes = append(t.runes, ' ')
			}
			t.runes = append(t.runes, unicode.ToLower(r))
		}
	}
	t.spaced = len(strings.Fields(text)) > 1
	t.border = make([]int, len(t.runes))
	for i := 1; i < len(t.runes); i++ {
		t.border[i] = t.step(t.border[i-1], t.runes[i])
	}
	mark := func(bytes *[256]bool, i int) {
		if i >= len(t.runes) || t.runes[0] >= utf8.RuneSelf {
			for b := range bytes {
				bytes[b] = len(t.runes) > 0
			}
			return
		}
		for _, begin := range []rune{t.runes[i], unicode.ToUpper(t.runes[i]), unicode.ToTitle(t.runes[i])} {
			bytes[string(begin)[0]] = true
		}
		for _, b := range []byte("\\%+ \t\r\n") {
			bytes[b] = bytes[b] || i > 0 || b == '\\' || b == '%'
		}
	}
	mark(&t.first, 0)
	mark(&t.second, 1)
	return t
}

// In reports whether the text occurs in the message's body, path or query, or in a header that is not secret. For
// signature, see Headers.Masked.
func (t *Text) In(m *Message, signature string) bool {
	if t.in(m.Body) || t.in([]byte("Content-Type: "+m.ContentType)) {
		return true
	}
	if !t.in(m.Headers) {
		return false
	}
	shown := m.Headers.Shown(signature)
	return t.in([]byte(m.Headers.Path())) || t.in([]byte(m.Headers.Query())) || t.in(shown[shown.notesEnd():])
}

func (t *Text) in(text []byte) bool { return t.scanAll(text, nil) }

// Matches yields the start and the end of each occurrence in text. It can yield one up to three times.
func (t *Text) Matches(text []byte) iter.Seq2[int, int] {
	return func(yield func(start, end int) bool) {
		t.scanAll(text, func(start, end int) bool { return !yield(start, end) })
	}
}

// scanAll scans text up to three times: unchanged, with escapes decoded, and as form data, in which + means a space.
func (t *Text) scanAll(text []byte, accept func(start, end int) bool) bool {
	has := func(b byte) bool { return bytes.IndexByte(text, b) >= 0 }
	return t.scan(text, false, false, accept) ||
		((has('\\') || has('%')) && t.scan(text, true, false, accept)) ||
		(t.spaced && has('+') && t.scan(text, true, true, accept))
}

// scan makes one pass over text, normalizing it in the same way as NewText. It ends at the first match that accept
// takes. If accept is nil, any match counts.
func (t *Text) scan(text []byte, decode, form bool, accept func(start, end int) bool) bool {
	var (
		starts []int // a ring with the positions of the latest characters; nil without accept
		read   int   // characters
	)
	if accept != nil {
		starts = make([]int, len(t.runes))
	}
	matched, afterSpace := 0, false
	for i := 0; i < len(text); {
		if matched == 0 {
			i += t.skip(text[i:])
			if i == len(text) {
				break
			}
		}
		b := text[i]
		r := rune(b)
		n := 1
		switch {
		case b >= utf8.RuneSelf:
			r, n = utf8.DecodeRune(text[i:])
		case decode && (b == '\\' || b == '%'):
			r, n = readEscaped(text[i:])
		case form && b == '+':
			r = ' '
		}
		i += n
		if unicode.IsSpace(r) {
			afterSpace = true
			continue
		}
		if afterSpace && matched > 0 && isWord(r) && isWord(t.runes[matched-1]) {
			matched = t.step(matched, ' ')
			read++
		}
		matched = t.step(matched, unicode.ToLower(r))
		afterSpace = false
		if accept != nil {
			starts[read%len(starts)] = i - n
			read++
		}
		if matched == len(t.runes) {
			if accept == nil || accept(starts[read%len(starts)], i) {
				return true
			}
			matched = t.border[matched-1]
		}
	}
	return false
}

// skip returns the number of bytes before the first position at which a match can start.
func (t *Text) skip(text []byte) int {
	for i, b := range text {
		if t.first[b] && (b == '\\' || b == '%' || i+1 == len(text) || t.second[text[i+1]]) {
			return i
		}
	}
	return len(text)
}

// step returns the length of the partial match after reading r, given its length before r.
func (t *Text) step(matched int, r rune) int {
	for matched > 0 && t.runes[matched] != r {
		matched = t.border[matched-1]
	}
	if t.runes[matched] == r {
		matched++
	}
	return matched
}

func isWord(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) || r == '_' }

// readEscaped decodes the JSON backslash escape or percent escape at the start of text. It returns the character and
// the number of bytes consumed.
func readEscaped(text []byte) (r rune, size int) {
	if len(text) < 2 {
		return rune(text[0]), 1
	}
	if text[0] == '%' {
		var char [utf8.UTFMax]byte
		for n := range char {
			b, ok := hexDigits(text[3*n:], "%", 2)
			if !ok {
				break
			}
			char[n] = byte(b)
			if utf8.FullRune(char[:n+1]) {
				r, _ = utf8.DecodeRune(char[:n+1])
				return r, 3 * (n + 1)
			}
		}
		return '%', 1
	}
	switch text[1] {
	case 'n', 'r', 't':
		return ' ', 2
	case '"', '\\', '/':
		return rune(text[1]), 2
	}
	high, ok := hexDigits(text, `\u`, 4)
	if !ok {
		return '\\', 1
	}
	if low, ok := hexDigits(text[6:], `\u`, 4); ok && utf16.IsSurrogate(high) {
		return utf16.DecodeRune(high, low), 12
	}
	return high, 6
}

// hexDigits parses n hexadecimal digits that follow prefix at the start of text.
func hexDigits(text []byte, prefix string, n int) (rune, bool) {
	n += len(prefix)
	if len(text) < n || string(text[:len(prefix)]) != prefix {
		return 0, false
	}
	value, err := strconv.ParseUint(string(text[len(prefix):n]), 16, 32)
	return rune(value), err == nil
}
