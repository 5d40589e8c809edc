package doctor

import (
	"github.com/inboxd/inboxd/internal/feature/health"
	"github.com/inboxd/inboxd/internal/inbox"
)

// secondReader explains the problem of an outbox that has another reader. It returns false for any other problem.
//
// Only a person knows which installation is production, so no action enables or disables one of them.
func (v *verdict) secondReader(s *inbox.Source, b *health.Backlog) bool {
	kind, change := backlogKinds[inbox.SourceOutbox].away, "inboxd sources change "+s.Name
	isOff := "The source " + s.Name + " doesn't read its outbox, because " + b.Problem
	switch b.SecondReader {
	case inbox.ReaderCameFirst:
		v.report(severityError, kind, isOff,
			"Each event reaches only one reader. If this is a copy or a test, leave the source off. To replace the "+
				"other installation, stop it first, and then enable this source.",
		).addOther("After you have stopped the other installation", change+" --enabled")
	case inbox.ReaderIsOlder:
		v.report(severityError, kind, isOff,
			"This source's handlers get none of the events. Subscribe them to the older source, and disable this one.",
		).addActions(changeSource("Disable", s.Name, object{"enabled": false}, "--no-enabled"))
	case inbox.ReaderShares:
		v.report(severityError, kind, "The source "+s.Name+" gets only some of its events, because "+b.Problem,
			"The missing events are in the other installation's inbox, so keep its database. Disable the source "+
				"in the installation that shouldn't read.",
		).addOther("In the installation that shouldn't read", change+" --no-enabled")
	default:
		return false
	}
	return true
}
