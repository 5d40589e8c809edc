package api

import (
	"cmp"
	"context"
	"slices"

	"github.com/inboxd/inboxd/internal/core/validation"
	"github.com/inboxd/inboxd/internal/inbox"
)

// These checks refuse a change that makes a loop; see validation.Loops.

func (s *server) loopsOf(h *inbox.Handler, sources []*inbox.Source) []string {
	return validation.Loops(h, sources, s.cfg.PublicURL, s.cfg.ListenerURL)
}

// checkHandlerLoop refuses a new or changed handler that would return messages to their source.
func (s *server) checkHandlerLoop(ctx context.Context, before, after *inbox.Handler, sources []*inbox.Source) error {
	source := validation.NewLoop(s.loopsOf(before, sources), s.loopsOf(after, sources))
	if source == "" || s.file != nil {
		return nil
	}
	return orInvalid(validation.HandlerLoop(before, after, source))
}

// handlersFor returns the handlers, if checkSourceLoop needs them. Call it before a transaction begins.
func (s *server) handlersFor(ctx context.Context, publicURL string) ([]*inbox.Handler, error) {
	if publicURL == "" || s.file != nil {
		return nil, nil
	}
	return s.cfg.Store.Handlers(ctx)
}

// checkSourceLoop refuses a new or changed source whose public URL is that of one of its handlers.
func (s *server) checkSourceLoop(ctx context.Context, before, after *inbox.Source, handlers []*inbox.Handler) error {
	for _, h := range handlers {
		if validation.NewLoop(s.loopsOf(h, []*inbox.Source{before}), s.loopsOf(h, []*inbox.Source{after})) != "" {
			return sourceLoopError(ctx, h)
		}
	}
	return nil
}

func sourceLoopError(ctx context.Context, h *inbox.Handler) error {
	whom := "a handler that your token can't see"
	if scope(ctx).Handler(h.Name) {
		whom = "the handler " + h.Name
	}
	return invalid("public_url", "is also the URL of "+whom+", so the source's events would return to inboxd. "+
		"Give that handler the app's own URL first")
}

// checkLoops refuses the entries that make a loop. It runs last, because a file may move a URL from a handler to its
// source.
func (a *applier) checkLoops(ctx context.Context) error {
	if len(a.refusals) > 0 || len(a.result.Changes) == 0 { // after a refusal, the changes are incomplete
		return nil
	}
	sources, err := a.store.Sources(ctx)
	if err != nil {
		return err
	}
	handlers, err := a.store.Handlers(ctx)
	if err != nil {
		return err
	}

	usesServerURL := func(s *inbox.Source) bool { return s.PublicURL == "" }
	sources = slices.DeleteFunc(sources, usesServerURL)
	formerSources := slices.DeleteFunc(slices.Clone(a.formerSources), usesServerURL)
	for _, h := range handlers {
		former := cmp.Or(a.formerHandlers[h.Name], &inbox.Handler{})
		source := validation.NewLoop(a.api.loopsOf(former, formerSources), a.api.loopsOf(h, sources))
		if source == "" {
			continue
		}

		// refuse returns only the server's faults.
		if entry := a.declared[inbox.Object{Kind: inbox.KindHandler, Name: h.Name}]; entry != "" {
			_ = a.refuse(entry, orInvalid(validation.HandlerLoop(former, h, source)))
		} else if entry := a.declared[inbox.Object{Kind: inbox.KindSource, Name: source}]; entry != "" {
			_ = a.refuse(entry, sourceLoopError(ctx, h))
		}
	}
	return nil
}
