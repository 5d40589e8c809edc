package api

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"slices"

	"github.com/inboxd/inboxd/inbox"
	"github.com/inboxd/inboxd/internal/connect"
)

// ConnectProvider handles POST /connect.
func (s *server) ConnectProvider(
	ctx context.Context, request ConnectProviderRequestObject,
) (ConnectProviderResponseObject, error) {
	if s.cfg.Transact == nil || s.cfg.Catalog == nil {
		return nil, conflict("This instance can't create a source and a handler together.")
	}
	in, dryRun := &request.Body.Source, or(request.Body.DryRun, false)
	if !inbox.IsWebURL(request.Body.URL) {
		return nil, invalid("url", "must be an http or https URL")
	}
	to := &NewHandler{
		Name: in.Name, URL: request.Body.URL, Sources: []string{in.Name}, Concurrency: request.Body.Concurrency,
	}
	choices, token, err := s.chooseSettings(in, to)
	if err != nil {
		return nil, err
	}
	var source *inbox.Source
	var h *inbox.Handler
	var a *applier
	// A dry run is rolled back, because only the database knows whether a name is taken.
	err = s.transact(ctx, false, func(store ApplyStore) (err error) {
		a = newApplier(s.cfg, store, nil, &brokerProbes{})
		if source, h, err = a.createPair(ctx, in, to); err == nil && dryRun {
			return errRollBack
		}
		return err
	})
	if err != nil && !errors.Is(err, errRollBack) {
		return nil, err
	}
	s.reload(ctx)
	choices = append(choices, showChoice(connect.Concurrency(h.Concurrency)))
	shown := s.showSource(source)
	if path := inbox.SourcePath(source.Name) + "/" + token; token != "" && !dryRun {
		shown.URL = new(cmp.Or(source.URL(s.cfg.PublicURL, path, ""), path))
	}
	return ConnectProvider200JSONResponse{Source: shown, Choices: choices, Warnings: a.disclosed, Configuration: Exported{
		Sources:  []json.RawMessage{toJSON(s.sourceEntry(source, maskSecret).without(sourceDefaults()))},
		Handlers: []json.RawMessage{toJSON(handlerEntry(h, maskSecret).without(handlerDefaults()))},
		Notes:    []string{},
	}}, nil
}

// chooseSettings completes both requests. It returns the path token if it has generated one.
func (s *server) chooseSettings(in *NewSource, to *NewHandler) (choices []ChosenSetting, token string, _ error) {
	draft := newSource(in.Name)
	applySettings(inbox.SourceSettings(draft), in)
	draft.APIKey = inbox.Secret(or(in.APIKey, ""))
	plan, err := connect.Choose(s.cfg.Catalog, *draft)
	if err != nil {
		return nil, "", orInvalid(err)
	}
	if plan.NeedsSecret() && len(in.Secrets) == 0 && !or(in.Mock, false) {
		in.Secrets = []string{storedSecret} // as in an applied file, the source accepts nothing until it is entered
	}
	var values entry
	for _, c := range slices.Concat(plan.Source, plan.Handler) {
		choices = append(choices, showChoice(c))
		if access := or(in.Access, Access{}); c.Setting == connect.PathToken && or(access.PathToken, "") == "" {
			token = rand.Text()
			access.PathToken, in.Access = new(token), &access
		} else if c.Value != nil {
			values.add(c.Setting, c.Value)
		}
	}
	// Each request takes the fields that it has.
	return choices, token, errors.Join(json.Unmarshal(toJSON(values), in), json.Unmarshal(toJSON(values), to))
}

func showChoice(c connect.Choice) ChosenSetting {
	return ChosenSetting{Setting: c.Setting, Value: c.Shown(), Reason: c.Reason}
}

// createPair creates a source and its handler. Unlike an apply, it changes nothing that exists and sets no owner.
func (a *applier) createPair(
	ctx context.Context, in *NewSource, to *NewHandler,
) (*inbox.Source, *inbox.Handler, error) {
	// Only an apply may store a missing secret.
	if err := a.createSource(context.WithValue(ctx, applyKey{}, &ApplyRequest{}), in); err != nil {
		return nil, nil, err
	}
	source, err := a.store.Source(ctx, in.Name)
	if err != nil {
		return nil, nil, err
	}
	reach, err := a.store.Reach(ctx, scope(ctx)) // it must have the new source
	if err != nil {
		return nil, nil, err
	}
	a.entry.subscribed, a.entry.byName = to.Sources, map[string]*inbox.Source{source.Name: source}
	if _, err := a.createHandler(context.WithValue(ctx, reachKey{}, reach), to); err != nil {
		return nil, nil, err
	}
	h, err := a.store.Handler(ctx, to.Name)
	return source, h, err
}
