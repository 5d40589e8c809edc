package api

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
)

// pacingWarnings names the settings that have no effect, because the handler's sources lack the keys for them.
func (s *server) pacingWarnings(ctx context.Context, h *inbox.Handler) (warnings []string) {
	if (h.TenantRate == 0 && !h.LatestOnly) || checkSubscriptions(scope(ctx), h.Sources) != nil {
		return nil
	}
	sources, err := s.cfg.Store.Sources(ctx)
	if err != nil {
		return nil // the handler may have been changed already, so its response must not fail
	}
	sources = slices.DeleteFunc(sources, func(source *inbox.Source) bool { return !h.SubscribesTo(source.Name) })
	hasTenants := func(source *inbox.Source) bool { return source.TenantKey != "" }
	if h.TenantRate > 0 && !slices.ContainsFunc(sources, hasTenants) {
		warnings = append(warnings, "The tenant rate limits nothing, because none of the handler's sources has a "+
			"tenant key. Set a source's tenant key.")
	}
	if h.LatestOnly {
		warnings = append(warnings, s.objectWarnings(h, sources)...)
	}
	return warnings
}

// maxObjectWarnings limits the warnings of a handler that subscribes to many sources.
const maxObjectWarnings = 10

// objectWarnings names the sources and types whose messages latest_only can't compare.
func (s *server) objectWarnings(h *inbox.Handler, sources []*inbox.Source) (warnings []string) {
	for _, source := range sources {
		_, namesObject := s.cfg.Catalog.Objects(source)
		if types := slices.DeleteFunc(slices.Clone(h.MessageTypes), namesObject); len(types) > 0 {
			warnings = append(warnings, fmt.Sprintf("Sending only the newest skips nothing of %s from the source %s, because "+
				"its sheet doesn't say which object such a message is about. All of them are sent. If each has the whole "+
				`state of one object, set "ordering_key" to that object's id in the source's sheet settings.`,
				strings.Join(types, ", "), source.Name))
		}
		if len(warnings) == maxObjectWarnings {
			break
		}
	}
	return warnings
}
