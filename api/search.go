package api

import (
	"context"
	"time"

	"github.com/inboxd/inboxd/internal/core/browse"
	"github.com/inboxd/inboxd/internal/inbox"
)

// maxSearches limits concurrent searches per instance, because each search reads payloads and can use a whole CPU
// core. Further searches wait, usually for about a second.
const maxSearches = 2

// beginSearch waits until this instance may run another search.
func (s *server) beginSearch(ctx context.Context) (end func(), err error) {
	select {
	case s.searches <- struct{}{}:
		return func() { <-s.searches }, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// selectedMessages returns a page of the selected messages. searched is nil unless it has searched their payloads.
func (s *server) selectedMessages(
	ctx context.Context, sel selection, after inbox.DeliveryID, limit int,
) (page inbox.Page[*inbox.MessageState], searched *Searched, err error) {
	if !sel.searches() {
		page, err = s.cfg.Store.ListMessages(ctx, sel.Filter, after, limit)
		return page, nil, err
	}
	searched, err = s.search(ctx, sel, func(find browse.Find) (progress inbox.Searched, err error) {
		page, progress, err = s.cfg.Store.SearchMessages(ctx, sel.Filter, find, after, limit)
		return progress, err
	})
	return page, searched, err
}

// selectedDeliveries is like selectedMessages.
func (s *server) selectedDeliveries(
	ctx context.Context, sel selection, after inbox.DeliveryID, limit int,
) (page inbox.Page[inbox.DeliveryState], searched *Searched, err error) {
	if !sel.searches() {
		page, err = s.cfg.Store.ListDeliveries(ctx, sel.Filter, after, limit)
		return page, nil, err
	}
	searched, err = s.search(ctx, sel, func(find browse.Find) (progress inbox.Searched, err error) {
		page, progress, err = s.cfg.Store.SearchDeliveries(ctx, sel.Filter, find, after, limit)
		return progress, err
	})
	return page, searched, err
}

// search calls page with the function that matches the selection's text and expression, and reports its progress.
func (s *server) search(
	ctx context.Context, sel selection, page func(browse.Find) (inbox.Searched, error),
) (*Searched, error) {
	end, err := s.beginSearch(ctx)
	if err != nil {
		return nil, err
	}
	defer end()
	reader := browse.Reader{
		Source: s.cfg.Store.SourceByID, Resolve: s.cfg.Store.ResolveSource, Sheets: s.cfg.Catalog,
		Expressions: s.cfg.Expressions,
	}
	matcher := reader.NewMatcher(sel.Text, sel.Expression, isAdmin(ctx)).WithAnswers(time.Time{})
	matcher.KeepExcerpts(sel.excerpts)
	progress, err := page(matcher.Find())
	failed, failure := matcher.Undecided(progress.Messages)
	unsearched, detail := matcher.Unsearched(progress.Messages)
	return &Searched{
		Messages: progress.Messages, Until: someTime(progress.Until), Failed: failed, Failure: some(failure),
		Unsearched: some(unsearched), UnsearchedDetail: some(detail),
	}, err
}
