package inbox

import "time"

// Breaker configures a handler's circuit breaker. While the breaker is open, the handler gets only an occasional trial
// attempt. The zero value disables the breaker.
type Breaker struct {
	Failures int           // the number of failures that opens the breaker, 0 to 1000; 0 disables it
	Attempts int           // failures are counted over this many attempts, 0 to 1000; <= Failures means in a row
	Pause    time.Duration // the wait before each trial attempt
}

// OpenBreaker describes a handler's circuit breaker while it is open.
type OpenBreaker struct {
	HandlerID int64
	OpenedAt  time.Time    // set by the database; the reporting instance leaves it zero
	Reason    string       // the error of the latest attempt, in the form of Result.Error
	Cause     FailureCause // of that attempt
	Told      bool         // the reporting instance has already reported this opening
}
