package doctor

import (
	"fmt"
	"strings"
	"time"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/handlerkind"
)

const (
	retryLate = 5 * time.Minute
	// A single failure among successes, or a single success among failures, changes the state only after it has been
	// the latest result for this long.
	failureDelay             = 30 * time.Second
	recoveryDelay            = 10 * time.Second
	maxResultsWithoutSuccess = 10 // this many results without a success mean failing, even if all are refusals
	successesToRecover       = 3  // this many consecutive successes end the failing state immediately
)

// handlerVitals contains the measurements of one handler.
type handlerVitals struct {
	inbox.HandlerStats
	inbox.Activity
	failed, parked inbox.LatestFailure
	blocked        int64 // ordering keys that a parked delivery blocks
}

// handlerIndex looks up the measurements of each handler.
type handlerIndex struct {
	activity map[int64]inbox.Activity
	busy     map[int64]*handlerVitals
	blocked  map[string]int64
}

func handlerVitalsOf(v *inbox.Vitals) handlerIndex {
	index := handlerIndex{activity: v.Activity, busy: map[int64]*handlerVitals{}, blocked: map[string]int64{}}
	for _, h := range v.Handlers {
		index.busy[h.HandlerID] = &handlerVitals{HandlerStats: h}
	}
	for _, f := range v.Failures {
		switch h := index.busy[f.HandlerID]; {
		case h == nil:
		case f.Status == inbox.Failed:
			h.failed = f
		default:
			h.parked = f
		}
	}
	for _, p := range v.Parking {
		if p.Place == inbox.PlaceBlocked {
			index.blocked[p.Handler] = p.Count.N
		}
	}
	return index
}

func (index handlerIndex) of(h *inbox.Handler) *handlerVitals {
	m := index.busy[h.ID]
	if m == nil {
		m = &handlerVitals{}
	}
	m.Activity, m.blocked = index.activity[h.ID], index.blocked[h.Name]
	return m
}

// waiting returns a sentence with the number of waiting deliveries.
func (m *handlerVitals) waiting() string {
	n := m.Backlog[inbox.Pending].Add(m.Backlog[inbox.Failed]).Add(m.Backlog[inbox.Waiting])
	return formatCount(n, "delivery waits.", "deliveries wait.")
}

// countedResults returns the recent results without repeated refusals, which indicate a problem with the message. If
// they counted, each retry of one bad message would mark a quiet handler as failing.
func (m *handlerVitals) countedResults() string {
	return strings.ReplaceAll(m.Recent, inbox.AttemptRefused, "")
}

// lastError returns the error of a failed delivery, or else of a parked delivery, or else "".
func (m *handlerVitals) lastError() string {
	if m.Backlog[inbox.Failed].N > 0 {
		return m.failed.Error
	}
	return m.parked.Error
}

func (v *verdict) handler(h *inbox.Handler, m *handlerVitals) {
	if v.recent(m.DoneAt, activeFor) && !strings.HasSuffix(m.countedResults(), inbox.AttemptFailed) {
		v.raiseState(inbox.HealthHealthy)
	}
	about := "The handler " + h.Name + " "
	enter := inbox.EnterSecretsCommand(inbox.KindHandler, h.Name, h.SecretFault)
	if handlerkind.TraitsOf(h).SecretURL {
		enter = strings.Replace(enter, "--to URL", "--to-file FILE", 1)
	}
	switch {
	case enter != "":
		v.report(inbox.HealthFailing, severityError, "handler_secret", about+"can't be used, because "+h.SecretFault,
			"Nothing is sent to the handler. "+m.waiting()).addCommand(enter)
	case h.SecretFault != "":
		v.report(inbox.HealthFailing, severityError, "handler_secret", about+"can't use its secrets: "+h.SecretFault,
			"Nothing is sent to the handler. "+m.waiting()+" If the encryption key is lost, create a new secret and give "+
				"it to the handler.",
		).addCommand("inboxd handlers secrets rotate " + h.Name + " --overlap 0s")
	case h.Paused && h.PauseReason != "":
		v.report(inbox.HealthFailing, severityError, "handler_paused", about+"was paused by inboxd: "+h.PauseReason,
			"Nothing is sent to the handler. "+m.waiting()).addActions(resume(h.Name), retryAll(h.Name))
	case h.Paused:
		v.report(inbox.HealthPaused, severityNote, "handler_paused", about+"is paused",
			"Nothing is sent to the handler. "+m.waiting()).addActions(resume(h.Name))
	default:
		v.deliveries(h, m)
	}
	if parked := m.Backlog[inbox.ManualRequired]; parked.N > 0 {
		effect := "Parked deliveries aren't retried automatically. The oldest message was received at " +
			formatTime(m.OldestParked) + "."
		if m.blocked > 0 {
			effect += fmt.Sprintf(" They block later messages of %d ordering keys.", m.blocked)
		}
		v.report(inbox.HealthDegraded, severityError, "deliveries_parked", fmt.Sprintf("%s parked at the handler %s: %s",
			formatCount(parked, "delivery is", "deliveries are"), h.Name, m.parked.Error), effect).addActions(retryAll(h.Name))
	}
	if v.State == inbox.HealthFailing {
		v.Findings[0].Effect = rulesFor(h).whileFailing + v.Findings[0].Effect
	}
}

