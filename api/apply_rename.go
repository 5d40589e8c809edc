package api

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/dustin/go-humanize/english"

	"github.com/inboxd/inboxd/internal/core/defaults"
	"github.com/inboxd/inboxd/internal/inbox"
)

// A new name in a file is a new source or handler, but the app is the same. With the defaults of a new one, that app
// could get another body or type and miss every event. So the new one keeps the settings that decide those.

// formers has what was stored before an apply.
type formers struct {
	formerSources  []*inbox.Source
	droppedSources []*inbox.Source   // the owner has applied them before, and no longer lists them
	formerNames    map[string]string // of the renamed sources, by their new names

	formerHandlers map[string]*inbox.Handler   // by name; a new name has the handler that it replaces
	byURL          map[string][]*inbox.Handler // by the masked URL
	dropped        map[string]bool             // by name: the owner has applied it before, and no longer lists it
	moved          []*inbox.Handler            // dropped, and no new entry has their URL
}

// entryHead has the fields by which an entry is recognised.
type entryHead struct {
	Name        string       `json:"name"`
	URL         string       `json:"url"`
	Sources     []string     `json:"sources"`
	Credentials *Credentials `json:"credentials"`
}

func headsByName(entries []json.RawMessage) map[string]*entryHead {
	heads := make(map[string]*entryHead, len(entries))
	for _, text := range entries {
		var head entryHead
		_ = json.Unmarshal(text, &head) // applyEach reports a malformed entry
		heads[head.Name] = &head
	}
	return heads
}

// indexFormerSources notes the sources that an entry may be a new name for.
func (a *applier) indexFormerSources(ctx context.Context, owners map[inbox.Object]string) (err error) {
	if a.formerSources, err = a.store.Sources(ctx); err != nil {
		return err
	}

	listed := headsByName(a.in.Sources)
	owner := ownerOf(ctx, a.in.Owner)
	a.formerNames = make(map[string]string)
	for _, s := range a.formerSources {
		isDropped := listed[s.Name] == nil && owners[inbox.Object{Kind: inbox.KindSource, Name: s.Name}] == owner
		if isDropped && scope(ctx).Source(s.Name) {
			a.droppedSources = append(a.droppedSources, s)
		}
	}
	return nil
}

// newSource returns a source with the entry's settings, and those of its predecessor or else the defaults.
func (a *applier) newSource(in *NewSource) *inbox.Source {
	catalog := a.api.cfg.Catalog
	source := requestedSource(in)
	var names []string
	var renamed *inbox.Source
	agree := true
	for _, former := range a.droppedSources {
		if !a.mayReplace(source, former) {
			continue
		}
		names = append(names, former.Name)
		next := *source
		defaults.RenamedSource(catalog, &next, former, in.TenantKey != nil)
		agree = agree && (renamed == nil || a.haveSameDefaults(renamed, &next))
		renamed = &next
	}

	replaces := fmt.Sprintf("The source %s seems to replace %s", in.Name, strings.Join(names, " or "))
	if renamed != nil && agree {
		a.formerNames[in.Name] = names[0]
		a.warnings = append(a.warnings, replaces+", so it has the same variant, tenant_key, duplicate and keep_query, "+
			"unless its entry names them.")
		return renamed
	}
	if renamed != nil {
		a.warnings = append(a.warnings, replaces+". Those differ, so it gets the defaults of a new source. To keep its "+
			"types and keys, copy variant, tenant_key and settings from inboxd export.")
	}
	defaults.Source(catalog, source, in.TenantKey != nil)
	return source
}

// mayReplace reports whether the entry of a new source would also fit the former one.
func (a *applier) mayReplace(requested, former *inbox.Source) bool {
	if requested.Provider != former.Provider {
		return false
	}
	if requested.Variant == "" {
		return a.api.hasVariantByDefault(former)
	}
	return requested.Variant == a.api.variantOf(former).Name
}

func (a *applier) haveSameDefaults(x, y *inbox.Source) bool {
	sameVariant := a.api.variantOf(x).Name == a.api.variantOf(y).Name
	return sameVariant && x.TenantKey == y.TenantKey && slices.Equal(x.Settings, y.Settings)
}

// indexFormerHandlers notes the handlers that an entry may be a new name for.
func (a *applier) indexFormerHandlers(ctx context.Context, owners map[inbox.Object]string) error {
	handlers, err := a.store.Handlers(ctx)
	if err != nil {
		return err
	}
	a.formerHandlers = make(map[string]*inbox.Handler, len(handlers))
	for _, h := range handlers {
		a.formerHandlers[h.Name] = h
	}

	listed := headsByName(a.in.Handlers)
	newURLs := make(map[string]bool)
	for name, head := range listed {
		if a.formerHandlers[name] == nil {
			newURLs[inbox.MaskURL(head.URL, toCredentials(head.Credentials))] = true
		}
	}

	owner := ownerOf(ctx, a.in.Owner)
	a.byURL = make(map[string][]*inbox.Handler)
	a.dropped = make(map[string]bool)
	for _, h := range handlers {
		if !scope(ctx).Handler(h.Name) || h.Format != "" {
			continue
		}
		isDropped := listed[h.Name] == nil && owners[inbox.Object{Kind: inbox.KindHandler, Name: h.Name}] == owner
		a.dropped[h.Name] = isDropped
		if isDropped || !h.Pull { // a second pull handler is for other workers
			for _, url := range slices.Compact([]string{h.Place(), h.URL}) { // an export has the masked one
				a.byURL[url] = append(a.byURL[url], h)
			}
		}
		if isDropped && !newURLs[h.Place()] && !newURLs[h.URL] {
			a.moved = append(a.moved, h)
		}
	}
	return nil
}

