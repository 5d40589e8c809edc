package providers

import "time"

// maxAhead is the most by which an event's time may be later than its request. Clocks differ by minutes, and a local
// time without a zone is read as UTC, which can put it 14 hours ahead.
const maxAhead = 24 * time.Hour

// firstEvent is earlier than any webhook. An unset time is usually in the year 1, 1900 or 1970.
var firstEvent = time.Date(1971, 1, 1, 0, 0, 0, 0, time.UTC)

// canBe reports whether an event time is plausible for a request received at now. After an event time far in the
// future, every later message with the same ordering key would count as late.
func canBe(event, now time.Time) bool {
	return !event.Before(firstEvent) && (now.IsZero() || event.Sub(now) <= maxAhead)
}
