package api

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/core/defaults"
	"github.com/inboxd/inboxd/internal/core/validation"
	"github.com/inboxd/inboxd/internal/inbox"
)

// ListHandlers handles GET /handlers.
func (s *server) ListHandlers(ctx context.Context, _ ListHandlersRequestObject) (ListHandlersResponseObject, error) {
	handlers, err := s.cfg.Store.Handlers(ctx)
	if err != nil {
		return nil, err
	}
	handlers = slices.DeleteFunc(handlers, func(h *inbox.Handler) bool { return !within(ctx).Handler(h.ID) })
	shown := s.handlersWithHealth(ctx, handlers...)
	if held := s.holdWarning(ctx); held != "" {
		for i := range shown {
			shown[i].Warnings = []string{held}
		}
	}
	return ListHandlers200JSONResponse{Items: shown}, nil
}

// CreateHandler handles POST /handlers.
func (s *server) CreateHandler(
	ctx context.Context, request CreateHandlerRequestObject,
) (CreateHandlerResponseObject, error) {
	in := request.Body
	h, err := s.newHandler(ctx, in)
	if err != nil {
		return nil, err
	}
	sameApp, err := s.handlersAtURL(ctx, in)
	if err != nil {
		return nil, err
	}
	former, formWarning := takeBodyForm(h, in, sameApp)

	secret := ""
	if in.Secrets == nil {
		secret = newSigningSecret()
		h.Secrets = []inbox.Secret{inbox.Secret(secret)}
	}
	warnings, err := s.storeHandler(ctx, h, in)
	if err != nil {
		return nil, err
	}
	s.reload(ctx)

	shown := s.showOneHandler(ctx, h, true)
	summary, appWarnings := s.describeNewHandler(ctx, h)
	shown.Warnings = slices.Concat(
		shown.Warnings, s.suggestAsProvider(ctx, h, in.AsProvider), warnings, s.sameURLWarnings(ctx, h), appWarnings)
	if former != nil {
		shown.Warnings = append(shown.Warnings, formWarning)
	}
	return CreateHandler201JSONResponse{Handler: shown, Secret: secret, Summary: summary}, nil
}

// storeHandler checks and stores a new handler. h has the request's settings, its defaults, and a signing secret unless
// the request has its own.
func (s *server) storeHandler(ctx context.Context, h *inbox.Handler, in *NewHandler) (warnings []string, _ error) {
	h.Credentials = toCredentials(in.Credentials)
	if err := validation.Handler(&inbox.Handler{}, h); err != nil {
		return nil, orInvalid(err)
	}
	if err := checkNewName(scope(ctx).Handler, in.Name, scope(ctx).Handlers); err != nil {
		return nil, err
	}
	if in.Secrets != nil {
		if err := s.checkNewSecrets(ctx, in.Secrets); err != nil {
			return nil, err
		}
		h.Secrets = toSecrets(in.Secrets)
	}
	if err := s.checkSources(ctx, h.Sources); err != nil {
		return nil, err
	}
	if err := checkSubscriptions(scope(ctx), h.Sources); err != nil {
		return nil, err
	}
	if err := s.checkCredentials(ctx, h.Credentials); err != nil {
		return nil, err
	}
	if err := s.checkExpression(h.Expression); err != nil {
		return nil, err
	}
	if err := s.checkTransform(h.Transform); err != nil {
		return nil, err
	}
	sources, err := s.cfg.Store.Sources(ctx)
	if err != nil {
		return nil, err
	}
	if err := s.checkHandlerLoop(ctx, &inbox.Handler{}, h, sources); err != nil {
		return nil, err
	}
	s.cfg.AsProvider.Grant(h, sources, nil)
	if err := validation.URL(s.cfg.Checker, "url", h.URL); err != nil {
		return nil, orInvalid(err)
	}
	if err := cmp.Or(s.checkUnmasked("url", h.URL), s.checkUnmasked("signed_url", h.SignedURL)); err != nil {
		return nil, err
	}
	if in.Secrets != nil || !h.Credentials.Empty() || h.Traits().OwnURLRules {
		if err := s.checkHandler(h); err != nil {
			return nil, err
		}
	}
	if err := s.checkTarget(ctx, h); err != nil {
		return nil, err
	}
	if err := s.cfg.Store.CreateHandler(ctx, s.author(ctx), h); err != nil {
		return nil, orNameTaken(err, "handler", in.Name)
	}

	return slices.Concat(
		s.newDisclosures(nil, s.cfg.AsProvider.Disclosures(h, sources...)),
		s.subscriptionWarnings(ctx, &inbox.Handler{}, h, true),
		s.passOn(maxConcurrencyWarnings(&inbox.Handler{}, h, in.MaxConcurrency)),
		s.passOn(namedBreakerWarnings(ctx, h, in)),
	), nil
}

