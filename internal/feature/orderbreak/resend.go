package orderbreak

import (
	"slices"
	"time"
)

const (
	// together is the time within which a provider sends the events of one action, in any order.
	together = 10 * time.Second

	// briefSwap is the time within which an app accepts an event that has only waited for another of its action.
	briefSwap = 45 * time.Second
)

// isLongSwap reports whether a message was accepted long after a newer one of its action. It was then replayed, or had
// failed for another reason than their order, and may have overwritten the newer state. A repair doesn't count, or each
// would call for another.
func isLongSwap(late, newer acceptance) bool {
	return areUnordered(late, newer) && late.BeforeRepair.Sub(newer.At) > briefSwap
}

// areUnordered reports whether two messages are about different objects of one action, such as an invoice and its
// checkout. An app must take those in any order, so after a brief swap neither needs repeating.
func areUnordered(a, b acceptance) bool {
	return areSiblings(a, b) && areTogether(a, b)
}

func areSiblings(a, b acceptance) bool {
	return a.OwnKey != "" && b.OwnKey != "" && a.OwnKey != b.OwnKey
}

// wereSentSwapped reports whether the newer of two messages has the lower number. The provider has then sent it first,
// or the other one was fetched.
func wereSentSwapped(a, b acceptance) bool { return compare(a, b) != byNumber(a, b) }

func areTogether(a, b acceptance) bool {
	if a.EventTime.IsZero() || b.EventTime.IsZero() {
		return a.arrival().Sub(b.arrival()).Abs() <= together
	}
	return a.EventTime.Sub(b.EventTime).Abs() <= together
}

// fromLate returns a late message and those that should have followed it, in the order of inTurn.
func fromLate(late int64, all []acceptance) []acceptance {
	sorted := inTurn(all)
	at := slices.IndexFunc(sorted, func(a acceptance) bool { return a.Message == late })
	if at < 0 {
		return nil
	}
	sorted = sorted[at:]

	// The messages of a fetched one may have been read in three parts. All that precedes a gap is before it.
	for i := len(sorted) - 2; i > 0; i-- {
		sorted[i].IsBeforeGap = sorted[i].IsBeforeGap || sorted[i+1].IsBeforeGap
	}
	return sorted
}

// toResend returns the messages that restore the order after a late one. latest has the latest acceptance of that
// message and of those that should have followed it; see fromLate. Once a message is sent again, those after it must
// follow.
func toResend(late int64, latest []acceptance) (messages []int64) {
	if len(latest) == 0 || latest[0].Message != late {
		return nil
	}
	newer := slices.DeleteFunc(slices.Clone(latest), func(a acceptance) bool { return compare(a, latest[0]) < 0 })
	isBrief := !slices.ContainsFunc(newer, func(a acceptance) bool { return isLongSwap(latest[0], a) })
	for i, a := range newer {
		overwrites := func(older acceptance) bool {
			harmless := isBrief && areUnordered(older, a)
			return !harmless && (a.At.Before(older.At) || slices.Contains(messages, older.Message))
		}
		if slices.ContainsFunc(newer[:i], overwrites) {
			messages = append(messages, a.Message)
		}
	}
	return messages
}

// withoutHarmful removes from the argument of toResend the messages that a repair must not send. A repair goes by the
// numbers, so each of them would overwrite a newer state that can't be sent after it:
//   - It has a higher number than a newer message of the same object.
//   - A later message was erased. If that is the newest, it stays in the list, so that the break is still reported.
func withoutHarmful(latest []acceptance) (safe []acceptance) {
	for i, a := range latest {
		outdates := func(b acceptance) bool { return b.Message < a.Message && wereSentSwapped(a, b) && !areSiblings(a, b) }
		isErased := func(b acceptance) bool { return b.IsErased }
		isOutdated := slices.ContainsFunc(latest, outdates)
		isBehindErased := i < len(latest)-1 && slices.ContainsFunc(latest[i:], isErased)
		if i == 0 || (!isOutdated && !isBehindErased) {
			safe = append(safe, a)
		}
	}
	return safe
}
