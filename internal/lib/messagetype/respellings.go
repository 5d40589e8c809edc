package messagetype

import (
	"slices"
	"strings"
)

// Respelling is a received type of which a subscribed one is probably a misspelling. Meant is the result of Respell.
type Respelling struct{ Received, Meant string }

// Respellings returns, by subscribed type, what Respell finds among the received types, in their order. It compares
// only the pairs that have a variant in common, so its work grows with the sum of the two lists.
func Respellings(subscribed, received []string) map[string][]Respelling {
	whole := variantIndex{}
	prefixes := variantIndex{}
	for _, text := range slices.Compact(slices.Sorted(slices.Values(subscribed))) {
		if prefix, isGlob := strings.CutSuffix(text, "*"); isGlob && prefix != "" {
			prefixes.add(letters(prefix), text)
		} else {
			whole.add(letters(text), text)
		}
	}
	found := make(map[string][]Respelling)
	var near []string
	for _, text := range received {
		all := letters(text)
		near = whole.appendNear(near[:0], all)
		n := 0 // the letters before the present byte; Respell finds nothing in a prefix that isn't ASCII
		for i := 0; i < len(text) && n <= len(all) && len(prefixes) > 0; i++ {
			if strings.IndexByte(separators, text[i]) < 0 {
				n++
			} else {
				near = prefixes.appendNear(near, all[:n])
			}
		}
		slices.Sort(near)
		for _, candidate := range slices.Compact(near) {
			if meant, similar := Respell(candidate, text); similar {
				found[candidate] = append(found[candidate], Respelling{Received: text, Meant: meant})
			}
		}
	}
	return found
}

// variantIndex finds types by the length of their letters, and then by the variants of those letters.
type variantIndex map[int]map[string][]string

func (index variantIndex) add(letters, text string) {
	byVariant := index[len(letters)]
	if byVariant == nil {
		byVariant = make(map[string][]string)
		index[len(letters)] = byVariant
	}
	eachVariant(letters, func(variant []byte) { byVariant[string(variant)] = append(byVariant[string(variant)], text) })
}

// appendNear appends the types that have a variant in common with the letters. It may append one several times.
func (index variantIndex) appendNear(near []string, letters string) []string {
	for length := len(letters) - 1; length <= len(letters)+1; length++ {
		if byVariant := index[length]; byVariant != nil {
			eachVariant(letters, func(variant []byte) { near = append(near, byVariant[string(variant)]...) })
		}
	}
	return near
}

// eachVariant passes on the letters, and what remains of them without any one. Two texts that differ by one edit have
// such a variant in common. Digits stay, because another number is no misspelling. use must not keep its argument.
func eachVariant(letters string, use func(variant []byte)) {
	variant := []byte(letters)
	use(variant)
	for i := len(letters) - 1; i >= 0; i-- {
		if letters[i] < '0' || letters[i] > '9' {
			use(append(variant[:i], letters[i+1:]...))
		}
	}
}
