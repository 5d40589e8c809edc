// Package long chooses between a test's usual size and the size of the long run, which TEST_LONG=1 turns on.
package long

import "os"

// Or returns large in the long run, and otherwise small.
func Or[T any](small, large T) T {
	if os.Getenv("TEST_LONG") != "" {
		return large
	}
	return small
}
