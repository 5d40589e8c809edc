package api

import (
	"strconv"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/units"
)

// some returns a pointer to value. It returns nil for the zero value, so that the response omits the field.
func some[T comparable](value T) *T {
	var zero T
	if value == zero {
		return nil
	}
	return &value
}

func someTime(t time.Time) *time.Time {
	if t.IsZero() {
		return nil
	}
	t = t.UTC()
	return &t
}

func someDuration(d time.Duration) *string {
	if d == 0 {
		return nil
	}
	text := units.Exact(d)
	return &text
}

// or returns *p, or other if the optional field p was omitted.
func or[T any](p *T, other T) T {
	if p == nil {
		return other
	}
	return *p
}

// someMessage formats a message number. It returns nil for 0.
func someMessage(id int64) *string {
	if id == 0 {
		return nil
	}
	return some(inbox.FormatMessage(id))
}

// someDelivery formats a delivery id. It returns nil if the id has no handler, as for an unrouted message.
func someDelivery(id inbox.DeliveryID) *string {
	if id.Handler == 0 {
		return nil
	}
	return some(id.String())
}

// someNumber returns nil for 0.
func someNumber(id int64) *string {
	if id == 0 {
		return nil
	}
	return some(strconv.FormatInt(id, 10))
}
