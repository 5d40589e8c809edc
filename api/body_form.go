package api

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/inboxd/inboxd/internal/inbox"
)

// An app that gets a batch in another form may answer 200 and act on nothing. So no default changes that in silence.

// splits reports whether a source stores each item of a request as a message.
func (s *server) splits(source *inbox.Source) bool {
	scheme, _ := s.cfg.Catalog.ResignScheme(source) // a source without a usable sheet stores nothing
	return scheme.Splits
}

// handlersAtURL returns the handlers in the caller's reach that deliver to a new handler's URL.
func (s *server) handlersAtURL(ctx context.Context, in *NewHandler) ([]*inbox.Handler, error) {
	handlers, err := s.cfg.Store.Handlers(ctx)
	url := inbox.MaskURL(in.URL, toCredentials(in.Credentials))
	return slices.DeleteFunc(handlers, func(h *inbox.Handler) bool {
		return h.Place() != url || h.Pull || !within(ctx).Handler(h.ID)
	}), err
}

// ignoresBodyForm reports whether a handler's body is the same with each body_form.
func ignoresBodyForm(h *inbox.Handler) bool {
	return h.AsProvider || h.Format != "" || slices.Equal(h.Sources, []string{inbox.OwnSource})
}

// takeBodyForm gives a new handler that names no body_form that of a stored handler of the same app. If that changes
// the form, it returns the stored handler and a warning.
func takeBodyForm(h *inbox.Handler, in *NewHandler, sameApp []*inbox.Handler) (*inbox.Handler, string) {
	sameApp = slices.DeleteFunc(sameApp, ignoresBodyForm)
	if in.BodyForm != nil || ignoresBodyForm(h) || len(sameApp) == 0 {
		return nil, ""
	}

	// A handler of the same source shows best what the app expects.
	sharesSource := func(former *inbox.Handler) bool { return slices.ContainsFunc(h.Sources, former.SubscribesTo) }
	former := sameApp[max(0, slices.IndexFunc(sameApp, sharesSource))]
	if former.BodyForm == h.BodyForm {
		return nil, ""
	}

	h.BodyForm = former.BodyForm
	form := "alone"
	if h.BodyForm == inbox.BodyFormProvider {
		form = "as a batch of one"
	}
	return former, fmt.Sprintf("The handler %s gets each item of a batch %s, like %s, which seems to deliver to the "+
		"same app.", h.Name, form, former.Name)
}

// noteBatches reports that a new handler gets a batch of one by default. Its file may be from an earlier release.
func (a *applier) noteBatches(path string, h *inbox.Handler) {
	if a.namesBodyForm[h.Name] || h.BodyForm != inbox.BodyFormProvider || h.AsProvider || h.Transform != "" {
		return
	}
	if i := slices.IndexFunc(a.splitting, func(s *inbox.Source) bool { return h.SubscribesTo(s.Name) }); i >= 0 {
		a.note(path, "The handler %s gets each event of %s as a batch of one, in the provider's form. If its app expects "+
			"the bare item, write body_form: item.", h.Name, a.splitting[i].Name)
	}
}

// checkBareItems refuses a file by which a stored handler would begin to get bare items, only because the default
// variant splits requests and an earlier one didn't.
func (a *applier) checkBareItems(ctx context.Context) error {
	byDefault := slices.DeleteFunc(slices.Clone(a.splitting), func(s *inbox.Source) bool {
		return a.namesVariant[s.Name] || s.Variant != a.api.defaultVariant(s.Provider) ||
			a.api.splits(&inbox.Source{Provider: s.Provider}) || !a.api.splits(withVariant(s))
	})
	if len(byDefault) == 0 || len(a.refusals) > 0 {
		return nil
	}
	handlers, err := a.store.Handlers(ctx)
	if err != nil {
		return err
	}

	for _, source := range byDefault {
		for _, h := range handlers {
			if a.beginsToGetItems(h, source) {
				a.refuseBareItems(ctx, h, source)
			}
		}
	}
	return nil
}

// withVariant returns a source that has only the provider and variant of s.
func withVariant(s *inbox.Source) *inbox.Source {
	return &inbox.Source{Provider: s.Provider, Variant: s.Variant}
}

func (a *applier) beginsToGetItems(h *inbox.Handler, source *inbox.Source) bool {
	getsItems := h.BodyForm == inbox.BodyFormItem && !ignoresBodyForm(h) && h.SubscribesTo(source.Name)
	former := a.formerHandlers[h.Name]
	if !getsItems || former == nil || former.BodyForm != inbox.BodyFormItem {
		return false
	}
	return !slices.ContainsFunc(a.formerSources, func(s *inbox.Source) bool {
		return s.Provider == source.Provider && former.SubscribesTo(s.Name) && a.api.splits(s)
	})
}

// refuseBareItems asks for the source's variant. If the file doesn't have the source, it asks for the body_form.
func (a *applier) refuseBareItems(ctx context.Context, h *inbox.Handler, source *inbox.Source) {
	sourcePath := a.declared[inbox.Object{Kind: inbox.KindSource, Name: source.Name}]
	handlerPath := a.declared[inbox.Object{Kind: inbox.KindHandler, Name: h.Name}]
	if sourcePath == "" && (handlerPath == "" || a.namesBodyForm[h.Name]) {
		return
	}

	whom := "a handler that your token can't see"
	if scope(ctx).Handler(h.Name) {
		whom = "the handler " + h.Name
	}
	field := "body_form"
	advice := "Write body_form: provider for a batch of one, or body_form: item to accept that"
	if sourcePath != "" {
		field = "variant"
		advice = fmt.Sprintf("Write variant: %s for whole requests, or variant: %s to accept that",
			a.api.variantOf(&inbox.Source{Provider: source.Provider}).Name, source.Variant)
	}
	detail := fmt.Sprintf("is required, because %s would get bare items of %s instead of whole requests. %s",
		whom, source.Name, advice)
	_ = a.refuse(cmp.Or(sourcePath, handlerPath), invalid(field, detail)) // it returns only the server's faults
}
