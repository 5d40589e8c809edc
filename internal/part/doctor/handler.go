package doctor

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/feature/health"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
	"github.com/inboxd/inboxd/internal/lib/units"
)

const retryLate = 5 * time.Minute

// handlerVitals contains the measurements of one handler.
type handlerVitals struct {
	health.HandlerFacts
	failed, parked inbox.LatestFailure
	blocked        int64       // ordering keys that a parked delivery blocks
	limit          tally.Limit // zero unless a limit applies
	rises          []tally.Rise
}

// handlerIndex looks up the measurements of each handler.
type handlerIndex struct {
	vitals  *inbox.Vitals
	busy    map[int64]*handlerVitals
	blocked map[string]int64
}

func handlerVitalsOf(v *inbox.Vitals) handlerIndex {
	index := handlerIndex{vitals: v, busy: map[int64]*handlerVitals{}, blocked: map[string]int64{}}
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

func (index handlerIndex) of(h *inbox.Handler) (m handlerVitals) {
	if busy := index.busy[h.ID]; busy != nil {
		m = *busy
	}
	counts := &index.vitals.Counts
	m.Activity = index.vitals.Activity[h.ID]
	m.blocked = index.blocked[h.Name]
	m.OldestWaiting = counts.OldestWaiting[h.ID]
	m.Skipped = counts.Skipped[h.ID]
	m.Progress = counts.Progress[h.ID]
	m.Types = counts.Types[h.ID]
	m.OrderBreaks = counts.OrderBreaks[h.ID]
	m.rises = counts.Rises[h.ID]
	if limit := counts.Limits[h.ID]; h.PassRejected && limit.Fewest < h.Concurrency { // a report may predate a change
		m.limit = limit
	}
	m.Sourceless = len(h.Sources) > 0 && !slices.ContainsFunc(h.Sources, func(name string) bool {
		_, deleted := slices.BinarySearch(counts.DeletedSources, name)
		return !deleted
	})
	return m
}

// waiting returns a sentence with the number of waiting deliveries.
func (m *handlerVitals) waiting() string {
	return formatCount(m.unfinished(), "delivery waits.", "deliveries wait.")
}

func (m *handlerVitals) unfinished() inbox.Count {
	b := m.Backlog
	return b[inbox.Pending].Add(b[inbox.Processing]).Add(b[inbox.Failed]).Add(b[inbox.Waiting])
}

// lastFailure returns that of a failed delivery, or else of a parked one, or else an excused failure. Its error is ""
// if there is none.
func (m *handlerVitals) lastFailure() inbox.LatestFailure {
	if m.Backlog[inbox.Failed].N > 0 || m.parked.Error == "" {
		return m.failed
	}
	return m.parked
}

// onlyExcused reports whether all failures were excused, so that an operator has nothing to retry.
func (m *handlerVitals) onlyExcused(h *inbox.Handler) bool {
	failed := m.Backlog[inbox.Failed].Add(m.Backlog[inbox.ManualRequired])
	return h.MaxConcurrency > h.Concurrency && m.failed.Error != "" && failed.N+m.Retrying == 0 && !failed.AtLeast
}

// failsOften reports whether failures may explain a backlog: a quarter of the recent attempts have failed.
func (m *handlerVitals) failsOften() bool {
	recent := m.Activity.Recent
	failures := len(recent) - strings.Count(recent, inbox.AttemptDone)
	return m.Backlog[inbox.Failed].N > 1 && 4*failures >= len(recent)
}

// handler explains the verdict on a handler.
func (v *verdict) handler(h *inbox.Handler, m *handlerVitals) {
	v.handlerCause(h, m)
	if len(v.findings) > 0 && v.Cause != health.Retrying {
		v.findings[0].Count = m.unfinished()
	}
	if v.State == inbox.HealthFailing {
		first := v.finding(0)
		first.Effect = rulesFor(h).whileFailing + first.Effect
		first.addCaveat(strings.TrimSpace(rulesFor(h).whileFailing))
	}
	if expired := m.ExpiredLease; expired.N > 0 {
		v.report(severityWarning, "lease_expired", fmt.Sprintf("%s of the handler %s, long after the lease has expired",
			formatCount(expired, "delivery is still claimed", "deliveries are still claimed"), h.Name),
			"Nothing retries such a delivery until the leader reclaims it. Check that there is a leader, and read its log.",
		).counts(expired)
	}
	v.deliveriesKeepFailing(h, m)
	v.deliveriesParked(h, m)
	v.failedExpression(h, m.Skipped)
	v.handlerLimited(h, m.limit)
	v.doubtfulTypes(h)
	if m.Sourceless {
		v.report(severityNote, "handler_without_source",
			"The handler "+h.Name+" subscribes only to sources that were deleted: "+strings.Join(h.Sources, ", "),
			"It gets no more messages. Give it another source, or delete it.",
		).addCommand("inboxd handlers change " + h.Name + " --source SOURCE")
	}
}

func (v *verdict) handlerCause(h *inbox.Handler, m *handlerVitals) {
	about, unsent := "The handler "+h.Name+" ", "Nothing is sent to the handler. "
	switch v.Cause {
	case health.SecretUnusable:
		v.handlerSecret(h, unsent+m.waiting())
	case health.Gone:
		v.report(severityError, "handler_paused", about+"was paused by inboxd: "+h.PauseReason, unsent+m.waiting()).
			addActions(resume(h.Name)).addRetry(h)
	case health.Paused:
		v.report(severityNote, "handler_paused", about+"is paused", rulesFor(h).whileFailing+unsent+m.waiting()).
			addActions(resume(h.Name))
		v.waitsForPerson(h.UpdatedAt)
	case health.NotPolled:
		v.handlerNotPolled(h, m)
	case health.BreakerOpen:
		v.breakerOpen(h, m)
	case health.AttemptsFail:
		v.handlerFailing(h, m)
	case health.Stalled:
		f := v.report(severityError, "handler_stalled",
			fmt.Sprintf("%sis stalled: deliveries are due, and none has succeeded for %s", about, rounded(v.Waited)),
			m.waiting()+m.latestFailure(h)+" "+rulesFor(h).stalled).addPing(h)
		f.inShort(f.Problem, m.waiting(), m.latestCause(), rulesFor(h).stalledInShort)
	case health.Behind:
		v.handlerBehind(h, m)
	case health.KeyBehind:
		v.keyBehind(h, m)
	case health.TenantsWait:
		v.tenantsWait(h, m)
	case health.Retrying:
		v.deliveriesFailed(h, m)
	default:
	}
}

func (v *verdict) breakerOpen(h *inbox.Handler, m *handlerVitals) {
	f := v.report(severityError, "breaker_open",
		fmt.Sprintf("The handler %s is failing, and its breaker has been open since %s: %s",
			h.Name, formatTime(m.OpenBreaker.OpenedAt), m.OpenBreaker.Reason),
		"inboxd sends only occasional trial attempts. "+m.waiting()+v.askedWait(m))
	failure := inbox.LatestFailure{Error: m.OpenBreaker.Reason, Cause: m.OpenBreaker.Cause, Answers: m.failed.Answers}
	f.Cause = causeOf(failure)
	f.inShort(because("The handler "+h.Name+" is failing", m.OpenBreaker.Reason), m.waiting())
	if f.askAboutAnswers(h, m, failure) {
		return
	}
	if !f.adviseOnFailure(h, failure.Cause) {
		f.Effect += fixThenRetry
		f.addCaveat(fixFirst)
	}
	f.addPing(h).addRetry(h)
}

const (
	fixThenRetry = " After you fix the handler, retry its deliveries."
	fixFirst     = "Fix the handler first."
)

// latestFailure returns a sentence about a failed delivery or an excused failure, with a space before it, or "".
func (m *handlerVitals) latestFailure(h *inbox.Handler) string {
	if m.failed.Error == "" { // a large backlog can hide it from the vitals
		return ""
	}
	text := " The latest failure was: " + sentence(m.failed.Error)
	if m.onlyExcused(h) {
		text += " Added slots may have caused it, so its delivery waits for an extra attempt and doesn't count as failed."
	}
	return text
}

// latestCause is like latestFailure, for a short text. It has no space before it.
func (m *handlerVitals) latestCause() string {
	if m.failed.Error == "" {
		return ""
	}
	return because("The latest failure was", causeOf(m.failed))
}

func (v *verdict) handlerSecret(h *inbox.Handler, effect string) {
	missing := h.MissingSecrets()
	if len(missing) == 0 {
		f := v.report(severityError, "handler_secret", "The handler "+h.Name+" can't use its secrets: "+h.SecretFault,
			effect+" If the encryption key is lost, create a new secret and give it to the handler.")
		f.inShort(f.Problem, effect)
		// The app refuses all deliveries until it has the new secret.
		f.addRiskyCommand(needsReader, "inboxd handlers secrets rotate "+h.Name+" --overlap 0s")
		return
	}
	if at := slices.Index(missing, "url"); at >= 0 && h.Traits().SecretURL {
		missing[at] = inbox.SecretURLField
	}
	v.report(severityError, "handler_secret", "The handler "+h.Name+" can't be used, because "+h.SecretFault, effect).
		addCommand(inbox.EnterSecretsCommand(inbox.KindHandler, h.Name, missing))
}

func (v *verdict) handlerNotPolled(h *inbox.Handler, m *handlerVitals) {
	problem := "no worker has ever polled for them"
	if !m.PolledAt.IsZero() {
		problem = "no worker has polled since " + formatTime(m.PolledAt)
	}
	f := v.report(v.severity(), "handler_not_polled", "The pull handler "+h.Name+" has due deliveries, but "+problem,
		m.waiting()+m.latestFailure(h)+" Waiting uses no retries. Start a worker, or check the worker's log, URL and "+
			"token. If its workers come only now and then, set its poll interval.")
	f.inShort(f.Problem, m.waiting(), "Start a worker, or check its log.")
}

func (v *verdict) handlerBehind(h *inbox.Handler, m *handlerVitals) {
	if m.LongestLease > h.Lease()+time.Minute {
		v.report(severityWarning, "handler_behind", "The handler "+h.Name+" is behind: deliveries wait for a long job",
			fmt.Sprintf("%s A worker has extended its lease for %s.", m.waiting(), rounded(m.LongestLease-h.Lease())))
		return
	}
	f := v.report(severityWarning, "handler_behind",
		fmt.Sprintf("The handler %s is behind: a delivery has been due for %s", h.Name, rounded(v.now.Sub(m.OldestDue))),
		m.waiting()+m.latestFailure(h))
	f.inShort(f.Problem, m.waiting(), m.latestCause())
	if m.failsOften() && f.askAboutAnswers(h, m, m.failed) {
		return
	}
	if m.failsOften() && f.adviseOnFailure(h, m.failed.Cause) {
		f.Effect += " More requests at a time could overload the handler."
		f.addPing(h)
		return
	}
	if m.TimesOut && !h.Pull {
		f.Effect += " Requests time out, so more at a time could overload the handler. " + makeFaster
		f.addCaveat("Requests time out. " + makeFaster)
		f.addPing(h)
		return
	}
	var unanswered time.Duration
	if m.Backlog[inbox.Processing].N > 0 {
		unanswered = min(v.Waited, v.now.Sub(m.Activity.At))
	}
	lacksSlots := h.RateLimit == 0 && unanswered <= time.Minute
	if lacksSlots && m.limit.Instances > 0 {
		f.Effect += " inboxd sends it fewer requests at a time, so that they don't time out. " + makeFaster
		f.addCaveat("It answers too slowly. " + makeFaster)
		return
	}
	if lacksSlots && h.PassRejected && h.MaxConcurrency > h.Concurrency && !rulesFor(h).workers && h.Rate() == 0 {
		f.adviseOnSlots(h, m.rises)
		return
	}
	rulesFor(h).behind(f, h, unanswered)
}

const makeFaster = "Make it faster, or raise its timeout."

// handlerLimited reports that instances use fewer slots than the handler has. That protects the handler and ends by
// itself, so it is only a note. If deliveries become late, the handler is behind.
func (v *verdict) handlerLimited(h *inbox.Handler, l tally.Limit) {
	if l.Instances == 0 {
		return
	}
	slots := fmt.Sprint(l.Fewest)
	if most := min(l.Most, h.Concurrency); most > l.Fewest {
		slots += fmt.Sprint(" to ", most)
	}
	v.advise(severityNote, "handler_limited", fmt.Sprintf("The handler %s is limited to %s of its %d slots at %s",
		h.Name, slots, h.Concurrency, formatCount(inbox.Count{N: l.Instances}, "instance", "instances")),
		fmt.Sprintf("It has answered too slowly for its timeout of %s, so more slots wouldn't help. ",
			units.Duration(h.Timeout))+makeFaster+" The limit rises again as requests are answered in time.")
}

// sentTwice reports a handler whose messages another one sends to the same URL. The app may tell the two apart, so it
// is a note. It has no action, because only a person knows which of them should go.
func (v *verdict) sentTwice(h *inbox.Handler, twin string) {
	if twin != "" {
		v.advise(severityNote, "sent_twice",
			"Messages arrive twice, because the handlers "+h.Name+" and "+twin+" send them to the same URL",
			"Delete the one that you don't need, once it has finished its backlog.",
		).addCommand("inboxd handlers delete HANDLER")
	}
}

func (v *verdict) tenantsWait(h *inbox.Handler, m *handlerVitals) {
	f := v.report(severityWarning, "tenant_waiting",
		fmt.Sprintf("A tenant of the handler %s has waited for %s", h.Name, rounded(v.now.Sub(m.OldestDue))),
		m.waiting()+m.latestFailure(h)+" If only a few tenants wait, they send more than their rate: raise it, or "+
			"release them. If all wait, the handler is too slow.")
	f.inShort(f.Problem, m.waiting(), "If only a few tenants wait, raise their rate or release them.")
	f.addCommand("inboxd handlers tenants " + h.Name)
}

func (v *verdict) handlerFailing(h *inbox.Handler, m *handlerVitals) {
	statement := "The handler " + h.Name + " is failing"
	failure := m.lastFailure()
	why := cmp.Or(failure.Error, "its latest attempts have failed")
	f := v.report(severityError, "handler_failing", statement+": "+why, "")
	f.Cause = causeOf(failure)
	switch {
	case v.Extent == health.NoneGetsThrough && !m.DoneAt.IsZero():
		f.Effect = "No message has got through since " + formatTime(m.DoneAt) + "."
	case v.Extent != health.NoneGetsThrough && m.Through > 0 && m.Missed > m.Through+m.Waiting:
		f.Effect = fmt.Sprintf("Only %d of %d recent messages got through at the first attempt.",
			m.Through, m.Through+m.Missed+m.Waiting)
	case v.Extent != health.NoneGetsThrough && m.Failures > m.Successes:
		f.Effect = fmt.Sprintf("Only %d of its latest %d attempts have succeeded.", m.Successes, m.Successes+m.Failures)
	}
	f.inShort(because(statement, why), f.Effect) // a change of the extent causes a notice, which must show it
	if m.onlyExcused(h) {
		f.addAdvice(m.waiting())
		f.Effect = strings.TrimSpace(f.Effect) + " inboxd keeps trying them."
		f.addAdvice("If added slots have used up a quota of the app, set a rate limit that fits it.").addPing(h)
		return
	}

	fix := fixThenRetry
	if wait := v.askedWait(m); wait != "" {
		f.addAdvice(m.waiting())
		f.Effect += wait
		fix = " If the app works again, you can retry them now."
	} else if m.Backlog[inbox.Failed].N+m.Backlog[inbox.Processing].N > 0 {
		f.addAdvice(m.waiting())
		f.Effect += " inboxd retries them with backoff."
		fix = " After you fix the handler, you can retry them immediately."
	}
	if failure.Error == "" && m.Retrying > 0 && !h.Pull {
		fix = " A retry is in flight. If attempts time out, each may repeat the app's work, so raise its timeout first." +
			fix
		f.addCaveat("If attempts time out, each may repeat the app's work.")
	}
	if m.Types.Throttled {
		failure.Cause = inbox.FailureCause{Kind: inbox.FailureThrottled}
	}
	asked := !m.Types.Throttled && f.askAboutAnswers(h, m, failure)
	if !asked && !f.adviseOnFailure(h, failure.Cause) {
		f.Effect += fix
		f.addCaveat(fixFirst)
	}
	if v.Extent != health.NoneGetsThrough {
		f.Effect += failingTypes(m.Types.Failing) + unwantedHint(m.Types)
		f.short = append(f.short, strings.TrimSpace(failingTypes(m.Types.Failing)))
		if unwantedHint(m.Types) != "" {
			f.short = append(f.short, "Its findings say how to stop one that it doesn't need.")
			f.needsFindings = true
		}
	}
	f.Effect = strings.TrimSpace(f.Effect)
	if advise := rulesFor(h).failing; advise != nil {
		advise(f, h)
	}
	if !asked {
		f.addPing(h).addRetry(h)
	}
}

func (v *verdict) deliveriesFailed(h *inbox.Handler, m *handlerVitals) {
	kind := "deliveries_failed"
	if m.failed.Next.Sub(v.now) > retryLate {
		kind = "retry_late"
	}
	effect := "Nothing shows that the handler fails on other messages."
	if waiting := m.Backlog[inbox.Waiting]; waiting.N > 0 {
		effect += " " + formatCount(waiting, "delivery waits", "deliveries wait") + " behind others with the same key."
	}
	failed := m.Backlog[inbox.Failed]
	statement := formatCount(failed, "delivery has", "deliveries have") + " failed at the handler " + h.Name
	problem := statement
	if m.failed.Error != "" { // see latestFailure
		problem += ": " + m.failed.Error
		effect += cmp.Or(v.askedWait(m), " inboxd will retry the failed deliveries by "+formatTime(m.failed.Next)+".")
	}
	f := v.report(severityWarning, kind, problem, effect).counts(failed)
	f.Cause = causeOf(m.failed)
	f.inShort(because(statement, m.failed.Error), "Nothing shows that it fails on other messages.")
	if f.askAboutAnswers(h, m, m.failed) {
		return
	}
	if !f.adviseOnFailure(h, m.failed.Cause) {
		f.Effect += " You can also retry them now."
	}
	f.Effect += unwantedHint(m.Types)
	f.addRetry(h)
}

// deliveriesKeepFailing is an error long before the retries end, because the provider no longer warns of a failing app.
func (v *verdict) deliveriesKeepFailing(h *inbox.Handler, m *handlerVitals) {
	if m.LongFailing.N == 0 {
		return
	}
	deliveries := formatCount(m.LongFailing, "delivery has", "deliveries have")
	statement := deliveries + " failed for over 27 hours at the handler " + h.Name
	f := v.report(severityError, "deliveries_keep_failing", statement+": "+m.LongFailingError,
		"inboxd parks a delivery when its retries are used up."+fixThenRetry).counts(m.LongFailing)
	f.inShort(because(statement, m.LongFailingError))
	f.addCaveat(fixFirst)
	f.addRetry(h)
}

func (v *verdict) deliveriesParked(h *inbox.Handler, m *handlerVitals) {
	parked := m.Backlog[inbox.ManualRequired]
	if parked.N == 0 {
		return
	}
	effect := "Parked deliveries aren't retried automatically. The oldest message was received at " +
		formatTime(m.OldestParked) + "."
	if m.blocked > 0 {
		effect += " They block later messages of " +
			formatCount(inbox.Count{N: m.blocked}, "ordering key", "ordering keys") + "."
	}
	if h.Late == inbox.LateHold {
		effect += " A retry of all also sends those that were parked as late, which can overwrite newer states. " +
			"To send only the others, retry them by their last error."
	}

	statement := formatCount(parked, "delivery is", "deliveries are") + " parked at the handler " + h.Name
	f := v.report(severityError, "deliveries_parked", statement+": "+m.parked.Error, effect).counts(parked)
	f.Cause = causeOf(m.parked)
	f.inShort(because(statement, m.parked.Error))
	if f.askAboutAnswers(h, m, m.parked) {
		return
	}
	if !f.adviseOnFailure(h, m.parked.Cause) && v.State != inbox.HealthFailing {
		f.addCaveat("They wait until you fix the cause and retry them.")
	}
	f.addRetry(h)
}
