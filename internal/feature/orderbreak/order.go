// Package orderbreak finds the messages that a handler has accepted after newer ones of their object. It explains that
// in a message's timeline. If the handler keeps order, it also works out which messages the handler should get again.
// It sends nothing: an app may act again on any event, so only an operator can ask for that.
//
// The package reads the ledger of outcomes, so it doesn't matter why a message came late, or which release delivered
// it. The leader's turn in task.go has these steps:
//  1. sweep.go notes the few acceptances that may be late as suspects, in the table order_break. If the sheet lists
//     states, swap_search.go notes the keys whose events the provider may have swapped, in stale_key.
//  2. examine.go compares each suspect with the newer messages of its key, as latest.go reads them and by the rules in
//     resend.go. If the sheet lists states, the rules in states.go and states_restored.go have the last word.
//  3. swap_examine.go applies the rules in states.go to each noted key.
//
// report.go and swap_report.go have the facts for the findings. advice.go chooses the messages for an operator's
// repair, by the rules in states_withhold.go, and repair.go writes the filter of that job.
package orderbreak

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// acceptance is a handler's acceptance of a message.
type acceptance struct {
	Message, Handler int64
	EventTime        time.Time // zero if the message has none
	At               time.Time
	BeforeRepair     time.Time // equals At, unless a repair has sent the message; then it is its first acceptance
	ReceivedAt       time.Time
	MessageID        string
	Type             string
	Fetched          inbox.Headers // set if a gap check has stored the message, whose number then says nothing of its age
	OwnKey           string        // the message's ordering key without its parent; "" if it isn't known
	IsRepeat         bool          // the handler's delivery of the message had finished before
	IsComing         bool          // the message will be sent again without anybody asking
	IsAutomatic      bool          // it is an automatic repair of 0.5.0; only Explain reads that
	IsErased         bool
	IsBeforeGap      bool // its key is so long that some newer messages weren't read
}

func (a acceptance) isFetched() bool { return a.Fetched != nil }

// arrival returns when the message arrived. For a fetched one, it returns the end of the second in which the provider
// lists it, since many lists have no finer times. Releases before 0.4.7 didn't note that second.
func (a acceptance) arrival() time.Time {
	if !a.isFetched() || a.Fetched.ListedAt().IsZero() {
		return a.ReceivedAt
	}
	return a.Fetched.ListedAt().Truncate(time.Second).Add(time.Second)
}

func byNumber(a, b acceptance) int { return cmp.Compare(a.Message, b.Message) }

// compare orders the messages of one object by their event times. If those don't decide, the provider's list does, and
// then the order of arrival.
func compare(a, b acceptance) int {
	haveTimes := !a.EventTime.IsZero() && !b.EventTime.IsZero()
	switch {
	case haveTimes && !a.EventTime.Equal(b.EventTime):
		return a.EventTime.Compare(b.EventTime)
	case !a.isFetched() && !b.isFetched():
		return byNumber(a, b)
	case a.Fetched.ListedBefore(b.MessageID):
		return -1
	case b.Fetched.ListedBefore(a.MessageID):
		return 1
	case haveTimes:
		return byNumber(a, b)
	}
	return cmp.Or(a.arrival().Compare(b.arrival()), byNumber(a, b))
}

// inTurn returns the messages of a key in the order in which a handler should have got them. That is the order of their
// numbers, except that a fetched message stands before the first newer one.
func inTurn(all []acceptance) (sorted []acceptance) {
	for _, a := range slices.SortedFunc(slices.Values(all), byNumber) {
		firstNewer := -1
		if a.isFetched() {
			firstNewer = slices.IndexFunc(sorted, func(b acceptance) bool { return compare(b, a) > 0 })
		}

		if firstNewer < 0 {
			sorted = append(sorted, a)
		} else {
			sorted = slices.Insert(sorted, firstNewer, a)
		}
	}
	return sorted
}

// explain names the newest message that the handler had accepted before an older one. It returns "" if there is none.
func explain(older acceptance, all []acceptance) string {
	if older.IsAutomatic {
		return "repair: inboxd has sent this state again, because the handler had accepted an older event after it"
	}

	newest := older
	for _, a := range all {
		if a.Handler == older.Handler && a.At.Before(older.At) && compare(a, newest) > 0 {
			newest = a
		}
	}
	switch {
	case newest.Message == older.Message:
		return ""
	case newest.Message < older.Message:
		return fmt.Sprintf("out of order: the handler had already accepted message %d, which arrived earlier but has a "+
			"later event time", newest.Message)
	}
	return fmt.Sprintf("out of order: the handler had already accepted the newer message %d", newest.Message)
}
