package messagetype

import (
	"regexp"
	"strings"

	"github.com/inboxd/inboxd/internal/lib/editdistance"
)

const (
	separators = "._-/: "

	shortWord = 3  // up to this length, any edit may give another word
	longWord  = 10 // from this length, one edit hardly ever does
)

var (
	plainType = regexp.MustCompile(`^[\w./: -]+$`)
	word      = regexp.MustCompile(`[A-Z]*[a-z]+|[A-Z]+|\d+`)
)

// Respell reports whether a subscribed type is probably a misspelling of a received one, and returns the spelling that
// matches. The subscribed type may end with a separator and *, as in invoices.*.
func Respell(subscribed, received string) (string, bool) {
	prefix, isGlob := strings.CutSuffix(subscribed, "*")
	if !isGlob || prefix == "" {
		return received, nearlyEqual(subscribed, received)
	}
	separator := prefix[len(prefix)-1:]
	parts := strings.SplitAfter(received, separator)
	n := strings.Count(prefix, separator)
	if !strings.Contains(separators, separator) || len(parts) <= n {
		return "", false
	}
	received = strings.Join(parts[:n], "")
	return received + "*", nearlyEqual(prefix, received)
}

// nearlyEqual reports whether two types differ only in letter case, in separators, and in the spelling of one word.
func nearlyEqual(a, b string) bool {
	lettersA := letters(a)
	lettersB := letters(b)
	if a == b || len(lettersA) > len(lettersB)+1 || len(lettersB) > len(lettersA)+1 ||
		editdistance.Between(lettersA, lettersB) > 1 || !plainType.MatchString(a) || !plainType.MatchString(b) {
		return false
	}
	if lettersA == lettersB {
		return true
	}
	wordsA := word.FindAllString(a, -1)
	wordsB := word.FindAllString(b, -1)
	if len(wordsA) != len(wordsB) {
		return false
	}
	for i := range wordsA {
		if x, y := strings.ToLower(wordsA[i]), strings.ToLower(wordsB[i]); x != y {
			return sameWord(x, y)
		}
	}
	return false
}

// letters returns a type in lower case and without separators.
func letters(text string) string {
	return strings.ToLower(strings.Join(strings.FieldsFunc(text, func(r rune) bool {
		return strings.ContainsRune(separators, r)
	}), ""))
}

// sameWord reports whether two different words are spellings of one. A single edit doesn't prove that: packed and
// picked, or contact and contract, are real types of one provider.
func sameWord(short, long string) bool {
	if len(short) > len(long) {
		short, long = long, short
	}
	at := 0
	for at < len(short) && short[at] == long[at] {
		at++
	}
	isNumber := long[0] <= '9'
	switch {
	case at == 0, isNumber, len(short) <= shortWord, editdistance.Between(short, long) > 1:
		return false
	case len(long) >= longWord:
		return true
	case len(short) == len(long):
		swapped, pair := short[at+1:] != long[at+1:], short[at:at+1]+long[at:at+1]
		return swapped || pair == "sz" || pair == "zs"
	}
	extra := long[at : at+1]
	doubled := long[at] == long[at-1]
	isEnding := at == len(short) && strings.Contains("sd", extra)
	return doubled || isEnding || strings.Contains("aeiou", extra)
}
