package configfile

import (
	"bytes"
	"strings"
)

// The parser builds a whole document before its values can be counted, and each value then takes about 500 bytes. So
// the size is estimated from the text first. The 1 MiB of entries that an apply can have stays below these limits.
const (
	maxLines  = 500_000
	maxValues = 200_000 // of all files together
)

// checkSize refuses a text that is too large to parse.
func (r *reader) checkSize(text []byte) {
	if bytes.Count(text, []byte("\n")) > maxLines {
		r.fail(0, "the file has more than %d lines", maxLines)
		return
	}

	for line := range bytes.Lines(text) {
		r.separators += countSeparators(line)
	}
	if r.separators > maxValues {
		r.fail(0, "the configuration has more than %d values, counted by their commas, colons, dashes and brackets",
			maxValues)
	}
}

// countSeparators counts the characters of a line that can introduce a value. It counts those within text too.
func countSeparators(line []byte) (n int) {
	if bytes.HasPrefix(bytes.TrimLeft(line, " "), []byte("#")) {
		// This is a comment, unless it continues a quoted text. YAML also ends a line at some other characters.
		end := bytes.IndexAny(line, "\"'\u0085\u2028\u2029")
		if end < 0 {
			return 0
		}
		line = line[end:]
	}

	for i, c := range line {
		endsWord := i+1 == len(line) || line[i+1] <= ' ' || line[i+1] > '~'
		followsKey := i > 0 && strings.IndexByte(`"']}`, line[i-1]) >= 0 // as in {"a":1}
		isColon := c == ':' && (endsWord || followsKey)
		isDash := c == '-' && endsWord
		if isColon || isDash || strings.IndexByte(",[{?", c) >= 0 {
			n++
		}
	}
	return n
}
