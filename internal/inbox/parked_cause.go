package inbox

import "time"

// ClassUnknown is used when no class was recorded, because a different release parked the delivery.
const ClassUnknown Class = "unknown"

// NoAnswer is the status by which a filter selects attempts that got no response. A status of 0 selects all attempts.
const NoAnswer = -1

// ParkedCause is a group of one handler's parked deliveries whose last attempts failed in the same way.
type ParkedCause struct {
	Handler        string
	Class          Class
	ResponseStatus int // 0 if there was no response
	Count          Count
	Oldest, Newest time.Time // the range of receipt times of the counted messages

	// These fields describe the newest delivery in the group.
	Example      DeliveryID
	LastError    string
	ResponseBody []byte // the start of the response body

	MessageTypes []string // the types of the newest messages, sorted
}
