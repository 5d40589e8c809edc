package providers

import (
	"strings"
	"time"
)

// maxAhead is the most by which an event's time may be later than its request. Clocks differ by minutes, and a local
// time without a zone is read as UTC, which can put it 14 hours ahead.
const maxAhead = 24 * time.Hour

// firstEvent is earlier than any webhook. An unset time is usually in the year 1, 1900 or 1970.
var firstEvent = time.Date(1971, 1, 1, 0, 0, 0, 0, time.UTC)

// isPlausibleEventTime reports whether an event time is plausible for a request received at now. After an event time
// far in the future, every later message with the same ordering key would count as late.
func isPlausibleEventTime(event, now time.Time) bool {
	return !event.Before(firstEvent) && (now.IsZero() || event.Sub(now) <= maxAhead)
}

// compile returns a function that reads the event time. That function returns zero if there is no plausible time.
func (s *eventTimeSpec) compile(b *compiler) func(*requestState) time.Time {
	if len(s.from) == 0 {
		return func(*requestState) time.Time { return time.Time{} }
	}
	readings := make([]textReader, len(s.from))
	for i, t := range s.from {
		readings[i] = t.compile(b)
	}
	return func(c *requestState) time.Time {
		var unread template
		for i, read := range readings {
			text, ok := read(c)
			if !ok {
				continue
			}
			parsed := false
			for _, unit := range s.units {
				t, ok := parseEventTime(unit, text)
				if ok && isPlausibleEventTime(t, c.req.Now) {
					return t
				}
				parsed = parsed || ok
			}
			if !parsed {
				unread = s.from[i]
			}
		}
		if unread != nil {
			c.remark("event_time: %s is not a time in the unit %s, so the message has no event time",
				unread, strings.Join(s.units, " or "))
		}
		return time.Time{}
	}
}
