package health

import (
	"cmp"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/instant"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

const (
	failureDelay = 30 * time.Second // a failure that a success follows within this time is no sign of trouble
	polledWithin = 30 * time.Second // instances store the time of a worker's call every few seconds, also during a poll
	longRetry    = 5 * time.Minute
	longPause    = 4 * time.Hour
)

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

	needsOperator := m.count(inbox.ManualRequired) > 0 || m.LongFailing.N > 0
	if needsOperator || m.Skipped.Total > 0 || m.Sourceless {
		v.warn(tally.Trouble{})
	}
	if m.ExpiredLease.N > 0 {
		v.warn(tally.Trouble{Shared: true})
	}

	// A break of order is over as soon as it is known, so its Since lets the incident open at once. The replay of a
	// finished delivery opens none, because the operator may mean it.
	if at := m.OrderBreaks.At; v.recent(at, patience) {
		v.warn(tally.Trouble{Since: at.Add(-patience), Until: at, Sudden: "order_broken"})
	}

	// The state stays degraded, because the failures may be intended.
	if skipped := &m.Skipped; skipped.Total >= inbox.RefusedRun && m.DoneAt.Before(skipped.First.Add(reportLag)) {
		v.trouble(tally.Trouble{Severity: tally.Critical, Since: skipped.First})
	}

	v.Trouble.Affected = m.Skipped.Total +
		m.count(inbox.Pending, inbox.Processing, inbox.Failed, inbox.Waiting, inbox.ManualRequired)
	return v
}

// deliveries judges a handler by whether its messages get through. Its cases are the rules of
// docs/design/rules-health.md.
//
// Wait.Since is when due deliveries last made progress. Wait.Oldest is when the handler's attempts began to fail.
func (v *Verdict) deliveries(h *inbox.Handler, m *HandlerFacts) {
	// Excused failures leave their deliveries PENDING, which must not hide an outage.
	mayBeExcused := h.MaxConcurrency > h.Concurrency && m.hasWork(h) && v.recent(m.FailedAt, failureDelay)
	failuresBlameHandler := (m.hasFailures() || mayBeExcused) && m.isToBlame(h)
	stillFails := v.stillFails(h, m)
	breakerIsOpen := m.OpenBreaker != nil

	seemsDown := stillFails || failuresBlameHandler
	mayBeFailing := seemsDown || breakerIsOpen || m.mostlyFails()
	if !mayBeFailing && !m.hasWork(h) {
		v.delays(h, m)
		return
	}

	v.raise(inbox.HealthHealthy)
	since := v.lastProgress(h, m, seemsDown)
	v.Wait = inbox.Wait{Since: since, Count: 1}
	v.Waited = v.now.Sub(since)

	keepsFailing := !v.recent(m.DoneAt, failureDelay) || m.hasLongFailureRun()
	isFailingNow := failuresBlameHandler && keepsFailing
	noneGetsThrough := stillFails || isFailingNow || breakerIsOpen

	switch {
	case noneGetsThrough:
		firstFailure := instant.EarliestSet(since.Add(h.PullEvery), m.FailedAt)
		v.attemptsFail(h, m, instant.Latest(firstFailure, since.Add(-reportLag)))
	case m.mostlyFails():
		v.attemptsFail(h, m, v.now.Add(-failureDelay))
	case m.failsInBacklog():
		v.attemptsFail(h, m, v.now)
	case v.Waited <= limit(h, m):
		v.delays(h, m)
	case v.unpolled(h, m):
		v.fail(NotPolled, tally.Trouble{Since: since})
	default:
		v.fail(Stalled, tally.Trouble{Since: since, Shared: true})
	}
}

// stillFails reports whether a failing handler's attempts have failed, none has succeeded since, and work is left.
func (v *Verdict) stillFails(h *inbox.Handler, m *HandlerFacts) bool {
	wait := v.before.Wait
	if v.before.State != inbox.HealthFailing || m.DoneAt.After(wait.Since) {
		return false
	}

	attemptsFailed := !wait.Oldest.IsZero() || m.FailedAt.After(wait.Since)
	return attemptsFailed && (m.hasFailures() || m.hasWork(h))
}

// lastProgress returns when due deliveries last made progress. At a handler that is down, only a success counts.
func (v *Verdict) lastProgress(h *inbox.Handler, m *HandlerFacts, down bool) time.Time {
	// The oldest due delivery tells the time without a leader, too. A change may have resumed or fixed the handler.
	at := instant.Latest(cmp.Or(v.before.Wait.Since, m.OldestDue, v.now), m.DoneAt, h.UpdatedAt)
	switch {
	case down:
		return at
	case m.extendedBy(h) > 0:
		return v.now
	}
	return instant.Latest(at, m.At) // the rejection of a bad message is progress, too
}

// attemptsFail notes that a handler has been failing since began. It may work again while its deliveries wait for a
// retry, so only a failure or a stall after the first minute is critical.
func (v *Verdict) attemptsFail(h *inbox.Handler, m *HandlerFacts, began time.Time) {
	began = cmp.Or(v.before.Wait.Oldest, began)
	v.Cause = AttemptsFail
	v.Wait.Oldest = began
	if v.unpolled(h, m) {
		v.Cause = NotPolled
	} else if m.OpenBreaker != nil {
		v.Cause = BreakerOpen
	}
	v.raise(inbox.HealthFailing)
	v.Extent = v.extent(m)

	waitIsExplained := v.Cause == BreakerOpen || m.extendedBy(h) > 0
	stalled := !waitIsExplained && v.Waited > limit(h, m) && v.overdue(m.OldestDue, limit(h, m))
	parked := m.count(inbox.ManualRequired) > 0 && v.overdue(m.FailedAt, patience)
	switch {
	case stalled, m.FailedAt.Sub(began) >= patience:
		v.trouble(tally.Trouble{Severity: tally.Critical, Since: began})
	case parked, v.overdue(began, 2*patience): // no further evidence will come soon
		v.warn(tally.Trouble{Since: began})
	default: // a warning now would precede every page
		v.trouble(tally.Trouble{Severity: tally.Critical, Since: began, Unproven: true})
	}
}

// extent doesn't count it as an outage if only the usual types have arrived and failed since the last success.
func (v *Verdict) extent(m *HandlerFacts) Extent {
	onlyUsual := m.Types.OnlyUsual && !m.Unanswered && m.OpenBreaker == nil
	switch {
	case !v.recent(m.DoneAt, failureDelay) && !onlyUsual:
		return NoneGetsThrough
	case v.recent(m.FailedAt, failureDelay):
		return MostFail
	}
	return ""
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
	case v.isBehind(h, m):
		v.Cause = Behind
		v.warn(tally.Trouble{Shared: true})
	case v.keyIsBehind(h, m.BusyKey):
		v.Cause = KeyBehind
		v.warn(tally.Trouble{})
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

// isBehind reports whether a delivery has been due for long, or may wait behind one whose lease keeps being extended.
func (v *Verdict) isBehind(h *inbox.Handler, m *HandlerFacts) bool {
	allowed := patience + h.PullEvery
	dueForLong := h.TenantRate == 0 && v.overdue(m.OldestDue, allowed)
	return dueForLong || (m.count(inbox.Waiting) > 0 && m.extendedBy(h) > allowed)
}

// limit returns how long a working handler can have due deliveries without progress.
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
	needsWorker := h.Pull && !m.OldestDue.IsZero()
	return needsWorker && m.count(inbox.Processing) == 0 && !v.recent(m.PolledAt, polledWithin)
}
