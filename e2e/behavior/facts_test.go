//go:build behavior

package behavior

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// facts are what a run has seen, such as "GET /sources/shop .enabled" with the value "true".
type facts map[string]string

// What differs between two runs of one version is replaced before the comparison. The patterns match a fact's name.
var (
	// These are measured, most of them periodically, so even their presence varies. They aren't recorded.
	measured = regexp.MustCompile(`\.(health|queue_state|refusing|polled_at|duration)$`)
	// These are random or encoded, or are sentences, whose wording is not promised. Only their type is a fact.
	opaque = regexp.MustCompile(`(?i)[. /](secret|secrets.*\.id|token|claim_token|owner|[\w-]*signature|traceparent|` +
		`nats-msg-id|queue-position|dedup_key|next|detail|title|text|content|summary|description|error|last_error|` +
		`warnings?|secret_warning|selection)(\[\d+])?$`)
	// These contain message numbers or clocks. Their digits are replaced.
	numbered = regexp.MustCompile(`(?i)[. ](id|lost|message|inbox-message|delivery|deliveries\[\d+]|example|claim_seq|` +
		`fence|inbox-fence|webhook-timestamp)(\[\d+])?$`)

	digits    = regexp.MustCompile(`\d+`)
	timestamp = regexp.MustCompile(`\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d)`)
	webhookID = regexp.MustCompile(`msg_\d+`)
	pathToken = regexp.MustCompile(`/[A-Z2-7]{26}\b`)
)

// add records a value as JSON would decode it. Objects and lists are recorded member by member.
func (f facts) add(name string, value any) {
	if measured.MatchString(name) {
		return
	}
	switch v := value.(type) {
	case map[string]any:
		f[name] = "an object"
		for field, member := range v {
			f.add(name+"."+field, member)
		}
	case []any:
		f[name] = fmt.Sprintf("a list of %d", len(v))
		for i, member := range v {
			f.add(fmt.Sprintf("%s[%d]", name, i), member)
		}
	default:
		text := fmt.Sprint(v)
		if s, ok := v.(string); ok {
			text = fmt.Sprintf("%q", s)
		}
		switch {
		case opaque.MatchString(name):
			text = fmt.Sprintf("a %T", v)
		case numbered.MatchString(name):
			text = digits.ReplaceAllString(text, "N")
		}
		text = pathToken.ReplaceAllString(text, "/TOKEN")
		f[name] = webhookID.ReplaceAllString(timestamp.ReplaceAllString(text, "TIME"), "msg_N")
	}
}

// decode returns the value of a JSON text, or nil.
func decode(text []byte) (value any) {
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	if !json.Valid(text) || decoder.Decode(&value) != nil {
		return nil
	}
	return value
}

// compare lists the old facts that have changed or are missing. An added field or header is no difference, but an
// added member of a list is, because it changes the list's length.
func compare(label string, before, after facts) (lines []string) {
	var missing []string // the members of these aren't listed again
	for _, name := range slices.Sorted(maps.Keys(before)) {
		got, ok := after[name]
		within := func(parent string) bool {
			return strings.HasPrefix(name, parent+".") || strings.HasPrefix(name, parent+"[")
		}
		if got == before[name] || slices.ContainsFunc(missing, within) {
			continue
		}
		if !ok {
			got, missing = "missing", append(missing, name)
		}
		lines = append(lines, fmt.Sprintf("%s: %s: %s -> %s", label, name, before[name], got))
	}
	return lines
}

// parseExceptions reads regular expressions, each of which has its reason in a comment directly above it.
func parseExceptions(text string) (exceptions []*regexp.Regexp, _ error) {
	previous := ""
	for i, line := range strings.Split(text, "\n") {
		if line != "" && !strings.HasPrefix(line, "#") {
			exception, err := regexp.Compile(line)
			if err != nil {
				return nil, fmt.Errorf("line %d: %w", i+1, err)
			}
			if strings.TrimLeft(previous, "# ") == "" || !strings.HasPrefix(previous, "#") {
				return nil, fmt.Errorf("line %d has no reason in a comment directly above it", i+1)
			}
			exceptions = append(exceptions, exception)
		}
		previous = line
	}
	return exceptions, nil
}

// check returns the differences that no exception matches, and the exceptions that match nothing.
func check(differences []string, exceptions []*regexp.Regexp) []string {
	problems := slices.DeleteFunc(slices.Clone(differences), func(line string) bool {
		return slices.ContainsFunc(exceptions, func(e *regexp.Regexp) bool { return e.MatchString(line) })
	})
	for _, exception := range exceptions {
		if !slices.ContainsFunc(differences, exception.MatchString) {
			problems = append(problems, "this exception matches nothing: "+exception.String())
		}
	}
	return problems
}

func TestComparison(t *testing.T) {
	for _, tt := range []struct{ name, before, after, allowed, want string }{
		{"added field", `{"a": 1}`, `{"a": 1, "b": 2}`, "", ""},
		{"removed field", `{"a": {"b": 1}}`, `{}`, "", "new: x.a: an object -> missing"},
		{"added member", `[1]`, `[1, 2]`, "", "new: x: a list of 1 -> a list of 2"},
		{"other number", `{"id": 1}`, `{"id": 62620650203389}`, "", ""},
		{"other type", `{"id": 1}`, `{"id": "1"}`, "", `new: x.id: N -> "N"`},
		{"other wording", `{"detail": "a"}`, `{"detail": "b"}`, "", ""},
		{"allowed", `1`, `2`, "# It was wrong.\n1 -> 2$", ""},
		{"unused exception", `1`, `1`, "# It was wrong.\n1 -> 2$", "this exception matches nothing: 1 -> 2$"},
		{"no reason", `1`, `2`, "# Another.\n\n1 -> 2$", "line 3 has no reason in a comment directly above it"},
	} {
		before := facts{}
		after := facts{}
		before.add("x", decode([]byte(tt.before)))
		after.add("x", decode([]byte(tt.after)))
		exceptions, err := parseExceptions(tt.allowed)
		got := strings.Join(check(compare("new", before, after), exceptions), "\n")
		if err != nil {
			got = err.Error()
		}
		if got != tt.want {
			t.Errorf("%s: got %q, want %q", tt.name, got, tt.want)
		}
	}
}
