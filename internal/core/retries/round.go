package retries

import (
	"math"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

const (
	// slowerBy is the multiple of the baseline's mean from which answers count as slower. With a lower number, noise
	// would end a ramp-up. With a higher one, more of the added requests would only wait in the app's queue.
	slowerBy = 1.2

	// precision is the standard error of a complete round's mean, as a share of that mean. With a higher number, two
	// equal rounds would often differ by slowerBy. Half of it would need four times as many answers.
	precision = 0.05

	// A round has at least fewestAnswers accepted messages, and answersPerSlot for each slot, and lasts shortestRound.
	// With lower numbers, it could end before a queue or a rare failure shows. With higher ones, the slots rise later.
	fewestAnswers  = 100
	answersPerSlot = 3
	shortestRound  = time.Second

	// maxAnswers ends a round that hasn't reached the precision. With a higher number, the slots of an app with very
	// uneven answers would rise later. With a lower one, they would rise or fall by chance more often.
	maxAnswers = 2000

	// fewestSamples is how many answers give a first mean, and how many failures give their share. With fewer, chance
	// would decide. With more, a slowdown is noticed later, and a rare failure makes each round longer.
	fewestSamples = 10

	// significantErrors is by how many standard errors an incomplete round must be too slow. With fewer, a few slow
	// answers would end a ramp-up. With more, an overloaded app would keep its queue until the round is complete.
	significantErrors = 3
)

// round measures the answers to the requests that were sent with one number of slots.
type round struct {
	since            time.Time // requests that were sent earlier don't count
	accepted, failed int
	sum, squares     float64 // of the durations of the accepted requests
	pace             pace
}

func (r *round) includes(request Request) bool { return !request.sentAt.Before(r.since) }

func (r *round) add(result *inbox.Result, now time.Time) {
	if result.Verdict != inbox.VerdictDone {
		r.failed++
		return
	}
	took := float64(result.Duration)
	r.accepted++
	r.sum += took
	r.squares += took * took
	r.pace.add(result.ReceivedAt, now)
}

func (r *round) mean() time.Duration { return time.Duration(r.sum / float64(max(r.accepted, 1))) }

// failureRatio returns the failures per accepted message.
func (r *round) failureRatio() float64 { return float64(r.failed) / float64(max(r.accepted, 1)) }

func (r *round) standardError() float64 {
	n := float64(r.accepted)
	mean := float64(r.mean())
	return math.Sqrt(max(r.squares/n-mean*mean, 0) / n)
}

// complete reports whether the round's figures are reliable. Steady answers need 100. It takes more if their times
// differ much, as at an app that ignores most types, or if some requests have failed, but fewer than ten.
func (r *round) complete(slots int, now time.Time) bool {
	if r.accepted < max(fewestAnswers, answersPerSlot*slots) || now.Sub(r.since) < shortestRound {
		return false
	}
	knowsFailures := r.failed == 0 || r.failed >= fewestSamples
	knowsMean := r.standardError() <= precision*float64(r.mean())
	return r.accepted >= maxAnswers || (knowsFailures && knowsMean)
}

// slowerThan compares the means. Before the round is complete, only a difference that can't be chance counts.
func (r *round) slowerThan(baseline *round, complete bool) bool {
	excess := float64(r.mean()) - slowerBy*float64(baseline.mean())
	return excess > 0 && (complete || (r.accepted >= fewestSamples && excess > significantErrors*r.standardError()))
}
