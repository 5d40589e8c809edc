package connect

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/audience"
)

// This file has the warnings about a new handler.

// Warnings returns the sheets' caveats. With as_provider, it returns all of connect's warnings about the app.
func (s Subscription) Warnings(ctx context.Context, h *inbox.Handler) (warnings []string) {
	for _, source := range slices.Sorted(maps.Keys(s)) {
		plan := s[source].plan
		if plan == nil {
			continue
		}

		found := withNames(ctx, plan.Variant.Caveats, source, h.Name)
		if h.AsProvider {
			found = plan.appWarnings(ctx, source, h.Name)
		}
		for _, warning := range found {
			isSettled := h.SignedURL != "" && warning == signedURLWarning(ctx, h.Name)
			if !isSettled && !slices.Contains(warnings, warning) {
				warnings = append(warnings, warning)
			}
		}
	}
	return warnings
}

// SameURLWarnings has a warning if one of the other handlers may send the same events to the URL of h.
func SameURLWarnings(ctx context.Context, h *inbox.Handler, others []*inbox.Handler) []string {
	url := h.WholeURL()
	if url == "" || inbox.IsMaskedURL(url) {
		return nil
	}

	at := slices.IndexFunc(others, func(other *inbox.Handler) bool {
		return other.Name != h.Name && other.WholeURL() == url && mayShareEvents(h, other)
	})
	if at < 0 {
		return nil
	}
	return []string{"The handler " + others[at].Name + " has the same URL, so an event that matches both handlers " +
		"arrives there twice. If you didn't intend that, " +
		audience.Choose(ctx, "delete the handler "+h.Name+".", "run: inboxd handlers delete "+h.Name)}
}

// mayShareEvents compares sources and types. It can't tell whether two expressions exclude each other.
func mayShareEvents(a, b *inbox.Handler) bool {
	sharesSource := slices.ContainsFunc(a.Sources, b.SubscribesTo) || slices.ContainsFunc(b.Sources, a.SubscribesTo)
	sharesType := slices.ContainsFunc(a.MessageTypes, func(glob string) bool {
		return slices.ContainsFunc(b.MessageTypes, func(other string) bool { return mayOverlap(glob, other) })
	})
	return sharesSource && sharesType
}

// mayOverlap reports whether a type may match both globs, as invoice.paid matches invoice.* and *.paid.
func mayOverlap(a, b string) bool {
	startA, _, isPatternA := strings.Cut(a, "*")
	startB, _, isPatternB := strings.Cut(b, "*")
	if !isPatternA || !isPatternB {
		return inbox.Match(a, b) || inbox.Match(b, a)
	}

	endA := a[strings.LastIndex(a, "*")+1:]
	endB := b[strings.LastIndex(b, "*")+1:]
	startsAgree := strings.HasPrefix(startA, startB) || strings.HasPrefix(startB, startA)
	endsAgree := strings.HasSuffix(endA, endB) || strings.HasSuffix(endB, endA)
	return startsAgree && endsAgree
}