// GetHandler handles GET /handlers/{name}.
func (s *server) GetHandler(ctx context.Context, request GetHandlerRequestObject) (GetHandlerResponseObject, error) {
	h, err := s.cfg.Store.Handler(ctx, request.Name)
	if err != nil {
		return nil, orNotFound(err, "handler", request.Name)
	}
	return GetHandler200JSONResponse(s.showOneHandler(ctx, h, false)), nil
}

// ChangeHandler handles PATCH /handlers/{name}.
func (s *server) ChangeHandler(
	ctx context.Context, request ChangeHandlerRequestObject,
) (ChangeHandlerResponseObject, error) {
	if or(request.Body.DryRun, false) {
		return s.dryRunHandlerChange(ctx, request)
	}
	return s.changeHandler(ctx, request)
}

func (s *server) changeHandler(
	ctx context.Context, request ChangeHandlerRequestObject,
) (ChangeHandlerResponseObject, error) {
	in := request.Body
	if err := s.checkCredentials(ctx, toCredentials(in.Credentials)); err != nil {
		return nil, err
	}
	if err := s.checkSources(ctx, in.Sources); err != nil {
		return nil, err
	}
	if err := s.checkExpression(or(in.Expression, "")); err != nil {
		return nil, err
	}
	if err := s.checkTransform(or(in.Transform, "")); err != nil {
		return nil, err
	}
	if in.URL != nil {
		if err := validation.URL(s.cfg.Checker, "url", *in.URL); err != nil {
			return nil, orInvalid(err)
		}
	}
	if err := s.checkChangedTarget(ctx, request.Name, in); err != nil {
		return nil, err
	}
	grants := in.AsProvider != nil || in.Sources != nil
	sources, err := s.sourcesFor(ctx, grants || in.URL != nil || in.Ordering != nil)
	if err != nil {
		return nil, err
	}
	var (
		before    inbox.Handler
		disclosed []string // before the change
	)
	h, err := s.cfg.Store.ChangeHandler(ctx, s.author(ctx), request.Name, func(h *inbox.Handler) error {
		before = *h
		// Check the current sources too, because their existing deliveries will go to the new URL.
		if err := checkSubscriptions(scope(ctx), slices.Concat(h.Sources, in.Sources)); err != nil {
			return err
		}
		changed, err := s.setTarget(ctx, h, in)
		if err == nil && changed {
			err = checkInstanceAccess(ctx, h)
		}
		if err != nil {
			return err
		}
		unchanged := slices.Clone(h.Sources)
		if in.AsProvider != nil {
			unchanged = nil
		}
		target := h.URL // the URL in the request may be masked
		applySettings(inbox.HandlerSettings(h), in)
		h.URL = target
		switch {
		case in.URL != nil && in.Pull == nil:
			h.Pull = false
		case in.URL == nil && h.Pull:
			h.URL = ""
		}
		if s.file == nil { // an apply has chosen every setting already
			defaults.ChangedOrder(h, &before, sources, namedIn(in))
			defaults.ChangedHandler(h, &before, namedIn(in))
		}
		dropDependent(h, in)
		if err := checkSignedURL(&before, h); err != nil {
			return err
		}
		if err := validation.Handler(&before, h); err != nil {
			return orInvalid(err)
		}
		if err := s.checkHandlerLoop(ctx, &before, h, sources); err != nil {
			return err
		}
		disclosed = s.cfg.AsProvider.Disclosures(h, sources...)
		if grants {
			s.cfg.AsProvider.Grant(h, sources, unchanged)
		}
		newTarget := in.URL != nil || or(in.Format, "") != ""
		if (in.Credentials != nil && !h.Credentials.Empty()) || (newTarget && h.Traits().OwnURLRules) {
			return s.checkHandler(h)
		}
		return nil
	})
	if err != nil {
		return nil, orNotFound(err, "handler", request.Name)
	}
	s.reload(ctx)
	shown := s.showOneHandler(ctx, h, false)
	shown.Warnings = append(shown.Warnings, s.newDisclosures(disclosed, s.cfg.AsProvider.Disclosures(h, sources...))...)
	shown.Warnings = append(shown.Warnings, s.handlerEffects(ctx, &before, h)...)
	shown.Warnings = append(shown.Warnings, s.subscriptionWarnings(ctx, &before, h, in.PassRejected != nil)...)
	shown.Warnings = append(shown.Warnings, droppedCredentialsWarnings(before.Credentials, h.Credentials)...)
	shown.Warnings = append(shown.Warnings, s.passOn(maxConcurrencyWarnings(&before, h, in.MaxConcurrency))...)
	shown.Warnings = append(shown.Warnings, s.defaultOrderWarnings(ctx, &before, h, in)...)
	return ChangeHandler200JSONResponse(shown), nil
}

