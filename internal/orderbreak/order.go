// Package orderbreak finds the messages that a handler has accepted after newer ones of their object. It explains that
// in a message's timeline. If inboxd itself has caused it, by passing or by the quarantine, it also works out which
// messages the handler should get again. It never sends them, because handlers have side effects such as mails.
package orderbreak

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// acceptance is a handler's acceptance of a message.
type acceptance struct {
	Message, Handler int64
	EventTime        time.Time // zero if the message has none
	At               time.Time
}

// compare orders the messages of one object by their event times. If those don't decide, the order of arrival does.
func compare(a, b acceptance) int {
	if a.EventTime.IsZero() || b.EventTime.IsZero() {
		return cmp.Compare(a.Message, b.Message)
	}
	return cmp.Or(a.EventTime.Compare(b.EventTime), cmp.Compare(a.Message, b.Message))
}

// explain names the newest message that the handler had accepted before an older one. It returns "" if there is none.
func explain(older acceptance, all []acceptance) string {
	newest := older
	for _, a := range all {
		if a.Handler == older.Handler && a.At.Before(older.At) && compare(a, newest) > 0 {
			newest = a
		}
	}
	switch {
	case newest == older:
		return ""
	case newest.Message < older.Message:
		return fmt.Sprintf("out of order: the handler had already accepted message %d, which arrived earlier but has a "+
			"later event time", newest.Message)
	}
	return fmt.Sprintf("out of order: the handler had already accepted the newer message %d", newest.Message)
}

// toResend returns the messages that restore the order after a late one. latest has the latest acceptance of that
// message and of the later ones of its key, sorted by number. Once a message is sent again, all after it must follow.
func toResend(late int64, latest []acceptance) (messages []int64) {
	if len(latest) == 0 || latest[0].Message != late {
		return nil
	}
	before := latest[0].At
	for _, a := range slices.DeleteFunc(latest[1:], func(a acceptance) bool { return compare(a, latest[0]) < 0 }) {
		if len(messages) > 0 || a.At.Before(before) {
			messages = append(messages, a.Message)
		}
		before = a.At
	}
	return messages
}
