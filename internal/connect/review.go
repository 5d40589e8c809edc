package connect

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/lib/mocksecret"
	"github.com/inboxd/inboxd/providers"
)

// Installation has the safeguards that are settings of the instances.
type Installation struct{ Spool, Heartbeat bool }

// Missing is a safeguard that the installation, a source or a handler lacks.
type Missing struct {
	inbox.Finding
	Subject Subject
}

// Subject says by ids what lacks a safeguard, so that an acceptance doesn't pass to a new object with the same name.
// It is zero for the installation.
type Subject struct{ Source, Handler int64 }

// ID is the name by which an operator accepts the finding.
func (m *Missing) ID() string {
	if name := cmp.Or(m.Source, m.Handler); name != "" {
		return m.Kind + ":" + name
	}
	return m.Kind
}

func missing(kind, problem, cost, command string) Missing {
	return Missing{Finding: inbox.Finding{
		Severity: inbox.SeverityWarning, Kind: kind, Problem: problem, Effect: cost, Commands: []string{command},
	}}
}

// Review returns the safeguards that the installation lacks. handlers must be all of its handlers.
func (i Installation) Review(handlers []*inbox.Handler) (found []Missing) {
	const restart = " Restart inboxd after the command. If you don't use inboxd setup, give inboxd serve "
	if !i.Spool {
		found = append(found, missing("no_spool", "inboxd has no spool.",
			"While the database is down, providers get 503, and events that they don't send again are lost."+restart+
				"--spool.", "inboxd setup --spool file:///FOLDER"))
	}
	alerts := func(h *inbox.Handler) bool { return h.SubscribesTo(inbox.OwnSource) && !h.Paused }
	if !slices.ContainsFunc(handlers, alerts) {
		found = append(found, missing("no_alerts", "No active handler gets inboxd's notices.",
			"Nobody is told when an app is down or a provider's requests are refused.",
			"inboxd handlers create alerts --source inboxd --incidents --format slack --to-file -"))
	}
	if !i.Heartbeat {
		found = append(found, missing("no_heartbeat", "inboxd has no heartbeat.",
			"Nobody is told when inboxd itself or its database is down."+restart+"--heartbeat-url.",
			"inboxd setup --heartbeat-url URL"))
	}
	return found
}

// Review compares the enabled sources and their handlers with what Choose gives them.
func Review(catalog *providers.Catalog, sources []*inbox.Source, handlers []*inbox.Handler) (found []Missing) {
	reported := map[string]bool{} // a handler may lack a setting for several sources
	for _, s := range sources {
		plan, err := Choose(catalog, *s)
		if err != nil || !s.Enabled {
			continue // it gets no webhooks; if its sheet is the cause, the ordinary findings say so
		}
		for _, m := range reviewSource(s, plan) {
			m.Source, m.Subject.Source = s.Name, s.ID
			found = append(found, m)
		}
		for _, h := range handlers {
			if !h.SubscribesTo(s.Name) {
				continue
			}
			for _, c := range plan.Handler {
				if key := c.Setting + " " + h.Name; c.cost != "" && c.handlerLacks(h) && !reported[key] {
					m := c.missingAt(inbox.KindHandler, h.Name)
					m.Handler, m.Subject.Handler = h.Name, h.ID
					found, reported[key] = append(found, m), true
				}
			}
		}
	}
	return found
}

func reviewSource(s *inbox.Source, plan Plan) (found []Missing) {
	isMock := func(i inbox.SecretInfo) bool { return i.NotAfter.IsZero() && mocksecret.All([]inbox.Secret{i.Secret}) }
	if slices.ContainsFunc(s.SecretInfo, isMock) {
		found = append(found, missing("mock_secret", "The source "+s.Name+" has a secret that looks like a mock's.",
			"Without the provider's own secret, real events are refused. An app refuses what is signed with a mock's.",
			"inboxd sources change "+s.Name+" --secret-file -"))
	}
	for _, c := range plan.Source {
		if c.cost != "" {
			found = append(found, c.missingAt(inbox.KindSource, s.Name))
		}
	}
	return found
}

func (c Choice) missingAt(kind, name string) Missing {
	return missing("no_"+c.Setting, fmt.Sprintf("The %s %s lacks the recommended setting of %s.", kind, name, c.Setting),
		c.cost, fmt.Sprintf("inboxd %ss change %s %s", kind, name, c.flags))
}
