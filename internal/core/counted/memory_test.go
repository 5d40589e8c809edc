// The race detector changes what a program allocates.

//go:build !race

package counted_test

import (
	"errors"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/inboxd/inboxd/internal/core/counted"
)

// TestMemoryOfALargeSelection has the pages of an erasure's dry run that has counted 1.39 million messages.
func TestMemoryOfALargeSelection(t *testing.T) {
	items := make([]counted.Item, 1_390_000)
	for i := range items {
		items[i].ID = int64(i + 1)
	}
	var pages []string
	for page := range slices.Chunk(items, 2000) {
		pages = append(pages, (&counted.Set{Action: counted.Erase, Items: page}).String())
	}
	erasure := strings.Join(pages, ",")

	for name, test := range map[string]struct {
		action, text string
		want         error
		most         uint64
	}{
		"an erasure":       {counted.Erase, erasure, nil, 48 << 20},
		"twice as much":    {counted.Erase, erasure + "," + erasure, counted.ErrTooLarge, 4 << 20},
		"as much in a job": {"retry", (&counted.Set{Action: "retry", Items: items}).String(), counted.ErrTooLarge, 4 << 20},
	} {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		set, err := counted.Parse(test.action, test.text)
		runtime.ReadMemStats(&after)

		if !errors.Is(err, test.want) || (err == nil && !slices.Equal(set.Items, items)) {
			t.Errorf("%s: Parse = %v, or other items than were written; want %v", name, err, test.want)
		}
		if got := after.TotalAlloc - before.TotalAlloc; got > test.most {
			t.Errorf("%s: Parse allocates %d MiB, want at most %d", name, got>>20, test.most>>20)
		}
	}
}
