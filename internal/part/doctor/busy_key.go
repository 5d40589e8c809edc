package doctor

import (
	"fmt"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// keyBehind explains that a key gets its messages faster than the handler accepts them one at a time.
func (v *verdict) keyBehind(h *inbox.Handler, m *handlerVitals) {
	key := m.BusyKey
	f := v.report(severityWarning, "handler_behind",
		fmt.Sprintf("The handler %s is behind: deliveries have waited for %s behind others with the same ordering key",
			h.Name, rounded(v.now.Sub(key.Since))),
		m.keyShare())
	f.inShort(f.Problem, m.keyShare())

	if !h.HasOrder() {
		f.addAdvice("They arrived while the handler kept order, so they are still sent one at a time.")
		return
	}
	if m.headsWait(v.now) {
		rulesFor(h).behind(f, h, 0)
		return
	}

	f.addAdvice("A key's messages are sent one at a time, so more slots or workers don't help.")
	if h.Rate() > 0 || h.TenantRate > 0 {
		f.addAdvice("Check whether the handler's rate limit is too low.")
	}
	f.addAdvice("If this lasts, make the app faster, or give the source a narrower ordering key.")
	f.addAdvice("If the app needs no order, turn it off. New messages then overtake those that wait.")
	f.addRiskyCommand(needsReader, "inboxd handlers change "+h.Name+" --ordering none")
}

// keyShare returns a sentence about how many of the waiting deliveries have the busy key. It doesn't quote the key,
// which is a part of the payload.
func (m *handlerVitals) keyShare() string {
	key := m.BusyKey
	waiting := m.Backlog[inbox.Waiting]
	if key.AtLeast || waiting.AtLeast {
		behind := inbox.Count{N: key.Behind, AtLeast: key.AtLeast}
		return formatCount(behind, "delivery has", "deliveries have") + fmt.Sprintf(" the key of message %d.", key.Head)
	}
	total := max(waiting.N, key.Behind) // they were counted at different moments
	return fmt.Sprintf("%d of the %d deliveries that wait for their turn have the key of message %d.",
		key.Behind, total, key.Head)
}

// headsWait reports whether many keys wait for a slot, so that the order isn't what limits the handler.
func (m *handlerVitals) headsWait(now time.Time) bool {
	isOneOfMany := !m.BusyKey.AtLeast && 2*m.BusyKey.Behind < m.Backlog[inbox.Waiting].N
	return isOneOfMany && !m.OldestDue.IsZero() && now.Sub(m.OldestDue) >= time.Second
}
