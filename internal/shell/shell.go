// Package shell quotes text for commands that users paste into sh, bash, zsh or fish.
package shell

import (
	"regexp"
	"strings"
)

// Quote returns text as one single-quoted word. It leaves control characters as they are, so a caller that prints
// untrusted text must remove or encode them first.
func Quote(text string) string {
	var quoted strings.Builder
	quoted.WriteByte('\'')
	for i := range len(text) {
		switch c := text[i]; {
		case c == '\'':
			quoted.WriteString(`'\''`)
		case c == '\\' && (i == len(text)-1 || text[i+1] == '\\' || text[i+1] == '\''):
			// fish treats \\ and \' as escapes even inside single quotes, so this backslash goes outside.
			quoted.WriteString(`'\\'`)
		default:
			quoted.WriteByte(c)
		}
	}
	quoted.WriteByte('\'')
	return quoted.String()
}

var safeWord = regexp.MustCompile(`^[\w./-][\w.:/@%+=-]*$`)

// QuoteIfNeeded is like Quote, but returns text unchanged if no shell would interpret any of its characters.
func QuoteIfNeeded(text string) string {
	if safeWord.MatchString(text) {
		return text
	}
	return Quote(text)
}
