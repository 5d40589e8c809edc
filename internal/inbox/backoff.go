package inbox

import (
	"cmp"
	"math"
	"math/rand/v2"
	"time"
)

// Backoff is a handler's delay between attempts.
type Backoff struct {
	Base   time.Duration // the delay after the first failure; more than zero
	Cap    time.Duration // the maximum delay before jitter is added; at least Base
	Factor float64       // multiplies the delay after each failure, 1 to 10; 0 means 2
	Jitter float64       // the maximum random addition as a fraction of the delay, 0 to 1
}

// Delay returns min(Base·Factor^retryCount, Cap). It doesn't overflow for any retryCount >= 0.
func (b Backoff) Delay(retryCount int) time.Duration {
	delay := float64(b.Base) * math.Pow(cmp.Or(b.Factor, 2), float64(retryCount))
	if delay >= float64(b.Cap) {
		return b.Cap
	}
	return time.Duration(delay)
}

// Jittered returns Delay plus random jitter, so that deliveries that failed together are not all retried together.
func (b Backoff) Jittered(retryCount int) time.Duration {
	delay := b.Delay(retryCount)
	if most := min(b.Jitter*float64(delay), float64(math.MaxInt64-delay)); most >= 1 {
		delay += time.Duration(rand.Float64() * most)
	}
	return delay
}
