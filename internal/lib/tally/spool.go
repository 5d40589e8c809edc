package tally

import "time"

// Spool is the measurement of a folder or bucket in which requests wait for the database.
type Spool struct {
	ID       string
	Location string // its URL
	Instance string // the one that has measured it
	MaxBytes int64
	Error    string // why that instance can't empty it; "" if it can
	InUse    bool   // instances may write to it after this measurement

	MeasuredAt time.Time
	GainedAt   time.Time // when it was last empty, or the age of its oldest file last fell

	Files, Requests, Bytes  int64     // what waits for the database
	OldestAt                time.Time // when the oldest of those files was written; zero if there is none
	HeldFiles, HeldRequests int64     // what waits for an operator
}

// Age returns how long the oldest file has waited for the database, or 0 if there is none.
func (s *Spool) Age(now time.Time) time.Duration {
	if s.OldestAt.IsZero() {
		return 0
	}
	return max(now.Sub(s.OldestAt), 0)
}
