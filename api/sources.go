package api

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/inboxd/inboxd/internal/core/defaults"
	"github.com/inboxd/inboxd/internal/core/validation"
	"github.com/inboxd/inboxd/internal/feature/connect"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/providers"
)

// newSource returns a source with the default settings, which openapi.yaml also describes.
func newSource(name string) *inbox.Source {
	return &inbox.Source{
		Name: name, Settings: json.RawMessage("{}"), Enabled: true, Retention: inbox.DefaultRetention,
		APIConfig: map[string]string{}, OnGap: inbox.OnGapReport,
	}
}

// ListSources handles GET /sources.
func (s *server) ListSources(ctx context.Context, _ ListSourcesRequestObject) (ListSourcesResponseObject, error) {
	sources, err := s.cfg.Store.Sources(ctx)
	if err != nil {
		return nil, err
	}
	refusals, err := s.refusals(ctx, within(ctx), sources...)
	if err != nil {
		return nil, err
	}
	queues, err := s.cfg.Store.QueueStates(ctx, within(ctx))
	if err != nil {
		return nil, err
	}
	sources = slices.DeleteFunc(sources, func(source *inbox.Source) bool { return !within(ctx).Source(source.ID) })
	list := ListSources200JSONResponse{Items: s.sourcesWithHealth(ctx, sources...)}
	for i, source := range sources {
		list.Items[i].Refusing = refusals[source.ID]
		list.Items[i].QueueState = showQueue(queues, source.ID)
	}
	return list, nil
}

// CreateSource handles POST /sources.
func (s *server) CreateSource(
	ctx context.Context, request CreateSourceRequestObject,
) (CreateSourceResponseObject, error) {
	in := request.Body
	source := requestedSource(in)
	defaults.Source(s.cfg.Catalog, source, in.TenantKey != nil)
	if err := s.completeSource(ctx, source, in); err != nil {
		return nil, err
	}
	token, err := s.generatePathToken(ctx, source, in)
	if err != nil {
		return nil, err
	}
	if err := s.checkAmongOthers(ctx, source); err != nil {
		return nil, err
	}

	err = s.cfg.Store.CreateSource(ctx, actor(ctx), source)
	if errors.Is(err, inbox.ErrNoSealingKey) && token != "" {
		return nil, noKeyForPathToken()
	} else if err != nil {
		return nil, orNameTaken(err, "source", in.Name)
	}
	s.reload(ctx)

	shown := s.sourcesWithHealth(ctx, source)[0]
	shown.Warnings = slices.Concat(shown.Warnings, s.sqsSourceWarnings(ctx, source))
	if token != "" {
		shown.URL = new(s.secretURL(source, token))
	}
	return CreateSource201JSONResponse(shown), nil
}

// requestedSource returns a source with the request's settings and the fixed defaults.
func requestedSource(in *NewSource) *inbox.Source {
	source := newSource(in.Name)
	applySettings(inbox.SourceSettings(source), in)
	return source
}

// completeSource adds the request's secrets to a new source, which has its settings and defaults, and checks it.
func (s *server) completeSource(ctx context.Context, source *inbox.Source, in *NewSource) error {
	source.Secrets = toSecrets(in.Secrets)
	source.Credentials = toCredentials(in.Credentials)
	changeRetention, err := s.prepareRetention(ctx, in.MessageDays, in.OutcomeDays, in.KeyDays)
	if err != nil {
		return err
	}
	if source.Retention, err = changeRetention(inbox.DefaultRetention); err != nil {
		return err
	}
	if in.Name == inbox.OwnSource {
		return &apiError{
			kind:   ProblemNameTaken,
			detail: "The name inboxd is reserved for the source of inboxd's own notices.",
		}
	}
	if err := checkNewName(scope(ctx).Source, in.Name, scope(ctx).Sources); err != nil {
		return err
	}
	if err := s.checkNewSecrets(ctx, in.Secrets); err != nil {
		return err
	}
	if or(in.Mock, false) {
		if err := s.generateMock(source, in); err != nil {
			return err
		}
	}
	if err := s.setAccess(ctx, source, in.Access, time.Time{}); err != nil {
		return err
	}
	if err := s.checkCredentials(ctx, source.Credentials); err != nil {
		return err
	}
	connect.ExpandConfig(s.cfg.Catalog, source)
	if err := s.checkConfig(ctx, nil, source); err != nil {
		return err
	}
	if err := checkBizScope(ctx, source.Settings, nil); err != nil {
		return err
	}
	if err := s.checkSource(ctx, source); err != nil {
		return err
	}
	if err := validation.SourceChange(&inbox.Source{}, source); err != nil {
		return orInvalid(err)
	}
	if err := s.checkSecretUse(ctx, nil, source, true); err != nil {
		return err
	}
	if err := s.setAPIKey(ctx, nil, source, in.APIKey); err != nil {
		return err
	}
	if err := s.checkUnmasked("queue", source.Queue); err != nil {
		return err
	}
	return s.checkStrictSecrets(ctx, source, in.Secrets, in.Access)
}

