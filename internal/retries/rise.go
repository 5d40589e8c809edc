package retries

import (
	"net/http"
	"slices"
	"time"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/lib/instant"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

const (
	// riseStep is how many slots are added within the time of one answer. If all their requests fail, that is still too
	// few to open the breaker.
	riseStep = 4
	// riseBytes is the size of the bodies in flight from which added slots are taken back.
	riseBytes = 64 << 20

	restAnswers  = 150 // a rest lasts as long as this many answers, and at least a minute
	afterOutage  = 10 * time.Second
	afterSetback = 15 * time.Minute
	unusedAfter  = 10 * time.Second // slots that haven't been full for this long are reported as unused

	// Failures per accepted message. More than the usual ones end a rise, and more than tolerated are an outage.
	unnoticedFailures, toleratedFailures = 0.01, 0.2
)

// Setback is the reason why a handler's slots stay low for a long time.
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

// Rise raises a handler's slots from its concurrency towards its max_concurrency. After each round of answers that are
// as quick as those with the concurrency, the slots may double. Then it rests and begins again, so it keeps no
// measurement that could become outdated. The zero Rise is ready.
type Rise struct {
	climb
	lead      lead
	inFlight  []Request // oldest first
	bytes     int       // of their bodies
	fullAt    time.Time // when all slots were last in use
	changedAt time.Time // of the handler
	strain    float64   // failures raise it and acceptances lower it; 1 is too much

	ceiling      int // what a setback has left
	ceilingUntil time.Time
	ceilingFor   Setback
}

// climb is what a Rise forgets when it begins again.
type climb struct {
	slots, goal   int // 0 while the handler's concurrency applies
	former        int // the slots before the latest doubling
	base, current round
	restUntil     time.Time
	obstacle      tally.Obstacle // what has last stopped or delayed it
}

// Request is a request in flight.
type Request struct {
	at           time.Time
	slots, bytes int
	added        bool // it has needed an added slot
}

// Slots returns how many requests may be in flight, unless a Limit allows fewer.
func (r *Rise) Slots(h *inbox.Handler, now time.Time) int {
	changed := h.UpdatedAt.After(r.changedAt)
	r.changedAt = instant.Latest(r.changedAt, h.UpdatedAt)
	rested := !r.restUntil.IsZero() && now.After(r.restUntil)
	if changed || rested || now.Sub(r.fullAt) > max(time.Minute, h.Timeout) {
		r.beginAgain(now)
	}
	return max(min(r.slots, h.MaxConcurrency), h.Concurrency)
}

// Report describes the slots for operators. limit is the handler's Limit.
func (r *Rise) Report(h *inbox.Handler, limit *Limit, now time.Time) tally.Rise {
	risen := r.Slots(h, now)
	report := tally.Rise{Slots: limit.Slots(h, risen)}
	switch {
	case report.Slots < risen:
		report.Obstacle = tally.SlowRequest
	case len(r.inFlight) < risen && now.Sub(r.fullAt) > unusedAfter:
		report.Obstacle = tally.SlotsUnused
	case risen >= h.MaxConcurrency:
	case now.Before(r.ceilingUntil) && r.ceiling < h.MaxConcurrency:
		report.Obstacle = obstacles[r.ceilingFor]
	case len(r.inFlight) > 0 && now.Sub(r.inFlight[0].at) > h.Timeout/3:
		report.Obstacle = tally.SlowRequest
	default:
		report.Obstacle = r.obstacle
	}
	return report
}

// Send notes a request with a body of that size. The caller must pass it to Observe.
func (r *Rise) Send(h *inbox.Handler, bytes int, now time.Time) Request {
	request := Request{at: now, slots: r.Slots(h, now), bytes: bytes, added: len(r.inFlight) >= h.Concurrency}
	r.inFlight, r.bytes = append(r.inFlight, request), r.bytes+bytes
	if request.added {
		r.lead.risenAt = now
	}
	full := len(r.inFlight) >= request.slots
	if full {
		r.fullAt = now
	}
	switch {
	case r.bytes >= riseBytes:
		r.slots, r.goal, r.obstacle = min(r.slots, riseBytes/(r.bytes/len(r.inFlight))), 0, tally.LargeBodies
	case full && request.slots < r.goal && r.current.accepted >= request.slots/2:
		r.slots, r.current, r.obstacle = min(request.slots+riseStep, r.goal), round{since: now}, ""
	}
	return request
}

// Pause returns how long a slot stays unused after a failure. A quota that answers 500 opens no breaker, so quick
// failures would otherwise run through the whole backlog.
func (r *Rise) Pause(failure *inbox.Result, now time.Time) time.Duration {
	if r.lead.overQuota(now) && failure.Duration < quickFailure {
		return min(quotaPause, r.lead.left(now))
	}
	return 0
}

// Observe takes the result of a request, and sets its field Excused. If it causes a setback, it returns the reason.
func (r *Rise) Observe(h *inbox.Handler, request Request, result *inbox.Result, now time.Time) Setback {
	slots, oldest := r.Slots(h, now), r.inFlight[0]
	at := slices.Index(r.inFlight, request)
	r.inFlight, r.bytes = slices.Delete(r.inFlight, at, at+1), r.bytes-request.bytes
	r.lead.count(h, request, result, &r.base, now)
	result.Excused = r.lead.excuses(request, result, now)
	switch {
	case result.Verdict == inbox.VerdictRelease:
	case result.ResponseStatus == http.StatusTooManyRequests: // a quota may count minutes, so no number is known to fit
		return r.setBack(TooManyRequests, h.Concurrency, now)
	case r.lead.overQuota(now):
		return r.setBack(MoreFailures, h.Concurrency, now)
	case now.Sub(oldest.at) > h.Timeout/3: // a server may keep further connections waiting, and answer the others at once
		return r.retreat(Overdue, oldest, now)
	case r.strained(result, request.slots > h.Concurrency):
		return r.retreat(MoreFailures, request, now)
	case !request.at.Before(r.current.since):
		r.current.add(result)
		r.judge(h, slots, oldest, now)
	}
	return ""
}

// strained counts a result, and reports whether too many have failed. It also does for the first acceptance after that,
// because an outage ends only then.
func (r *Rise) strained(result *inbox.Result, risen bool) bool {
	was, usual := r.strain, toleratedFailures
	if risen {
		usual = r.base.failures() + unnoticedFailures
	}
	byChance := 5 + 40*usual // so many failures beyond twice the usual ones are unlikely
	switch {
	case result.Verdict == inbox.VerdictDone:
		r.strain = max(r.strain-2*usual/byChance, 0)
	case Classify(result).BlamesHandler(true):
		r.strain = min(r.strain+0.4, 1)
	default:
		r.strain = min(r.strain+1/byChance, 1)
	}
	return max(was, r.strain) == 1
}

// judge ends the round if it has shown enough.
func (r *Rise) judge(h *inbox.Handler, slots int, oldest Request, now time.Time) {
	most, risen := h.MaxConcurrency, slots > h.Concurrency
	if now.Before(r.ceilingUntil) {
		most = min(most, r.ceiling)
	}
	complete := r.current.complete(slots, now) && !oldest.at.Before(r.current.since)
	switch {
	case risen && r.current.slowerThan(&r.base, complete):
		r.slots, r.former, r.obstacle = min(r.former, slots), 0, tally.SlowerRisen
		r.rest(now)
	case !complete:
		return
	case slots >= most || !r.restUntil.IsZero():
		r.rest(now)
	case risen:
		r.former, r.goal = slots, min(2*slots, most)
	default:
		r.base, r.goal = r.current, min(2*slots, most)
	}
	r.current = round{since: now}
}

// rest ends at a full minute. So the instances begin again together, and none takes the queue that another has caused
// for the handler's usual pace.
func (r *Rise) rest(now time.Time) {
	if r.goal = 0; r.restUntil.IsZero() {
		r.restUntil = now.Add(max(time.Minute, restAnswers*r.base.mean())).Round(time.Minute)
	}
}

// retreat reacts to the trouble of a request. That is a setback only if a rise may have caused it.
func (r *Rise) retreat(why Setback, request Request, now time.Time) Setback {
	if request.added {
		return r.setBack(why, request.slots/2, now)
	}
	r.beginAgain(now.Add(afterOutage))
	r.obstacle = obstacles[why]
	return ""
}

// setBack returns why, unless it only continues the latest setback.
func (r *Rise) setBack(why Setback, ceiling int, now time.Time) Setback {
	r.ceilingFor = why
	if now.Before(r.ceilingUntil) {
		if ceiling >= r.ceiling || now.Before(r.current.since) {
			why = ""
		}
		ceiling = min(ceiling, r.ceiling)
	}
	r.ceiling, r.ceilingUntil = ceiling, now.Add(afterSetback)
	r.beginAgain(now.Add(afterOutage))
	return why
}

// beginAgain returns to the concurrency. It keeps the base for the requests that are still in flight.
func (r *Rise) beginAgain(at time.Time) {
	r.climb = climb{base: r.base, current: round{since: instant.Latest(r.current.since, at)}}
}