// DeleteHandler handles DELETE /handlers/{name}.
func (s *server) DeleteHandler(
	ctx context.Context, request DeleteHandlerRequestObject,
) (DeleteHandlerResponseObject, error) {
	if h, err := s.cfg.Store.Handler(ctx, request.Name); err != nil {
		return nil, orNotFound(err, "handler", request.Name)
	} else if err := checkSubscriptions(scope(ctx), h.Sources); err != nil {
		return nil, err
	}
	discard := or(request.Params.DiscardUnfinished, false)
	if err := s.cfg.Store.DeleteHandler(ctx, s.author(ctx), request.Name, discard); err != nil {
		return nil, orNotFound(err, "handler", request.Name)
	}
	s.reload(ctx)
	return DeleteHandler204Response{}, nil
}

// PauseHandler handles POST /handlers/{name}/pause.
func (s *server) PauseHandler(
	ctx context.Context, request PauseHandlerRequestObject,
) (PauseHandlerResponseObject, error) {
	view, err := s.pause(ctx, request.Body, request.Name, true)
	return PauseHandler200JSONResponse(view), err
}

// ResumeHandler handles POST /handlers/{name}/resume.
func (s *server) ResumeHandler(
	ctx context.Context, request ResumeHandlerRequestObject,
) (ResumeHandlerResponseObject, error) {
	view, err := s.pause(ctx, request.Body, request.Name, false)
	return ResumeHandler200JSONResponse(view), err
}

func (s *server) pause(ctx context.Context, why *Reason, name string, paused bool) (HandlerView, error) {
	h, err := s.cfg.Store.ChangeHandler(ctx, withReason(actor(ctx), why), name, func(h *inbox.Handler) error {
		h.Paused = paused
		return checkSubscriptions(scope(ctx), h.Sources)
	})
	if err != nil {
		return HandlerView{}, orNotFound(err, "handler", name)
	}
	s.reload(ctx)
	return s.handlersWithHealth(ctx, h)[0], nil
}

// pingTimeout limits a ping, because the caller waits for the result.
const pingTimeout = 30 * time.Second