// checkAmongOthers refuses a new source that would share a queue, or make a loop.
func (s *server) checkAmongOthers(ctx context.Context, source *inbox.Source) error {
	if err := s.checkKafkaGroup(ctx, source); err != nil {
		return err
	}
	rivals, err := s.rivalSources(ctx, source.Queue != "")
	if err != nil {
		return err
	}
	if err := validation.SharedQueue(source, rivals); err != nil {
		return orInvalid(err)
	}
	handlers, err := s.handlersFor(ctx, source.PublicURL)
	if err != nil {
		return err
	}
	return s.checkSourceLoop(ctx, &inbox.Source{}, source, handlers)
}

// GetSource handles GET /sources/{name}.
func (s *server) GetSource(ctx context.Context, request GetSourceRequestObject) (GetSourceResponseObject, error) {
	source, err := s.cfg.Store.Source(ctx, request.Name)
	if err != nil {
		return nil, orNotFound(err, "source", request.Name)
	}
	refusals, err := s.refusals(ctx, &inbox.Reach{Sources: []int64{source.ID}}, source)
	if err != nil {
		return nil, err
	}
	queues, err := s.cfg.Store.QueueStates(ctx, &inbox.Reach{Sources: []int64{source.ID}})
	if err != nil {
		return nil, err
	}
	shown := s.sourcesWithHealth(ctx, source)[0]
	shown.Refusing = refusals[source.ID]
	shown.QueueState = showQueue(queues, source.ID)
	shown.Effective = s.cfg.Effective(source)
	takesRequests := source.OtherWay() == ""
	shown.Testable = new(takesRequests && s.cfg.CanTest(source.Name))
	return GetSource200JSONResponse(shown), nil
}

// refusals returns the refusal of each source whose latest request was refused, keyed by source id.
func (s *server) refusals(ctx context.Context, of *inbox.Reach, sources ...*inbox.Source) (map[int64]*Refusal, error) {
	list, err := s.cfg.Store.SourceStats(ctx, of)
	if err != nil {
		return nil, err
	}
	refusals := make(map[int64]*Refusal)
	for i := range list {
		if r := list[i].Refusal; r != nil {
			refusals[list[i].SourceID] = &Refusal{
				Request: strconv.FormatInt(r.Request, 10), RefusedFor: r.For, At: r.At.UTC(),
				Advice: s.refusalAdvice(list[i].Source, r.For, sources...),
			}
		}
	}
	return refusals, nil
}

// refusalAdvice returns the advice for the named source, or the general one if sources doesn't have it.
func (s *server) refusalAdvice(name, reason string, sources ...*inbox.Source) string {
	at := slices.IndexFunc(sources, func(source *inbox.Source) bool { return source.Name == name })
	if at < 0 {
		return inbox.Advice(reason)
	}
	advice, _ := connect.RefusalAdvice(s.cfg.Catalog, sources[at], reason)
	return advice
}

// ChangeSource handles PATCH /sources/{name}.
func (s *server) ChangeSource(
	ctx context.Context, request ChangeSourceRequestObject,
) (ChangeSourceResponseObject, error) {
	if or(request.Body.DryRun, false) {
		return s.dryRunSourceChange(ctx, request)
	}
	response, err := s.changeSource(ctx, request)
	if err == nil && or(request.Body.Enabled, false) {
		err = s.enableOutbox(ctx, request.Name)
	}
	return response, err
}

