package connect

import (
	"context"
	"fmt"

	"github.com/inboxd/inboxd/internal/core/defaults"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/audience"
	"github.com/inboxd/inboxd/providers"
)

// A provider may send a child just before its parent, and many apps reject it until they have the parent. With a parent
// key, the parent then waits behind the child that needs it. This file has the advice for that case.

func keepsOrder(catalog *providers.Catalog, h *inbox.Handler, s *inbox.Source) bool {
	return h.HasOrder() && h.SubscribesTo(s.Name) && h.Orders(catalog.KeyFit(s))
}

func passSooner(h *inbox.Handler) string {
	return fmt.Sprintf("inboxd handlers change %s --pass-after %s", h.Name, defaults.PassAfter)
}

// StrictOrderWarnings has a warning if a change gives a handler strict order at a source with parent keys. before is
// empty for a new handler.
func StrictOrderWarnings(
	ctx context.Context, catalog *providers.Catalog, sources []*inbox.Source, before, after *inbox.Handler,
) []string {
	for _, s := range sources {
		isStrict := func(h *inbox.Handler) bool { return keepsOrder(catalog, h, s) && !h.PassRejected }
		if isStrict(after) && !isStrict(before) && catalog.OwnKey(s) != nil {
			return []string{"The source " + s.Name + " orders events together with those of their parent. If the app " +
				"rejects an event until it has a later one, such as an invoice before its checkout, strict order blocks " +
				"both. To prevent that, " + audience.Choose(ctx,
				`turn on "Pass rejected messages", and set "Pass after" to `+defaults.PassAfter.String()+".",
				"run: "+passSooner(after)+" --pass-rejected")}
		}
	}
	return nil
}
