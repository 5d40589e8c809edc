package api

import (
	"context"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/inboxd/inboxd/internal/feature/asprovider"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/messagetype"
	"github.com/inboxd/inboxd/internal/lib/units"
	"github.com/inboxd/inboxd/providers"
)

// sourcesFor returns the sources for the grants and the loops of a changed handler.
func (s *server) sourcesFor(ctx context.Context, needed bool) ([]*inbox.Source, error) {
	if !needed {
		return nil, nil
	}
	return s.cfg.Store.Sources(ctx)
}

// showOneHandler is like handlersWithHealth, and adds the warnings about as_provider.
func (s *server) showOneHandler(ctx context.Context, h *inbox.Handler, isNew bool) HandlerView {
	shown := s.handlersWithHealth(ctx, h)[0]
	shown.Warnings = append(messagetype.Warnings(h.MessageTypes), s.pacingWarnings(ctx, h)...)
	shown.Warnings = append(shown.Warnings, h.OutdatedWarnings()...)
	shown.Warnings = append(shown.Warnings, typeRouteWarnings(ctx, h)...)
	if isNew && h.Format == inbox.FormatPagerDuty {
		shown.Warnings = append(shown.Warnings, urgencyWarning)
	}
	if h.AsProvider {
		limits := s.cfg.AsProvider.Limits(ctx, h, h.SubscribesTo, s.visibleSources(ctx))
		shown.Warnings = append(shown.Warnings, limits...)
	}
	return shown
}

// suggestAsProvider advises as_provider for a new handler that may need it, unless the caller has made that choice.
func (s *server) suggestAsProvider(ctx context.Context, h *inbox.Handler, choice *bool) []string {
	if choice != nil {
		return nil
	}
	if advice, ok := asprovider.Suggest(ctx, s.cfg.AsProvider.Sheets, h, s.visibleSources(ctx)); ok {
		return []string{advice}
	}
	return nil
}

// visibleSources returns the sources in the token's scope, as this instance last loaded them.
func (s *server) visibleSources(ctx context.Context) []*inbox.Source {
	return slices.DeleteFunc(slices.Clone(s.cfg.AsProvider.Snapshot().Sources), func(source *inbox.Source) bool {
		return !scope(ctx).Source(source.Name)
	})
}

// signsWithSecret reports whether the apps behind handlers with as_provider check the source's secret.
func (s *server) signsWithSecret(source *inbox.Source) bool {
	scheme, _ := s.cfg.AsProvider.Sheets.ResignScheme(source)
	return scheme.Kind == providers.SchemeSharedSecret || scheme.Kind == providers.SchemePlainSecret
}

// appsNeedSecret warns after a rotation that the apps behind handlers with as_provider check the source's secret too.
func (s *server) appsNeedSecret(ctx context.Context, source *inbox.Source, overlap time.Duration) (warnings []string) {
	if !s.signsWithSecret(source) {
		return nil
	}
	when := "now"
	if overlap > 0 {
		when = "within " + units.Exact(overlap)
	}
	for _, h := range s.cfg.AsProvider.Snapshot().Handlers {
		if h.AsProvider && h.SubscribesTo(source.Name) && within(ctx).Handler(h.ID) {
			warnings = append(warnings, "Give the new secret to the app of the handler "+h.Name+" too, "+when+
				". Otherwise it refuses all events.")
		}
	}
	return warnings
}

// signatureLifetime returns how long a source's signature is valid, if as_provider would replace it.
func (s *server) signatureLifetime(source *inbox.Source) *string {
	if lifetime := asprovider.Lifetime(s.cfg.AsProvider.Sheets, source); lifetime > 0 {
		return new(units.Exact(lifetime))
	}
	return nil
}

// checkTestEvent keeps all but admins from sending a sample that an app would take for the provider's own event.
func (s *server) checkTestEvent(ctx context.Context, source string) error {
	if isAdmin(ctx) {
		return nil
	}
	if slices.ContainsFunc(s.cfg.AsProvider.Snapshot().Handlers, func(h *inbox.Handler) bool {
		return h.AsProvider && h.SubscribesTo(source)
	}) {
		return forbidden("A test event for this source needs the role admin, because a handler for the provider would " +
			"take it for a real event.")
	}
	return nil
}

// checkListenerAsProvider refuses a listener that can't get signed requests, and returns its warnings.
func (s *server) checkListenerAsProvider(ctx context.Context, l *inbox.Listener) ([]string, error) {
	if !isAdmin(ctx) {
		return nil, forbidden("Signing as the provider needs a token with the role admin, because it uses the " +
			"sources' secrets.")
	}
	like := &inbox.Handler{Sources: l.Sources}
	return s.cfg.AsProvider.Limits(ctx, nil, like.SubscribesTo, s.visibleSources(ctx)), nil
}

// SignAsProvider handles POST /messages/{id}/as-provider.
func (s *server) SignAsProvider(
	ctx context.Context, request SignAsProviderRequestObject,
) (SignAsProviderResponseObject, error) {
	in := request.Body
	attempt := asprovider.Attempt{SignedURL: or(in.SignedURL, ""), Retry: or(in.Retry, 0)}
	if attempt.SignedURL != "" {
		if err := inbox.CheckPublicURL(attempt.SignedURL); err != nil {
			return nil, invalid("signed_url", err.Error())
		}
	}
	id, err := s.messageReference(request.ID)
	if err != nil {
		return nil, orNotFound(err, "message", request.ID)
	}
	m, err := s.cfg.Store.Message(ctx, id)
	if err != nil {
		return nil, orNotFound(err, "message", request.ID)
	}
	if m.Erased() {
		return nil, inbox.ErasedError(m.ID)
	}
	attempt.Header = s.cfg.Listeners.Header(m.Source, &m.Message)
	to, out, err := s.providerRequest("url", in.URL, &m.Message, attempt)
	if err != nil {
		return nil, err
	}
	return SignAsProvider200JSONResponse{
		URL: to, Headers: showPulledHeaders(out.Header), Body: append([]byte{}, out.Body...), Unsigned: some(out.Unsigned),
	}, nil
}

// providerRequest returns the request that a message's provider would send to a URL now, and that URL with the
// message's path and query. field names the URL in errors. Only an admin of the source may see the result.
func (s *server) providerRequest(
	field, to string, m *inbox.Message, attempt asprovider.Attempt,
) (string, *asprovider.Request, error) {
	u, err := url.Parse(to)
	if err != nil || (u.Scheme != "http" && u.Scheme != "https") || u.Host == "" {
		return "", nil, invalid(field, "must be an http or https URL")
	}
	attempt.URL = u
	out, err := s.cfg.AsProvider.Build(m.SourceID, m, attempt)
	if err != nil {
		return "", nil, conflict("The request can't be signed: %v.", err)
	}
	return out.Target(*u).String(), out, nil
}

// withoutOwnSignature removes inboxd's signature, which would be wrong if the provider's request has another body.
func withoutOwnSignature(header http.Header) http.Header {
	header.Del("Webhook-Timestamp")
	header.Del("Webhook-Signature")
	return header
}
