package doctor

import (
	"fmt"
	"time"

	"github.com/inboxd/inboxd/internal/feature/health"
	"github.com/inboxd/inboxd/internal/feature/relaystate"
	"github.com/inboxd/inboxd/internal/inbox"
)

// backlog explains the verdict on a queue or an outbox. countError is why its messages couldn't be counted, or "".
func (v *verdict) backlog(s *inbox.Source, b *health.Backlog, countError string) {
	kinds := backlogKinds[s.Kind()]
	about := "The " + string(s.Kind()) + " of the source " + s.Name + " "
	waits := formatCount(b.Waiting, "message waits", "messages wait") + " there."
	switch v.Cause {
	case health.Away:
		if v.secondReader(s, b) {
			return
		}
		if relaystate.IsRefusal(b.Problem) {
			const disable = "Refused messages can move to the dead-letter queue, so disable the source if the fix will " +
				"take time."
			v.report(severityError, kinds.away, about+kinds.awayProblem+": "+b.Problem,
				disable+" Afterwards, enable it again, and move the messages back from the dead-letter queue.").
				inShort(because(about+kinds.awayProblem, b.Problem), disable, "Afterwards, enable it and move them back.").
				addCommand("inboxd sources change " + s.Name + " --no-enabled")
			return
		}
		v.report(severityError, kinds.away, about+kinds.awayProblem+": "+b.Problem, kinds.awayEffect).
			inShort(because(about+kinds.awayProblem, b.Problem), kinds.awayCaveat).
			addCommand("inboxd sources change " + s.Name + " " + kinds.awayFlag)
	case health.Unmeasured:
		v.unmeasured(s, b.CountedAt, countError)
	case health.Unwatched:
		v.report(severityWarning, kinds.unmeasured, about+"has a backlog, and no instance is monitoring its progress",
			waits).addCommand(inbox.ServeProcessor.Command())
	case health.Stalled:
		f := v.report(severityError, kinds.stalled,
			fmt.Sprintf("%sis stalled: its backlog hasn't moved for %s", about, rounded(v.Waited)),
			waits+" The reader reports no error. "+kinds.stallHint)
		f.inShort(f.Problem, waits, kinds.stallHint)
	default:
		how := "the backlog is larger than the number of messages stored in an average minute"
		if !b.Oldest.IsZero() {
			how = fmt.Sprint("a message has waited for ", rounded(b.CountedAt.Sub(b.Oldest)))
		}
		f := v.report(severityWarning, kinds.behind, about+"is behind: "+how,
			waits+" Messages are stored with a delay. If the backlog doesn't shrink, check the load on inboxd's database.")
		f.inShort(f.Problem, waits, "If this lasts, check the load on inboxd's database.")
	}
}

// backlogKinds contains the codes and texts that differ between the findings for queues and for outboxes.
var backlogKinds = map[inbox.SourceKind]struct {
	away, stalled, behind, unmeasured            string
	awayProblem, awayEffect, awayFlag, stallHint string

	awayCaveat string // awayFlag overwrites a secret that may be right
}{
	inbox.SourceQueue: {
		away: "queue_away", stalled: "queue_stalled", behind: "queue_behind", unmeasured: "queue_unmeasured",
		awayProblem: "isn't being read", awayFlag: "--credentials-file -",
		awayEffect: "Messages wait at the broker. If the broker's credentials have changed, enter the new credentials. " +
			"If its URL has changed, change the source's queue.",
		awayCaveat: "Enter new credentials only if the broker's have changed.",
		stallHint: "At the broker, look for a paused consumer, or for another consumer that has received these " +
			"messages without acknowledging them.",
	},
	inbox.SourceOutbox: {
		away: "outbox_away", stalled: "outbox_stalled", behind: "outbox_behind", unmeasured: "outbox_unmeasured",
		awayProblem: "can't be relayed", awayFlag: "--secret-file -",
		awayEffect: "Events wait in the service's database. If the database URL has changed, enter the new URL.",
		awayCaveat: "Enter a new URL only if the database's has changed.",
		stallHint:  "In the service's database, look for a transaction that locks these rows.",
	},
}

// unmeasured reports a queue or an outbox without a recent measurement. That is normal right after the source was
// changed, so there is no finding then.
func (v *verdict) unmeasured(s *inbox.Source, countedAt time.Time, countError string) {
	if countError == "" && v.now.Sub(s.UpdatedAt) < time.Minute {
		return
	}
	about := "The " + string(s.Kind()) + " of the source " + s.Name
	problem := about + " has never been measured"
	if !countedAt.IsZero() {
		problem = about + " hasn't been measured since " + formatTime(countedAt)
	}
	effect := "Messages may be waiting there unnoticed."
	if countError != "" {
		problem += ": " + countError
	} else {
		effect += " Check that an instance with the role ingest is running. If so, read its log and restart it."
	}
	v.report(severityWarning, backlogKinds[s.Kind()].unmeasured, problem, effect)
}

// leftInBacklog reports the messages that a queue has removed unread, or that are parked in an outbox.
func (v *verdict) leftInBacklog(s *inbox.Source, m *sourceVitals) {
	if q := &m.queue; q.Skipped > 0 {
		const raiseRetention = "Raise the queue's retention to cover an outage of inboxd."
		skipped := inbox.Count{N: q.Skipped}
		statement := fmt.Sprintf("The queue of the source %s removed up to %s before they were read",
			s.Name, formatCount(skipped, "message", "messages"))
		v.report(severityWarning, "queue_skipped", statement+", most recently at "+formatTime(q.SkippedAt),
			"inboxd never received these messages, and only their producer can send them again. The log shows their "+
				"positions. "+raiseRetention+" This finding expires after 7 days.",
		).counts(skipped).inShort(sentence(statement), "Only their producer can send them again.", raiseRetention)
	}
	if parked := m.outbox.Parked; parked.N > 0 {
		f := v.report(severityError, "outbox_parked",
			formatCount(parked, "task is", "tasks are")+" parked in the outbox of the source "+s.Name,
			"The events of parked tasks aren't sent until you retry the tasks. Later events with the same ordering "+
				"key have passed them, so a retry delivers them out of order.",
		).counts(parked)
		f.inShort(f.Problem, "Their events aren't sent until you retry them.")
		// Late events can overwrite newer states.
		f.addRiskyCommand(needsReader, "inboxd sources tasks retry "+s.Name+" --all")
	}
}

func (v *verdict) heldMessages(s *inbox.Source, held inbox.ParkingPlace) {
	if held.Count.N == 0 {
		return
	}
	f := v.report(severityError, "queue_held",
		formatCount(held.Count, "message", "messages")+" from the queue of the source "+s.Name+" can't be read",
		"The queue won't send these messages again, so they wait in quarantine, which shows the reason. After you fix "+
			"the cause, verify them again. "+
			"A message with a known id and a different body must be verified by itself.",
	).addCommand("inboxd quarantine list --held --source " + s.Name).addActions(verifyAgain(s.Name, true))
	f.addOther("For a message with a known id and a different body", "inboxd quarantine verify ID")
	f.counts(held.Count).inShort(f.Problem, "They wait in the quarantine. Fix the cause before you verify them again.")
	if s.Provider != inbox.ProviderQueue {
		f.Effect += " If a timestamp is too old, the provider's signature has expired while the message waited " +
			`in the queue. Raise "tolerance" under "timestamp" in the source's sheet settings.`
	}
}
