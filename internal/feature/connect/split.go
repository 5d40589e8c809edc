package connect

import (
	"fmt"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// If a source splits its requests, a message's body is one item, and only as_provider puts the request around it
// again. A handler that expects the other form may accept every message and act on none, so nothing else reports that.

// readersOfBody returns the source's handlers that get or filter a message's body as it is stored.
func readersOfBody(source *inbox.Source, handlers []*inbox.Handler) []*inbox.Handler {
	return slices.DeleteFunc(slices.Clone(handlers), func(h *inbox.Handler) bool {
		return !h.SubscribesTo(source.Name) || (h.AsProvider && h.Expression == "")
	})
}

// splitChange reports whether only one of two states of a source splits its requests, and whether the second does.
func splitChange(catalog *providers.Catalog, before, after *inbox.Source) (changed, splits bool) {
	old, oldErr := catalog.ResignScheme(before)
	next, err := catalog.ResignScheme(after)
	return oldErr == nil && err == nil && old.Splits != next.Splits, next.Splits
}

// changesBody reports whether a change to the variant would give one of the handlers another body.
func changesBody(catalog *providers.Catalog, source *inbox.Source, variant string, handlers []*inbox.Handler) bool {
	after := *source
	after.Variant = variant
	changed, _ := splitChange(catalog, source, &after)
	return changed && len(readersOfBody(source, handlers)) > 0
}

// SplitWarnings has a warning if a change of a source gives some of its handlers another body. It names those that the
// caller may see, and counts the others. list is called only after such a change.
func SplitWarnings(
	catalog *providers.Catalog, before, after *inbox.Source, list func() ([]*inbox.Handler, error),
	maySee func(handler int64) bool,
) []string {
	changed, splits := splitChange(catalog, before, after)
	if !changed {
		return nil
	}
	form, whom := "a whole request as one message, instead of each item", "each handler with an expression, or "+
		"that isn't signed as the provider"
	if splits {
		form = "each item of a request as a message, instead of the whole request"
	}
	if handlers, err := list(); err == nil { // the change is stored, so it needs its warning even without names
		whom = nameHandlers(readersOfBody(after, handlers), maySee)
		if whom == "" {
			return nil
		}
	}
	return []string{"With this change, the source " + after.Name + " stores " + form + ". That changes the body for " +
		whom + ". An app, expression or transform that expects the old body may miss events without an error. " +
		"Adapt it, or keep the old setting."}
}

// nameHandlers returns "" if there are none.
func nameHandlers(handlers []*inbox.Handler, maySee func(handler int64) bool) string {
	var names, parts []string
	for _, h := range handlers {
		if maySee(h.ID) {
			names = append(names, h.Name)
		}
	}
	slices.Sort(names)
	if len(names) == 1 {
		parts = []string{"the handler " + names[0]}
	} else if len(names) > 1 {
		parts = []string{"the handlers " + strings.Join(names, ", ")}
	}
	if hidden := len(handlers) - len(names); hidden > 0 {
		parts = append(parts, fmt.Sprintf("%d of the handlers that your token can't see", hidden))
	}
	return strings.Join(parts, ", and ")
}
