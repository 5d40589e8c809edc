// Package instant picks the earliest or the latest of several times, as min and max do for numbers.
package instant

import (
	"slices"
	"time"
)

// Latest returns the latest of the times. There must be at least one.
func Latest(times ...time.Time) time.Time { return slices.MaxFunc(times, time.Time.Compare) }

// Earliest returns the earliest of the times. There must be at least one.
func Earliest(times ...time.Time) time.Time { return slices.MinFunc(times, time.Time.Compare) }

// EarliestSet returns the earlier of two times, where the zero time means that one isn't set.
func EarliestSet(a, b time.Time) time.Time {
	if a.IsZero() || (!b.IsZero() && b.Before(a)) {
		return b
	}
	return a
}
