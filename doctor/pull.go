package doctor

import (
	"time"

	"github.com/inboxd/inboxd/inbox"
)

// polledWithin is how long a pull handler counts as having a worker after the latest call of one. Instances store the
// time of that call every few seconds, also while a poll waits.
const polledWithin = 30 * time.Second

// notPolled reports whether a pull handler has due deliveries and no worker.
func (v *verdict) notPolled(m *handlerVitals) bool {
	return !m.OldestDue.IsZero() && m.Backlog[inbox.Processing].N == 0 && !v.recent(m.PolledAt, polledWithin)
}

// handlerNotPolled adds the finding for notPolled. The handler is degraded at first, because a worker may be starting.
func (v *verdict) handlerNotPolled(h *inbox.Handler, m *handlerVitals, stalledFor time.Duration) {
	state, severity := inbox.HealthDegraded, severityWarning
	if stalledFor > stalledAfter {
		state, severity = inbox.HealthFailing, severityError
	}
	problem := "no worker has ever polled for them"
	if !m.PolledAt.IsZero() {
		problem = "no worker has polled since " + formatTime(m.PolledAt)
	}
	v.report(state, severity, "handler_not_polled", "The pull handler "+h.Name+" has due deliveries, but "+problem,
		m.waiting()+" Waiting uses no retries. Start a worker, or check the worker's log, URL and token.")
}

// extendsLeases reports whether a pull handler's workers are active and still own all deliveries that they have
// pulled. Such deliveries may take longer than the handler's timeout.
func (v *verdict) extendsLeases(h *inbox.Handler, m *handlerVitals) bool {
	return v.recent(m.PolledAt, max(polledWithin, h.Lease())) &&
		m.Backlog[inbox.Processing].N > 0 && m.Backlog[inbox.Failed].N == 0
}
