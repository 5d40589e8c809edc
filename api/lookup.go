package api

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/inboxd/inboxd/internal/core/browse"
	"github.com/inboxd/inboxd/internal/feature/lookup"
	"github.com/inboxd/inboxd/internal/inbox"
)

// LookUp handles GET /lookup.
func (s *server) LookUp(ctx context.Context, request LookUpRequestObject) (LookUpResponseObject, error) {
	p := request.Params
	keys := append([]string{p.Key}, p.OtherKey...)
	name := lookupName(keys)
	after, err := parseCursor(name, inbox.Filter{}, p.Cursor)
	if err != nil {
		return nil, err
	}
	// Read this first, or an indexing that ends during the lookup would go unmentioned.
	indexing, err := s.sourcesInIndexing(ctx)
	if err != nil {
		return nil, err
	}
	page, err := s.cfg.Store.LookUp(ctx, within(ctx), keys, after, or(p.Limit, defaultLimit))
	if err != nil {
		return nil, err
	}
	list := LookUp200JSONResponse{
		Items: make([]Found, len(page.Items)), Next: formatCursor(name, inbox.Filter{}, page.Next), Indexing: indexing,
	}
	spellings := browse.Spellings(keys)
	for i, m := range page.Items {
		removed := &Match{In: "lookup_key", Text: spellings[0].Key} // the value was removed a moment ago
		list.Items[i] = showFound(m, cmp.Or(showKeyMatch(m, spellings), removed), spellings)
	}
	list.Related, list.MoreRelated, err = s.related(ctx, page.Items, spellings)
	return list, err
}

// related returns the messages that share an ordering key with a match, as a refund does with its payment. They are of
// a match's source, so the token may see them.
func (s *server) related(
	ctx context.Context, matches []*inbox.MessageState, spellings []browse.Spelling,
) (related []Found, more bool, err error) {
	var followed []*inbox.MessageState
	isBroad := make(map[int64]bool) // by source
	for _, m := range matches {
		isLookedUp := slices.ContainsFunc(spellings, func(s browse.Spelling) bool { return s.Key == m.OrderingKey })
		if m.OrderingKey == "" || isLookedUp {
			continue
		}
		if _, known := isBroad[m.SourceID]; !known {
			if isBroad[m.SourceID], err = s.hasBroadOrderingKey(ctx, m.SourceID); err != nil {
				return nil, false, err
			}
		}
		if !isBroad[m.SourceID] {
			followed = append(followed, m)
		}
	}

	messages, more, err := s.cfg.Store.Related(ctx, followed)
	for _, m := range messages {
		if showKeyMatch(m, spellings) == nil { // or it is a match on another page
			m.Limit(within(ctx))
			related = append(related, showFound(m, &Match{In: "related", Text: m.OrderingKey}, spellings))
		}
	}
	return related, more, err
}

// hasBroadOrderingKey reports whether a source's ordering key may stand for more than one object.
func (s *server) hasBroadOrderingKey(ctx context.Context, id int64) (bool, error) {
	source, err := s.cfg.Store.SourceByID(ctx, id)
	if errors.Is(err, inbox.ErrNotFound) {
		return true, nil
	}
	if err != nil {
		return false, err
	}
	return s.cfg.Catalog.KeyFit(source) == inbox.WideKey, nil
}

func showFound(m *inbox.MessageState, match *Match, spellings []browse.Spelling) Found {
	found := Found{Message: showMessage(m), Deliveries: showDeliveries(m.Deliveries), OtherKeys: otherKeys(m, spellings)}
	found.Message.Match = match
	for _, v := range m.LookupValues {
		found.LookupValues = append(found.LookupValues, LookupValue(v))
	}
	return found
}

// lookupName identifies the list of a lookup in its cursors. A stored key has no NUL, so other keys have another name.
func lookupName(keys []string) string {
	stored := make([]string, len(keys))
	for i, key := range keys {
		stored[i] = inbox.StoredKey(key)
	}
	return "lookup " + strings.Join(stored, "\x00")
}