// PingHandler handles POST /handlers/{name}/ping.
func (s *server) PingHandler(ctx context.Context, request PingHandlerRequestObject) (PingHandlerResponseObject, error) {
	h, err := s.cfg.Store.Handler(ctx, request.Name)
	if err != nil {
		return nil, orNotFound(err, "handler", request.Name)
	}
	var note string
	if h.AsProvider {
		if checkSubscriptions(scope(ctx), h.Sources) != nil {
			return nil, forbidden("The handler's ping is signed with the secret of a source outside the token's scope.")
		}
		note = s.cfg.AsProvider.DescribePing(h)
	}
	h.Timeout = min(h.Timeout, pingTimeout)
	r := s.cfg.Ping(ctx, h)
	if h.Kind() == inbox.HandlerHTTP && r.Verdict != inbox.VerdictDone && mayBeAppCheck(&r) {
		note += " The app is reachable, but refused the ping. It may refuse real events too, or only " +
			"pings. For the causes, see the manual: docs/existing-endpoint.md#what-your-app-may-check"
	}
	return PingHandler200JSONResponse{
		OK: r.Verdict == inbox.VerdictDone, ResponseStatus: some(r.ResponseStatus), Duration: r.Duration.String(),
		Class: string(r.Class), Error: r.Error, ResponseBody: strings.ToValidUTF8(string(r.ResponseBody), "\uFFFD"),
		Note: some(strings.TrimSpace(note + " " + s.holdWarning(ctx))),
	}, nil
}

// mayBeAppCheck reports whether apps answer a request that fails one of their checks in this way. Some redirect, some
// raise an exception, and some say so in the body of a 200. The other errors mean that the app is busy or down.
func mayBeAppCheck(r *inbox.Result) bool {
	if r.Class == inbox.ClassConnection { // a firewall's challenge has a status too
		return false
	}
	status := r.ResponseStatus
	if status == http.StatusOK {
		return r.Rejected()
	}
	return status >= http.StatusMultipleChoices && status <= http.StatusInternalServerError &&
		status != http.StatusTooManyRequests
}

// checkSources refuses unknown source names. A typo would otherwise create a handler that receives nothing.
func (s *server) checkSources(ctx context.Context, names []string) error {
	if len(names) == 0 {
		return nil
	}
	sources, err := s.cfg.Store.Sources(ctx)
	if err != nil {
		return err
	}
	known := map[string]bool{"*": true, inbox.OwnSource: true}
	for _, source := range sources {
		known[source.Name] = within(ctx).Source(source.ID)
	}
	var wrong []FieldError
	for i, name := range names {
		if !known[name] {
			wrong = append(wrong, FieldError{
				Field:  fmt.Sprintf("sources[%d]", i),
				Detail: fmt.Sprintf("no source has the name %q; use * for all sources", name),
			})
		}
	}
	if wrong != nil {
		return &apiError{kind: ProblemInvalid, fields: wrong}
	}
	return nil
}

func (s *server) showHandler(h *inbox.Handler) HandlerView {
	shown := HandlerView{
		Name: h.Name, SecretCount: len(h.Secrets), SecretError: some(h.SecretFault), Credentials: s.showCredentials(h),
		PauseReason: some(h.PauseReason), Breaker: showBreaker(h.OpenBreaker), PolledAt: someTime(h.PolledAt),
		CreatedAt: h.CreatedAt.UTC(), UpdatedAt: h.UpdatedAt.UTC(), Incidents: some(h.GetsIncidents()),
	}
	showSettings(inbox.HandlerSettings(h), &shown)
	if h.Format != "" {
		shown.EffectiveRateLimit = new(h.Rate())
	}
	return shown
}

func showBreaker(b *inbox.OpenBreaker) *OpenBreaker {
	if b == nil {
		return nil
	}
	return &OpenBreaker{OpenedAt: b.OpenedAt.UTC(), Reason: b.Reason}
}

// newSigningSecret generates a Standard Webhooks secret: whsec_ followed by 32 random bytes in base64.
func newSigningSecret() string {
	var random [32]byte
	rand.Read(random[:]) // never fails
	return "whsec_" + base64.StdEncoding.EncodeToString(random[:])
}

// urgencyWarning is shown when a handler for PagerDuty is created.
const urgencyWarning = "PagerDuty gives every alert high urgency, so a warning or a ping wakes somebody. To prevent " +
	"that, let the service use Dynamic Notifications, which take the urgency from the severity."
