package api

import (
	"context"
	"encoding/json"
	"slices"

	"github.com/inboxd/inboxd/inbox"
)

// A new name in a file is a new handler, but its app is the same. With the defaults of a new handler, that app could
// get another body and miss every event. So the new handler keeps the settings that the entry omits.

// formerHandler is a handler that was stored before an apply.
type formerHandler struct {
	*inbox.Handler
	isDropped bool // the owner has applied it before, and no longer lists it
}

// indexFormerHandlers notes the handlers that an entry may be a new name for, by their masked URL.
func (a *applier) indexFormerHandlers(ctx context.Context, owners map[inbox.Object]string) error {
	handlers, err := a.store.Handlers(ctx)
	if err != nil {
		return err
	}

	listed := make(map[string]bool, len(a.in.Handlers))
	for _, text := range a.in.Handlers {
		var entry struct {
			Name string `json:"name"`
		}
		_ = json.Unmarshal(text, &entry) // applyEach reports a malformed entry
		listed[entry.Name] = true
	}

	owner := ownerOf(ctx, a.in.Owner)
	a.former = make(map[string][]formerHandler)
	for _, h := range handlers {
		isDropped := !listed[h.Name] && owners[inbox.Object{Kind: inbox.KindHandler, Name: h.Name}] == owner
		// A rename in two steps keeps the old handler listed. A second pull handler is for other workers.
		mayBeReplaced := !h.SafeDefaults && !h.Pull
		if scope(ctx).Handler(h.Name) && h.Format == "" && (isDropped || mayBeReplaced) {
			a.former[h.URL] = append(a.former[h.URL], formerHandler{h, isDropped})
		}
	}
	return nil
}

// renamedFrom returns the stored handler that a new entry most probably replaces, or nil.
func (a *applier) renamedFrom(in *NewHandler) (found *inbox.Handler) {
	best := 0
	for _, former := range a.former[inbox.MaskURL(in.URL, toCredentials(in.Credentials))] {
		if likeness := former.likeness(in); likeness > best {
			best = likeness
			found = former.Handler
		}
	}
	return found
}

// likeness ranks the handlers with an entry's URL. It is 0 if the entry can't be a new name for the handler.
func (f formerHandler) likeness(in *NewHandler) (rank int) {
	sharesSource := slices.ContainsFunc(in.Sources, f.SubscribesTo)
	isSameApp := sharesSource || (f.isDropped && !f.Pull) // the source may have a new name too
	if !isSameApp {
		return 0
	}

	hasSameTypes := slices.Equal(f.MessageTypes, in.MessageTypes) ||
		(in.MessageTypes == nil && slices.Equal(f.MessageTypes, []string{"*"}))
	for _, holds := range []bool{f.isDropped, sharesSource, hasSameTypes} { // the first weighs most
		rank *= 2
		if holds {
			rank++
		}
	}
	return rank
}
