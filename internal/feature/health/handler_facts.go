package health

import (
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

// HandlerFacts are the measurements of one handler.
type HandlerFacts struct {
	inbox.HandlerStats
	inbox.Activity
	tally.Progress
	OldestWaiting time.Time   // when the oldest PENDING or FAILED message was received
	Skipped       tally.Tally // zero if the failures of its expression are intended
	Types         tally.Types
	OrderBreaks   tally.OrderBreaks
	Sourceless    bool // all sources that it names were deleted
}

// hasFailures reports whether an unfinished delivery has failed.
func (m *HandlerFacts) hasFailures() bool {
	return m.count(inbox.Failed, inbox.ManualRequired)+m.Retrying > 0
}

// hasWork reports whether a delivery waits for something other than a retry, an operator or the handler's delay.
func (m *HandlerFacts) hasWork(h *inbox.Handler) bool {
	return m.count(inbox.Processing) > 0 || m.hasDue(h) || m.hasOnlyWaiting()
}

// hasDue reports whether a delivery is due. A PENDING one counts as due if the handler has no delay.
func (m *HandlerFacts) hasDue(h *inbox.Handler) bool {
	return !m.OldestDue.IsZero() || (m.count(inbox.Pending) > 0 && h.Delay == 0)
}

// hasOnlyWaiting reports whether deliveries wait in lanes, and no pending, failed or parked one can explain that.
func (m *HandlerFacts) hasOnlyWaiting() bool {
	return m.count(inbox.Waiting) > 0 && m.count(inbox.Pending, inbox.Failed, inbox.ManualRequired) == 0
}

// isToBlame reports whether one bad message can't explain the failures since the last success. An alert is never bad.
func (m *HandlerFacts) isToBlame(h *inbox.Handler) bool {
	run := m.sinceSuccess()
	if m.DoneAt.IsZero() && m.count(inbox.Failed) > 1 { // the rows show that before the results are reported
		return true
	}

	alertFailed := h.Format != "" && run != ""
	return m.Unanswered || strings.Count(run, inbox.AttemptFailed) > 1 || alertFailed
}

// hasLongFailureRun reports whether over half of the recent attempts were made after the last success.
func (m *HandlerFacts) hasLongFailureRun() bool {
	return 2*len(m.sinceSuccess()) > len(m.Recent)
}

// mostlyFails reports whether most recent messages didn't get through, and retries don't make up for that.
func (m *HandlerFacts) mostlyFails() bool {
	return m.Missed > m.Through+m.Waiting && m.Missed >= inbox.RefusedRun && m.Stuck > 1
}

// failsInBacklog reports whether most of the messages fail whose turn has come.
func (m *HandlerFacts) failsInBacklog() bool {
	return m.Failures > m.Successes && m.Failures >= inbox.RefusedRun
}

// extendedBy returns for how long a worker has kept extending a lease.
func (m *HandlerFacts) extendedBy(h *inbox.Handler) time.Duration {
	return max(m.LongestLease-h.Lease(), 0).Truncate(time.Second)
}

func (m *HandlerFacts) sinceSuccess() string {
	return m.Recent[strings.LastIndex(m.Recent, inbox.AttemptDone)+1:]
}

func (m *HandlerFacts) count(statuses ...inbox.Status) (n int64) {
	for _, status := range statuses {
		n += m.Backlog[status].N
	}
	return n
}
