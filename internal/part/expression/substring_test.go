package expression

import (
	"encoding/json"
	"math/rand/v2"
	"strings"
	"testing"
)

// TestLongSubstrings compares the functions that search for a long substring with the package strings.
func TestLongSubstrings(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(1, 2))
	text := func(pieces int) (s string) {
		for range pieces {
			s += []string{repeat("a", 30), repeat("aé", 15), "b"}[random.IntN(3)]
		}
		return s
	}
	transformer := newTransformer(t)
	for range 500 {
		whole := text(random.IntN(40))
		part := text(1 + random.IntN(4))
		body, _ := json.Marshal([]string{whole, part})
		want, _ := json.Marshal([]any{
			strings.Contains(whole, part), strings.Split(whole, part), strings.ReplaceAll(whole, part, "-"),
		})
		got, err := transformed(t, transformer,
			`[body[0].contains(body[1]), body[0].split(body[1]), body[0].replace(body[1], "-")]`, string(body))
		if got != string(want) {
			t.Fatalf("on %s: Transform = %s, %v, want %s", body, got, err, want)
		}
	}
}
