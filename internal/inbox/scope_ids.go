package inbox

import "slices"

// Reach is a Scope with its names resolved to ids. It limits the rows that a caller may see and act on. A message
// requires access to its source. A delivery requires access to both its source and its handler. A nil *Reach allows
// everything.
type Reach struct {
	// Both lists are sorted. A nil list allows all ids, and an empty list allows none.
	Sources  []int64
	Handlers []int64
}

// Source reports whether r allows the source with this id.
func (r *Reach) Source(id int64) bool { return r == nil || has(r.Sources, id) }

// Handler reports whether r allows the handler with this id.
func (r *Reach) Handler(id int64) bool { return r == nil || has(r.Handlers, id) }

func has(ids []int64, id int64) bool {
	if ids == nil {
		return true
	}
	_, ok := slices.BinarySearch(ids, id)
	return ok
}

// Limit keeps only the deliveries to handlers that r allows.
func (m *MessageState) Limit(r *Reach) {
	m.Keep(func(id DeliveryID) bool { return r.Handler(id.Handler) })
}

// Keep removes the deliveries that aren't wanted, and recomputes the message's status from the remaining deliveries.
// If it removes all of them, the status is DONE, because the caller has nothing left to do.
func (m *MessageState) Keep(wanted func(DeliveryID) bool) {
	all := len(m.Deliveries)
	m.Deliveries = slices.DeleteFunc(m.Deliveries, func(d DeliveryState) bool { return !wanted(d.DeliveryID) })
	if len(m.Deliveries) == all {
		return
	}
	m.Status = Done
	m.Discarded = false
	if len(m.Deliveries) > 0 {
		statuses := make([]Status, len(m.Deliveries))
		for i, d := range m.Deliveries {
			statuses[i] = d.Status
		}
		m.Status, m.Discarded = MessageStatus(statuses...)
	}
}

// Limit removes the entries about handlers that the caller may not see. Events are checked by id against r, and
// NotRouted by name against s.
func (t *Timeline) Limit(r *Reach, s Scope) {
	t.Message.Limit(r)
	t.Events = slices.DeleteFunc(t.Events, func(e Event) bool {
		return e.Delivery.Handler != 0 && !r.Handler(e.Delivery.Handler)
	})
	t.NotRouted = slices.DeleteFunc(t.NotRouted, func(n NotRouted) bool { return !s.Handler(n.Handler) })
}
