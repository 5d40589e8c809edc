package checker

import (
	"cmp"
	"slices"
	"time"
)

const (
	// intakeSilence is how long an instance may stay ready while a sender gets no 200.
	intakeSilence = 30 * time.Second
	// deliverySilence is how long a handler may look fine while a message isn't delivered. docs/health.md promises a
	// finding after one minute. The rest is the lease of a claim, during which a delivery doesn't count as due.
	deliverySilence = 90 * time.Second
)

// checkSilence finds messages that waited while an instance reported no problem.
func checkSilence(h *History, delivered []time.Duration) (found []Violation) {
	previous := make(map[int]time.Duration) // by key: when its previous message was delivered
	for n, m := range h.Messages {
		if m.Acknowledged == 0 {
			continue
		}
		if instance := silentInstance(h.Readiness, "", m.Sent, m.Acknowledged, intakeSilence); instance != "" {
			found = append(found, violation(Silent, "message %d got no 200 from %s to %s, and %s stayed ready for %s",
				n, seconds(m.Sent), seconds(m.Acknowledged), instance, seconds(intakeSilence)))
		}
		if delivered[n] == never {
			continue
		}
		due := m.Acknowledged
		if m.Key != 0 { // a message that waits behind others of its key isn't standing still while they move
			due = max(due, previous[m.Key])
			previous[m.Key] = delivered[n]
		}
		if instance := silentInstance(h.Health, m.Handler, due, delivered[n], deliverySilence); instance != "" {
			found = append(found, violation(Silent, "message %d waited from %s to %s, and %s called %s fine for %s",
				n, seconds(due), seconds(delivered[n]), instance, m.Handler, seconds(deliverySilence)))
		}
	}
	return found
}

// silentInstance returns an instance that reported no problem for the limit, without a break, between from and to.
// It counts answers instead of reading the clock, so a machine that stands still as a whole isn't blamed on inboxd.
func silentInstance(all []Series, handler string, from, to, limit time.Duration) string {
	if to-from < limit {
		return ""
	}
	for _, s := range all {
		if s.Handler != handler {
			continue
		}
		var fineFor time.Duration
		for _, p := range s.between(from, to) {
			fineFor += s.Interval
			if !p.Fine {
				fineFor = 0
			} else if fineFor > limit {
				return s.Instance
			}
		}
	}
	return ""
}

func (s Series) between(from, to time.Duration) []Poll {
	byTime := func(p Poll, at time.Duration) int { return cmp.Compare(p.At, at) }
	first, _ := slices.BinarySearchFunc(s.Polls, from, byTime)
	end, _ := slices.BinarySearchFunc(s.Polls, to, byTime)
	return s.Polls[first:end]
}
