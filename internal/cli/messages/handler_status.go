package messages

import "github.com/inboxd/inboxd/client"

// atHandler returns a message with the status of its delivery to a handler, in place of the combined status of all its
// deliveries. It changes nothing if handler is nil or has no delivery.
func atHandler(m client.Message, handler *string) client.Message {
	if handler == nil || m.Deliveries == nil {
		return m
	}
	for _, d := range *m.Deliveries { // a handler precedes a deleted one of the same name
		if d.Handler == *handler {
			m.Status = client.Status(d.Status)
			m.Discarded = d.Status == client.DeliveryStatusDISCARDED
			break
		}
	}
	return m
}
