package api

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"reflect"
	"slices"

	"github.com/inboxd/inboxd/internal/core/defaults"
	"github.com/inboxd/inboxd/internal/feature/connect"
	"github.com/inboxd/inboxd/internal/inbox"
)

// ConnectProvider handles POST /connect.
func (s *server) ConnectProvider(
	ctx context.Context, request ConnectProviderRequestObject,
) (ConnectProviderResponseObject, error) {
	in := request.Body
	dryRun := or(request.Body.DryRun, false)
	if !inbox.IsWebURL(in.URL) {
		return nil, invalid("url", "must be an http or https URL")
	}
	if err := s.checkUnmasked("url", in.URL); err != nil {
		return nil, err
	}
	c := &connection{handler: NewHandler{
		Name: or(in.Handler, in.Source.Name), URL: in.URL, Sources: []string{in.Source.Name},
		Concurrency: in.Concurrency, MaxConcurrency: in.MaxConcurrency,
	}}
	choose := s.chooseForNewSource
	if in.Handler != nil {
		choose = s.chooseForExistingSource
	}
	if err := choose(ctx, &in.Source, c); err != nil {
		return nil, err
	}
	var (
		source *inbox.Source
		h      *inbox.Handler
		a      *applier
	)
	// A dry run is rolled back, because only the database knows whether a name is taken.
	err := s.transact(ctx, false, func(store ApplyStore) (err error) {
		a = newApplier(s.cfg, store, nil, &brokerProbes{})
		if source, h, err = a.createConnection(ctx, c); err == nil && dryRun {
			return errRollBack
		}
		return err
	})
	if err != nil && !errors.Is(err, errRollBack) {
		return nil, err
	}
	s.reload(ctx)
	made := s.showConnection(ctx, c, source, h)
	if c.pathToken != "" && !dryRun {
		made.Source.URL = new(s.secretURL(source, c.pathToken))
	}
	made.Warnings = append(a.warnings, made.Warnings...)
	return ConnectProvider200JSONResponse(made), nil
}

// connection is what POST /connect creates.
type connection struct {
	source    *NewSource // nil if the source exists
	handler   NewHandler
	plan      connect.Plan
	pathToken string // if one was generated
}

func (s *server) showConnection(ctx context.Context, c *connection, source *inbox.Source, h *inbox.Handler) Connected {
	made := Connected{Source: s.showSource(source), Configuration: Exported{
		Sources: []json.RawMessage{}, Notes: []string{},
		Handlers: []json.RawMessage{toJSON(handlerEntry(h, maskSecret).without(handlerDefaults()))},
	}}
	if c.source != nil {
		made.Configuration.Sources = []json.RawMessage{toJSON(s.exportedSource(source))}
	}
	made.Summary = new(c.plan.At(source.Name).Summary(h))
	for _, choice := range c.plan.List(h) {
		made.Choices = append(made.Choices,
			ChosenSetting{Setting: choice.Setting, Value: choice.Shown(), Reason: choice.Reason})
	}
	made.Warnings = c.plan.Warnings(ctx, source.Name, h.Name, or(made.Source.URL, ""))
	made.DecisionWarning = some(c.plan.DecisionWarning())
	made.Warnings = append(made.Warnings, typeRouteWarnings(ctx, h)...)
	if c.source == nil {
		made.Warnings = append(made.Warnings, connect.EveryTypeWarning(ctx, h.Name))
	}
	return made
}

// chooseForNewSource completes the requests for the source and the handler.
func (s *server) chooseForNewSource(_ context.Context, in *NewSource, c *connection) (err error) {
	draft := newSource(in.Name)
	applySettings(inbox.SourceSettings(draft), in)
	defaults.Source(s.cfg.Catalog, draft, in.TenantKey != nil)
	draft.APIKey = inbox.Secret(or(in.APIKey, ""))
	draft.Secrets = toSecrets(in.Secrets)
	if c.plan, err = connect.Choose(s.cfg.Catalog, *draft); err != nil {
		return orInvalid(err)
	}
	hasSecret := slices.ContainsFunc(draft.Secrets, func(secret inbox.Secret) bool { return s.verifies(draft, secret) })
	if c.plan.NeedsSecret() && !hasSecret && !or(in.Mock, false) {
		// As in an applied file, the source accepts nothing until the secret is entered.
		in.Secrets = append(in.Secrets, storedSecret)
	}
	isToken := func(c connect.Choice) bool { return c.Setting == connect.PathToken }
	switch access := or(in.Access, Access{}); {
	case access.PathToken == nil && slices.ContainsFunc(c.plan.Source, isToken):
		c.pathToken = rand.Text()
		access.PathToken = &c.pathToken
		in.Access = &access
	case access.PathToken != nil && *access.PathToken == "":
		c.plan.Source = slices.DeleteFunc(c.plan.Source, isToken)
	}
	c.source = in
	return errors.Join(setChoices(in, c.plan.Source), setChoices(&c.handler, c.plan.Handler))
}

// chooseForExistingSource completes the request for the handler. The source stays as it is.
func (s *server) chooseForExistingSource(ctx context.Context, in *NewSource, c *connection) error {
	if !reflect.DeepEqual(*in, NewSource{Name: in.Name, Provider: in.Provider}) {
		return invalid("source", "exists already, so only its name and provider can be given")
	}
	source, err := s.cfg.Store.Source(ctx, in.Name)
	if err == nil && !within(ctx).Source(source.ID) {
		err = inbox.ErrNotFound
	}
	if err != nil {
		return orNotFound(err, "source", in.Name)
	}
	if source.Provider != in.Provider {
		return invalid("provider", "must be "+source.Provider+", which the source has")
	}
	if c.plan, err = connect.Choose(s.cfg.Catalog, *source); err != nil {
		return orInvalid(err)
	}
	c.plan.Source = nil
	return setChoices(&c.handler, c.plan.Handler)
}

// setChoices sets the fields of a request that the choices name.
func setChoices(request any, choices []connect.Choice) error {
	var values entry
	for _, c := range choices {
		if c.Value != nil {
			values.add(c.Setting, c.Value)
		}
	}
	return json.Unmarshal(toJSON(values), request)
}

// createConnection is unlike an apply: it changes nothing that exists, and sets no owner.
func (a *applier) createConnection(ctx context.Context, c *connection) (*inbox.Source, *inbox.Handler, error) {
	if c.source != nil {
		if err := a.createSource(ctx, c.source); err != nil {
			return nil, nil, err
		}
	}
	to := &c.handler
	source, err := a.store.Source(ctx, to.Sources[0])
	if err != nil {
		return nil, nil, err
	}
	if c.source != nil {
		if err := a.api.checkAmongOthers(ctx, source); err != nil {
			return nil, nil, err
		}
	}
	reach, err := a.store.Reach(ctx, scope(ctx)) // it must have the new source
	if err != nil {
		return nil, nil, err
	}
	a.entry.subscribed = to.Sources
	a.entry.byName = map[string]*inbox.Source{source.Name: source}
	ctx = context.WithValue(ctx, reachKey{}, reach)
	if _, err := a.createHandler(ctx, to); err != nil {
		return nil, nil, err
	}
	h, err := a.store.Handler(ctx, to.Name)
	if err == nil {
		a.warnings = append(a.warnings, a.api.sameURLWarnings(ctx, h)...)
	}
	return source, h, err
}
