package inbox

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
)

// TestTextAgainstContains uses a small alphabet, so that partial matches overlap.
func TestTextAgainstContains(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	draw := func(n int) (plain, spelled string) {
		for range n {
			spellings := [][]string{{"a", "A", `\u0061`}, {"b", "%42"}, {",", " ,", ",\n ", "%2C"}}[random.IntN(3)]
			plain, spelled = plain+spellings[0], spelled+spellings[random.IntN(len(spellings))]
		}
		return plain, spelled
	}
	for range 20000 {
		text, _ := draw(1 + random.IntN(6))
		plain, body := draw(random.IntN(40))
		if got, want := NewText(text).in([]byte(body)), strings.Contains(plain, text); got != want {
			t.Fatalf("%q is in %q: %t, want %t", text, body, got, want)
		}
	}
}

// BenchmarkTextNearMatch searches a body that almost matches at each place.
func BenchmarkTextNearMatch(b *testing.B) {
	m := &Message{Body: bytes.Repeat([]byte("a"), 10<<20)}
	for _, length := range []int{3, 20, 200} {
		b.Run(fmt.Sprint(length), func(b *testing.B) {
			text := NewText(strings.Repeat("a", length-1) + "b")
			for b.Loop() {
				text.In(m, "")
			}
		})
	}
}
