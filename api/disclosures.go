package api

import (
	"context"
	"slices"

	"github.com/inboxd/inboxd/internal/inbox"
)

// newDisclosures returns the warnings of asprovider.Builder.Disclosures that a change has added. Every operation that
// can give a handler a source's password calls it.
func (s *server) newDisclosures(before, after []string) []string {
	return s.passOn(slices.DeleteFunc(after, func(warning string) bool { return slices.Contains(before, warning) }))
}

// sourceDisclosures is newDisclosures for a change of a source. A handler keeps its grant while the source uses
// signatures, so it gets the password again when the source changes back.
func (s *server) sourceDisclosures(ctx context.Context, before, after *inbox.Source) []string {
	b := s.cfg.AsProvider
	if b == nil || !b.SendsSecret(after) || (b.SendsSecret(before) && before.Provider == after.Provider) {
		return nil
	}
	handlers, _ := s.cfg.Store.Handlers(ctx) // the change is stored, so a missing warning must not fail it
	var warnings []string
	for _, h := range handlers {
		if within(ctx).Handler(h.ID) {
			warnings = append(warnings, b.Disclosures(h, after)...)
		}
	}
	return s.newDisclosures(nil, warnings)
}