// changeSource is the part of ChangeSource that apply shares. A copy applies production's files, so a file's
// "enabled: true" must not let it read production's outbox.
func (s *server) changeSource(
	ctx context.Context, request ChangeSourceRequestObject,
) (ChangeSourceResponseObject, error) {
	in := request.Body
	if err := s.checkNewSecrets(ctx, in.Secrets); err != nil {
		return nil, err
	}
	if err := s.checkCredentials(ctx, toCredentials(in.Credentials)); err != nil {
		return nil, err
	}
	rivals, err := s.rivalSources(ctx, in.Queue != nil || or(in.Enabled, false))
	if err != nil {
		return nil, err
	}
	changeRetention, err := s.prepareRetention(ctx, in.MessageDays, in.OutcomeDays, in.KeyDays)
	if err != nil {
		return nil, err
	}
	handlers, err := s.handlersFor(ctx, or(in.PublicURL, ""))
	if err != nil {
		return nil, err
	}
	by := s.author(ctx)
	var before inbox.Source
	source, err := s.cfg.Store.ChangeSource(ctx, by, request.Name, func(source *inbox.Source, now time.Time) error {
		if err := checkSourceKind(ctx, source); err != nil {
			return err
		}
		broken, _ := errors.AsType[*apiError](s.checkSource(ctx, source))
		before = *source
		applySettings(inbox.SourceSettings(source), in)
		var err error
		if source.Retention, err = changeRetention(before.Retention); err != nil {
			return err
		}
		if urlChanged(source.Queue, before.Queue, before.SecretQueue) {
			if !before.Credentials.Empty() && in.Credentials == nil {
				return credentialsRequired("queue")
			}
			source.Queue, err = s.unmask(ctx, "queue", source.Queue, before.SecretQueue, toCredentials(in.Credentials))
			if err != nil {
				return err
			}
		}
		if in.Credentials != nil {
			source.Credentials = toCredentials(in.Credentials)
		}
		s.changeVariant(source, &before, in.Variant != nil)
		if s.file == nil { // an apply has done this, and omits what it wants to remove
			defaults.ChangedSource(s.cfg.Catalog, &before, source, in.TenantKey != nil, in.Settings != nil)
		}
		if in.Settings != nil {
			connect.ExpandConfig(s.cfg.Catalog, source)
		}
		if err := s.checkConfig(ctx, &before, source); err != nil {
			return err
		}
		if err := checkBizScope(ctx, source.Settings, before.Settings); err != nil {
			return err
		}
		if in.Secrets != nil {
			source.Secrets = append(toSecrets(in.Secrets), s.keptOnEntry(ctx, &before, toSecrets(in.Secrets))...)
			for i := range source.SecretInfo {
				source.SecretInfo[i].NotAfter = time.Time{} // a secret that is given again doesn't expire
			}
		}
		if err := s.setAccess(ctx, source, in.Access, now); err != nil {
			return err
		}
		if err := validation.SourceChange(&before, source); err != nil {
			return orInvalid(err)
		}
		if err := s.checkSecretUse(ctx, &before, source, in.Secrets != nil); err != nil {
			return err
		}
		// An existing problem must not prevent disabling the source. Invalid secrets that an earlier release accepted
		// must not prevent other changes either.
		tolerated := in.Secrets == nil && (!or(in.Enabled, true) || broken.hasFieldPrefix("secrets["))
		if err := s.checkSource(ctx, source); err != nil && (!tolerated || !broken.is(err)) {
			return err
		}
		if err := cmp.Or(validation.NamedGroup(source, before.Queue), validation.SharedQueue(source, rivals)); err != nil {
			return orInvalid(err)
		}
		if err := s.checkOpening(ctx, &before, source, in.Access); err != nil {
			return err
		}
		if err := s.checkSourceLoop(ctx, &before, source, handlers); err != nil {
			return err
		}
		if err := s.setAPIKey(ctx, &before, source, in.APIKey); err != nil {
			return err
		}
		return s.checkStrictSecrets(ctx, source, in.Secrets, in.Access)
	})
	if err != nil {
		return nil, orNotFound(err, "source", request.Name)
	}
	s.reload(ctx)
	shown := s.sourcesWithHealth(ctx, source)[0]
	shown.Warnings = slices.Concat(
		shown.Warnings, s.sourceDisclosures(ctx, &before, source), s.sourceEffects(ctx, &before, source),
		s.sqsSourceWarnings(ctx, source), s.passOn(openURLWarnings(&before, source)),
		foreverWarnings(before.Retention, source.Retention, in))
	return ChangeSource200JSONResponse(shown), nil
}

