package retries

import "time"

const (
	// worksFor is how long an acceptance shows that a handler works.
	worksFor = 30 * time.Second

	// recoveryEvery limits how often a recovery restarts the hold. Otherwise a handler that fails at random could keep
	// all lanes from passing.
	recoveryEvery = 5 * time.Minute

	// passesPerTurn limits a lane's turn, because order breaks if the handler recovers during one.
	passesPerTurn = 3
)

// Handler has the facts that the lanes of one handler share.
type Handler struct {
	AcceptedAt  time.Time      // of any message; known a few seconds late
	Types       map[int64]Span // when it has accepted each type; brought up to date only while a lane waits for the turn
	RecoveredAt time.Time      // when it began to accept deliveries that had been failing for Hold
	RateWait    time.Duration  // how long an attempt may have to wait for its rate limits
}

// Span is a time without a break longer than Hold.
type Span struct{ First, Last time.Time }

// NoteAccepted records that the handler has accepted a type. The calls must be in the order of their times.
func (h *Handler) NoteAccepted(messageType int64, at time.Time) {
	span := h.Types[messageType]
	if at.Sub(span.Last) > Hold {
		span.First = at
	}
	span.Last = latest(span.Last, at)
	h.Types[messageType], h.AcceptedAt = span, latest(h.AcceptedAt, at)
}

// noteRecovery restarts the hold. A handler often fails a few more times while it comes back.
func (h *Handler) noteRecovery(now time.Time) {
	if now.Sub(h.RecoveredAt) >= recoveryEvery {
		h.RecoveredAt = now
	}
}

// Works reports whether the handler has just accepted a message.
func (h *Handler) Works(now time.Time) bool { return now.Sub(h.AcceptedAt) < worksFor }

// TurnPause returns the time from one lane's turn to the next. A handler that is down gets few requests.
func (h *Handler) TurnPause(urgent bool, now time.Time) time.Duration {
	switch {
	case h.Works(now):
		return 0
	case urgent:
		return 10 * time.Second
	}
	return SampleEvery
}

// probeWithin returns how soon after the preceding failure a probe must be sent. A handler that accepts nothing may
// recover at any moment. At one that works, a probe may wait longer for a slot.
func (h *Handler) probeWithin(now time.Time) time.Duration {
	if h.Works(now) {
		return time.Minute + h.RateWait
	}
	return time.Second + h.RateWait
}
