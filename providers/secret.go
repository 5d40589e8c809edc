package providers

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/saved"
)

// secretSpec is a sheet's description of a secret.
type secretSpec struct {
	named
	begins []string       // the public prefixes of the vendor's secrets
	found  *regexp.Regexp // finds a secret with such a prefix; nil if there are no prefixes
	not    []commonMistake
}

// commonMistake is another value from the vendor that users enter by mistake, such as an API key.
type commonMistake struct {
	what string
	word *regexp.Regexp
}

func (s *secretSpec) members(r *reader) map[string]func(node) {
	return map[string]func(node){
		"about": r.text(&s.about),
		"begins": func(n node) {
			r.oneOrMore(&s.begins)(n)
			if len(s.begins) == 0 || slices.Contains(s.begins, "") {
				r.fail(n, "must not be empty")
				return
			}
			texts := make([]string, len(s.begins))
			for i, text := range s.begins {
				texts[i] = regexp.QuoteMeta(text)
			}
			s.found = regexp.MustCompile(`(?:^|\W)((?:` + strings.Join(texts, "|") + `)()[\w+/=-]*)`)
		},
		"not": func(n node) {
			if !r.is(n, kindObject) {
				return
			}
			s.not = make([]commonMistake, len(n.fields))
			for i, f := range n.fields {
				s.not[i].what = f.name
				r.pattern(&s.not[i].word)(f.value)
			}
		},
	}
}

// read returns the possible meanings of an entered text: first the secret inside it, then the text unchanged, because
// a user-chosen secret may contain quotes. The warning says what the text appears to be instead of a secret, without
// quoting it. Such a text still verifies requests, because test setups use placeholders. Only an empty secret is an
// error.
func (s *secretSpec) read(text string) (readings []string, warning string, err error) {
	text = saved.Trim(text)
	secret, wrong := s.find(text)
	if secret == "" {
		secret = unwrap(text)
		wrong = cmp.Or(wrong, s.whyNotSecret(secret))
	}
	if wrong != "" {
		warning = fmt.Sprintf("is %s; enter %s", wrong, cmp.Or(s.about, "the secret itself"))
	}
	switch empty := isEmpty(secret) || wrong == emptyVariable; {
	case empty && warning != "":
		return nil, "", errors.New(warning)
	case empty:
		return nil, "", errEmptySecret
	}
	return slices.Compact([]string{secret, text}), warning, nil
}

// purposeOf returns the sheet's description of a source's secret, and the secret's text. An additional secret, which
// doesn't verify requests, is entered as name=secret.
func (s *spec) purposeOf(secret inbox.Secret) (about *secretSpec, text string, verifies bool) {
	text = saved.Trim(secret.Reveal())
	if len(s.secrets) == 0 {
		return &secretSpec{}, text, true
	}
	for i := 1; i < len(s.secrets); i++ {
		if value, ok := strings.CutPrefix(text, s.secrets[i].name+"="); ok {
			return &s.secrets[i], saved.Trim(value), false
		}
	}
	return &s.secrets[0], text, true
}

// AdditionalSecretName returns the name of a secret that is entered as name=secret. It returns "" for a secret that
// verifies requests. A reference must already be resolved.
func (c *Catalog) AdditionalSecretName(src *inbox.Source, secret inbox.Secret) string {
	configured, _, err := c.configured(src)
	if err != nil {
		return "" // Configure reports it
	}
	if about, _, verifies := configured.purposeOf(secret); !verifies {
		return about.name
	}
	return ""
}

// additionalSecrets returns the secrets that are entered as name=secret.
func (s *spec) additionalSecrets() []secretSpec { return s.secrets[min(1, len(s.secrets)):] }

// additionalSecretsHint continues an error about a secret, which may be an additional one without its name.
func (s *spec) additionalSecretsHint() (hint string) {
	for _, secret := range s.additionalSecrets() {
		hint += fmt.Sprintf("; if it is the %[1]s, enter it as %[1]s=KEY", secret.name)
	}
	return hint
}

