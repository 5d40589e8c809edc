package tally

// Swaps are the objects whose newest state an older event has overwritten at a handler, because the provider sent that
// event later. inboxd hasn't repaired them.
type Swaps struct {
	Count    int64
	AtLeast  bool   // counting has stopped
	State    int64  // the number of the latest overwritten message
	Obstacle string // why that one wasn't sent again, as a clause for people
}
