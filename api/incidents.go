package api

import (
	"context"
	"slices"
	"strconv"

	"github.com/inboxd/inboxd/internal/feature/health"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

// withheldSummary replaces a summary that the token may not read.
const withheldSummary = "The details are hidden, because they can be about sources outside the token's scope. " +
	"See the handler's health."

// ListIncidents handles GET /incidents.
func (s *server) ListIncidents(
	ctx context.Context, request ListIncidentsRequestObject,
) (ListIncidentsResponseObject, error) {
	p := request.Params
	named, err := s.selection(ctx, p)
	if err != nil {
		return nil, err
	}
	limit := or(p.Limit, defaultLimit)
	f := health.IncidentFilter{
		SourceID: named.SourceID, HandlerID: named.HandlerID, Within: named.Within, Limit: limit + 1,
	}
	if p.State != nil {
		f.Open = new(*p.State == IncidentStateOpen)
	}
	cursorFilter := []any{or(p.State, ""), f.SourceID, f.HandlerID}
	if f.Before, err = parseNumberCursor("incidents", cursorFilter, p.Cursor); err != nil {
		return nil, err
	}
	if f.Troubled, err = s.troubledHandlers(ctx); err != nil {
		return nil, err
	}
	found, err := s.cfg.Incidents(ctx, f)
	if err != nil {
		return nil, err
	}
	list := ListIncidents200JSONResponse{Items: make([]Incident, min(len(found), limit))}
	for i := range list.Items {
		list.Items[i] = showIncident(&found[i], f.Within)
	}
	if len(found) > limit {
		list.Next = encodeCursor("incidents", cursorFilter, list.Items[limit-1].ID)
	}
	return list, nil
}

// troubledHandlers returns the handlers that have trouble with the deliveries of a team's sources. It returns nil for a
// token that sees all sources.
func (s *server) troubledHandlers(ctx context.Context) (troubled []int64, _ error) {
	reach := within(ctx)
	if reach == nil || reach.Sources == nil {
		return nil, nil
	}
	handlers, err := s.cfg.Store.Handlers(ctx)
	if err != nil {
		return nil, err
	}

	handlers = slices.DeleteFunc(handlers, func(h *inbox.Handler) bool { return !reach.Handler(h.ID) })
	for i, shown := range s.handlersWithHealth(ctx, handlers...) {
		if state := shown.Health.State; state != HealthIdle && state != HealthHealthy {
			troubled = append(troubled, handlers[i].ID)
		}
	}
	return troubled, nil
}

func showIncident(i *health.Incident, within *inbox.Reach) Incident {
	shown := Incident{
		ID: strconv.FormatInt(i.ID, 10), Severity: string(i.Severity), Kind: i.Kind, Summary: i.Summary,
		Affected: &i.Affected, BeganAt: i.BeganAt.UTC(), OpenedAt: i.OpenedAt.UTC(), ClosedAt: someTime(i.ClosedAt),
		Deleted: some(i.Deleted),
	}
	if i.Left != nil {
		shown.NeedsAction = new(i.NeedsAction())
		for _, l := range *i.Left {
			shown.Left = append(shown.Left, showLeftover(l))
		}
	}
	switch {
	case i.SourceID != 0:
		shown.Source = &i.Name
	case i.HandlerID != 0:
		shown.Handler = &i.Name
		// The leader wrote these about all of the handler's deliveries. Its current sources don't say whose those were.
		if within != nil && within.Sources != nil {
			shown.Summary = withheldSummary
			shown.Affected = nil
			for n := range shown.Left {
				shown.Left[n].Text = withheldSummary
				shown.Left[n].Commands = []string{}
			}
		}
	}
	return shown
}

func showLeftover(l tally.Leftover) Leftover {
	shown := Leftover{Kind: l.Kind, Text: l.Text, Commands: append([]string{}, l.Commands...)}
	if l.NeedsResend {
		shown.Text += " " + tally.SendAgain
	}
	if l.SourceID != 0 {
		shown.Source = some(l.Name)
	} else {
		shown.Handler = some(l.Name)
	}
	return shown
}
