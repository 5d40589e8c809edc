package api

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/internal/feature/affected"
	"github.com/inboxd/inboxd/internal/inbox"
	"github.com/inboxd/inboxd/internal/lib/tally"
)

// pruneField is the path of a refused deletion, which has no entry in the request.
const pruneField = "prune"

// ownerOf returns the owner as it is stored. That of a team's token includes the token's scope. So teams whose files
// have the same name don't prune each other's entries, and a team can't add an entry to what an admin prunes.
func ownerOf(ctx context.Context, name string) string {
	s := scope(ctx)
	if s.Everything() {
		return name
	}
	globs := func(list []string) string { return strings.Join(slices.Sorted(slices.Values(list)), " ") }
	return fmt.Sprintf("%s (sources %s, handlers %s)", name, globs(s.Sources), globs(s.Handlers))
}

// settleOwnership makes the apply the owner of its entries, and prunes or reports the owner's other entries.
func (a *applier) settleOwnership(ctx context.Context, owners map[inbox.Object]string) error {
	owner := ownerOf(ctx, a.in.Owner)
	a.result.Owner = owner
	handlers, err := a.store.Handlers(ctx)
	if err != nil {
		return err
	}
	for _, h := range handlers {
		// A token that may not change a handler doesn't become its owner.
		object := inbox.Object{Kind: inbox.KindHandler, Name: h.Name}
		if a.declared[object] != "" && owners[object] != owner && checkSubscriptions(scope(ctx), h.Sources) != nil {
			delete(a.declared, object)
			delete(owners, object)
		}
	}
	var adopted, omitted []inbox.Object
	taken := map[string]int{}  // by owner
	others := map[string]int{} // by owner
	for _, object := range sortedObjects(a.declared) {
		if former := owners[object]; former != owner {
			adopted = append(adopted, object)
			taken[former]++
		} else if object.Kind == inbox.KindHandler && or(a.formerHandlers[object.Name], inbox.Handler{}).Dropped {
			adopted = append(adopted, object)
			a.note(a.declared[object], "The %s is listed again, so it gets all its messages.", object)
		}
	}
	for _, object := range sortedObjects(owners) {
		switch {
		case a.declared[object] != "" || !inScope(scope(ctx), object):
		case owners[object] == owner:
			omitted = append(omitted, object)
		default:
			others[owners[object]]++
		}
	}
	delete(taken, "")
	if len(taken) > 0 {
		a.note("", "The owner %q takes over entries that other owners applied last: %s.", owner, countsText(taken))
	}
	if len(adopted) > 0 {
		if err := a.store.SetOwner(ctx, a.api.author(ctx), owner, adopted); err != nil {
			return err
		}
	}
	handlers = a.withOwner(handlers, owner)
	if !or(a.in.Prune, false) {
		return a.drop(ctx, omitted, handlers, owner)
	}
	if len(others) > 0 {
		a.note("", "Only entries of the owner %q are pruned. Other owners keep theirs: %s.", owner, countsText(others))
	}
	a.noteTwins(ctx, handlers, omitted)
	return a.prune(ctx, omitted, handlers)
}

// withOwner returns the handlers as they are once the listed ones have their owner. A dry run doesn't store that.
func (a *applier) withOwner(stored []*inbox.Handler, owner string) []*inbox.Handler {
	handlers := make([]*inbox.Handler, len(stored))
	for i, h := range stored {
		handlers[i] = new(*h)
		if a.declared[inbox.Object{Kind: inbox.KindHandler, Name: h.Name}] != "" {
			handlers[i].Owner = owner
			handlers[i].Dropped = false
			handlers[i].Skipping = false
		}
	}
	return handlers
}

