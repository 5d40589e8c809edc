package inbox

import (
	"fmt"
	"strings"
)

// Status is the state of a delivery. The first five statuses belong to unfinished deliveries, and the rest to
// outcomes.
type Status string

// The statuses, in order of precedence. A message's status is the first one that any of its deliveries has.
const (
	ManualRequired Status = "MANUAL_REQUIRED" // parked: no retries are left, or the failure is permanent
	Processing     Status = "PROCESSING"      // claimed by a processor
	Failed         Status = "FAILED"          // an attempt failed; the next one is due at next_retry_time
	Pending        Status = "PENDING"         // not attempted yet, or retried by an operator
	Waiting        Status = "WAITING"         // waiting for an earlier message in its lane
	Done           Status = "DONE"
	Discarded      Status = "DISCARDED" // discarded by an operator, superseded, or the handler was deleted
	Duplicate      Status = "DUPLICATE" // an earlier message has the same business key
	Unrouted       Status = "UNROUTED"  // no handler subscribed
)

// Statuses lists every status.
func Statuses() []Status {
	return []Status{ManualRequired, Processing, Failed, Pending, Waiting, Done, Discarded, Duplicate, Unrouted}
}

// Finished reports whether a delivery with this status has ended. Such a delivery is stored in the outcome table.
func (s Status) Finished() bool {
	switch s {
	case Done, Discarded, Duplicate, Unrouted:
		return true
	}
	return false
}

// Word returns the status as a word of a sentence, such as "parked".
func (s Status) Word() string {
	if s == ManualRequired {
		return "parked"
	}
	return strings.ToLower(string(s))
}

// DeliveryID identifies the delivery of one message to one handler.
type DeliveryID struct {
	Message int64
	Handler int64
}

// String returns the public id, "{message}.{handler}".
func (d DeliveryID) String() string { return fmt.Sprintf("%d.%d", d.Message, d.Handler) }

// ParseDelivery parses a public delivery id. It returns ErrNotFound if s is not a valid id.
func ParseDelivery(s string) (DeliveryID, error) {
	message, handler, ok := strings.Cut(s, ".")
	if !ok {
		return DeliveryID{}, ErrNotFound
	}
	m, err := ParseMessage(message)
	if err != nil {
		return DeliveryID{}, err
	}
	h, err := ParseMessage(handler)
	if err != nil {
		return DeliveryID{}, err
	}
	return DeliveryID{Message: m, Handler: h}, nil
}
