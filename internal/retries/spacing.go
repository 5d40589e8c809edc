package retries

import (
	"time"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/handlerkind"
)

// This file has the spacing, which is how long a lane that has fallen behind waits after an acceptance.
//
// Many apps answer first, and do the work in a job queue. Only the time between a key's messages keeps that work in
// order, and a backlog would remove that time.

const (
	// MaxSpacing limits one wait. With a longer time, a key would need longer to finish its backlog. With a shorter one,
	// more jobs would still be running when the next message comes.
	MaxSpacing = 2 * time.Second

	// MaxSpacedBehind is how many deliveries may wait behind one that is spaced. So only the last six of a backlog are
	// spaced, and those decide in which state the app ends. With a higher number, each backlog would take longer.
	MaxSpacedBehind = 5

	// backlogAfter is how long a message must have waited for its lane to count as fallen behind. With a shorter time,
	// messages without a backlog would cost a statement. With a longer one, more of an app's time could be lost.
	backlogAfter = 100 * time.Millisecond
)

// Successor is the delivery that follows an accepted one in its lane.
type Successor struct {
	ReceivedAt time.Time
	Behind     int // how many deliveries wait behind it; counting may stop above MaxSpacedBehind
}

// Spacing returns how long a lane waits after the answer in r. That is half of the time that the app would have had
// without the backlog. The other half lets the lane catch up while new messages arrive.
//
// Suppose that two messages arrived 3 s apart, and the app answers the first in 1 s. It would have had 2 s until the
// second, so the spacing is 1 s.
func Spacing(h *inbox.Handler, r *inbox.Result, next Successor) time.Duration {
	if !MayBeSpaced(h, r) || next.Behind > MaxSpacedBehind {
		return 0
	}
	withoutBacklog := next.ReceivedAt.Sub(r.ReceivedAt) - r.Duration
	return min(max(withoutBacklog/2, 0), MaxSpacing)
}

// MayBeSpaced reports whether Spacing depends on the successor. If it doesn't, the spacing is 0, and the caller needn't
// read the lane. h is nil if the handler was deleted.
func MayBeSpaced(h *inbox.Handler, r *inbox.Result) bool {
	acceptedInLane := r.Verdict == inbox.VerdictDone && r.OrderingKey != ""
	if !acceptedInLane || h == nil || !h.PassRejected {
		return false
	}
	sentAt := r.Ended.Add(-r.Duration)
	fellBehind := sentAt.Sub(r.ReceivedAt) > h.Delay+backlogAfter
	isLong := r.Behind-1 > MaxSpacedBehind // the claim has counted the successor too
	return fellBehind && !isLong && mayAnswerFirst(h)
}

// mayAnswerFirst is false for the handlers that report a message's result after their work. A function's work even
// commits together with the result.
func mayAnswerFirst(h *inbox.Handler) bool {
	kind := handlerkind.Of(h)
	return kind != handlerkind.Pull && kind != handlerkind.Function
}

// spacedSince returns how long the lane may have waited for its spacings since a time. A grace period is extended by
// that, because the lane's deliveries would otherwise get fewer attempts in it. The lane remembers only its latest
// spacing, so this is an upper bound for one backlog.
func (l *Lane) spacedSince(since time.Time) time.Duration {
	const wholeBacklog = (MaxSpacedBehind + 1) * MaxSpacing
	return min(max(l.SpacedUntil.Sub(since), 0), wholeBacklog)
}
