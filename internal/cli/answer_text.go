package cli

import (
	"cmp"
	"html"
	"regexp"
	"strings"
)

// Only the start of an answer is stored, so an element may lack its end.
// console/ui/lib/answer.tsx has the same rules.
var (
	pageStart = regexp.MustCompile(`(?i)^[\s\x{FEFF}]*<(!doctype html|html|head)\b`)
	invisible = regexp.MustCompile(`(?is)<!--.*?(-->|$)|<style\b.*?(</style>|$)|<script\b.*?(</script>|$)`)
	pageTitle = regexp.MustCompile(`(?is)<title\b.*?(</title>|$)`)
	pageTag   = regexp.MustCompile(`(?i)<[a-z/!][^>]*(>|$)`)
)

// AnswerText returns the title and the text of a handler's answer that is an HTML page. It returns any other answer,
// and a page without text, unchanged. The result is as untrusted as the answer.
func AnswerText(answer string) string {
	if !pageStart.MatchString(answer) {
		return answer
	}
	page := invisible.ReplaceAllString(answer, " ")
	title := withoutTags(pageTitle.FindString(page))
	body := withoutTags(pageTitle.ReplaceAllString(page, " "))
	if body != "" && !strings.HasPrefix(body, title) {
		return title + ": " + body
	}
	return cmp.Or(body, title, answer)
}

func withoutTags(part string) string {
	return strings.Join(strings.Fields(html.UnescapeString(pageTag.ReplaceAllString(part, " "))), " ")
}
