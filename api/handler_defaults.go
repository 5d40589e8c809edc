package api

import (
	"context"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/core/defaults"
)

// namedIn returns the settings without a fixed default that a NewHandler or a HandlerChange names.
func namedIn(body any) defaults.Named {
	given := fieldsOf(body)
	named := defaults.Named{}
	for _, setting := range defaults.HandlerSettings {
		named[setting] = !given[setting].IsZero()
	}
	return named
}

// requestedHandler returns a handler with the request's settings and the fixed defaults.
func requestedHandler(in *NewHandler) *inbox.Handler {
	h := defaults.NewHandler(in.Name)
	applySettings(inbox.HandlerSettings(h), in)
	return h
}

// newHandler returns a handler with the request's settings and all defaults.
func (s *server) newHandler(ctx context.Context, in *NewHandler) (*inbox.Handler, error) {
	sources, err := s.sourcesInReach(ctx)
	if err != nil {
		return nil, err
	}
	h := requestedHandler(in)
	defaults.Handler(s.cfg.Catalog, h, sources, namedIn(in))
	return h, nil
}

// strictOrderWarnings reports that a change has turned pass_rejected off without naming it.
func strictOrderWarnings(before, h *inbox.Handler, in *HandlerChange) []string {
	if !before.PassRejected || h.PassRejected || in.PassRejected != nil {
		return nil
	}
	return []string{"The order is strict, so pass_rejected is off. To let later messages pass a rejected one, run: " +
		"inboxd handlers change " + h.Name + " --pass-rejected --breaker-failures 10"}
}
