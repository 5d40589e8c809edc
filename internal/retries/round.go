package retries

import (
	"math"
	"time"

	"github.com/inboxd/inboxd/inbox"
)

const (
	slowerBy  = 1.2  // answers count as slower from this multiple of the former mean
	precision = 0.05 // the standard error of a complete round's mean, as a share of it

	// The accepted messages of a round.
	fewestAnswers, mostAnswers = 100, 2000
	answersPerSlot             = 3

	sampleSize = 10 // fewer answers or failures say nothing about their mean or their share
)

// round measures the answers to the requests that were sent with one number of slots.
type round struct {
	since            time.Time
	accepted, failed int
	sum, squares     float64 // of the durations of the accepted requests
}

func (r *round) add(result *inbox.Result) {
	if result.Verdict != inbox.VerdictDone {
		r.failed++
		return
	}
	took := float64(result.Duration)
	r.accepted, r.sum, r.squares = r.accepted+1, r.sum+took, r.squares+took*took
}

func (r *round) mean() time.Duration { return time.Duration(r.sum / float64(max(r.accepted, 1))) }

// failures returns the failures per accepted message.
func (r *round) failures() float64 { return float64(r.failed) / float64(max(r.accepted, 1)) }

func (r *round) standardError() float64 {
	n, mean := float64(r.accepted), float64(r.mean())
	return math.Sqrt(max(r.squares/n-mean*mean, 0) / n)
}

// complete reports whether the round's figures are reliable. That takes longer if the answers differ much, as at an app
// that ignores most types.
func (r *round) complete(slots int, now time.Time) bool {
	if r.accepted < max(fewestAnswers, answersPerSlot*slots) || now.Sub(r.since) < time.Second {
		return false
	}
	knowsFailures := r.failed == 0 || r.failed >= sampleSize
	return r.accepted >= mostAnswers || knowsFailures && r.standardError() <= precision*float64(r.mean())
}

// slowerThan compares the means. Before the round is complete, only a difference beyond chance counts.
func (r *round) slowerThan(base *round, complete bool) bool {
	excess := float64(r.mean()) - slowerBy*float64(base.mean())
	return excess > 0 && (complete || r.accepted >= sampleSize && excess > 3*r.standardError())
}
