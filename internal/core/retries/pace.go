package retries

import (
	"math"
	"time"
)

// fastestPace is the multiple of the provider's own pace above which no slots are added. Without inboxd, an app gets
// the events of an outage spread out, and a quota that is enough for its traffic stays enough. With a lower number, a
// handler that needs added slots for its usual traffic would hardly catch up. With a higher one, more quotas would be
// used up after an outage.
const fastestPace = 1.5

// pace measures how many seconds of arrivals a handler accepts in a second. It is 0.5 if messages arrive twice as fast
// as they are accepted, and 60 if those of an hour take a minute. It is the slope of a line through the two times of
// each message, by least squares.
type pace struct {
	firstAccepted, firstReceived time.Time // the sums count from these

	n, accepted, received, squares, products float64
}

func (p *pace) add(receivedAt, now time.Time) {
	if p.n == 0 {
		p.firstAccepted = now
		p.firstReceived = receivedAt
	}
	accepted := now.Sub(p.firstAccepted).Seconds()
	received := receivedAt.Sub(p.firstReceived).Seconds()
	p.n++
	p.accepted += accepted
	p.received += received
	p.squares += accepted * accepted
	p.products += accepted * received
}

// isCatchingUp reports whether the handler already gets the messages faster than they have arrived. Deliveries that are
// woken after an outage come newest first, so the direction doesn't matter.
func (p *pace) isCatchingUp() bool {
	covariance := p.n*p.products - p.accepted*p.received
	variance := p.n*p.squares - p.accepted*p.accepted
	return math.Abs(covariance) > fastestPace*variance
}