// drop reports the owner's entries that are no longer listed, and marks the handlers among them; see Handler.Replaces.
func (a *applier) drop(ctx context.Context, omitted []inbox.Object, handlers []*inbox.Handler, owner string) error {
	byName := make(map[string]*inbox.Handler, len(handlers))
	byURL := make(map[string][]*inbox.Handler)
	for _, h := range handlers {
		byName[h.Name] = h
		byURL[h.WholeURL()] = append(byURL[h.WholeURL()], h)
	}

	var names []string
	for _, object := range omitted {
		a.note("", "The %s was applied before and is no longer listed. --prune deletes it.", object)
		h := byName[object.Name]
		if object.Kind != inbox.KindHandler || h == nil || checkSubscriptions(scope(ctx), h.Sources) != nil {
			continue
		}
		if !h.Dropped {
			names = append(names, h.Name)
		}
		h.Dropped = true
		h.Skipping = true // now or soon
	}
	for _, h := range handlers {
		if next := h.Successor(byURL[h.WholeURL()]); next != nil && h.Owner == owner && a.mayShowEqualURL(next) {
			a.noteSuccessor(h, next)
		}
	}
	a.noteTwins(ctx, handlers, nil)

	if len(names) == 0 {
		return nil
	}
	return a.store.SetDropped(ctx, a.api.author(ctx), owner, names)
}

// mayShowEqualURL reports whether the result may show that a handler's URL equals another. A team's dry run must not
// show whether it has guessed the secret in one.
func (a *applier) mayShowEqualURL(h *inbox.Handler) bool {
	return a.mayCompare || !or(a.in.DryRun, false) || inbox.MaskHandlerURL(h.URL, h.Credentials) == h.WholeURL()
}

func (a *applier) noteSuccessor(dropped, next *inbox.Handler) {
	a.note("", "The handler %s finishes its backlog, and skips each new message that %s sends to the same URL. It "+
		"begins to skip when it has no ordered backlog, and %[2]s has no failures.", dropped.Name, next.Name)
	isShared := func(s inbox.Secret) bool { return slices.Contains(dropped.Secrets, s) }
	if !slices.ContainsFunc(next.Secrets, isShared) && !next.AsProvider {
		a.note("", "If the app of %s verifies signatures, it needs the signing secret of %s.", dropped.Name, next.Name)
	}
}

// noteTwins reports the handlers that aren't listed and stay, although a listed one sends their messages too.
func (a *applier) noteTwins(ctx context.Context, handlers []*inbox.Handler, pruned []inbox.Object) {
	object := func(name string) inbox.Object { return inbox.Object{Kind: inbox.KindHandler, Name: name} }
	isPruned := make(map[inbox.Object]bool, len(pruned))
	for _, o := range pruned {
		isPruned[o] = true
	}
	twins := inbox.Twins(slices.DeleteFunc(slices.Clone(handlers), func(h *inbox.Handler) bool {
		return isPruned[object(h.Name)] || !scope(ctx).Handler(h.Name)
	}))
	for _, name := range slices.Sorted(maps.Keys(twins)) {
		if path := a.declared[object(twins[name])]; path != "" && a.declared[object(name)] == "" {
			a.note(path, "Each of its messages arrives twice, because the handler %s, which isn't listed, sends it to "+
				"the same URL.", name)
		}
	}
}

func inScope(s inbox.Scope, object inbox.Object) bool {
	if object.Kind == inbox.KindSource {
		return s.Source(object.Name)
	}
	return s.Handler(object.Name)
}

// sortedObjects returns handlers before sources, each by name.
func sortedObjects(objects map[inbox.Object]string) []inbox.Object {
	return slices.SortedFunc(maps.Keys(objects), func(a, b inbox.Object) int {
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Name, b.Name))
	})
}

func countsText(byOwner map[string]int) string {
	var counts []string
	for _, owner := range slices.Sorted(maps.Keys(byOwner)) {
		counts = append(counts, fmt.Sprintf("%d of %q", byOwner[owner], owner))
	}
	return strings.Join(counts, ", ")
}

