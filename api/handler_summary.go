package api

import (
	"context"
	"slices"

	"github.com/inboxd/inboxd/internal/feature/connect"
	"github.com/inboxd/inboxd/internal/inbox"
)

// describeNewHandler returns what the app of a new handler will get, and the warnings that POST /connect has about
// such an app. The handler is stored already, so after an error there is neither.
func (s *server) describeNewHandler(ctx context.Context, h *inbox.Handler) (summary *string, warnings []string) {
	if h.Format != "" {
		return nil, nil
	}
	sources, err := s.sourcesInReach(ctx)
	if err != nil {
		return nil, nil
	}

	subscription := connect.SubscriptionOf(s.cfg.Catalog, sources, h)
	return new(subscription.Summary(h)), subscription.Warnings(ctx, h)
}

// sameURLWarnings compares a new handler with those that the caller may see.
func (s *server) sameURLWarnings(ctx context.Context, h *inbox.Handler) []string {
	handlers, _ := s.cfg.Store.Handlers(ctx) // the handler is stored already, so its response must not fail
	visible := slices.DeleteFunc(handlers, func(other *inbox.Handler) bool { return !within(ctx).Handler(other.ID) })
	return connect.SameURLWarnings(ctx, h, visible)
}
