package api

import (
	"cmp"
	"context"
	"net"
	"net/netip"
	"net/url"
	"path"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/internal/inbox"
)

// A handler must not deliver a source's messages to that same source. They would count as delivered although no app has
// got them, or circle forever. It may deliver them to another source. Only a change that makes such a loop is refused,
// so that a stored one can still be loaded, paused and corrected.

// place is a web URL in a form that is the same for its usual spellings.
type place struct{ host, path string }

func placeOf(text string) (place, bool) {
	u, err := url.Parse(text)
	if err != nil || (u.Scheme != "http" && u.Scheme != "https") {
		return place{}, false
	}

	host := strings.TrimSuffix(strings.ToLower(u.Hostname()), ".")
	if address, err := netip.ParseAddr(host); err == nil && (address.IsLoopback() || address.IsUnspecified()) {
		host = "localhost"
	}
	port := cmp.Or(u.Port(), map[string]string{"http": "80", "https": "443"}[u.Scheme])
	return place{net.JoinHostPort(host, port), strings.TrimSuffix(path.Clean("/"+u.Path), "/")}, true
}

// below returns the rest of the path, if the place is that of the URL or lies below it.
func (p place) below(text string) (rest string, ok bool) {
	base, ok := placeOf(text)
	if !ok || base.host != p.host {
		return "", false
	}
	return strings.CutPrefix(p.path+"/", base.path+"/")
}

// loopsOf returns the names of the sources to which a handler would return their own messages. A source need not exist
// for that, because * includes future ones. sources is needed only for those with a public URL of their own.
func (s *server) loopsOf(h *inbox.Handler, sources []*inbox.Source) (names []string) {
	target, ok := placeOf(h.URL)
	if !ok {
		return nil
	}

	for _, base := range []string{s.cfg.PublicURL, s.cfg.ListenerURL} {
		rest, ok := target.below(base + inbox.SourcePath(""))
		if name, _, _ := strings.Cut(rest, "/"); ok && name != "" && h.SubscribesTo(name) {
			names = append(names, name)
		}
	}
	for _, source := range sources {
		if source.PublicURL == "" || !h.SubscribesTo(source.Name) {
			continue
		}
		takesMore := source.PathToken() != "" || source.KeepPath
		if rest, ok := target.below(source.PublicURL); ok && (rest == "" || takesMore) {
			names = append(names, source.Name)
		}
	}
	return names
}

// newLoop returns the first of the loops that wasn't there before, or "".
func newLoop(before, after []string) string {
	at := slices.IndexFunc(after, func(name string) bool { return !slices.Contains(before, name) })
	if at < 0 {
		return ""
	}
	return after[at]
}

// appliesFile reports whether an operation is part of a file's apply, which looks for loops at its end.
func appliesFile(ctx context.Context) bool {
	file := applying(ctx)
	return file != nil && len(file.Sources)+len(file.Handlers) > 0
}

// checkHandlerLoop refuses a new or changed handler that would return messages to their source.
func (s *server) checkHandlerLoop(ctx context.Context, before, after *inbox.Handler, sources []*inbox.Source) error {
	source := newLoop(s.loopsOf(before, sources), s.loopsOf(after, sources))
	if source == "" || appliesFile(ctx) {
		return nil
	}
	return handlerLoopError(before, after, source)
}

func handlerLoopError(before, after *inbox.Handler, source string) error {
	if before.URL == after.URL {
		return invalid("sources", "must not include "+source+", because the handler delivers to that source's own URL. "+
			"Its events would return to inboxd")
	}
	return invalid("url", "is that of the source "+source+" itself, so its events would return to inboxd, and no app "+
		"would get them. Enter the app's internal URL. To feed that source from others, list only those as sources")
}

// handlersFor returns the handlers, if checkSourceLoop needs them. Call it before a transaction begins.
func (s *server) handlersFor(ctx context.Context, publicURL string) ([]*inbox.Handler, error) {
	if publicURL == "" || appliesFile(ctx) {
		return nil, nil
	}
	return s.cfg.Store.Handlers(ctx)
}

// checkSourceLoop refuses a new or changed source whose public URL is that of one of its handlers.
func (s *server) checkSourceLoop(ctx context.Context, before, after *inbox.Source, handlers []*inbox.Handler) error {
	for _, h := range handlers {
		if newLoop(s.loopsOf(h, []*inbox.Source{before}), s.loopsOf(h, []*inbox.Source{after})) != "" {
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
		source := newLoop(a.api.loopsOf(former, formerSources), a.api.loopsOf(h, sources))
		if source == "" {
			continue
		}

		// refuse returns only the server's faults.
		if entry := a.declared[inbox.Object{Kind: inbox.KindHandler, Name: h.Name}]; entry != "" {
			_ = a.refuse(entry, handlerLoopError(former, h, source))
		} else if entry := a.declared[inbox.Object{Kind: inbox.KindSource, Name: source}]; entry != "" {
			_ = a.refuse(entry, sourceLoopError(ctx, h))
		}
	}
	return nil
}