// prune deletes objects, of which the handlers come first. handlers are all that exist.
func (a *applier) prune(ctx context.Context, objects []inbox.Object, handlers []*inbox.Handler) error {
	subscribers := make(map[string][]*inbox.Handler) // by source
	for _, h := range handlers {
		for _, source := range slices.Compact(slices.Sorted(slices.Values(h.Sources))) {
			subscribers[source] = append(subscribers[source], h)
		}
	}
	pruned := make(map[string]bool) // handlers
	isPruned := func(h *inbox.Handler) bool { return pruned[h.Name] }
	for _, object := range objects {
		id, err := a.lock(ctx, object)
		if errors.Is(err, inbox.ErrNotFound) {
			continue // another request has deleted it meanwhile
		} else if err != nil {
			return err
		}
		change := AppliedChange{
			Kind: ObjectKind(object.Kind), Name: object.Name, Action: AppliedDelete, Fields: []FieldChange{},
		}
		if object.Kind == inbox.KindHandler {
			pruned[object.Name] = true
			change.DiscardedDeliveries, err = a.pruneHandler(ctx, object.Name, id)
		} else {
			a.checkSubscribers(ctx, object.Name, slices.DeleteFunc(subscribers[object.Name], isPruned))
			err = a.pruneSource(ctx, object.Name, id)
		}
		if e := toAPIError(err); err != nil && problems[e.kind].status < 500 {
			detail := fmt.Sprintf("The %s can't be deleted. %s", object, e.detail)
			err = &apiError{kind: e.kind, detail: detail, override: e.override}
		}
		if err := a.refuse(pruneField, err); err != nil {
			return err
		}
		a.result.Changes = append(a.result.Changes, change)
	}
	return nil
}

// pruneHandler deletes a handler, and returns the number of its deliveries that are discarded.
func (a *applier) pruneHandler(ctx context.Context, name string, id int64) (*int64, error) {
	params := DeleteHandlerParams{DiscardUnfinished: a.in.DiscardUnfinished}
	if _, err := a.api.DeleteHandler(ctx, DeleteHandlerRequestObject{Name: name, Params: params}); err != nil {
		return nil, err
	}
	if !or(a.in.DiscardUnfinished, false) {
		return new(int64(0)), nil // it has only attempts in flight, which may finish
	}

	discarded, err := a.store.UnfinishedDeliveries(ctx, id)
	if discarded > 0 {
		a.note("", "To send the discarded deliveries of the handler %s to another one: %s", name,
			tally.ReplayDiscards(inbox.Reference(name, id), tally.NewHandler))
	}
	return &discarded, err
}

// pruneSource deletes a source, and reports what that does to its deliveries and its quarantine.
func (a *applier) pruneSource(ctx context.Context, name string, id int64) error {
	if pool := a.api.cfg.Store.Pool(); pool != nil {
		for _, warning := range affected.ByDeletedSource(ctx, pool, within(ctx), id) {
			a.note("", "%s", warning)
		}
	}

	params := DeleteSourceParams{DiscardUnfinished: a.in.DiscardUnfinished}
	if _, err := a.api.DeleteSource(ctx, DeleteSourceRequestObject{Name: name, Params: params}); err != nil {
		return err
	}

	stranded, err := a.store.AuthenticRequests(ctx, id)
	if stranded > 0 {
		a.note("", "Authentic requests in the quarantine of the source %s that can no longer be delivered: %d.", name,
			stranded)
	}
	return err
}

// lock returns the id of an object, which no other request can change afterwards.
func (a *applier) lock(ctx context.Context, object inbox.Object) (int64, error) {
	if object.Kind == inbox.KindSource {
		source, err := a.store.Source(ctx, object.Name)
		return or(source, inbox.Source{}).ID, err
	}
	h, err := a.store.Handler(ctx, object.Name)
	return or(h, inbox.Handler{}).ID, err
}

// checkSubscribers refuses to prune a source that a listed handler subscribes to, and reports other subscribers.
func (a *applier) checkSubscribers(ctx context.Context, source string, handlers []*inbox.Handler) {
	for _, h := range handlers {
		i := slices.Index(h.Sources, source)
		switch path := a.declared[inbox.Object{Kind: inbox.KindHandler, Name: h.Name}]; {
		case !scope(ctx).Handler(h.Name):
		case path != "":
			_ = a.refuse(path, invalid(fmt.Sprintf("sources[%d]", i), // a 422 is only recorded
				"is the source "+source+", which is no longer listed and would be pruned"))
		default:
			a.note("", "The handler %s still subscribes to the pruned source %s.", h.Name, source)
		}
	}
}
