package connect

import (
	"cmp"
	"context"
	"slices"

	"github.com/inboxd/inboxd/internal/core/browse"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// Missing is a safeguard that the installation, a source or a handler lacks.
type Missing struct {
	inbox.Finding
	Subject  Subject
	Accepted bool

	keys []string // what its acceptance is stored under
}

// Subject says by ids what lacks a safeguard, so that an acceptance doesn't pass to a new object with the same name.
// It is zero for the installation.
type Subject struct{ Source, Handler int64 }

// ID is the name by which an operator accepts the finding.
func (m *Missing) ID() string {
	switch {
	case m.Kind == OldDefaults && m.Source != "": // a source and a handler may have one name
		return m.Kind + ":" + inbox.KindSource + ":" + m.Source
	case m.Kind == OldDefaults:
		return m.Kind + ":" + inbox.KindHandler + ":" + m.Handler
	case m.Source != "" || m.Handler != "":
		return m.Kind + ":" + cmp.Or(m.Source, m.Handler)
	}
	return m.Kind
}

func missing(kind, problem, cost string, commands ...string) Missing {
	return Missing{
		keys:     []string{kind},
		Severity: inbox.SeverityWarning, Kind: kind, Problem: problem, Effect: cost, Commands: commands,
	}
}

// Review returns the risks of enabled sources and their handlers that no default can remove. It reports only handlers
// that the caller may change.
func (s *Safeguards) Review(
	ctx context.Context, catalog *providers.Catalog, sources []*inbox.Source, handlers []*inbox.Handler,
	mayChange func(*inbox.Handler) bool,
) (found []Missing, _ error) {
	var decisions []browse.TypeAtSource
	plans := make(map[int64]Plan)
	for _, source := range sources {
		plan, err := Choose(catalog, *source)
		if err != nil || !source.Enabled {
			continue // it gets no webhooks; if its sheet is the cause, the ordinary findings say so
		}
		plans[source.ID] = plan
		for _, glob := range plan.Variant.DecisionTypes {
			decisions = append(decisions, browse.TypeAtSource{Source: source.ID, Glob: glob})
		}
	}
	arrived, err := browse.ArrivedTypes(ctx, s.Pool, decisions)
	if err != nil {
		return nil, err
	}

	reported := map[string]bool{} // a handler may have several sources
	for _, source := range sources {
		plan, ok := plans[source.ID]
		if !ok {
			continue
		}
		for _, m := range reviewSource(source, plan, arrived) {
			m.Source = source.Name
			m.Subject.Source = source.ID
			found = append(found, m)
		}
		for _, h := range handlers {
			if !h.SubscribesTo(source.Name) || !mayChange(h) {
				continue
			}
			for _, m := range reviewHandler(h, plan) {
				m.Handler = h.Name
				m.Subject.Handler = h.ID
				if !reported[m.ID()] {
					found = append(found, m)
					reported[m.ID()] = true
				}
			}
		}
	}
	return found, nil
}

func reviewHandler(h *inbox.Handler, plan Plan) (found []Missing) {
	if h.AsProvider && plan.scheme.CheckFails() {
		found = append(found, missing("app_check_fails",
			"The app of the handler "+h.Name+" may refuse events if it checks the provider's signature.",
			plan.scheme.String()+" Let the app check inboxd's signature instead; the command prints a new secret "+
				"for it. Then accept this finding.", newSecret(h.Name)))
	}
	return found
}

func reviewSource(s *inbox.Source, plan Plan, arrived map[browse.TypeAtSource]bool) (found []Missing) {
	v := plan.Variant
	hasArrived := func(glob string) bool { return arrived[browse.TypeAtSource{Source: s.ID, Glob: glob}] }
	if v.Decisions != "" && (len(v.DecisionTypes) == 0 || slices.ContainsFunc(v.DecisionTypes, hasArrived)) {
		found = append(found, missing("answer_decides",
			"The provider of the source "+s.Name+" acts on the answer to some requests.",
			v.Decisions+" "+keepAtApp+" Then accept this finding.", "inboxd providers show "+s.Provider))
	}
	isMock := func(i inbox.SecretInfo) bool {
		return i.NotAfter.IsZero() && providers.AreMockSecrets([]inbox.Secret{i.Secret})
	}
	if slices.ContainsFunc(s.SecretInfo, isMock) {
		found = append(found, missing("mock_secret", "The source "+s.Name+" has a secret that looks like a mock's.",
			"Without the provider's own secret, real events are refused. An app refuses what is signed with a mock's.",
			"inboxd sources change "+s.Name+" --secret-file -"))
	}
	return found
}