// deliveries assesses a handler that isn't paused and whose secrets can be used.
func (v *verdict) deliveries(h *inbox.Handler, m *handlerVitals) {
	about, failed := "The handler "+h.Name+" ", m.Backlog[inbox.Failed]
	rules, stalledFor := rulesFor(h), v.timeWithoutProgress(h, m)
	lastError := ""
	if failed.N > 0 {
		lastError = " The latest failure was: " + sentence(m.failed.Error)
	}
	switch {
	case rules.workers && v.notPolled(m):
		v.handlerNotPolled(h, m, stalledFor)
	case m.OpenBreaker != nil:
		v.report(inbox.HealthFailing, severityError, "breaker_open", fmt.Sprintf(
			"%sis failing, and its breaker has been open since %s: %s",
			about, formatTime(m.OpenBreaker.OpenedAt), m.OpenBreaker.Reason),
			"inboxd sends only occasional trial attempts. "+m.waiting()+" After you fix the handler, retry its deliveries.",
		).addPing(h).addActions(retryAll(h.Name))
	case v.attemptsFail(m):
		v.handlerFailing(h, m)
	case stalledFor > stallTimeout(h, m) && (!rules.workers || !v.extendsLeases(h, m)):
		v.report(inbox.HealthFailing, severityError, "handler_stalled",
			fmt.Sprintf("%sis stalled: deliveries are due, and no attempt has ended for %s", about, rounded(stalledFor)),
			m.waiting()+lastError+" "+rules.stalled).addPing(h)
	case !m.OldestDue.IsZero() && !v.recent(m.OldestDue, behindAfter):
		v.handlerBehind(h, m, stalledFor, m.waiting()+lastError)
	case failed.N > 0:
		kind := "deliveries_failed"
		if m.failed.Next.Sub(v.now) > retryLate {
			kind = "retry_late"
		}
		v.report(inbox.HealthDegraded, severityWarning, kind, fmt.Sprintf("%s failed at the handler %s: %s",
			formatCount(failed, "delivery has", "deliveries have"), h.Name, m.failed.Error),
			"The handler accepts other messages. inboxd will retry the failed deliveries by "+formatTime(m.failed.Next)+
				". You can also retry them now.",
		).addActions(retryAll(h.Name))
	}
}

func (v *verdict) handlerBehind(h *inbox.Handler, m *handlerVitals, stalledFor time.Duration, effect string) {
	f := v.report(inbox.HealthDegraded, severityWarning, "handler_behind", fmt.Sprintf(
		"The handler %s is behind: a delivery has been due for %s", h.Name, rounded(v.now.Sub(m.OldestDue))), effect)
	var unanswered time.Duration
	if m.Backlog[inbox.Processing].N > 0 {
		unanswered = stalledFor
	}
	rulesFor(h).behind(f, h, unanswered)
}

func (v *verdict) handlerFailing(h *inbox.Handler, m *handlerVitals) {
	effect := "After you fix the handler, retry its deliveries."
	if m.Backlog[inbox.Failed].N > 0 {
		effect = m.waiting() + " inboxd retries them with backoff. " +
			"After you fix the handler, you can retry them immediately."
	}
	f := v.report(inbox.HealthFailing, severityError, "handler_failing",
		"The handler "+h.Name+" is failing: "+m.lastError(), effect)
	if advise := rulesFor(h).failing; advise != nil {
		advise(f, h)
	}
	f.addPing(h).addActions(retryAll(h.Name))
}

// attemptsFail reports whether deliveries have failed and the handler hasn't recovered since. The result doesn't
// change during the backoff between retries.
func (v *verdict) attemptsFail(m *handlerVitals) bool {
	failed := m.Backlog[inbox.Failed].N > 0
	if !failed && m.Backlog[inbox.ManualRequired].N == 0 {
		return false
	}
	results := m.countedResults()
	mostly := 2*strings.Count(results, inbox.AttemptFailed) > len(results)
	sinceSuccess := len(m.Recent) - 1 - strings.LastIndex(m.Recent, inbox.AttemptDone)
	switch {
	case m.Recent == "": // no instance has reported its attempts yet
		return failed
	case sinceSuccess >= maxResultsWithoutSuccess || strings.HasSuffix(results, inbox.AttemptFailed) || results == "":
		return mostly || !v.recent(m.DoneAt, failureDelay)
	}
	return mostly && v.recent(m.FailedAt, recoveryDelay) &&
		!strings.HasSuffix(results, strings.Repeat(inbox.AttemptDone, successesToRecover))
}

// timeWithoutProgress returns how long deliveries have been due or in flight without any attempt finishing.
func (v *verdict) timeWithoutProgress(h *inbox.Handler, m *handlerVitals) time.Duration {
	n := m.Backlog
	// WAITING deliveries should be moving, unless a failed or parked delivery may be blocking their ordering key.
	unblocked := n[inbox.Waiting].N > 0 && n[inbox.Failed].N+n[inbox.ManualRequired].N == 0
	if n[inbox.Pending].N+n[inbox.Processing].N == 0 && m.OldestDue.IsZero() && !unblocked {
		return 0
	}
	moved := latest(m.At, h.UpdatedAt) // an update may have resumed or fixed the handler
	stalledFor := v.trackBacklog(inbox.Count{N: 1}, time.Time{}, moved)
	if !m.OldestDue.IsZero() { // this works even without a leader
		stalledFor = max(stalledFor, v.now.Sub(latest(m.OldestDue, moved)))
	}
	return stalledFor
}

// stallTimeout returns how long a working handler can go without a finished attempt, given its timeout and rate limit.
func stallTimeout(h *inbox.Handler, m *handlerVitals) time.Duration {
	limit := stalledAfter
	if m.Backlog[inbox.Processing].N > 0 {
		limit = max(limit, h.Lease())
	}
	if h.Rate() > 0 {
		limit += time.Duration(min(1/h.Rate(), 1e6) * float64(time.Second))
	}
	return limit
}