// atSameURL returns the stored handlers of a new entry's URL. The one that it most probably replaces comes first.
func (a *applier) atSameURL(in *NewHandler) (found []*inbox.Handler) {
	for _, former := range a.byURL[inbox.MaskURL(in.URL, toCredentials(in.Credentials))] {
		if !former.Pull || slices.ContainsFunc(in.Sources, former.SubscribesTo) {
			found = append(found, former)
		}
	}
	types := requestedHandler(in).MessageTypes
	hasSameTypes := func(former *inbox.Handler) bool { return slices.Equal(former.MessageTypes, types) }
	return preferring(preferring(found, hasSameTypes), a.isDropped)
}

// takeOver gives a new handler what its app expects, judging by the stored handlers of that app.
func (a *applier) takeOver(h *inbox.Handler, in *NewHandler) {
	sameApp := a.atSameURL(in)
	if len(sameApp) > 0 && a.isDropped(sameApp[0]) {
		dropped := sameApp[0]
		if in.CheckAnswer == nil && h.CheckAnswer && dropped.AsProvider && !dropped.CheckAnswer {
			h.CheckAnswer = false
			a.noteTakenOver(in, dropped, "check_answer")
		}
	}

	for _, former := range a.moved {
		hadSource := func(name string) bool {
			return former.SubscribesTo(name) || slices.Contains(former.Sources, a.formerNames[name])
		}
		if slices.ContainsFunc(in.Sources, hadSource) {
			sameApp = append(sameApp, former)
		}
	}
	if former, warning := takeBodyForm(h, in, sameApp); former != nil {
		a.formerHandlers[in.Name] = former
		a.warnings = append(a.warnings, warning)
	}
}

func (a *applier) isDropped(h *inbox.Handler) bool { return a.dropped[h.Name] }

// preferring moves the handlers for which holds is true to the front.
func preferring(handlers []*inbox.Handler, holds func(*inbox.Handler) bool) (sorted []*inbox.Handler) {
	for _, h := range handlers {
		if holds(h) {
			sorted = append(sorted, h)
		}
	}
	return append(sorted, slices.DeleteFunc(slices.Clone(handlers), holds)...)
}

// takeSecrets gives a new entry the secrets of the dropped handler at its URL, where it has *** or none. That handler
// stops sending, so the app must accept the new one. It returns the signing secrets if the entry names none.
func (a *applier) takeSecrets(ctx context.Context, in *NewHandler) (signing []inbox.Secret) {
	candidates := slices.DeleteFunc(a.atSameURL(in), func(h *inbox.Handler) bool {
		hasURL := h.URL == in.URL || (h.WholeURL() == in.URL && a.mayShowEqualURL(h))
		return !a.isDropped(h) || !hasURL || h.SecretFault != "" || checkSubscriptions(scope(ctx), h.Sources) != nil
	})
	isAmbiguous := slices.ContainsFunc(candidates, func(h *inbox.Handler) bool {
		return h.WholeURL() != candidates[0].WholeURL() || !h.Credentials.Equal(candidates[0].Credentials)
	})
	if len(candidates) == 0 || isAmbiguous {
		return nil
	}

	dropped := candidates[0]
	var taken []string
	if in.URL != dropped.WholeURL() {
		in.URL = dropped.WholeURL()
		taken = append(taken, "URL")
	}
	if or(in.SignedURL, "") == dropped.SignedURL && inbox.IsMaskedURL(dropped.SignedURL) {
		in.SignedURL = new(dropped.WholeSignedURL())
	}
	if a.mayTakeCredentials(ctx, in.Credentials, dropped.Credentials) {
		in.Credentials = revealCredentials(dropped.Credentials)
		taken = append(taken, "credentials")
	}
	if in.Secrets == nil || slices.Equal(in.Secrets, []string{storedSecret}) {
		in.Secrets = nil
		signing = permanentSecrets(dropped.SecretInfo)
		taken = append(taken, "signing secret")
	}
	if len(taken) > 0 {
		a.noteTakenOver(in, dropped, english.WordSeries(taken, "and"))
	}
	return signing
}

// mayTakeCredentials reports whether an entry omits credentials, or has them as an export shows the stored ones. It
// compares no secret in plain text, which could be a guess.
func (a *applier) mayTakeCredentials(ctx context.Context, in *Credentials, stored *inbox.Credentials) bool {
	if stored.Empty() || a.api.checkCredentials(ctx, stored) != nil {
		return false
	}
	exported := credentialsEntry(stored, maskSecret).value("credentials")
	return in == nil || (keepsCredentials(in, stored) && slices.Equal(toJSON(in), exported))
}

func (a *applier) noteTakenOver(in *NewHandler, dropped *inbox.Handler, what string) {
	a.warnings = append(a.warnings,
		fmt.Sprintf("The handler %s seems to replace %s, so it has the same %s.", in.Name, dropped.Name, what))
}
