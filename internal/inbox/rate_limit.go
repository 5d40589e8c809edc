package inbox

import "time"

// PaceAsk requests permission for attempts to a handler that has a rate limit.
type PaceAsk struct {
	HandlerID int64
	Rate      float64 // attempts per second across all instances; must be positive
	Wanted    int     // the maximum number of attempts to grant
}

// Pace is the number of attempts that a handler's rate limit grants to an instance.
type Pace struct {
	HandlerID int64
	Given     int           // from 0 to PaceAsk.Wanted
	Next      time.Duration // the time until another attempt is available
}
