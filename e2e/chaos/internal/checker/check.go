package checker

import (
	"fmt"
	"slices"
	"time"
)

// Rule names a promise of inboxd.
type Rule string

// The rules, named after their violations.
const (
	Lost       Rule = "lost"         // an acknowledged message was never delivered
	Refused    Rule = "refused"      // a request got no 200 although there is a spool
	Corrupt    Rule = "corrupt"      // a handler got something that no sender sent for it
	WrongID    Rule = "wrong id"     // a webhook-id names two messages, or a message has two
	OutOfOrder Rule = "out of order" // a message overtook an earlier one with the same key
	Silent     Rule = "silent"       // work stood still while an instance reported no problem
)

// Violation is one case in which a rule was broken.
type Violation struct {
	Rule Rule
	Text string
}

func violation(rule Rule, format string, args ...any) Violation {
	return Violation{rule, fmt.Sprintf(format, args...)}
}

// Check returns all violations in the history, grouped by rule. The run must have ended with no unfinished delivery.
func Check(h *History) []Violation {
	delivered := h.deliveries()
	return slices.Concat(
		checkLoss(h, delivered), checkRefusals(h), checkContent(h), checkIDs(h), checkOrder(h), checkSilence(h, delivered))
}

// checkRefusals finds requests that got no 200 although there is a spool. There are two excuses: the test had taken the
// instance out of service, or neither the database nor the storage worked.
func checkRefusals(h *History) (found []Violation) {
	for n, m := range h.Messages {
		if !h.Spool || m.Acknowledged != 0 || h.interrupted(m) ||
			slices.ContainsFunc(h.DoubleFaults, func(p Period) bool { return p.overlaps(m) }) {
			continue
		}
		found = append(found, violation(Refused, "message %d was sent at %s, and ended at %s with status %d at instance %q",
			n, seconds(m.Sent), seconds(m.Ended), m.Status, m.Instance))
	}
	return found
}

// interrupted reports whether the request failed because the test had taken its instance out of service.
func (h *History) interrupted(m Message) bool {
	return !m.Answered && slices.ContainsFunc(h.Absences, func(a Absence) bool {
		return (a.Node == m.Instance || m.Diverted) && a.overlaps(m)
	})
}

// checkLoss finds acknowledged messages that were never delivered. With asynchronous replication, a failover may lose
// the messages that the standbys weren't known to have.
func checkLoss(h *History, delivered []time.Duration) (found []Violation) {
	for n, m := range h.Messages {
		if m.Acknowledged == 0 || delivered[n] != never {
			continue
		}
		excused := !h.Synchronous && slices.ContainsFunc(h.Faults, func(f Fault) bool {
			return f.Failover && f.Safe <= m.Acknowledged && m.Sent < f.End
		})
		if !excused {
			found = append(found, violation(Lost, "message %d was acknowledged at %s, and %s never accepted it",
				n, seconds(m.Acknowledged), m.Handler))
		}
	}
	return found
}

func checkContent(h *History) (found []Violation) {
	for _, a := range h.Attempts {
		if !h.wasSent(a) || !a.Intact {
			found = append(found, violation(Corrupt, "%s got %s at %s, and no sender sent this body for it",
				a.Handler, a.ID, seconds(a.At)))
		}
	}
	return found
}

// checkIDs compares the ids that senders and handlers were told. With asynchronous replication a message can have two,
// because it gets a new one if it is lost and sent again.
func checkIDs(h *History) (found []Violation) {
	messageOf := make(map[string]int, len(h.Messages))
	idOf := make([]string, len(h.Messages))
	note := func(n int, id string) {
		if id != "" && idOf[n] == id {
			return
		}
		if other, seen := messageOf[id]; !seen {
			messageOf[id] = n
		} else if other != n {
			found = append(found, violation(WrongID, "%s names the messages %d and %d", id, other, n))
		}
		if idOf[n] == "" {
			idOf[n] = id
		} else if h.Synchronous {
			found = append(found, violation(WrongID, "message %d is both %s and %s", n, idOf[n], id))
		}
	}
	for n, m := range h.Messages {
		if m.ID != "" {
			note(n, m.ID)
		}
	}
	for _, a := range h.Attempts {
		if h.wasSent(a) {
			note(a.Message, a.ID)
		}
	}
	return found
}

