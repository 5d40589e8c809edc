package api

import (
	"context"
	"net/http"
	"slices"

	"github.com/inboxd/inboxd/internal/feature/connect"
	"github.com/inboxd/inboxd/internal/inbox"
)

// ListSafeguards handles GET /safeguards.
func (s *server) ListSafeguards(
	ctx context.Context, _ ListSafeguardsRequestObject,
) (ListSafeguardsResponseObject, error) {
	missing, err := s.missingSafeguards(ctx)
	if err != nil {
		return nil, err
	}
	found := withDecisions(missing)
	sources, err := s.sourcesInReach(ctx)
	if err != nil {
		return nil, err
	}
	silent, err := s.cfg.Safeguards.SuggestSilentAfter(ctx, sources)
	if err != nil {
		return nil, err
	}
	found = append(found, silent...)
	if !scope(ctx).Everything() {
		found = append(found, inbox.Finding{
			Severity: inbox.SeverityNote, Kind: "not_examined", Problem: "The spool, alerts and heartbeat weren't checked.",
			Effect: "That needs a token for all sources and handlers.",
		})
	}
	return ListSafeguards200JSONResponse{Instance: s.cfg.Instance, Version: s.cfg.Version, Items: showFindings(found)}, nil
}

// withDecisions gives each finding the action that accepts or reopens it.
func withDecisions(missing []connect.Missing) (found []inbox.Finding) {
	for _, m := range missing {
		label, flag := "Accept", "--accept "
		if m.Accepted {
			label, flag = "Reopen", "--reopen "
		}
		m.Actions = []inbox.FindingAction{{
			Label: label, Operation: "AcceptFinding", Method: http.MethodPost, Path: "/safeguards/accept",
			Body: map[string]any{"id": m.ID(), "accepted": !m.Accepted}, Command: "inboxd doctor " + flag + m.ID(),
		}}
		found = append(found, m.Finding)
	}
	return found
}

// AcceptFinding handles POST /safeguards/accept.
func (s *server) AcceptFinding(
	ctx context.Context, request AcceptFindingRequestObject,
) (AcceptFindingResponseObject, error) {
	missing, err := s.missingSafeguards(ctx)
	if err != nil {
		return nil, err
	}
	open, err := s.openSources(ctx)
	if err != nil {
		return nil, err
	}
	missing = append(missing, open...)
	i := slices.IndexFunc(missing, func(m connect.Missing) bool { return m.ID() == request.Body.ID })
	if i < 0 {
		return nil, notFound("finding", request.Body.ID)
	}
	err = s.cfg.Safeguards.SetAccepted(ctx, actor(ctx), &missing[i], or(request.Body.Accepted, true))
	return AcceptFinding204Response{}, err
}

// missingSafeguards reviews what an admin with the token's scope could change.
func (s *server) missingSafeguards(ctx context.Context) (missing []connect.Missing, _ error) {
	sources, err := s.sourcesInReach(ctx)
	if err != nil {
		return nil, err
	}
	handlers, err := s.cfg.Store.Handlers(ctx)
	if err != nil {
		return nil, err
	}
	if scope(ctx).Everything() {
		installation, err := s.cfg.Safeguards.Installation(ctx)
		if err != nil {
			return nil, err
		}
		missing = installation.Review(handlers)
	}
	changeable := func(h *inbox.Handler) bool { return mayChange(ctx, h) }
	risks, err := s.cfg.Safeguards.Review(ctx, s.cfg.Catalog, sources, handlers, changeable)
	if err != nil {
		return nil, err
	}
	missing = append(missing, risks...)
	accepted, err := s.cfg.Safeguards.Acceptances(ctx)
	if err != nil {
		return nil, err
	}
	accepted.Mark(missing)

	for _, source := range sources {
		old, err := s.cfg.Safeguards.OldSource(ctx, s.cfg.Catalog, source, handlers, accepted)
		if err != nil {
			return nil, err
		}
		missing = append(missing, old...)
	}
	for _, h := range handlers {
		if !changeable(h) {
			continue
		}
		old, err := s.cfg.Safeguards.OldHandler(ctx, s.cfg.Catalog, h, sources, accepted)
		if err != nil {
			return nil, err
		}
		missing = append(missing, old...)
	}
	return missing, nil
}

// openSources returns the findings about stored sources that anybody can feed.
func (s *server) openSources(ctx context.Context) (missing []connect.Missing, _ error) {
	sources, err := s.sourcesInReach(ctx)
	if err != nil {
		return nil, err
	}
	accepted, err := s.cfg.Safeguards.Acceptances(ctx)
	if err != nil {
		return nil, err
	}
	for _, source := range sources {
		missing = append(missing, connect.OpenSource(s.cfg.Catalog, source, accepted)...)
	}
	return missing, nil
}

// mayChange reports whether an admin with the token's scope could change a handler.
func mayChange(ctx context.Context, h *inbox.Handler) bool {
	return within(ctx).Handler(h.ID) && checkSubscriptions(scope(ctx), h.Sources) == nil
}

// subscriptionWarnings returns the warnings about a created or changed handler that depend on its sources.
func (s *server) subscriptionWarnings(
	ctx context.Context, before, after *inbox.Handler, namesPassing bool,
) (warnings []string) {
	var sources []*inbox.Source
	isStrict := after.HasOrder() && !after.PassRejected
	if isStrict || after.Ordering == inbox.OrderingKey || isSQS(after.URL) {
		sources, _ = s.sourcesInReach(ctx) // the handler is stored already, so its response must not fail
	}
	if isStrict {
		warnings = slices.Concat(connect.StrictOrderWarnings(ctx, s.cfg.Catalog, sources, before, after),
			s.strictOrderWarnings(ctx, before, after, sources, namesPassing))
	}
	return slices.Concat(warnings, s.sqsHandlerWarnings(after, sources), s.spellingWarnings(ctx, before, after))
}

func (s *server) sourcesInReach(ctx context.Context) ([]*inbox.Source, error) {
	sources, err := s.cfg.Store.Sources(ctx)
	return slices.DeleteFunc(sources, func(source *inbox.Source) bool { return !within(ctx).Source(source.ID) }), err
}
