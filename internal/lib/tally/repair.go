package tally

import "time"

// Repair is what the notices of an incident tell operators to do at a source or handler. Unlike a summary, it isn't
// stored with the incident.
type Repair struct {
	Commands  []string // for the findings that explain the trouble, in order; none of them can do harm
	Leftovers []Leftover
}

// Leftover is a finding that waits for a person, but keeps no incident open.
type Leftover struct {
	Text     string    // sentences
	Commands []string  // as in Repair
	Last     time.Time // of its latest event
	Unproven bool      // a stranger's requests may have caused it
}
