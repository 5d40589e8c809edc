package retries

import (
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/instant"
)

// Outage tells a short outage of a handler from a bad message, by what an instance has seen of the handler's other
// keys. The database can't, because it learns of acceptances some seconds late. The zero Outage is ready.
type Outage struct {
	acceptedSent time.Time // when the newest request that the handler has accepted was sent

	latest, before keyFailure // the latest failures of two different keys
}

// keyFailure is a failure of a lane, or of a message without a key.
type keyFailure struct {
	key failedKey
	at  time.Time
}

type failedKey struct {
	lane    inbox.Lane
	message int64 // 0 in a lane
}

func keyOf(c *inbox.Claim) failedKey {
	if c.OrderingKey == "" {
		return failedKey{message: c.Message}
	}
	return failedKey{lane: c.Lane()}
}

// Observe takes the result of an attempt. It ignores a message that has failed for Grace, which is probably a bad one.
func (o *Outage) Observe(r *inbox.Result, now time.Time) {
	switch {
	case r.Verdict == inbox.VerdictDone:
		o.acceptedSent = instant.Latest(o.acceptedSent, now.Add(-r.Duration))
	case r.Verdict == inbox.VerdictRetry && r.FailingFor < Grace:
		key := keyOf(&r.Claim)
		if key != o.latest.key {
			o.before = o.latest
		}
		o.latest = keyFailure{key: key, at: now}
	}
}

// OthersFail reports whether the handler has accepted nothing since the claim's delivery began to fail, and another key
// has failed too. A failure of this attempt is then Widespread.
//
// The caller asks before the attempt. If the app returns while a check is failing, other keys are accepted meanwhile,
// but the check must still not let a later message pass.
func (o *Outage) OthersFail(c *inbox.Claim, now time.Time) bool {
	if c.FailingFor == 0 || c.FailingFor >= Grace {
		return false
	}

	other := o.latest
	if other.key == keyOf(c) {
		other = o.before
	}
	noneAccepted := o.acceptedSent.Before(instant.Earliest(now.Add(-c.FailingFor), other.at))
	return noneAccepted && now.Sub(other.at) < Grace
}