// DeleteSource handles DELETE /sources/{name}.
func (s *server) DeleteSource(
	ctx context.Context, request DeleteSourceRequestObject,
) (DeleteSourceResponseObject, error) {
	discard := or(request.Params.DiscardUnfinished, false)
	if err := s.cfg.Store.DeleteSource(ctx, s.author(ctx), request.Name, discard); err != nil {
		return nil, orNotFound(err, "source", request.Name)
	}
	s.reload(ctx)
	return DeleteSource204Response{}, nil
}

// TestSource handles POST /sources/{name}/test.
func (s *server) TestSource(ctx context.Context, request TestSourceRequestObject) (TestSourceResponseObject, error) {
	source, err := s.cfg.Store.Source(ctx, request.Name)
	if err != nil {
		return nil, orNotFound(err, "source", request.Name)
	}
	if way := source.OtherWay(); way != "" {
		return nil, conflict("The source %s doesn't accept HTTP requests: %s", source.Name, way)
	}
	in := or(request.Body, SourceTest{})
	event := inbox.TestEvent{MessageType: or(in.MessageType, ""), Forge: or(in.Forge, false)}
	if err := s.checkTestEvent(ctx, source.Name); err != nil {
		return nil, err
	}
	if in.BodyBase64 != nil {
		if !isAdmin(ctx) {
			return nil, forbidden("A test event with its own body needs the role admin, because handlers trust its content.")
		}
		if event.Body, err = base64.StdEncoding.DecodeString(*in.BodyBase64); err != nil {
			return nil, invalid("body_base64", "must be in base64")
		}
	}
	// The event is committed in a separate transaction. Write the audit entry first, so that no event exists without
	// an entry.
	why := withReason(actor(ctx), &Reason{Reason: in.Reason, Note: in.Note})
	if err := s.cfg.Store.AuditTest(ctx, why, source); err != nil {
		return nil, err
	}
	tested, err := s.cfg.Send(ctx, source.Name, event)
	if err != nil {
		return nil, err
	}
	shown := TestSource200JSONResponse{
		Result: TestStored, Messages: tested.Messages, ResponseStatus: tested.Status, Remarks: tested.Remarks,
		ResponseBody: strings.ToValidUTF8(string(tested.Body), "\uFFFD"), Mock: new(providers.AreMockSecrets(source.Secrets)),
	}
	switch {
	case tested.RefusedFor != "":
		shown.Result = TestRefused
		shown.RefusedFor = &tested.RefusedFor
		shown.Advice = new(s.refusalAdvice(source.Name, tested.RefusedFor, source))
	case tested.Duplicate:
		shown.Result = TestDuplicate
	}
	return shown, nil
}

// checkNewSecrets validates the secrets in a request. It refuses the prefix "sealed:", because such a value would be
// treated as encrypted and then fail to decrypt.
func (s *server) checkNewSecrets(ctx context.Context, texts []string) error {
	for i, text := range texts {
		if err := s.checkNewSecret(ctx, secretField(i), text); err != nil {
			return err
		}
	}
	return nil
}

func (s *server) checkNewSecret(ctx context.Context, field, text string) error {
	if strings.HasPrefix(text, "sealed:") {
		return invalid(field, "must not begin with sealed:, which marks encrypted secrets in the database")
	}
	if strings.ContainsRune(text, 0) {
		return invalid(field, "must not contain a NUL character")
	}
	return s.checkReference(ctx, inbox.Secret(text))
}

