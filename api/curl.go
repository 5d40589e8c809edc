package api

import (
	"fmt"
	"strings"
)

// maxPasted is the size of the largest body that is included in a command. A larger body is read from a file.
const maxPasted = 64 << 10

// curlCommand returns a command for sh or fish that sends the request. The command is safe to paste, even if the
// headers and the body are hostile; see quoteShell. A body larger than maxPasted is read from file.
func curlCommand(url string, headers []Header, body []byte, file string) string {
	const next = " \\\n  "
	var text strings.Builder
	data := "@-"
	if len(body) > maxPasted {
		data = "@" + file
	} else {
		quoted, escaped := quoteShell(string(body))
		format := "%s"
		if escaped {
			format = "%b"
		}
		fmt.Fprintf(&text, "printf %s %s |%s", format, quoted, next)
	}
	text.WriteString("curl --globoff " + quoteWord(url))
	typed := false
	for _, h := range headers {
		typed = typed || h.Name == "Content-Type"
		line := h.Name + ": " + h.Value
		if h.Value == "" {
			line = h.Name + ";" // with a colon, curl would omit the header
		}
		text.WriteString(next + "--header " + quoteWord(line))
	}
	if !typed {
		text.WriteString(next + "--header 'Content-Type:'") // otherwise curl sends a form's content type
	}
	text.WriteString(next + "--data-binary " + data + "\n")
	return text.String()
}

// quoteWord quotes text as one shell word. The text must not contain NUL or a line feed.
func quoteWord(text string) string {
	quoted, escaped := quoteShell(text)
	if escaped {
		return `"$(printf %b ` + quoted + `)"`
	}
	return quoted
}

// quotedLine is the maximum number of quoted characters per line. A terminal truncates lines at 4,096 characters. That
// would drop the closing quote, and the shell would run the rest as commands.
const quotedLine = 1000

// quoteShell returns text in single quotes, split over several lines if it is long. Only bytes that have no meaning to
// a shell, its history expansion or a terminal appear literally: a pasted control character acts as a key press, and
// in fish a backslash can escape the closing quote. All other bytes are escaped for printf %b, and escaped is then
// true.
func quoteShell(text string) (quoted string, escaped bool) {
	plain := func(b byte) bool { return b >= ' ' && b < 0x7f && b != '\'' && b != '!' && b != '\\' }
	for i := range len(text) {
		escaped = escaped || !plain(text[i])
	}
	var out strings.Builder
	out.WriteByte('\'')
	line := 0
	for i := range len(text) {
		if line >= quotedLine {
			out.WriteString("'\\\n'")
			line = 0
		}
		before := out.Len()
		if b := text[i]; plain(b) {
			out.WriteByte(b)
		} else {
			fmt.Fprintf(&out, `\0%03o`, b)
		}
		line += out.Len() - before
	}
	out.WriteByte('\'')
	return out.String(), escaped
}
