package tally

import "time"

// Swaps are the objects whose newest state an older event has overwritten at a handler, because the provider sent that
// event later.
type Swaps struct {
	Count   int64
	AtLeast bool      // counting has stopped
	Sources []int64   // ids
	State   int64     // the number of the latest overwritten message
	Last    time.Time // when its key last had an acceptance
}