// checkBizScope prevents a token that is limited to some sources from setting biz_key.scope. Sources with the same
// scope share business keys, so the token could make another source's messages count as duplicates.
func checkBizScope(ctx context.Context, settings, before json.RawMessage) error {
	if reach := within(ctx); reach == nil || reach.Sources == nil {
		return nil
	}
	if scope := bizScope(settings); scope != "" && scope != bizScope(before) {
		return forbidden("Setting biz_key.scope needs a token for all sources, because other sources can share the scope.")
	}
	return nil
}

// bizScope returns biz_key.scope from the settings. It ignores malformed settings, which the Checker refuses.
func bizScope(settings json.RawMessage) string {
	var s struct {
		BizKey struct {
			Scope string `json:"scope"`
		} `json:"biz_key"`
	}
	_ = json.Unmarshal(settings, &s)
	return s.BizKey.Scope
}

func (s *server) checkSource(ctx context.Context, source *inbox.Source) error {
	if err := checkSourceKind(ctx, source); err != nil {
		return err
	}
	return orInvalid(validation.Source(s.cfg.Catalog, s.cfg.Checker, source))
}

// checkConfig refuses a new value that can never match. In a file it only gets a warning: earlier releases took it, and
// a refusal would keep serve --apply from starting the file's other sources.
func (s *server) checkConfig(ctx context.Context, before, source *inbox.Source) error {
	if s.file != nil {
		if mistake := connect.ConfigMistake(s.cfg.Catalog, source); mistake != "" {
			s.passOn([]string{"The source " + source.Name + " refuses every request, because " + mistake + "."})
		}
		return nil
	}

	areEnteredLater := slices.ContainsFunc(source.Secrets, isMissing)
	if before == nil && !areEnteredLater {
		if err := connect.CheckSecrets(s.cfg.Catalog, source); err != nil {
			return orInvalid(err)
		}
	}
	return orInvalid(connect.CheckConfig(s.cfg.Catalog, before, source))
}

func (s *server) showSource(source *inbox.Source) Source {
	shown := showSource(source)
	shown.SecretWarning = joinWarnings(s.cfg.Checker.SecretWarnings(source))
	shown.Credentials = s.showCredentials(&inbox.Handler{Credentials: source.Credentials})
	shown.SignatureLifetime = s.signatureLifetime(source)
	shown.Warnings = append(s.cfg.Catalog.Warnings(source), s.lossWarnings(source)...)
	scheme, _ := s.cfg.Catalog.ResignScheme(source)
	shown.SecretParameter = some(scheme.Parameter)
	shown.SheetLookupKeys = s.cfg.Catalog.SheetLookupKeys(source)
	if source.TakesRequests() {
		path := inbox.SourcePath(source.Name)
		if shown.Access.PathToken {
			path += "/" + inbox.HiddenPart
		}
		shown.URL = some(source.URL(s.cfg.PublicURL, path, ""))
		// Check again, because a referenced secret file or the validation rules may have changed since the source was
		// stored.
		if err := s.cfg.Checker.CheckSource(source); err != nil && shown.SecretError == nil {
			shown.SecretError = new(err.Error())
		}
	}
	return shown
}

func showSource(s *inbox.Source) Source {
	shown := Source{
		Name: s.Name, SecretCount: len(s.Secrets), SecretError: some(s.SecretFault), Access: showAccess(s),
		CreatedAt: s.CreatedAt.UTC(), UpdatedAt: s.UpdatedAt.UTC(), HasAPIKey: some(s.APIKey != ""),
		Mock: some(providers.AreMockSecrets(s.Secrets)),
	}
	showSettings(inbox.SourceSettings(s), &shown)
	return shown
}

func showQueue(states []inbox.QueueState, source int64) *QueueState {
	i := slices.IndexFunc(states, func(q inbox.QueueState) bool { return q.SourceID == source })
	if i < 0 {
		return nil
	}
	q := states[i]
	return &QueueState{
		At: someTime(q.At), Lag: q.Lag, Oldest: someTime(q.Oldest), Held: q.Held, Problem: some(q.Problem),
		Skipped: some(q.Skipped), SkippedAt: someTime(q.SkippedAt),
	}
}

func toSecrets(texts []string) []inbox.Secret {
	secrets := make([]inbox.Secret, len(texts))
	for i, text := range texts {
		secrets[i] = inbox.Secret(text)
	}
	return secrets
}
