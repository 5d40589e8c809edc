package inbox

import "slices"

// A new name in a file is a new handler, and only a prune deletes the former one. Until then, the app would get each
// message from both. So the former one skips a message if the new one sends it to the same place.

// Replaces reports whether a file lists h, and h sends a message as the dropped handler would. Other credentials may
// stand for another account. Pull handlers have no URL: each has its own workers.
func (h *Handler) Replaces(dropped *Handler) bool {
	if !dropped.Dropped || h.Dropped || h.Owner == "" {
		return false
	}
	canSend := h.URL != "" && len(h.MissingSecrets()) == 0
	hasSameURL := h.WholeURL() == dropped.WholeURL() && h.TypeInURL == dropped.TypeInURL
	return canSend && hasSameURL && h.Transform == dropped.Transform && h.Credentials.Equal(dropped.Credentials)
}

// Successor returns the first of the handlers that Replaces h, or nil.
func (h *Handler) Successor(handlers []*Handler) *Handler {
	if !h.Dropped {
		return nil
	}
	for _, other := range handlers {
		if other.Replaces(h) {
			return other
		}
	}
	return nil
}

// Skips reports whether the handler leaves a message to one of the handlers that get it.
func (h *Handler) Skips(m *Message, receivers []*Handler) bool {
	return h.Skipping && slices.ContainsFunc(receivers, func(other *Handler) bool {
		return other.Replaces(h) && other.sendsSameItems(h, m)
	})
}

// sendsSameItems reports whether two handlers with one URL and transform send the same part of a batch; see View.
func (h *Handler) sendsSameItems(other *Handler, m *Message) bool {
	if h.Transform == "" && !h.TypeInURL {
		return true
	}
	return h.seesWhole(m) == other.seesWhole(m) && slices.Equal(h.itemTypesOf(m), other.itemTypesOf(m))
}

// removeSkipped removes the routes of the handlers that skip a message. A parked delivery replaces none.
func (s *Snapshot) removeSkipped(m *Message) {
	var receivers []*Handler
	for _, r := range m.Routes {
		if r.Stopped == "" {
			receivers = append(receivers, s.Handler(r.HandlerID))
		}
	}
	m.Routes = slices.DeleteFunc(m.Routes, func(r Route) bool { return s.Handler(r.HandlerID).Skips(m, receivers) })
}
