package providers

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
)

// AnswerRule says which bodies of a 200 make a provider send its request again. It is safe for concurrent use.
type AnswerRule interface {
	// Judge returns nil if the answer to the request is a success. The answer is decompressed, and has no byte order mark.
	Judge(r *ResignRequest, answer []byte) *WrongAnswer
	// String tells operators, in whole sentences, what the app must answer and which answers are retried.
	String() string
}

// WrongAnswer describes an answer that asks for a resend. Both texts continue the words "answered 200 with".
type WrongAnswer struct {
	Expected string // "" if only a stated failure counts
	// Got has only single words of the answer, because an answer may repeat the payload.
	Got string
	// Stated is true if the answer says by itself that the app has failed.
	Stated bool
}

// answerRule says how a provider reads the body of an app's 200. It implements AnswerRule.
type answerRule struct {
	accepted    []requirement // an answer that fails one of these is a failure
	acceptedFor []requirement // accepted applies only to the requests that meet these
	failed      []requirement // an answer that meets all of these is a failure

	acceptedText, failedText string
}

// readAnswer reads the key answer. One key of the rule replaces the whole inherited rule, so that a text never
// describes other conditions than its own.
func (s *spec) readAnswer(r *reader, n node) {
	var rule answerRule
	ofRule := map[string]func(node){
		"accepted":      r.bodyConditions(&rule.accepted, inJSON),
		"accepted_for":  r.bodyConditions(&rule.acceptedFor, inJSON, inForm),
		"accepted_text": r.text(&rule.acceptedText),
		"failed":        r.bodyConditions(&rule.failed, inJSON),
		"failed_text":   r.text(&rule.failedText),
	}
	members := s.answerMembers(r)
	before := len(r.errs)
	maps.Copy(members, ofRule)
	r.object(n, members)
	switch {
	case len(r.errs) > before, !slices.ContainsFunc(n.fields, func(f field) bool { return ofRule[f.name] != nil }):
	case len(rule.accepted) == 0 && (rule.acceptedText != "" || len(rule.acceptedFor) > 0):
		r.fail(n, "needs accepted beside accepted_text or accepted_for")
	case len(rule.failed) == 0 && rule.failedText != "":
		r.fail(n, "needs failed beside failed_text")
	case len(rule.accepted)+len(rule.failed) == 0:
		s.answerRule = nil
	default:
		rule.acceptedText = cmp.Or(rule.acceptedText, describeBody(rule.accepted))
		rule.failedText = cmp.Or(rule.failedText, describeBody(rule.failed))
		s.answerRule = &rule
	}
}

// bodyConditions reads conditions on a whole body, or on places of these kinds in it.
func (r *reader) bodyConditions(to *[]requirement, kinds ...placeKind) func(node) {
	isOther := func(p place) bool { return p.of == nil && p.kind != inBody && !slices.Contains(kinds, p.kind) }
	return func(n node) {
		r.requirements(to)(n)
		if usesLists(*to) || slices.ContainsFunc(placesOf(*to), func(p place) bool { return p.reads(isOther) }) {
			r.fail(n, "may read only {trim:body} and places of these kinds: %s", oneOf(kinds))
		}
	}
}

// usesLists reports whether a condition compares with a source's config or secret.
func usesLists(conditions []requirement) bool {
	return slices.ContainsFunc(conditions, func(r requirement) bool { return r.amongOf != nil || usesLists(r.when) })
}

func describeBody(conditions []requirement) string {
	texts := make([]string, len(conditions))
	for i, condition := range conditions {
		texts[i] = condition.String()
	}
	return "a body in which " + strings.Join(texts, " and ")
}

func (a *answerRule) String() string {
	if len(a.accepted) == 0 {
		return "If your app answers 200 with " + a.failedText + ", the event is sent again."
	}
	return "Your app must answer with " + a.acceptedText + ". After any other 200, the event is sent again."
}

func (a *answerRule) Judge(r *ResignRequest, answer []byte) *WrongAnswer {
	var wrong WrongAnswer
	if !meets(&Request{Body: answer}, a.accepted) && meets(&Request{Header: r.Header, Body: r.Body}, a.acceptedFor) {
		wrong.Expected = a.acceptedText
		var quoted string
		wrong.Got, quoted = a.describe(answer)
		wrong.Stated = saysFail(answer) || failureWord.MatchString(quoted)
		if saysFail(answer) && !saysFail([]byte(quoted)) {
			wrong.Got += ", with a word for failure"
		}
	}
	if len(a.failed) > 0 && meets(&Request{Body: answer}, a.failed) {
		wrong.Got = a.failedText
		wrong.Stated = true
	}
	if wrong.Got == "" {
		return nil
	}
	return &wrong
}

// meets reports whether a body meets all of the conditions.
func meets(r *Request, conditions []requirement) bool {
	c := &requestState{}
	defer c.reset()
	c.begin(r)
	c.decoding.allowed = inbox.IsEncoded(r.Body)
	return all(compileAll(&compiler{skipsUnusable: true}, conditions), c)
}

// firstWord matches a word or a short code, with its brackets or quotes, but no id and no email address.
var firstWord = regexp.MustCompile(`^(["'\[<!?]{0,2}(?:[A-Za-z_]{1,20}|-?\d{1,4})["'\]>]{0,2})(?:$|[\s:,;!<]|\.$)`)

// failureWord matches the words with which an answer that is quoted states a failure.
var failureWord = regexp.MustCompile(`(?i)fail|\b(err|false|fatal|exception|invalid|reject|retry|unsuccess)`)

// saysFail reports whether a text has the usual word for a failure in English or in Chinese, which JSON may have
// escaped. A description omits most of an answer, but the operator must know that the app reports failures with 200.
func saysFail(text []byte) bool {
	lower := string(bytes.ToLower(text))
	return strings.Contains(lower, "fail") || strings.Contains(lower, "\u5931\u8d25") ||
		strings.Contains(lower, `\u5931\u8d25`)
}

// describe says what an answer has instead of the accepted one. quoted has the words that it takes from the answer.
func (a *answerRule) describe(answer []byte) (description, quoted string) {
	answer = bytes.TrimSpace(answer)
	if len(answer) == 0 {
		return "an empty body", ""
	}
	for _, p := range placesOf(a.accepted) {
		p = p.operand()
		if p.kind != inJSON {
			continue
		}
		text, _ := valueAt(answer, p.path).text()
		if word := firstWord.FindStringSubmatch(text); word != nil && word[1] == text {
			return "JSON whose " + p.name + " is " + text, p.name + " " + text
		}
	}
	switch word := firstWord.FindSubmatch(answer); {
	case word != nil && len(word[1]) == len(answer):
		return "the text " + string(answer), string(answer)
	case word != nil:
		return fmt.Sprintf("%d bytes that begin with %s", len(answer), word[1]), string(word[1])
	case valueAt(answer, nil).kind == valueObject:
		return fmt.Sprintf("%d bytes of other JSON", len(answer)), ""
	}
	return fmt.Sprintf("%d bytes of other text", len(answer)), ""
}
