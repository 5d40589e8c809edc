package health

import (
	"cmp"
	"strings"
	"time"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

const (
	failureDelay = 30 * time.Second // a failure that a success follows within this time is no sign of trouble
	polledWithin = 30 * time.Second // instances store the time of a worker's call every few seconds, also during a poll
	longRetry    = 5 * time.Minute
	longPause    = 4 * time.Hour
)

// HandlerFacts are the measurements of one handler.
type HandlerFacts struct {
	inbox.HandlerStats
	inbox.Activity
	tally.Progress
	OldestWaiting time.Time   // when the oldest PENDING or FAILED message was received
	Skipped       tally.Tally // zero if the failures of its expression are intended
	Sourceless    bool        // all sources that it names were deleted
}

// Handler judges a handler. before is its previous verdict, as the leader has stored it.
func Handler(h *inbox.Handler, m *HandlerFacts, now time.Time, before inbox.HealthRecord) Verdict {
	v := begin(now, before)
	if v.recent(m.DoneAt, activeFor) && !strings.Contains(m.sinceSuccess(), inbox.AttemptFailed) {
		v.raise(inbox.HealthHealthy)
	}
	switch {
	case h.SecretFault != "":
		v.fail(SecretUnusable, tally.Trouble{Shared: true})
	case h.Paused && h.PauseReason != "":
		v.fail(Gone, tally.Trouble{})
	case h.Paused:
		v.Cause = Paused
		v.raise(inbox.HealthPaused)
		if h.SubscribesTo(inbox.OwnSource) || v.overdue(m.OldestDue, longPause) {
			v.warn(tally.Trouble{})
		}
	default:
		v.deliveries(h, m)
	}
	if m.count(inbox.ManualRequired) > 0 || m.Skipped.Total > 0 || m.Sourceless {
		v.warn(tally.Trouble{})
	}
	if m.ExpiredLease.N > 0 {
		v.warn(tally.Trouble{Shared: true})
	}
	// The state stays degraded, because the failures may be intended.
	if skipped := &m.Skipped; skipped.Total >= inbox.RefusedRun && m.DoneAt.Before(skipped.First.Add(reportLag)) {
		v.trouble(tally.Trouble{Severity: tally.Critical, Since: skipped.First})
	}
	v.Trouble.Affected = m.Skipped.Total +
		m.count(inbox.Pending, inbox.Processing, inbox.Failed, inbox.Waiting, inbox.ManualRequired)
	return v
}

// deliveries judges a handler by whether its messages get through.
//
// Wait.Since is when owed work last made progress. Wait.Oldest is when the handler's attempts began to fail.
func (v *Verdict) deliveries(h *inbox.Handler, m *HandlerFacts) {
	before := v.before.Wait
	failed := m.count(inbox.Failed, inbox.ManualRequired)+m.Retrying > 0
	// Once it is failing, and attempts have failed, only a success ends that.
	stays := v.before.State == inbox.HealthFailing && !m.DoneAt.After(before.Since) &&
		(!before.Oldest.IsZero() || m.FailedAt.After(before.Since))
	down := failed && (stays || m.isToBlame(h)) || stays && m.hasWork(h)
	if !down && !m.mostlyFails() && !m.hasWork(h) && m.OpenBreaker == nil {
		v.delays(h, m)
		return
	}
	v.raise(inbox.HealthHealthy)
	// The oldest due delivery tells the time without a leader, too. A change may have resumed or fixed the handler.
	since := latest(cmp.Or(before.Since, m.OldestDue, v.now), m.DoneAt, h.UpdatedAt)
	switch {
	case down:
	case m.extendedBy(h) > 0:
		since = v.now
	default:
		since = latest(since, m.At) // the rejection of a bad message is progress, too
	}
	v.Wait, v.Waited = inbox.Wait{Since: since, Count: 1}, v.now.Sub(since)
	switch {
	case m.OpenBreaker != nil,
		down && (stays || !v.recent(m.DoneAt, failureDelay) || 2*len(m.sinceSuccess()) > len(m.Recent)):
		v.attemptsFail(h, m, latest(earliest(since.Add(h.PullEvery), m.FailedAt), since.Add(-reportLag)))
	case m.mostlyFails():
		v.attemptsFail(h, m, v.now.Add(-failureDelay))
	case v.Waited <= limit(h, m):
		v.delays(h, m)
	case v.unpolled(h, m):
		v.fail(NotPolled, tally.Trouble{Since: since})
	default:
		v.fail(Stalled, tally.Trouble{Since: since, Shared: true})
	}
}

// attemptsFail notes that a handler has been failing since began. It may work again while its deliveries wait for a
// retry, so only a failure or a stall after the first minute is critical.
func (v *Verdict) attemptsFail(h *inbox.Handler, m *HandlerFacts, began time.Time) {
	cause := AttemptsFail
	if v.unpolled(h, m) {
		cause = NotPolled
	} else if m.OpenBreaker != nil {
		cause = BreakerOpen
	}
	began = cmp.Or(v.before.Wait.Oldest, began)
	v.Wait.Oldest = began
	stalled := cause != BreakerOpen && m.extendedBy(h) == 0 && v.Waited > limit(h, m) &&
		v.overdue(m.OldestDue, limit(h, m))
	unproven := m.FailedAt.Sub(began) < patience && !stalled
	v.fail(cause, tally.Trouble{Since: began, Unproven: unproven})
	// An earlier warning would precede every page. Parked deliveries bring no further evidence, so theirs doesn't wait.
	parked := m.count(inbox.ManualRequired) > 0 && v.overdue(m.FailedAt, patience)
	if unproven && (parked || v.overdue(began, 2*patience)) {
		v.Trouble.Severity, v.Trouble.Unproven = tally.Warning, false
	}
}

// delays judges a handler that isn't failing.
func (v *Verdict) delays(h *inbox.Handler, m *HandlerFacts) {
	switch {
	case v.unpolled(h, m) && h.PullEvery == 0: // a worker may be starting
		v.Cause = NotPolled
		v.raise(inbox.HealthDegraded)
	case h.TenantRate > 0 && v.overdue(m.OldestDue, longRetry+h.PullEvery):
		v.Cause = TenantsWait
		v.warn(tally.Trouble{})
	case h.TenantRate == 0 && v.overdue(m.OldestDue, patience+h.PullEvery),
		m.count(inbox.Waiting) > 0 && m.extendedBy(h) > patience+h.PullEvery:
		v.Cause = Behind
		v.warn(tally.Trouble{Shared: true})
	case m.count(inbox.Failed) > 0:
		v.Cause = Retrying
		v.raise(inbox.HealthDegraded)
		after := longRetry
		if m.count(inbox.Waiting) > 0 { // it may block its key
			after = patience
		}
		if allowed := h.PullEvery + h.Delay; v.overdue(m.OldestWaiting, allowed+patience) {
			v.warn(tally.Trouble{Since: m.OldestWaiting, Unproven: v.recent(m.OldestWaiting, allowed+after)})
		}
	}
}

// limit returns how long a working handler can be owed work without progress.
func limit(h *inbox.Handler, m *HandlerFacts) time.Duration {
	limit := patience
	if m.count(inbox.Processing) > 0 {
		limit = max(limit, h.Lease())
	}
	for _, rate := range []float64{h.Rate(), h.TenantRate} {
		if rate > 0 {
			limit += time.Duration(min(1/rate, 1e6) * float64(time.Second))
		}
	}
	return limit + h.PullEvery
}

func (v *Verdict) unpolled(h *inbox.Handler, m *HandlerFacts) bool {
	return h.Pull && !m.OldestDue.IsZero() && m.count(inbox.Processing) == 0 && !v.recent(m.PolledAt, polledWithin)
}

// hasWork reports whether a delivery waits for something other than a retry, an operator or the handler's delay.
func (m *HandlerFacts) hasWork(h *inbox.Handler) bool {
	return m.count(inbox.Processing) > 0 || !m.OldestDue.IsZero() || m.count(inbox.Pending) > 0 && h.Delay == 0 ||
		m.count(inbox.Waiting) > 0 && m.count(inbox.Pending, inbox.Failed, inbox.ManualRequired) == 0
}

// isToBlame reports whether one bad message can't explain the failures since the last success. An alert is never bad.
func (m *HandlerFacts) isToBlame(h *inbox.Handler) bool {
	run := m.sinceSuccess()
	if m.DoneAt.IsZero() && m.count(inbox.Failed) > 1 { // the rows show that before the results are reported
		return true
	}
	return m.Unanswered || strings.Count(run, inbox.AttemptFailed) > 1 || h.Format != "" && run != ""
}

// mostlyFails reports whether most recent messages didn't get through, and retries don't make up for that.
func (m *HandlerFacts) mostlyFails() bool {
	return m.Missed > m.Through && m.Missed >= inbox.RefusedRun && m.Stuck > 1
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
