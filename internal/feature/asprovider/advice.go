package asprovider

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/audience"
	"github.com/inboxd/inboxd/internal/lib/units"
	"github.com/inboxd/inboxd/providers"
)

// Fits reports whether as_provider could be set for the handler: it is called over HTTP with the message's own body.
func Fits(h *inbox.Handler) bool {
	return h.Traits().AsProvider && h.Transform == ""
}

// Limits returns a warning for each source whose messages a handler with as_provider gets without a new signature.
// h is nil for a listener.
func (b *Builder) Limits(
	ctx context.Context, h *inbox.Handler, subscribes func(string) bool, sources []*inbox.Source,
) (warnings []string) {
	for _, source := range sources {
		if !subscribes(source.Name) {
			continue
		}
		scheme, _ := b.Sheets.ResignScheme(source)
		why := b.whyWithheld(h, source, scheme.Kind)
		if scheme.Kind == providers.SchemePlainSecret && awaitsGrant(h, source) {
			why += audience.Choose(ctx, "", ": inboxd handlers change "+h.Name+" --as-provider")
		}
		if whyUnsigned[scheme.Kind] != "" {
			why = scheme.String()
		}
		if why != "" {
			warnings = append(warnings, fmt.Sprintf("Signing as the provider of the source %s: %s", source.Name, why))
		}
	}
	return warnings
}

// Lifetime returns how long the signature of a source's provider is valid. It returns 0 if the signature doesn't
// expire, or if as_provider can't replace it.
func Lifetime(sheets Sheets, source *inbox.Source) time.Duration {
	if scheme, err := sheets.ResignScheme(source); err == nil && scheme.Kind == providers.SchemeSharedSecret {
		return scheme.Lifetime
	}
	return 0
}

// UnrenewedLifetime is like Lifetime, but also returns 0 if handlers without as_provider get the signature renewed.
func UnrenewedLifetime(sheets Sheets, source *inbox.Source) time.Duration {
	scheme, _ := sheets.ResignScheme(source)
	hasPathToken := slices.ContainsFunc(source.AccessKeys, func(key inbox.AccessKey) bool { return !key.Basic() })
	signsOtherURL := scheme.SignsURL && (hasPathToken || source.KeepPath)
	if scheme.Renewable && !scheme.Splits && !scheme.SharesHeaders && !signsOtherURL {
		return 0
	}
	return Lifetime(sheets, source)
}

// Suggest returns advice to set as_provider, if the handler lacks it and only that can renew a source's signature.
func Suggest(ctx context.Context, sheets Sheets, h *inbox.Handler, sources []*inbox.Source) (advice string, ok bool) {
	if h.AsProvider || !Fits(h) {
		return "", false
	}
	for _, source := range sources {
		if !h.SubscribesTo(source.Name) {
			continue
		}
		if lifetime := UnrenewedLifetime(sheets, source); lifetime > 0 {
			remedy := audience.Choose(ctx, `turn on the handler's setting "Sign as the provider".`,
				"run: inboxd handlers change "+h.Name+" --as-provider")
			return fmt.Sprintf("The signature of the provider %s expires after about %s. If your app verifies it, the app "+
				"will refuse later retries and replays. To have each attempt signed again, %s",
				source.Provider, units.Duration(lifetime), remedy), true
		}
	}
	return "", false
}