// SecretWarnings reports the secrets and passwords of a source that look like something else, such as a placeholder or
// an API key. Configure accepts them. References must already be resolved. Warnings never contain a secret.
func (c *Catalog) SecretWarnings(src *inbox.Source) []*inbox.InvalidError {
	configured, _, err := c.configured(src)
	if err != nil {
		return nil // Configure reports it
	}
	var warnings []*inbox.InvalidError
	check := func(field string, about *secretSpec, text string) {
		if _, warning, _ := about.read(text); warning != "" {
			warnings = append(warnings, &inbox.InvalidError{Field: field, Detail: warning})
		}
	}
	for i, secret := range src.Secrets {
		about, text, _ := configured.purposeOf(secret)
		check(secretField(i), about, text)
	}
	for _, key := range src.AccessKeys {
		if key.Basic() {
			check("access.password", &secretSpec{}, key.Secret.Reveal())
		}
	}
	return warnings
}

// minExtractedLength is the minimum length of a secret that is extracted from surrounding text. A shorter match may be
// only the beginning of a secret, which could be guessed.
const minExtractedLength = 16

var (
	severalWords = regexp.MustCompile(`^[\w+/=-]+(?:\s+[\w+/-]+=*)+$`)
	truncated    = regexp.MustCompile(`^(?:[…•●]|\.{3}|\*{3})`)
	example      = regexp.MustCompile(`(?i)^(?:x{4,}(?:\W|$)|your_|\$?[<{[])`) // matches the text after the prefix
	// afterSecret matches what can follow a complete secret: white space, a quotation mark, or a delimiter.
	afterSecret = regexp.MustCompile("^(?:$|[\\s\"'`“”‘’»<>,;)\\]}&|#%\\\\]|[.:!?](?:\\s|$))")
	unescaped   = strings.NewReplacer(`\_`, "_", `\/`, "/")
)

// find extracts a secret with one of the vendor's prefixes from text, or describes what is wrong with it. Both results
// are empty if the text contains no such secret.
func (s *secretSpec) find(text string) (secret, wrong string) {
	if s.found == nil {
		return "", ""
	}
	text = unescaped.Replace(text)
	for _, begin := range s.begins {
		if rest, ok := strings.CutPrefix(text, strings.ToUpper(begin[:1])+begin[1:]); ok {
			text = begin + rest // phones and word processors capitalize the first letter
		}
	}
	if encoded, err := base64.StdEncoding.DecodeString(text); err == nil && s.hasPrefix(string(encoded)) {
		text = saved.Trim(string(encoded)) // kubectl shows secrets in base64
	}
	for _, at := range s.found.FindAllStringSubmatchIndex(text, -1) {
		word, rest := text[at[2]:at[3]], text[at[3]:]
		switch {
		case truncated.MatchString(rest), example.MatchString(text[at[4]:]):
			wrong = "a placeholder, or truncated"
		case len(word) < minExtractedLength || !afterSecret.MatchString(rest) || word == secret:
		case secret != "":
			return "", "several secrets, which must be entered separately"
		default:
			secret = word
		}
	}
	switch {
	case len(text) > 2*minExtractedLength && s.hasPrefix(text) && severalWords.MatchString(text):
		return "", "split into several lines or words"
	case secret != "":
		return secret, ""
	}
	return "", wrong
}

// hasPrefix reports whether a text begins with one of the vendor's prefixes.
func (s *secretSpec) hasPrefix(text string) bool {
	return slices.ContainsFunc(s.begins, func(begin string) bool { return strings.HasPrefix(text, begin) })
}

const emptyVariable = "a variable's name without a value"

// placeholderTexts match texts that are not secrets. No secret generator produces them, and users are unlikely to
// choose them.
var placeholderTexts = []struct {
	text *regexp.Regexp
	what string
}{
	{regexp.MustCompile(`[•●]{2}|\*{6}`), "the mask that a page shows before the secret is revealed"},
	{
		regexp.MustCompile(`^(?:\$[A-Z]+(?:_[A-Z]+)+|\$\{\w+\}|%[A-Z]+(?:_[A-Z]+)+%|\{\{[\w .-]+\}\})$`),
		"a variable that was not expanded",
	},
	{regexp.MustCompile(`^(?:export\s+\w+|[A-Z]+(?:_[A-Z]+)+)\s*=$`), emptyVariable},
	{regexp.MustCompile(`^<[A-Za-z]+(?:[ _-][A-Za-z]+)*>$`), "a placeholder"},
}

