package doctor

import (
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/inboxd/inboxd/internal/feature/orderbreak"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/shell"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

// orderBreaks reports the messages that a handler got after newer ones. The operator may have reason to leave it at
// that, so it is a note.
func (j *Judge) orderBreaks(v *verdict, h *inbox.Handler, b tally.OrderBreaks) {
	if b.Count == 0 {
		return
	}
	count := formatCount(inbox.Count{N: b.Count}, "message", "messages")
	if b.AtLeast {
		count = "at least " + count
	}
	statement := fmt.Sprintf("The handler %s has accepted %s after newer ones", h.Name, count)
	f := v.report(severityNote, "order_broken",
		statement+" with the same ordering key, most recently message "+inbox.FormatMessage(b.Latest),
		"They were retried, replayed, quarantined or fetched, and may have overwritten newer events.")
	f.Count = inbox.Count{N: b.Count, AtLeast: b.AtLeast}

	advice := "If it can take repeats, send the newer ones again."
	if b.Withheld != 0 {
		advice = "A state is withheld, because " + b.Obstacle + ". Check that customer in your app."
	}
	f.inShort(statement+", so its state may be stale.", advice)

	if b.Repair != 0 {
		f.Effect += " The automatic repair of message " + inbox.FormatMessage(b.Repair) + " ran at the same time as " +
			"another event of its customer, and may have overwritten that."
	}
	if len(b.Resend) > 0 || b.TooLong == 0 {
		f.adviseRepair(h, &b, orderbreak.RepeatsOf(j.Sheets, j.Sources))
	}
	f.Effect += " " + orderbreak.Caveats
	if b.Withheld != 0 {
		f.Effect += " inboxd withholds the state in message " + inbox.FormatMessage(b.Withheld) + ", because " +
			b.Obstacle + ". Compare that customer in your app with the provider's dashboard. A dry run lists all " +
			"withheld states."
	}
	if b.TooLong != 0 {
		f.adviseOnLongKey(h, &b)
	}
	f.offerDismissal(h, b.Last)
	v.waitsForPerson(b.Last)
}

// adviseRepair adds the usual repair of a broken order, and a second command for the facts that it withholds.
func (f finding) adviseRepair(h *inbox.Handler, b *tally.OrderBreaks, repeats func(int64) orderbreak.Repeats) {
	var facts []string
	for _, t := range b.Types {
		if repeats(t.Source).IsFact(t.Type) {
			facts = append(facts, t.Type)
		}
	}
	types := orderbreak.TypeList(facts)
	hasOnlyFacts := len(facts) > 0 && len(facts) == len(b.Types)

	f.Effect += " A dry run shows which events a repair would repeat."
	if hasOnlyFacts {
		f.addRiskyAction(needsDryRun, repairOrder(h, types))
	} else {
		f.addRiskyAction(needsDryRun, repairOrder(h, ""))
	}
	if len(facts) > 0 {
		f.Effect += " Events on which an app may book, pay or ship are sent only if you name their type. What your app " +
			"does on those types is then done again."
	}
	if len(facts) > 0 && !hasOnlyFacts {
		f.addRiskyCommand(needsReader, orderbreak.Command(h.Name, types))
	}
	if b.More {
		f.Effect += " More are needed than fit into one command, so repeat it while this finding stays."
	}
}

func repairOrder(h *inbox.Handler, types string) inbox.FindingAction {
	filter := object{"handler": h.Name, "out_of_order": true}
	if types != "" {
		filter["message_type"] = types
	}
	return inbox.FindingAction{
		Label: "Send the newer ones again", Operation: "CreateJob", Method: http.MethodPost, Path: "/jobs",
		Body: object{"action": "replay", "filter": filter}, Command: orderbreak.Command(h.Name, types),
	}
}

// offerDismissal adds the alternative to a repair. Its button spares the breaks that are found after this report.
func (f finding) offerDismissal(h *inbox.Handler, last time.Time) {
	command := "inboxd handlers dismiss-order " + h.Name
	f.Effect += " If you correct the objects in your app instead, dismiss this finding."
	f.addAlternative(inbox.FindingAction{
		Label: "Dismiss", Operation: "DismissOrder", Method: http.MethodPost,
		Path: "/handlers/" + h.Name + "/order/dismiss", Body: object{"found_until": last}, Command: command,
	})
}

// adviseOnLongKey adds the steps for a late message whose key the usual repair can't restore. The key comes from a
// payload, so the finding doesn't quote it.
func (f finding) adviseOnLongKey(h *inbox.Handler, b *tally.OrderBreaks) {
	f.needs(inbox.NeedsLookup)
	message := inbox.FormatMessage(b.TooLong)
	if b.TooLongIsFetched { // a replay of its key would send it after the newer messages again
		f.Effect += " The key of the fetched message " + message + " has too many newer messages for a repair. " +
			"Check that message's object in your app."
		f.addRiskyCommand(needsReader, "inboxd messages get "+message)
		return
	}

	f.Effect += " The key of message " + message + " has too many later messages for a repair. Look up that " +
		"message's source, ordering key and time, and replay all messages of its key since then."
	f.addRiskyCommand(needsReader, "inboxd messages get "+message+" --json") // the effect says what for
	f.addCommand("inboxd replay --handler " + h.Name + " --status DONE --source SOURCE --ordering-key KEY --from TIME")
}

// isOrdered reports whether a handler keeps the order of the source.
func (j *Judge) isOrdered(s *inbox.Source) bool {
	return slices.ContainsFunc(j.Handlers, func(h *inbox.Handler) bool {
		if !h.HasOrder() || !h.SubscribesTo(s.Name) {
			return false
		}
		return h.Ordering == inbox.OrderingKey || (j.Advisor != nil && h.Orders(j.Advisor.KeyFit(s)))
	})
}

// sharedOrder reports a source whose tenants wait for each other because of its tenant key. The source may have one
// shop and a key for rates, so it is a note. It has no action, because the operator must choose the time.
func (j *Judge) sharedOrder(v *verdict, s *inbox.Source) {
	if j.Advisor == nil {
		return
	}
	key := j.Advisor.SeparatingKey(s)
	if key == "" || !j.isOrdered(s) {
		return
	}
	v.advise(severityNote, "tenants_share_order",
		"The tenants of the source "+s.Name+" share one order, because its tenant key is "+s.TenantKey,
		"If two shops or accounts use the same id, a failed or parked message of one holds back the other's. "+
			"The tenant key "+key+" separates them. First make sure that each request has that value, and that it "+
			"differs between them. Change the key only while the source has no unfinished or parked deliveries, "+
			"because new messages could overtake those. The first command lists them.",
	).addCommand("inboxd messages list --source " + s.Name + " --status PENDING,PROCESSING,FAILED,WAITING,parked").
		addCommand("inboxd sources change " + s.Name + " " + shell.Flag("--tenant-key", key))
}
