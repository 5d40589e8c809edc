package ingest

import (
	"fmt"
	"slices"

	"github.com/inboxd/inboxd/internal/inbox"
)

var errRoutingFull = fmt.Errorf("too many requests of the source wait for handlers' expressions: %w", errIntakeFull)

// routeRequest routes the messages of a request. Requests keep their memory while they wait for handlers' expressions,
// so those of one source may take only half of the intake. Otherwise its expensive requests would lock out all others.
func (s *Server) routeRequest(a *arrival, submitted *submission, snapshot *inbox.Snapshot) error {
	ahead := a.in.routing.Add(a.reserved) - a.reserved
	defer a.in.routing.Add(-a.reserved)
	asks := func(m inbox.Message) bool { return snapshot.Asks(submitted.source.Name, &m) }
	if ahead >= s.intake.limit/2 && slices.ContainsFunc(submitted.messages, asks) {
		return errRoutingFull
	}
	submitted.route(snapshot)
	return nil
}