// checkOrder finds attempts that arrived after a later message of their key had been attempted. Such an attempt is
// allowed only if it repeats an accepted message, and one of these explains it:
//   - Its fence is lower than the later message's. An instance sent it after it had lost its claim.
//   - Replication is asynchronous, so a failover may have lost the result of the first attempt.
//
// A message that the handler has refused loses its place, if it is passed after the grace period of pass_rejected.
func checkOrder(h *History) (found []Violation) {
	newest := make(map[int]Attempt) // by key: the first attempt of the latest message
	accepted := make([]bool, len(h.Messages))
	passed := make([]bool, len(h.Messages))
	refused := make(map[int][]Attempt) // by key: the attempts of messages that aren't accepted yet
	for _, a := range h.Attempts {
		if !h.wasSent(a) {
			continue
		}
		m := h.Messages[a.Message]
		if m.Key == 0 {
			continue
		}
		later, started := newest[m.Key]
		switch {
		case !h.Synchronous && a.ID != m.ID && !m.Spooled:
			// A failover has lost one of the two copies, and the sender knows the place of only the acknowledged one.
		case !started || a.Message > later.Message:
			newest[m.Key] = a
			for _, r := range refused[m.Key] {
				passed[r.Message] = passed[r.Message] || a.At-refused[m.Key][0].At >= grace
			}
		case a.Message == later.Message, passed[a.Message]:
		case m.Acknowledged == 0: // the later message was not sent after a 200 for this one
		case h.spooledAlone(m) && h.Messages[later.Message].Sent < m.Acknowledged+splitLimit:
		case m.Spooled && h.waitedForStorage(h.Messages[later.Message]):
		case !accepted[a.Message] || (h.Synchronous && a.Fence >= later.Fence):
			found = append(found, violation(OutOfOrder, "key %d: %s arrived at %s, after %s at %s",
				m.Key, h.describe(a.Message), seconds(a.At), h.describe(later.Message), seconds(later.At)))
		}
		accepted[a.Message] = accepted[a.Message] || a.Accepted
		refused[m.Key] = slices.DeleteFunc(append(refused[m.Key], a), func(r Attempt) bool { return accepted[r.Message] })
	}
	return found
}

func (h *History) describe(n int) string {
	m, result := h.Messages[n], "ended"
	if m.Spooled {
		result = "spooled"
	}
	return fmt.Sprintf("message %d (sent at %s, %s at %s)", n, seconds(m.Sent), result, seconds(m.Ended))
}

// grace is how long a key keeps its order after a timeout or a 503, by docs/design/rules-retries.md.
const grace = 45 * time.Second

// splitLimit is how long docs/spool.md allows a request to overtake one that an instance has spooled alone.
const splitLimit = 5 * time.Second

// spooledAlone reports whether the message was spooled while the other instances could use the database.
func (h *History) spooledAlone(m Message) bool {
	return m.Spooled && slices.ContainsFunc(h.Splits, func(p Period) bool { return p.overlaps(m) })
}

// storageLimit is how long docs/spool.md lets an ordered request wait for the spool, with the default deadline.
const storageLimit = 5 * time.Second * 9 / 10

// waitedForStorage reports whether the message was committed instead of spooled, after it had waited for as long as
// it could for a storage that had lost a machine.
func (h *History) waitedForStorage(m Message) bool {
	return !m.Spooled && m.Ended-m.Sent >= storageLimit && slices.ContainsFunc(h.Faults, func(f Fault) bool {
		return f.Name == KillStorage && Period{f.Injected, f.End}.overlaps(m)
	})
}

func seconds(d time.Duration) string { return fmt.Sprintf("%.1f s", d.Seconds()) }