// showKeyMatch says which of a message's keys equals the first spelling that it has, or returns nil. A lookup key says
// the most.
func showKeyMatch(m *inbox.MessageState, spellings []browse.Spelling) *Match {
	for _, s := range spellings {
		for _, v := range m.LookupValues {
			if s.Finds(v) {
				return &Match{In: "lookup_key", Key: &v.Key, Text: v.Value}
			}
		}
		switch s.Key {
		case m.BizKey:
			return &Match{In: "biz_key", Text: s.Key}
		case m.OrderingKey:
			return &Match{In: "ordering_key", Text: s.Key}
		case m.MessageID:
			return &Match{In: "message_id", Text: s.Key}
		}
		if _, number := s.WebhookID(); number == m.ID {
			return &Match{In: "webhook_id", Text: s.Key}
		}
	}
	return nil
}

// otherKeys returns the keys of a message that weren't looked up, and may lead to the messages of other sources. A
// business key or an id names only this event.
func otherKeys(m *inbox.MessageState, spellings []browse.Spelling) (others []string) {
	for _, v := range append([]inbox.LookupValue{{Value: m.OrderingKey}}, m.LookupValues...) {
		lookedUp := slices.ContainsFunc(spellings, func(s browse.Spelling) bool { return s.Finds(v) })
		if v.Value != "" && !lookedUp && !slices.Contains(others, v.Value) {
			others = append(others, v.Value)
		}
	}
	return others
}

// showExcerpt returns where a text search has found a message, or nil if the search had no text.
func showExcerpt(excerpts map[int64]browse.Excerpt, message int64) *Match {
	e, ok := excerpts[message]
	if !ok {
		return nil
	}
	return &Match{In: e.In, Before: some(e.Before), Text: e.Text, After: some(e.After)}
}

// sourcesInIndexing returns the names of the token's sources whose stored messages aren't all indexed yet.
func (s *server) sourcesInIndexing(ctx context.Context) (names []string, err error) {
	unfinished, err := s.cfg.Lookup.Unfinished(ctx)
	for _, i := range unfinished {
		if within(ctx).Source(i.SourceID) {
			names = append(names, i.Source)
		}
	}
	return names, err
}

// GetIndexing handles GET /sources/{name}/indexing.
func (s *server) GetIndexing(ctx context.Context, request GetIndexingRequestObject) (GetIndexingResponseObject, error) {
	source, err := s.indexedSource(ctx, request.Name)
	if err != nil {
		return nil, err
	}
	i, err := s.cfg.Lookup.Indexing(ctx, source.ID)
	return GetIndexing200JSONResponse(showIndexing(i)), err
}

// StartIndexing handles POST /sources/{name}/indexing.
func (s *server) StartIndexing(
	ctx context.Context, request StartIndexingRequestObject,
) (StartIndexingResponseObject, error) {
	source, err := s.indexedSource(ctx, request.Name)
	if err != nil {
		return nil, err
	}
	if len(s.cfg.Catalog.AllLookupKeys(source)) == 0 {
		return nil, conflict("The source %s has no lookup keys, so there is nothing to index.", source.Name)
	}
	i, err := s.cfg.Lookup.Start(ctx, source.ID)
	return StartIndexing200JSONResponse(showIndexing(i)), err
}

func (s *server) indexedSource(ctx context.Context, name string) (*inbox.Source, error) {
	source, err := s.cfg.Store.Source(ctx, name)
	if err != nil {
		return nil, orNotFound(err, "source", name)
	}
	return source, nil
}

func showIndexing(i lookup.Indexing) Indexing {
	return Indexing{
		Running: !i.StartedAt.IsZero() && i.FinishedAt.IsZero(), Examined: i.Examined, WithValues: i.WithValues,
		Reached: someTime(i.Reached), Error: some(i.Error), StartedAt: someTime(i.StartedAt),
		FinishedAt: someTime(i.FinishedAt),
	}
}
