package tally

import "time"

// Instance is what a running instance last reported about itself.
type Instance struct {
	Name      string    `json:"-"`
	At        time.Time `json:"-"` // the time of the report
	StartedAt time.Time `json:"started_at"`
	Roles     []string  `json:"roles"`
	Ready     bool      `json:"ready"` // it reaches the database, and isn't shutting down

	StartedOffline bool `json:"started_offline,omitempty"` // its first report has failed

	// Schema is the newest schema that the instance's build knows. A migration refuses to run beside one that is too
	// old. 0.5.0 reports none.
	Schema int64 `json:"schema,omitempty"`
	// SheetKeys is always true. 0.5.0 takes an instance without it for 0.4.7, and indexes the stored messages again.
	SheetKeys bool `json:"sheet_keys,omitempty"`

	Keys []string `json:"keys"` // the fingerprints of the encryption keys

	Faults   Faults          `json:"faults"`
	Failures []Failure       `json:"failures,omitempty"`
	Tasks    map[string]Task `json:"tasks,omitempty"` // by name

	// Slots has, by handler id, how many requests the instance sends at a time, if that is below the concurrency.
	Slots map[int64]int `json:"slots,omitempty"`
	// Rises has, by handler id, the slots of the handlers that have a max_concurrency.
	Rises map[int64]Rise `json:"rises,omitempty"`
}

// SlotReport returns an instance's Slots and Rises.
type SlotReport func() (lowered map[int64]int, rises map[int64]Rise)

// Rise describes the slots that one instance has for a handler with a max_concurrency.
type Rise struct {
	Slots    int      `json:"slots"`
	Obstacle Obstacle `json:"obstacle,omitempty"` // "" if the slots are at the maximum, or on their way to it
}

// Obstacle is the reason why a handler's slots don't rise.
type Obstacle string

// The obstacles.
const (
	SlotsUnused Obstacle = "unused"      // the present slots aren't all in use
	Throttled   Obstacle = "throttled"   // the handler has answered 429
	Failures    Obstacle = "failures"    // many requests have failed, or more than before a rise
	SlowRequest Obstacle = "slow"        // a request has taken over a third of the timeout
	SlowerRisen Obstacle = "slower"      // the answers have slowed down with more slots
	CatchingUp  Obstacle = "catching_up" // the handler gets a backlog faster than its messages have arrived
)

// Task has the latest results of a running background task.
type Task struct {
	SucceededAt  time.Time `json:"ok,omitzero"` // the key is short, because each report has it for each task
	FailedAt     time.Time `json:"failed_at,omitzero"`
	FailingSince time.Time `json:"failing_since,omitzero"` // zero unless the latest run has failed
	Error        string    `json:"error,omitempty"`        // of the run at FailedAt
}

// Faults are the sources and handlers whose stored secrets an instance can't use.
type Faults struct {
	Version  int64   `json:"version"`            // of the snapshot that was checked; 0 if none was loaded
	Sources  []int64 `json:"sources,omitempty"`  // sorted
	Handlers []int64 `json:"handlers,omitempty"` // sorted

	Cause     string `json:"cause,omitempty"`      // the most frequent one; it contains no secret
	SameCause int    `json:"same_cause,omitempty"` // the number of sources and handlers that have it
}

// Failure is a time during which every try of one of an instance's tasks has failed.
type Failure struct {
	Task  string    `json:"task"`
	Since time.Time `json:"since"`
	Until time.Time `json:"until"`
	Over  bool      `json:"over,omitempty"` // a later try has succeeded
	Error string    `json:"error"`
}