// unprefixedTexts match texts that can't be a secret if the vendor's secrets have a fixed prefix.
var unprefixedTexts = []struct {
	text *regexp.Regexp
	what string
}{
	{regexp.MustCompile(`^https?://\S+$`), "a URL"},
	// Base64 may begin with a slash.
	{
		regexp.MustCompile(`^(?:/(?:run|etc|var|home|mnt|opt|tmp|secrets|Users)/|~/|\./|[A-Z]:\\)[\w./\\ -]+$`),
		"a file name",
	},
	{regexp.MustCompile(`^op://`), "a 1Password reference"},
	{regexp.MustCompile(`\x00`), "binary data"}, // a Word file, or UTF-16 without a byte order mark
	{regexp.MustCompile(`(?s)(?:[:,]|=[^=\s]).*\n|\n.*(?:[:,]|=[^=\s])`), "a file that doesn't contain the secret"},
	{regexp.MustCompile(`^(?:[A-Z]+_)*(?:WEBHOOK|SIGNING|ENDPOINT)_(?:SECRET|KEY)$`), "a variable's name"},
}

// whyNotSecret describes what a text is if it is not a secret. It returns "" if the text may be a secret.
func (s *secretSpec) whyNotSecret(text string) string {
	notOfWord := func(r rune) bool { return r != '_' && r != '-' && !unicode.IsLetter(r) && !unicode.IsDigit(r) }
	for word := range strings.FieldsFuncSeq(text, notOfWord) {
		for _, other := range s.not {
			if other.word.MatchString(word) {
				return other.what
			}
		}
	}
	known := placeholderTexts
	if s.found != nil {
		known = slices.Concat(placeholderTexts, unprefixedTexts)
	}
	for _, fake := range known {
		if fake.text.MatchString(text) {
			return fake.what
		}
	}
	return ""
}

var (
	comments   = regexp.MustCompile(`(?m)^\s*(?:#|// ).*\n`)
	assignment = regexp.MustCompile(`(?is)^(?:export\s+|set\s+|\$env:)?["']?` +
		`[\w.-]*(?:secret|token|key|pass|hook|hmac|sign)[\w.-]*["']?(?:\s*=\s*|:\s+)([^\s=].*)$`)
)

// unwrap removes what surrounds a value in a settings file: preceding comments, its name, and quotation marks.
func unwrap(text string) string {
	text = saved.Trim(comments.ReplaceAllString(text, ""))
	if value := assignment.FindStringSubmatch(text); value != nil {
		text = value[1]
	}
	text = saved.Unquoted(text)
	if strings.Contains(text, "-----BEGIN ") {
		text = strings.ReplaceAll(text, `\n`, "\n") // such files store a key on one line
	}
	return text
}

// Passwords returns the possible meanings of an entered password: the password inside the text, and the text
// unchanged. It returns an error if the password is empty.
func Passwords(text string) ([]string, error) {
	read, _, err := (&secretSpec{}).read(text)
	return append(read, text), err
}

// secretPrefixes are public prefixes of secrets.
var secretPrefixes = []string{"v1,", "whsec_", "whpk_", "whsk_", "bearer ", "basic "}

// unsetValues are texts that programs print when a secret is unset.
var unsetValues = []string{"null", "undefined", "none", "nil", "(null)", "[object object]", "bearer", "basic", "og=="}

var errEmptySecret = errors.New("is empty: it has no secret part; enter the complete secret")

// isEmpty reports whether an entered secret or password has no secret part.
func isEmpty(text string) bool {
	text = strings.ToLower(strings.TrimFunc(text, isFiller))
	for _, before := range secretPrefixes {
		text = strings.TrimFunc(strings.TrimPrefix(text, before), isFiller)
	}
	return slices.Contains(unsetValues, text) ||
		text == "" || text == "v1" || text == "whsec" || text == "whpk" || text == "whsk"
}

// isFiller reports whether a character is invisible, a quotation mark, or a masking character.
func isFiller(r rune) bool {
	return unicode.IsSpace(r) || !unicode.IsGraphic(r) || unicode.In(r, unicode.Other_Default_Ignorable_Code_Point) ||
		strings.ContainsRune("\u2800\"'`“”„‘’‚«»*•●….\ufffc", r)
}

// checkKey refuses an HMAC key of only zeros. It equals the empty key, because RFC 2104, section 2, pads with zeros.
func checkKey(key []byte) error {
	if len(bytes.Trim(key, "\x00")) == 0 {
		return errors.New("is empty: it contains only zeros")
	}
	return nil
}
