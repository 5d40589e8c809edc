package health

import (
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/instant"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

const (
	oldestTolerance = 10 * time.Second // between instances, for the time of a backlog's oldest message
	largeBacklog    = 1000             // for a queue that doesn't report the age of its messages
)

// SourceFacts are the measurements of one source.
type SourceFacts struct {
	inbox.SourceStats
	Backlog Backlog // of its queue or outbox
	Led     bool    // there is a leader

	// Leftovers is the number of its messages that are missing or wait for an operator. Of these, Explained are also
	// the trouble of a handler.
	Leftovers, Explained int64
	Blind                bool // its gap check can't tell whether events are missing
	Uncounted            bool // its unrouted messages can't be counted
	AlsoUnsigned         bool // its provider sends unsigned requests beside its webhooks
}

// Backlog describes the messages that wait in a queue or an outbox.
type Backlog struct {
	Problem      string             // the reader's error
	SecondReader inbox.SecondReader // of an outbox, if that is the problem
	Waiting      inbox.Count
	Oldest       time.Time // zero if unknown
	CountedAt    time.Time // zero if never
}

// Source judges a source. before is its previous verdict, as the leader has stored it.
func Source(s *inbox.Source, m *SourceFacts, now time.Time, before inbox.HealthRecord) Verdict {
	v := begin(now, before)
	if v.recent(m.LastAccepted, activeFor) {
		v.raise(inbox.HealthHealthy)
	}

	switch {
	case !s.Enabled:
		v.disabled(&m.SourceStats)
	case s.SecretFault != "":
		v.fail(SecretUnusable, tally.Trouble{Shared: true})
	case s.TakesRequests():
		v.answers(&m.SourceStats, m.AlsoUnsigned)
	default:
		v.backlog(s, m)
	}

	different := &m.Answers.Different
	if m.Leftovers+different.Total > m.Explained || m.Blind || m.Silent() {
		v.warn(tally.Trouble{Affected: m.Leftovers + different.Total})
	} else if m.Leftovers > 0 {
		v.raise(inbox.HealthDegraded)
	}
	if isMany(different) { // the state stays degraded, because the other bodies may be intended
		v.trouble(tally.Trouble{Severity: tally.Critical, Since: different.ManySince, Affected: different.Total})
	}

	if m.Uncounted {
		v.raise(inbox.HealthUnknown)
		v.warn(tally.Trouble{Shared: true})
	}
	return v
}

// backlog judges a queue or an outbox by how long its messages have waited without progress.
func (v *Verdict) backlog(s *inbox.Source, m *SourceFacts) {
	b := &m.Backlog
	trouble := tally.Trouble{Affected: b.Waiting.N}
	unknown := func(cause Cause) {
		v.Cause = cause
		trouble.Severity = tally.Critical
		v.raise(inbox.HealthUnknown)
		v.trouble(trouble)
	}

	switch {
	case b.Problem != "":
		v.fail(Away, trouble)
		return
	case !v.recent(b.CountedAt, patience):
		unknown(Unmeasured)
		return
	case b.Waiting.N == 0:
		return
	}

	v.raise(inbox.HealthHealthy)

	// If the oldest message is known, only it shows progress: one partition can be stuck while the others are read.
	v.Wait = v.before.Wait
	switch {
	case v.Wait.Since.IsZero(), b.Waiting.N < v.Wait.Count, b.Oldest.Sub(v.Wait.Oldest).Abs() > oldestTolerance:
		v.Wait = inbox.Wait{Since: v.now, Count: b.Waiting.N, Oldest: b.Oldest}
	case b.Oldest.IsZero(), b.Waiting.AtLeast:
		v.Wait.Since = instant.Latest(v.Wait.Since, m.LastAccepted, s.UpdatedAt)
	}

	perMinute := m.Accepted / int64(inbox.TrafficWindow/time.Minute)
	v.Waited = v.now.Sub(v.Wait.Since)
	trouble.Shared = true

	isLarge := b.Oldest.IsZero() && b.Waiting.N > max(largeBacklog, perMinute)
	isOld := !b.Oldest.IsZero() && b.CountedAt.Sub(b.Oldest) > patience
	switch {
	case !m.Led:
		unknown(Unwatched)
	case v.Waited > patience:
		trouble.Since = v.Wait.Since
		v.fail(Stalled, trouble)
	case isLarge, isOld:
		v.Cause = Behind
		v.warn(trouble)
	}
}
