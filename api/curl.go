package api

import (
	"fmt"
	"strings"
)

// maxPasted is the longest body that a command has in itself. A longer one comes from a file.
const maxPasted = 64 << 10

// curlCommand returns a command for sh or fish that sends the request. It can be pasted whatever strangers have put
// into the headers and the body: see quoteShell. file has the body if that is too long to be pasted.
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
			line = h.Name + ";" // with a colon curl would leave the header out
		}
		text.WriteString(next + "--header " + quoteWord(line))
	}
	if !typed {
		text.WriteString(next + "--header 'Content-Type:'") // else curl says that it is a form
	}
	text.WriteString(next + "--data-binary " + data + "\n")
	return text.String()
}

// quoteWord returns a text, which has neither NUL nor line feed, as one word for a shell.
func quoteWord(text string) string {
	quoted, escaped := quoteShell(text)
	if escaped {
		return `"$(printf %b ` + quoted + `)"`
	}
	return quoted
}

// quotedLine is how many characters of a text stand in a line: a terminal cuts lines of 4,096, and with them a
// quotation mark, so that the rest would be commands.
const quotedLine = 1000

// quoteShell returns a text between single quotation marks, over several lines if it is long. Only what can mean
// nothing to a shell, its history or a terminal stands there as it is: a control character in what is pasted is a key
// that is pressed, and in fish a backslash hides the closing mark. With anything else in it the text is escaped for
// printf %b.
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
