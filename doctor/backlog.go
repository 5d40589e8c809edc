package doctor

import (
	"fmt"
	"time"

	"github.com/inboxd/inboxd/inbox"
)

const (
	// maxMeasurementAge is the longest expected time between two measurements of a queue or an outbox, including a
	// failover.
	maxMeasurementAge = time.Minute
	largeBacklog      = 1000 // backlog threshold for a queue that doesn't report the age of its messages
)

// backlog describes the messages that wait in a queue or an outbox.
type backlog struct {
	waiting    inbox.Count
	oldest     time.Time // zero if unknown
	countedAt  time.Time // zero if never measured
	countError string
}

func (v *verdict) queue(s *inbox.Source, m *sourceVitals, hasLeader bool) {
	q := &m.queue
	if q.Problem != "" {
		v.report(inbox.HealthFailing, severityError, "queue_away",
			"The queue of the source "+s.Name+" isn't being read: "+q.Problem,
			"Messages wait at the broker. If the broker's credentials have changed, enter the new credentials. "+
				"To change the URL, use --queue.",
		).addCommand("inboxd sources change " + s.Name + " --credentials-file -")
	} else {
		v.backlog(s, backlog{inbox.Count{N: q.Lag}, q.Oldest, q.At, q.CountError}, &m.traffic, hasLeader)
	}
	if q.Skipped > 0 {
		v.report(inbox.HealthDegraded, severityWarning, "queue_skipped",
			fmt.Sprintf("The queue of the source %s removed up to %s before they were read, most recently at %s",
				s.Name, formatCount(inbox.Count{N: q.Skipped}, "message", "messages"), formatTime(q.SkippedAt)),
			"inboxd never received these messages, and only their producer can send them again. The log shows their "+
				"positions. Raise the queue's retention to cover an outage of inboxd. This finding expires after 7 days.")
	}
}

func (v *verdict) heldMessages(s *inbox.Source, held inbox.ParkingPlace) {
	if held.Count.N == 0 {
		return
	}
	v.report(inbox.HealthDegraded, severityError, "queue_held",
		formatCount(held.Count, "message", "messages")+" from the queue of the source "+s.Name+" can't be read",
		"The queue won't send these messages again, so they wait in quarantine, which shows the reason. After you fix "+
			"the cause, verify them again. "+
			"A message with the reason different_body must be verified by its number: `inboxd quarantine verify ID`.",
	).addCommand("inboxd quarantine list --held --source " + s.Name).addActions(verifyAgain(s.Name, true))
}

func (v *verdict) outbox(s *inbox.Source, m *sourceVitals, hasLeader bool) {
	o := &m.outbox
	if o.Problem != "" {
		v.report(inbox.HealthFailing, severityError, "outbox_away",
			"The outbox of the source "+s.Name+" can't be relayed: "+o.Problem,
			"Events wait in the service's database. If the database URL has changed, enter the new URL.",
		).addCommand("inboxd sources change " + s.Name + " --secret-file -")
	} else {
		v.backlog(s, backlog{o.Pending, o.OldestDue, o.At, o.CountError}, &m.traffic, hasLeader)
	}
	if o.Parked.N > 0 {
		v.report(inbox.HealthDegraded, severityError, "outbox_parked",
			formatCount(o.Parked, "task is", "tasks are")+" parked in the outbox of the source "+s.Name,
			"The events of parked tasks aren't sent until you retry the tasks.",
		).addCommand("inboxd sources tasks retry " + s.Name + " --all")
	}
}

// backlog assesses a queue or an outbox whose reader reports no error.
func (v *verdict) backlog(s *inbox.Source, b backlog, traffic *inbox.SourceStats, hasLeader bool) {
	kind, kinds := string(s.Kind()), backlogKinds[s.Kind()]
	about := "The " + kind + " of the source " + s.Name + " "
	if !v.recent(b.countedAt, maxMeasurementAge) {
		v.unmeasured(s, b)
		return
	}
	stalledFor := v.trackBacklog(b.waiting, b.oldest, latest(traffic.LastAccepted, s.UpdatedAt))
	waits := formatCount(b.waiting, "message waits", "messages wait") + " there."
	behind := func(how string) {
		v.report(inbox.HealthDegraded, severityWarning, kinds.behind, about+"is behind: "+how,
			waits+" Messages are stored with a delay. If the backlog doesn't shrink, check the load on inboxd's database.")
	}
	switch {
	case b.waiting.N == 0:
	case !hasLeader:
		v.report(inbox.HealthUnknown, severityWarning, kinds.unmeasured,
			about+"has a backlog, and no instance is monitoring its progress",
			waits).addCommand("inboxd serve --roles processor")
	case stalledFor > stalledAfter:
		v.report(inbox.HealthFailing, severityError, kinds.stalled,
			fmt.Sprintf("%sis stalled: its backlog hasn't moved for %s", about, rounded(stalledFor)),
			waits+" The reader reports no error. "+kinds.stallHint)
	case !b.oldest.IsZero() && b.countedAt.Sub(b.oldest) > behindAfter:
		behind(fmt.Sprint("a message has waited for ", rounded(b.countedAt.Sub(b.oldest))))
	case b.oldest.IsZero() && b.waiting.N > max(largeBacklog, traffic.Accepted/int64(inbox.TrafficWindow/behindAfter)):
		behind("the backlog is larger than the number of messages stored in an average minute")
	}
}

// backlogKinds contains the codes and hints that differ between the findings for queues and for outboxes.
var backlogKinds = map[inbox.SourceKind]struct{ stalled, behind, unmeasured, stallHint string }{
	inbox.SourceQueue: {
		"queue_stalled", "queue_behind", "queue_unmeasured",
		"At the broker, look for a paused consumer, or for another consumer that has received these messages without " +
			"acknowledging them.",
	},
	inbox.SourceOutbox: {
		"outbox_stalled", "outbox_behind", "outbox_unmeasured",
		"In the service's database, look for a transaction that locks these rows.",
	},
}

// unmeasured reports a queue or an outbox without a recent measurement. That is normal right after the source was
// changed, so there is no finding then.
func (v *verdict) unmeasured(s *inbox.Source, b backlog) {
	v.raiseState(inbox.HealthUnknown)
	if b.countError == "" && v.recent(s.UpdatedAt, maxMeasurementAge) {
		return
	}
	kind, kinds := string(s.Kind()), backlogKinds[s.Kind()]
	problem := "The " + kind + " of the source " + s.Name + " has never been measured"
	if !b.countedAt.IsZero() {
		problem = "The " + kind + " of the source " + s.Name + " hasn't been measured since " + formatTime(b.countedAt)
	}
	effect := "Messages may be waiting there unnoticed."
	if b.countError != "" {
		problem += ": " + b.countError
	} else {
		effect += " Check that an instance with the role ingest is running. If so, read its log and restart it."
	}
	v.report(inbox.HealthUnknown, severityWarning, kinds.unmeasured, problem, effect)
}
