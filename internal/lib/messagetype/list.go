package messagetype

import (
	"fmt"
	"regexp"
	"strings"
	"unicode"
)

// A provider may put any character into a type, so a type that looks like a list is still matched as it is written.

// list matches alternatives in brackets, as in a.{b,c}, and several qualified names, as in a.b,a.c.
var list = regexp.MustCompile(`[{(][\w.*]+([,|] ?[\w.*]+)+[})]|^[\w*-]+[./][\w./*-]+([\s,;|]+[\w*-]+[./][\w./*-]+)+$`)

// IsList reports whether a type is almost certainly a list, or a part of one.
func IsList(text string) bool { return isCut(text) || list.MatchString(strings.TrimSpace(text)) }

// isCut recognizes what remains of a.{b,c} after the command line has split it at the comma.
func isCut(text string) bool { return strings.Contains(text, "{") != strings.Contains(text, "}") }

// IsPadded reports whether a type begins or ends with white space.
func IsPadded(text string) bool { return text != strings.TrimSpace(text) }

// Problem returns what seems wrong with a type, to follow it in a sentence, or "".
func Problem(text string) string {
	if IsPadded(text) {
		return "begins or ends with white space"
	}
	if isCut(text) {
		return "looks like a part of a list in braces, which globs don't have"
	}
	// Capitalized words are usually one name, such as GitLab's "Push Hook".
	if strings.ContainsAny(text, ",;|") || (strings.ContainsFunc(text, unicode.IsSpace) &&
		(strings.ContainsAny(text, "._/") || !strings.ContainsFunc(text, unicode.IsUpper))) {
		return "looks like a list"
	}
	return ""
}

// Warnings returns a sentence for each type that has a Problem.
func Warnings(types []string) (warnings []string) {
	for _, text := range types {
		if problem := Problem(text); problem != "" {
			warnings = append(warnings,
				fmt.Sprintf("The type '%s' %s. It is matched as one type, with all of these characters.", text, problem))
		}
	}
	return warnings
}
