package counted_test

import (
	"errors"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/core/counted"
)

// TestLargestDryRunFitsARequest spreads 100,000 deliveries over a billion messages and a thousand handlers.
func TestLargestDryRunFitsARequest(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(1, 2))
	set := counted.Set{Action: "retry"}
	var id int64
	for range 100_000 {
		id += 1 + random.Int64N(20_000)
		set.Items = append(set.Items, counted.Item{ID: id, Handler: 1 + random.Int64N(1000), Run: random.IntN(3) - 1})
	}

	text := set.String()
	if len(text) > 900<<10 {
		t.Errorf("the selection has %d bytes, but a request has at most 1 MiB", len(text))
	}
	parsed, err := counted.Parse("retry", text)
	if err != nil || !slices.Equal(parsed.Items, set.Items) {
		t.Errorf("Parse = %v, or other items than were written", err)
	}
}

func TestPages(t *testing.T) {
	t.Parallel()
	first := counted.Set{Action: "erase", Items: []counted.Item{{ID: 9}, {ID: 3}}, Rest: &counted.Rest{After: 5, Top: 20}}
	last := counted.Set{Action: "erase", Items: []counted.Item{{ID: 9}, {ID: 7}}}

	stopped, err := counted.Parse("erase", first.String())
	if err != nil || stopped.Rest.Has(5) || !stopped.Rest.Has(6) || stopped.Rest.Has(20) {
		t.Errorf("Parse = %+v, %v; want the messages 6 to 19 as the rest", stopped, err)
	}
	all, err := counted.Parse("erase", first.String()+","+last.String())
	if err != nil || all.Rest.Has(6) || !slices.Equal(all.Between(3, 0), []counted.Item{{ID: 7}, {ID: 9}}) {
		t.Errorf("Parse = %+v, %v; want 3, 7 and 9, and no rest", all, err)
	}
}

func TestParseRefuses(t *testing.T) {
	t.Parallel()
	valid := (&counted.Set{Action: "retry", Items: []counted.Item{{ID: 1}}}).String()
	large := (&counted.Set{Action: "retry", Items: make([]counted.Item, 100_000)}).String()
	for name, c := range map[string]struct {
		text string
		want error
	}{
		"other text":        {"all", counted.ErrMalformed},
		"a cut text":        {valid[:len(valid)-4], counted.ErrMalformed},
		"an empty page":     {valid + ",", counted.ErrMalformed},
		"too many items":    {strings.Repeat(large+",", 20) + large, counted.ErrTooLarge},
		"a discard's count": {(&counted.Set{Action: "discard"}).String(), counted.ErrOtherAction},
	} {
		if _, err := counted.Parse("retry", c.text); !errors.Is(err, c.want) {
			t.Errorf("%s: Parse = %v, want %v", name, err, c.want)
		}
	}
}
