package retries

import (
	"slices"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/instant"
)

// outageKeys is how many keys must fail to look like an outage. With two, the early events of one purchase would, and
// its checkout would wait for Grace. With more, the outages of more quiet apps would break the order.
const outageKeys = 3

// Outage tells a short outage of a handler from a bad message, by what an instance has seen of the handler's other
// keys. The database can't, because it learns of acceptances some seconds late. The zero Outage is ready.
type Outage struct {
	acceptedSent time.Time    // when the newest request that the handler has accepted was sent
	failures     []keyFailure // the latest ones of up to outageKeys different keys, newest first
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

// LastAccepted returns when the newest request that the handler has accepted was sent.
func (o *Outage) LastAccepted() time.Time { return o.acceptedSent }

// Observe takes the result of an attempt, and sets its field OthersFail. accepted is LastAccepted from before the
// attempt. If the app returns while a check is failing, other keys are accepted meanwhile, but the check must still not
// let a later message pass.
func (o *Outage) Observe(r *inbox.Result, accepted, now time.Time) {
	sent := now.Add(-r.Duration)
	if r.Verdict == inbox.VerdictDone {
		o.acceptedSent = instant.Latest(o.acceptedSent, sent)
		return
	}

	isProbablyBad := r.FailingFor >= Grace || Classify(r) == BadMessage
	if r.Verdict != inbox.VerdictRetry || isProbablyBad {
		return
	}

	// Another instance may have seen the other keys, so a delivery keeps its kind until this one sees an acceptance.
	key := keyOf(&r.Claim)
	noneAccepted := accepted.Before(sent.Add(-r.FailingFor))
	r.OthersFail = noneAccepted && (r.WasWidespread || o.othersSince(key, accepted, now) >= outageKeys-1)

	others := slices.DeleteFunc(slices.Clone(o.failures), func(f keyFailure) bool { return f.key == key })
	o.failures = slices.Insert(others[:min(len(others), outageKeys-1)], 0, keyFailure{key: key, at: now})
}

// othersSince counts the other keys that have failed after a time, and within Grace.
func (o *Outage) othersSince(key failedKey, since, now time.Time) (n int) {
	since = instant.Latest(since, now.Add(-Grace))
	for _, f := range o.failures {
		if f.key != key && f.at.After(since) {
			n++
		}
	}
	return n
}
