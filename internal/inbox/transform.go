package inbox

import "slices"

// BuildsBody reports whether the handler receives a body that inboxd builds, instead of the message's own body.
func (h *Handler) BuildsBody() bool { return h.Transform != "" }

// SentBody is a body that was built for the attempt of a claim.
type SentBody struct {
	ClaimRef
	Body []byte
}

// SentPreview is the start of a body that was built for a delivery.
type SentPreview struct {
	DeliveryID
	ClaimSeqs []int64 // the claims whose attempts had this body
	Start     []byte  // at most MaxSentPreview bytes
	Size      int     // of the whole body, in bytes
}

// MaxSentPreview is how many bytes of a sent body a timeline contains.
const MaxSentPreview = 4 << 10

// AddSent adds each body to the first event that reports on its attempt.
func (t *Timeline) AddSent(bodies []SentPreview) {
	type claim struct {
		id  DeliveryID
		seq int64
	}
	unreported := make(map[claim]*SentPreview)
	for i, body := range bodies {
		for _, seq := range body.ClaimSeqs {
			unreported[claim{body.DeliveryID, seq}] = &bodies[i]
		}
	}
	for i := range t.Events {
		e := &t.Events[i]
		inFlight := e.Kind == EventClaimed && e.Owner != ""
		if !inFlight && !slices.Contains([]EventKind{EventFailed, EventStale, EventDone}, e.Kind) {
			continue
		}
		if c := (claim{e.Delivery, e.ClaimSeq}); unreported[c] != nil {
			e.SentBody = unreported[c].Start
			e.SentSize = unreported[c].Size
			delete(unreported, c)
		}
	}
}
