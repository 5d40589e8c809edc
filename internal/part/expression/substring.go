package expression

import (
	"math/bits"
	"math/rand/v2"
	"strings"
)

// maxShortPart is the length up to which the package strings searches for a substring. For a longer one its time can be
// the product of both lengths, and a sender can choose both strings.
const maxShortPart = 64

// index is strings.Index in linear time. It uses Rabin-Karp with a random base, so a sender can't prepare collisions.
func index(text, part string) int {
	if len(part) <= maxShortPart || len(part) >= len(text) {
		return strings.Index(text, part)
	}
	const prime = 1<<61 - 1
	multiplyAdd := func(a, b, c uint64) uint64 {
		high, low := bits.Mul64(a, b)
		return (high<<3 + low>>61 + low&prime + c) % prime // 2^61 is 1 modulo prime
	}
	base := rand.Uint64N(prime)
	var wanted, hash uint64
	power := uint64(1)
	for i := range len(part) {
		wanted = multiplyAdd(wanted, base, uint64(part[i]))
		hash = multiplyAdd(hash, base, uint64(text[i]))
		power = multiplyAdd(power, base, 0)
	}
	for start, end := 0, len(part); ; start, end = start+1, end+1 {
		if hash == wanted && text[start:end] == part {
			return start
		}
		if end == len(text) {
			return -1
		}
		hash = multiplyAdd(hash, base, multiplyAdd(prime-power, uint64(text[start]), uint64(text[end])))
	}
}

// splitLong is strings.Split in linear time, for a separator that is longer than maxShortPart.
func splitLong(text, separator string) (parts []string) {
	for {
		i := index(text, separator)
		if i < 0 {
			return append(parts, text)
		}
		parts = append(parts, text[:i])
		text = text[i+len(separator):]
	}
}
