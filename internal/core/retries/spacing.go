package retries

import (
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
)

// This file has the spacing, which is how long a lane that has fallen behind waits after an acceptance.
//
// Many apps answer first, and do the work in a job queue. Only the time between a key's messages keeps that work in
// order, and a backlog would remove that time.
//
// If a key's messages come at random times, at over three quarters of what the app can answer, it stays behind: a
// short gap adds to its lag in full, and a long one takes away only half. Counting the spacing from the attempt's
// start would let a busy key catch up, but an app that answers first and slowly would end with stale states.

const (
	// MaxSpacing limits one wait. With a longer time, a key would need longer to finish its backlog. With a shorter one,
	// more jobs would still be running when the next message comes.
	MaxSpacing = 2 * time.Second

	// MaxSpacedBehind is how many deliveries may wait behind one that is spaced. So only the last six of a backlog are
	// spaced, and those decide in which state the app ends. With a higher number, each backlog would take longer:
	// ten spaced messages take 20 s.
	MaxSpacedBehind = 5

	// A lane that has got no message for quietAfter has nothing to catch up with, so it waits for quietSpacing at least.
	// A backlog starts the jobs of many keys together, and each of them then takes longer than usual.
	quietAfter   = 5 * time.Second
	quietSpacing = time.Second

	// LongestWait is the most that a lane is ever spaced; see SpacingAfterFetch.
	LongestWait = quietAfter + time.Second

	// backlogAfter is how long a message must have waited for its lane to count as fallen behind. With a shorter time,
	// messages without a backlog would cost a statement. With a longer one, more of an app's time could be lost.
	backlogAfter = 100 * time.Millisecond
)

// Successor is the delivery that follows an accepted one in its lane.
type Successor struct {
	ReceivedAt time.Time
	Behind     int           // how many deliveries wait behind it; counting may stop above MaxSpacedBehind
	QuietFor   time.Duration // since the newest of the successor and those behind it has arrived
}

// Spacing returns how long a lane waits after the answer in r. That is half of the time that the app would have had
// without the backlog. The other half lets the lane catch up while new messages arrive.
//
// Suppose that two messages arrived 3 s apart, and the app answers the first in 1 s. It would have had 2 s until the
// second, so the spacing is 1 s. If they arrived 0.3 s apart, and nothing has followed for over 5 s, it is 1 s too.
func Spacing(h *inbox.Handler, r *inbox.Result, next Successor) time.Duration {
	if !MayBeSpaced(h, r) || next.Behind > MaxSpacedBehind {
		return 0
	}

	var least time.Duration
	if next.QuietFor > h.Delay+quietAfter {
		least = quietSpacing
	}
	withoutBacklog := next.ReceivedAt.Sub(r.ReceivedAt) - r.Duration
	return min(max(withoutBacklog/2, least), MaxSpacing)
}

// SpacingAfterSpool returns how long a lane waits when it gets a message that has been in the spool for a time.
//
// The spool is committed in many transactions. Without this wait, the handler could accept a message before the next
// one of its key is committed. That one would find the lane empty, and follow at once. With it, the next message either
// finds the previous one in the lane, or waits by itself.
func SpacingAfterSpool(h *inbox.Handler, spooledFor time.Duration) time.Duration {
	if !hasSpacing(h) {
		return 0
	}
	return min(spooledFor/2, MaxSpacing)
}

// SpacingAfterFetch returns how long a lane waits when it gets a message that a gap check has fetched. Such messages
// arrive together, however far apart their events were. After this wait, the lane has fallen behind and is quiet, so
// they are spaced.
func SpacingAfterFetch(h *inbox.Handler) time.Duration {
	if !hasSpacing(h) {
		return 0
	}
	return LongestWait
}

// MayBeSpaced reports whether Spacing depends on the successor. If it doesn't, the spacing is 0, and the caller needn't
// read the lane. h is nil if the handler was deleted.
func MayBeSpaced(h *inbox.Handler, r *inbox.Result) bool {
	acceptedInLane := r.Verdict == inbox.VerdictDone && r.OrderingKey != ""
	if !acceptedInLane || !hasSpacing(h) {
		return false
	}
	sentAt := r.Ended.Add(-r.Duration)
	fellBehind := sentAt.Sub(r.ReceivedAt) > h.Delay+backlogAfter
	isLong := r.Behind-1 > MaxSpacedBehind // the claim has counted the successor too
	return fellBehind && !isLong
}

// hasSpacing is false for the handlers that report a message's result after their work. A function's work even commits
// together with the result.
func hasSpacing(h *inbox.Handler) bool {
	if h == nil || !h.PassRejected {
		return false
	}
	kind := h.Kind()
	return kind != inbox.HandlerPull && kind != inbox.HandlerFunction
}

// spacedSince returns how long the lane may have waited for its spacings since a time. A grace period is extended by
// that, because the lane's deliveries would otherwise get fewer attempts in it. An app that still fails at random
// after an outage would then end with more stale keys. The lane remembers only its latest spacing, so this is an upper
// bound for one backlog.
func (l *Lane) spacedSince(since time.Time) time.Duration {
	const wholeBacklog = (MaxSpacedBehind + 1) * MaxSpacing
	return min(max(l.SpacedUntil.Sub(since), 0), wholeBacklog)
}
