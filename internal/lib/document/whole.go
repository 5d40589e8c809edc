package document

import (
	"bytes"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"
)

// This file decides whether a match is whole, or only a part of a longer word, number or address. It judges by the
// decoded neighbors, so the encoding makes no difference: "\nann" and "%20ann" have the word ann, "j\u00f6ann" hasn't.

// neighborhood is the number of bytes that are read on each side of a match.
const neighborhood = 256

// hasWhole reports whether one of the matches in a layer is whole.
func (s *finding) hasWhole(text []byte, l layer) bool {
	starts := escapeStarts(text)
	isForm := !l.hasDecodedPlus && formStart.Match(text)
	for start, end := range s.Whole(text) {
		if !s.spend(2 * neighborhood) {
			return false
		}
		isCutOff := (l.continued && start < neighborhood) || (l.cut && len(text)-end < neighborhood)
		if isCutOff || startsInEscape(text, start) { // the window beside this one has the missing neighbors
			continue
		}

		before := text[max(0, start-neighborhood):start]
		after := text[end:min(len(text), end+neighborhood)]
		// A form writes a plus sign as %2B, so its own are spaces. A link that doesn't escape the @ may not escape them.
		if isForm || bytes.Contains(text[start:end], []byte("%40")) {
			before = bytes.ReplaceAll(before, []byte("+"), []byte(" "))
			after = bytes.ReplaceAll(after, []byte("+"), []byte(" "))
		}
		if isWhole(decodeNeighbors(before, starts), strings.TrimSpace(s.Text), decodeNeighbors(after, starts)) {
			return true
		}
	}
	return false
}

// formStart matches the start of a form or a query.
var formStart = regexp.MustCompile(`^[\w.%\[\]+-]+=`)

// countPluses counts the plus signs in a text, if they matter.
func (s *finding) countPluses(text []byte) int {
	if s.Whole == nil {
		return 0
	}
	return bytes.Count(text, []byte("+"))
}

