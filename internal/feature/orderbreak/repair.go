package orderbreak

import "github.com/inboxd/inboxd/internal/inbox"

// This file writes the filter of a job that restores a handler's order, and recognizes such a job afterwards.

// isRepair is true of a job j whose filter is from RepairFilter. No other job without targets has this further status.
// Stored jobs have this form, so a new mark could only be added to it. The package jobs recognizes it too.
const isRepair = `j.filter @> '{"Also": ["DISCARDED"]}' AND j.filter -> 'Targets' IS NULL`

// RepairFilter narrows a handler's filter to the messages that ToResend has returned.
func RepairFilter(f inbox.Filter, messages []int64) inbox.Filter {
	f.Messages = messages
	if len(messages) == 0 {
		f.Messages = []int64{0} // no message has this number, whereas an empty list would select all
	}

	// The handler has accepted each of them once, but an operator may have discarded a later replay.
	f.Status = inbox.Done
	f.Also = []inbox.Status{inbox.Discarded}
	return f
}
