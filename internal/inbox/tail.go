package inbox

import "slices"

// TailEvent is one event in the live stream: a message was stored, or a delivery failed, was parked or finished.
type TailEvent struct {
	Message  *MessageState  // the message's current state; nil for a delivery event
	Delivery *DeliveryState // the delivery's state at the time of the event
	After    string         // the cursor from which to resume after this event
}

// Tells reports whether an event matches the filter, and returns the event without the deliveries that Within
// excludes. It uses only the filter's statuses, source, handler, message type and Within.
func (f *Filter) Tells(e TailEvent) (TailEvent, bool) {
	if d := e.Delivery; d != nil {
		return e, f.matchesSourceAndType(d.SourceID, d.MessageType) && f.Within.Handler(d.DeliveryID.Handler) &&
			(f.HandlerID == 0 || d.DeliveryID.Handler == f.HandlerID) && f.HasStatus(d.Status)
	}
	if !f.matchesSourceAndType(e.Message.SourceID, e.Message.MessageType) {
		return e, false
	}
	m := *e.Message // copy, because other subscribers share the event
	m.Deliveries = slices.Clone(m.Deliveries)
	m.Limit(f.Within)
	e.Message = &m
	return e, f.Wants(&m)
}

// TellsOf returns the page with only the events that match the filter.
func (f *Filter) TellsOf(page TailPage) TailPage {
	var events []TailEvent
	for _, e := range page.Events {
		if e, ok := f.Tells(e); ok {
			events = append(events, e)
		}
	}
	page.Events = events
	return page
}

func (f *Filter) matchesSourceAndType(source int64, messageType string) bool {
	return (f.SourceID == 0 || source == f.SourceID) && f.Within.Source(source) &&
		(f.MessageType == "" || Match(f.MessageType, messageType))
}

// TailPage contains the events that one poll found after a cursor.
type TailPage struct {
	Events []TailEvent
	Next   string // the cursor for the next poll; set even if there are no events
	More   bool   // more events are already available
}
