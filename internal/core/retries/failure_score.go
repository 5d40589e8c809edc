package retries

import "github.com/inboxd/inboxd/internal/inbox"

// A failure ratio is the number of failures per accepted message.
const (
	// normalRatio is the failure ratio that counts as normal with the handler's concurrency. Twice as much counts as an
	// outage. With a lower number, an app that always rejects one type would never get more slots. With a higher one,
	// an app that is partly down would get more requests.
	normalRatio = 0.2

	// ratioMargin is added to the baseline's failure ratio with added slots. With a lower number, rare bad messages
	// that the baseline has missed would cause a setback. With a higher one, the failures of an overload would go
	// unnoticed.
	ratioMargin = 0.01

	// An app that works may reject burstAllowance messages in a burst, and burstPerRatio more for a failure ratio of 1.
	// That is 5.4 for a ratio of 0.01, and 13 for 0.2. With lower numbers, bad messages that come together by chance
	// would cause a setback. With higher ones, more requests would fail before the slots fall.
	burstAllowance, burstPerRatio = 5, 40

	// overloadScore is added by a failure that counts for the breaker, such as 503, so three are too many. With a lower
	// number, more requests would fail, and could open the breaker. With a higher one, two broken connections would
	// cause a setback.
	overloadScore = 0.4
)

// failureScore notices that too many requests fail. It is a leaky bucket from 0 to 1: failures fill it, and acceptances
// drain it. It fills up if the failure ratio is over twice the normal one, or with a burst of failures.
type failureScore float64

// add counts a result, and reports whether too many requests have failed. normal is the failure ratio to compare with.
// It also reports true for the first acceptance after a full score, because an outage ends only then.
func (s *failureScore) add(result *inbox.Result, normal float64) (tooMany bool) {
	before := float64(*s)
	burst := burstAllowance + burstPerRatio*normal
	var after float64
	switch {
	case result.Verdict == inbox.VerdictDone:
		after = max(before-2*normal/burst, 0)
	case Classify(result).BlamesHandler(true):
		after = min(before+overloadScore, 1)
	default:
		after = min(before+1/burst, 1)
	}
	*s = failureScore(after)
	return before == 1 || after == 1
}