// startsInEscape reports whether a match begins with the end of an escape, as 2012345 does in "%2012345".
func startsInEscape(text []byte, start int) bool {
	before := text[max(0, start-len("&#1114111")):start]
	at := bytes.LastIndexAny(before, `\%&`)
	if at < 0 {
		return false
	}
	at += start - len(before)
	decoded, size := decodeEscape(nil, text[at:])
	if at+size <= start {
		return false
	}

	switch text[at] {
	case '%': // nobody escapes a letter, and "%ada%" is a pattern of SQL
		return decoded[0] < utf8.RuneSelf && !isWordRune(rune(decoded[0]))
	case '\\': // outside of JSON, CORP\nancy is a user's name
		backslashes := at + 1 - len(bytes.TrimRight(text[:at+1], `\`))
		opening := bytes.TrimSpace(text[:min(len(text), neighborhood)])
		return backslashes%2 == 1 && bytes.IndexAny(opening, `{["`) == 0
	}
	return true
}

// decodeNeighbors removes all layers of escapes. A single byte above ASCII is read as Latin-1. Several of them are a
// character of another charset, or binary, and stay invalid.
func decodeNeighbors(text []byte, starts string) string {
	for range maxLayers {
		text, _ = removeEscapesOf(starts, text, "", false)
	}

	var decoded strings.Builder
	isHigh := func(i int) bool { return i >= 0 && i < len(text) && text[i] >= utf8.RuneSelf }
	for i, r := range string(text) {
		if r == utf8.RuneError && text[i] >= 'À' && !isHigh(i-1) && !isHigh(i+1) {
			r = rune(text[i])
		}
		decoded.WriteRune(r)
	}
	return decoded.String()
}

// otherEscape matches the escapes that a search doesn't decode and that end like a word: those of programming
// languages, and a terminal's colors.
var otherEscape = regexp.MustCompile(
	`(?:\\(?:x[0-7][[:xdigit:]]|U[[:xdigit:]]{8}|[01][0-7]{2}|[0aev])|%u00[[:xdigit:]]{2}|&nbsp|\x1b\[[\d;]*m)$`)

// quotedSeparator matches a separator in quoted-printable, which an excerpt of a mail has without declaring it.
var quotedSeparator = regexp.MustCompile(`=(?:09|0A|0D|20|22|2C|2F|3[A-E]|5B|7C|A0)$`)

// openingQuote matches a quote after the prefix of a string in Python or SQL, or after an SQL keyword. Any other word
// may be the start of an address, even between quotes: 'write to o'ann@example.org'.
var openingQuote = regexp.MustCompile(
	`(?i)(?:^|[^\pL\d.+_'-])(?:[befnrux]|[bf]r|r[bf]|_utf8\w*|[ir]?like|and|or|in|is|then|else|select)'$`)

// fileExtension matches the end of a file's name, as in cus_9aB.json.
var fileExtension = regexp.MustCompile(`^\.(?:csv|html|jpg|json|pdf|png|txt|xml)(?:$|[^\pL\d.@_+-])`)

// The punctuation that joins two parts of one word, number or address. It does so only between the right neighbors.
var (
	localPartBefore = regexp.MustCompile(`[\p{Latin}\d](?:[.+-]|'+|_+)$`) // jo.ann@example.org
	localPartAfter  = regexp.MustCompile(`^[._+-][\w.+-]*@\w`)            // ann.lee@example.org
	domainAfter     = regexp.MustCompile(`^(?:-[a-zA-Z\d-]+)?\.[a-zA-Z]`) // ann@example.org.uk
	nameBefore      = regexp.MustCompile(`[\pL\d](?:[.@-]|_+)$`)          // Jo-Ann, jim.bob99
	nameAfter       = regexp.MustCompile(`^(?:[.@-]|_+)[\pL\d]`)          // Ann-Marie, user_42_7
	// 12.4711, 555-4711 and pi_4711, and the groups of a UUID.
	numberBefore = regexp.MustCompile(`(?:\d[.-]|[\pL\d]_+|\b[[:xdigit:]]{4}-[[:xdigit:]]{4}-|\b[[:xdigit:]]{8}-)$`)
	numberAfter  = regexp.MustCompile(`^(?:[.-]\d|_+[\pL\d])`)
)

// isWhole reports whether a text ends on both sides, given its decoded neighbors.
func isWhole(before, text, after string) bool {
	first, _ := utf8.DecodeRuneInString(text)
	last, _ := utf8.DecodeLastRuneInString(strings.TrimRightFunc(text, isAccent))
	continuesLeft := isWordRune(first) && continuesBefore(before, text, after)
	continuesRight := isWordRune(last) && continuesAfter(text, after)
	return !continuesLeft && !continuesRight
}

func continuesBefore(before, text, after string) bool {
	first, _ := utf8.DecodeRuneInString(text)
	// In "id=2012345", the number isn't 12345.
	if otherEscape.MatchString(before) || (unicode.IsLetter(first) && quotedSeparator.MatchString(before)) {
		return false
	}

	previous, _ := utf8.DecodeLastRuneInString(strings.TrimRightFunc(before, isAccent))
	switch {
	case continuesWord(first, previous):
		return true
	case strings.HasPrefix(after, "'") && openingQuote.MatchString(before):
		return false
	case strings.Contains(text, "@"), strings.HasPrefix(after, "@"):
		return localPartBefore.MatchString(before)
	case strings.ContainsFunc(text, unicode.IsLetter):
		return nameBefore.MatchString(before)
	}
	return numberBefore.MatchString(before)
}

func continuesAfter(text, after string) bool {
	last, _ := utf8.DecodeLastRuneInString(text)
	next, _ := utf8.DecodeRuneInString(after)
	switch {
	case continuesWord(last, next), isAccent(next):
		return true
	case strings.Contains(text, "@"):
		return domainAfter.MatchString(after)
	case localPartAfter.MatchString(after):
		return true
	case strings.ContainsFunc(text, unicode.IsLetter):
		return nameAfter.MatchString(after) && !fileExtension.MatchString(after)
	}

	// Some encoders write the number 4711 as 4711.0.
	if rest, ok := strings.CutPrefix(after, ".0"); ok && !strings.Contains(text, ".") {
		next, _ = utf8.DecodeRuneInString(rest)
		return continuesWord(last, next) || numberAfter.MatchString(rest)
	}
	return numberAfter.MatchString(after)
}

// unspaced has the scripts that put no space between words, or between a name and its particle.
var unspaced = []*unicode.RangeTable{
	unicode.Han, unicode.Hiragana, unicode.Katakana, unicode.Bopomofo, unicode.Hangul, unicode.Thai, unicode.Lao,
	unicode.Khmer, unicode.Myanmar, unicode.Tibetan, unicode.Yi,
}

// isWordRune reports whether r is a digit, or a letter of a script that separates its words.
func isWordRune(r rune) bool {
	isSign := r == 'º' || r == 'ª' || unicode.Is(unicode.Lm, r) // as in "Nº4711"
	return unicode.IsDigit(r) || (unicode.IsLetter(r) && !isSign && !unicode.In(r, unspaced...))
}

// continuesWord reports whether a neighbor belongs to the word that ends with edge. A letter of another script doesn't
// continue an ASCII word: Arabic and Hebrew attach their prepositions to it, and two bytes of GBK can look like Greek.
func continuesWord(edge, neighbor rune) bool {
	isForeign := edge < utf8.RuneSelf && !unicode.IsDigit(neighbor) && !unicode.Is(unicode.Latin, neighbor)
	return isWordRune(neighbor) && !isForeign
}

// isAccent reports whether r belongs to the letter before it.
func isAccent(r rune) bool {
	return unicode.In(r, unicode.Mn, unicode.Mc) && !unicode.Is(unicode.Variation_Selector, r) &&
		!unicode.In(r, unspaced...)
}
