package retries

import (
	"net/http"
	"slices"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/instant"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

const (
	// waitAfterTrouble is the time from the end of failures to the next baseline. With a shorter time, an app that is
	// still starting would be measured, and would get more requests. With a longer one, its backlog would wait longer.
	waitAfterTrouble = 10 * time.Second

	// setbackLasts is how long a setback keeps the slots low. They rise with the first ramp-up after it. With a shorter
	// time, the app's limit would be exceeded more often, and each time some requests fail. With a longer one, a false
	// alarm would slow down a backlog for longer.
	setbackLasts = 15 * time.Minute

	// A ramp-up is forgotten if the slots haven't been full for idleAfter, or for the timeout if that is longer. With a
	// longer time, a burst would hit an idle app with all added slots. With a shorter one, each gap in the traffic
	// would cost a new ramp-up.
	idleAfter = time.Minute

	// Slots that haven't been full for unusedAfter are reported as unused. With a shorter time, the report would change
	// with each gap in the traffic. With a longer one, it would name an obstacle that no longer matters.
	unusedAfter = 10 * time.Second
)

// Setback is the reason why a handler's slots stay low for 15 minutes.
type Setback string

// The setbacks.
const (
	TooManyRequests Setback = "it answered 429"
	MoreFailures    Setback = "more requests failed than before"
	Overdue         Setback = "a request took over a third of the timeout"
)

var obstacles = map[Setback]tally.Obstacle{
	TooManyRequests: tally.Throttled, MoreFailures: tally.Failures, Overdue: tally.SlowRequest,
}

// Rise raises a handler's slots from its concurrency towards its max_concurrency. It repeats a ramp-up about once a
// minute, so it keeps no measurement that could become outdated. The zero Rise is ready.
type Rise struct {
	ramp    rampUp
	score   failureScore
	lead    lead
	ceiling ceiling

	inFlight  []Request // oldest first
	fullAt    time.Time // when all slots were last in use
	changedAt time.Time // when the handler was last changed
}

// ceiling is the highest number of slots during a setback.
type ceiling struct {
	slots int
	until time.Time
	why   Setback
}

// Request is a request in flight.
type Request struct {
	sentAt      time.Time
	slots       int  // how many slots there were then
	inAddedSlot bool // the concurrency alone wouldn't have had room for it
}

// Slots returns how many requests may be in flight, unless a Limit allows fewer. It restarts the ramp-up after the
// cool-down, after a change of the handler, and if the handler has been idle.
func (r *Rise) Slots(h *inbox.Handler, now time.Time) int {
	changed := h.UpdatedAt.After(r.changedAt)
	r.changedAt = instant.Latest(r.changedAt, h.UpdatedAt)
	idle := now.Sub(r.fullAt) > max(idleAfter, h.Timeout)
	if changed || idle || r.ramp.hasCooledDown(now) {
		r.restart(now)
	}
	return max(min(r.ramp.slots, h.MaxConcurrency), h.Concurrency)
}

// restart returns to the concurrency, and measures a new baseline from the given time on. Until then it keeps the old
// baseline, for the requests that are still in flight.
func (r *Rise) restart(measureFrom time.Time) {
	r.ramp = rampUp{baseline: r.ramp.baseline, current: round{since: instant.Latest(r.ramp.current.since, measureFrom)}}
}

// maxSlots returns the max_concurrency, or the ceiling during a setback.
func (r *Rise) maxSlots(h *inbox.Handler, now time.Time) int {
	if now.Before(r.ceiling.until) {
		return min(h.MaxConcurrency, r.ceiling.slots)
	}
	return h.MaxConcurrency
}

// Send notes a request. The caller must pass it to Observe.
func (r *Rise) Send(h *inbox.Handler, now time.Time) Request {
	request := Request{sentAt: now, slots: r.Slots(h, now), inAddedSlot: len(r.inFlight) >= h.Concurrency}
	r.inFlight = append(r.inFlight, request)
	if request.inAddedSlot {
		r.lead.addedSlotUsedAt = now
	}
	if len(r.inFlight) >= request.slots {
		r.fullAt = now
		r.ramp.step(request.slots, now)
	}
	return request
}

// Observe takes the result of a request, and sets its field Excused. If it causes a setback, it returns the reason.
func (r *Rise) Observe(h *inbox.Handler, request Request, result *inbox.Result, now time.Time) Setback {
	slots := r.Slots(h, now)
	oldest := r.inFlight[0]
	r.removeInFlight(request)
	r.lead.observe(h, request, result, &r.ramp.baseline, now)
	result.Excused = r.lead.excuses(request, result, now)
	if result.Verdict == inbox.VerdictRelease { // nothing was sent
		return ""
	}
	// A quota may count requests per minute or hour, so no number above the concurrency is known to be safe.
	if why := r.signOfQuota(result, now); why != "" {
		return r.setBack(why, h.Concurrency, now)
	}
	// The oldest request counts, because a server may answer its first connections quickly and let the others wait.
	if isOverdue(h, oldest, now) {
		return r.abortRampUp(Overdue, oldest, now)
	}
	if tooMany := r.score.add(result, r.normalFailureRatio(h, request)); tooMany {
		return r.abortRampUp(MoreFailures, request, now)
	}
	if r.ramp.current.includes(request) {
		r.ramp.current.add(result, now)
		r.ramp.judge(slotRange{concurrency: h.Concurrency, present: slots, most: r.maxSlots(h, now)}, oldest, now)
	}
	return ""
}

func (r *Rise) removeInFlight(request Request) {
	at := slices.Index(r.inFlight, request)
	r.inFlight = slices.Delete(r.inFlight, at, at+1)
}

// signOfQuota returns why the app's quota seems to be used up, or "" if it doesn't.
func (r *Rise) signOfQuota(result *inbox.Result, now time.Time) Setback {
	switch {
	case handlerStatus(result) == http.StatusTooManyRequests:
		return TooManyRequests
	case r.lead.suspectsQuota(now):
		return MoreFailures
	}
	return ""
}

func isOverdue(h *inbox.Handler, request Request, now time.Time) bool {
	return now.Sub(request.sentAt) > overdueAfter(h)
}

// normalFailureRatio returns the failures per accepted message that are no cause for concern.
func (r *Rise) normalFailureRatio(h *inbox.Handler, request Request) float64 {
	if request.slots > h.Concurrency {
		return r.ramp.baseline.failureRatio() + ratioMargin
	}
	return normalRatio
}

// abortRampUp returns to the concurrency because of a request's trouble. That is a setback only if the request was in
// an added slot. If it was sent with 40 slots, the ceiling is 20. Otherwise the app has an outage of its own, and the
// slots may rise again soon after it.
//
// It is called for each result until the failure score falls, including the first acceptance. So a request that is
// still in flight from the step before, with 36 slots, can lower that ceiling to 18.
func (r *Rise) abortRampUp(why Setback, request Request, now time.Time) Setback {
	if request.inAddedSlot {
		return r.setBack(why, request.slots/2, now)
	}
	r.restart(now.Add(waitAfterTrouble))
	r.ramp.obstacle = obstacles[why]
	return ""
}

// setBack returns to the concurrency, and begins or extends a setback. Each call restarts the 15 minutes, so they count
// from the end of the trouble. Of several ceilings, the lowest applies. The result is why, or "" if the trouble only
// continues and needn't be logged again.
func (r *Rise) setBack(why Setback, slots int, now time.Time) Setback {
	isNew := true
	if now.Before(r.ceiling.until) {
		stillWaiting := now.Before(r.ramp.current.since) // for the end of waitAfterTrouble
		isNew = slots < r.ceiling.slots && !stillWaiting
		slots = min(slots, r.ceiling.slots)
	}
	r.ceiling = ceiling{slots: slots, until: now.Add(setbackLasts), why: why}
	r.restart(now.Add(waitAfterTrouble))
	if !isNew {
		return ""
	}
	return why
}

// Pause returns how long a slot stays unused after a failure. That is 0 unless a quota seems to be used up.
func (r *Rise) Pause(failure *inbox.Result, now time.Time) time.Duration {
	return r.lead.slotPause(failure, now)
}

// Report describes the slots for operators, with what keeps them below the maximum. limit is the handler's Limit.
func (r *Rise) Report(h *inbox.Handler, limit *Limit, now time.Time) tally.Rise {
	proposed := r.Slots(h, now)
	report := tally.Rise{Slots: limit.Slots(h, proposed)}
	switch {
	case report.Slots < proposed:
		report.Obstacle = tally.SlowRequest
	case len(r.inFlight) < proposed && now.Sub(r.fullAt) > unusedAfter:
		report.Obstacle = tally.SlotsUnused
	case proposed >= h.MaxConcurrency: // there is no obstacle
	case r.maxSlots(h, now) < h.MaxConcurrency:
		report.Obstacle = obstacles[r.ceiling.why]
	case len(r.inFlight) > 0 && isOverdue(h, r.inFlight[0], now):
		report.Obstacle = tally.SlowRequest
	default:
		report.Obstacle = r.ramp.obstacle
	}
	return report
}
