package alert

import (
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/net/publicsuffix"
)

// codeEscaper prepares a text for Markdown's code, which only a backtick can end.
var codeEscaper = strings.NewReplacer("`", "'")

// fit returns text defused, escaped and shortened to at most limit bytes. Services count characters in different ways,
// but none counts more than one per byte. escape may be nil.
func fit(text string, limit int, escape *strings.Replacer) string {
	text = oneLine(text)
	if text == "" { // services refuse an empty text
		return "(no text)"
	}
	steps := endWithCode.FindString(text)
	for keep := limit; ; keep = keep * 9 / 10 {
		// Cut before defusing, because a cut can turn a harmless word into a host name.
		result := defuse(shorten(text, steps, keep))
		if escape != nil {
			result = escape.Replace(result)
		}
		if len(result) <= limit {
			return result
		}
	}
}

// endWithCode matches the last sentence of a text if it has code, such as the commands for the operator.
var endWithCode = regexp.MustCompile("[^.?`]{0,40}(?:`[^`]*`[^.?`]{0,40})+\\.$")

// shorten returns about keep bytes of text. The steps at its end stay, if they leave room for the cause.
func shorten(text, steps string, keep int) string {
	if len(text) <= keep {
		return text
	}

	if len(steps) > keep*2/3 {
		steps = ""
	}
	head := strings.ToValidUTF8(text[:keep-len(steps)], "")

	// The start of a command may do more than the whole one, such as without its --dry-run.
	if at := strings.LastIndex(head, "`inboxd "); at >= 0 && !strings.Contains(head[at+1:], "`") {
		head = head[:at]
	}
	return head + " …" + steps
}

// oneLine removes line breaks, with which a text could imitate another alert, and invisible characters, which could
// reorder it or hide a link from defuse.
func oneLine(text string) string {
	return strings.Join(strings.Fields(strings.Map(func(r rune) rune {
		switch {
		case unicode.IsControl(r):
			return ' '
		case unicode.In(r, unicode.Cf, unicode.Variation_Selector, unicode.Other_Default_Ignorable_Code_Point):
			return -1
		case r == '。' || r == '．' || r == '｡': // dots in host names (RFC 3490 section 3.1)
			return '.'
		}
		return r
	}, text)), " ")
}

var (
	scheme  = regexp.MustCompile(`(?i)://|www\.\S|(mailto|tel|sms|callto|sips?|skype|facetime|msteams):\S`)
	dotted  = regexp.MustCompile(`\.\pL+`)
	address = regexp.MustCompile(`(\d\.\d+)\.(\d+\.\d)`)
	tags    = strings.NewReplacer("<", "‹", ">", "›", "@", "[@]", "{{", "{ { ")
)

// defuse changes whatever a program could turn into a link, a mention or a tag, in a way that people can still read:
// https[:]//shop[.]com, [@]everyone, ‹!channel›. A field for plain text isn't enough. Clients link addresses on their
// own, and PagerDuty passes texts on to chats, e-mails and text messages.
func defuse(text string) string {
	text = dotted.ReplaceAllStringFunc(text, func(match string) string {
		if isTopLevelDomain(match[1:]) {
			return "[.]" + match[1:]
		}
		return match
	})
	// A match consumes its last character, which may begin the next match. So repeat until nothing is left.
	for scheme.MatchString(text) {
		text = scheme.ReplaceAllStringFunc(text, func(match string) string {
			at := strings.IndexAny(match, ":.")
			return match[:at] + "[" + match[at:at+1] + "]" + match[at+1:]
		})
	}
	for address.MatchString(text) {
		text = address.ReplaceAllString(text, "$1[.]$2")
	}
	return strings.ReplaceAll(tags.Replace(text), "](", "] (")
}

// isTopLevelDomain reports whether a word after a dot may end a host name. Message types such as order.created don't.
func isTopLevelDomain(word string) bool {
	word = strings.ToLower(word)
	if word == "xn" || utf8.RuneCountInString(word) != len(word) { // an internationalized name
		return true
	}
	_, listed := publicsuffix.PublicSuffix("name." + word)
	return listed
}
